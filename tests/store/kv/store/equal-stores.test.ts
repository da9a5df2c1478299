/**
 * Tests that the compact store behaves like a simple one. This includes replies, hashes, the order of SCAN, notifications to observers, and
 * snapshots taken during changes.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { suite } from 'uvu';
import { commandNamed } from '../../../../src/store/kv/commands/all-commands.ts';
import { Restorer } from '../../../../src/store/kv/snapshot/snapshot-restorer.ts';
import { StateMachine } from '../../../../src/store/kv/state-machine.ts';
import type { Databases } from '../../../../src/store/kv/store/databases.ts';
import { triesOf } from '../../../helpers/long-form.ts';
import { Random } from '../random/random.ts';
import { randomCommands } from '../random/random-commands.ts';
import { appendWords, Replica, type Words } from '../replica.ts';
import { PlainReplica } from './plain-store.ts';

const equal = suite('equal stores');

/** Returns all keys of all databases in the order of SCAN, with their versions and deadlines. */
const layoutOf = (databases: Databases): readonly string[] =>
  databases.used.flatMap(store =>
    Array.from({ length: store.size }, (_, slot) => {
      const { key, version, deadlineMs } = store.headAt(slot);
      return `${store.database} ${key} ${version} ${deadlineMs}`;
    }),
  );

interface Pair {
  readonly compact: Replica;
  readonly plain: PlainReplica;
  /** Notifications that the observer of each store has received since the last comparison. */
  readonly heard: readonly [string[], string[]];
}

/** With an observer, every command takes the normal path instead of a faster one. */
function newPair(isObserved: boolean): Pair {
  const pair: Pair = { compact: new Replica(), plain: new PlainReplica(), heard: [[], []] };
  if (!isObserved) return pair;
  for (const [at, observe] of [
    (observer: Parameters<StateMachine['observe']>[0]) => pair.compact.machine.observe(observer),
    (observer: Parameters<StateMachine['observe']>[0]) => {
      pair.plain.databases.shared.observer = observer;
    },
  ].entries()) {
    const heard = pair.heard[at];
    observe({
      keyChanged: (key, event, cause, database, args) =>
        heard?.push([key, event, cause, database, args.length, ...args.slice(0, 9)].join(' ')),
      keyEvent: (...event) => heard?.push(event.join(' ')),
      allChanged: () => heard?.push('all'),
    });
  }
  return pair;
}

/**
 * Runs several commands as one batch in the given database.
 *
 * @param between called in each pause of the compact store; if undefined, there are no pauses
 */
function runBoth(
  { compact, plain, heard }: Pair,
  commands: readonly Words[],
  database: number,
  between?: () => void,
): void {
  compact.builder.database = database;
  for (const words of commands) appendWords(compact.builder, words);
  const { replies } = compact.applyBuilt(between);
  plain.begin(compact.nowMs);
  const expected = commands.map(([name = '', ...args]) => {
    const command = commandNamed(name);
    if (command === undefined) throw new Error(`no command ${name}`);
    return plain.run(command, args, database);
  });
  assert.deepEqual(replies, expected, JSON.stringify(commands).slice(0, 2_000));
  assert.deepEqual(heard[0].splice(0), heard[1].splice(0));
}

function compare({ compact, plain }: Pair): void {
  const { databases } = compact;
  assert.deepEqual(databases.hash(), plain.databases.hash());
  assert.deepEqual(layoutOf(databases), layoutOf(plain.databases));
  assert.equal(databases.byteSize, plain.databases.byteSize);
  assert.equal(databases.volatileCount, plain.databases.volatileCount);
}

/** A snapshot that is being taken, with its expected contents. */
class Taking {
  readonly #cursor;
  readonly #restorer = new Restorer();
  readonly #layout;
  readonly #hash;

  constructor({ compact, plain }: Pair) {
    this.#layout = layoutOf(plain.databases);
    this.#hash = compact.machine.hash();
    this.#cursor = compact.machine.beginSnapshot();
  }

  /** Continues the snapshot. Returns false after its end, when its contents were compared with the expected ones. */
  goOn(bytes: number): boolean {
    const chunk = this.#cursor.next(bytes);
    if (chunk !== null) {
      this.#restorer.push(chunk);
      return true;
    }
    const state = this.#restorer.finish();
    assert.deepEqual(layoutOf(state.databases), this.#layout);
    assert.equal(new StateMachine(state).hash(), this.#hash);
    return false;
  }
}

function runAll(seed: number, commands: readonly Words[], chunkBytes: number): void {
  const random = new Random(seed);
  const pair = newPair(seed % 3 === 0);
  let taking: Taking | null = null;
  for (let at = 0; at < commands.length;) {
    const count = 1 + random.draw(40);
    runBoth(pair, commands.slice(at, at + count), random.draw(4) === 0 ? 3 : 0);
    at += count;
    if (random.draw(10) === 0) pair.compact.nowMs += random.draw(30_000);
    if (random.draw(30) === 0) compare(pair);
    if (taking === null && random.draw(20) === 0) taking = new Taking(pair);
    else if (taking !== null && !taking.goOn(random.draw(chunkBytes) + 1)) taking = null;
  }
  compare(pair);
  while (taking?.goOn(chunkBytes) === true);
}

equal('commands of all families over few keys', () => {
  for (let seed = 1; seed <= 9; seed++) runAll(seed, randomCommands(seed, triesOf(5_000)), 2_000);
});

const KEYS = 2_500;

/**
 * Returns a command with values of different sizes. Some values become objects, and the others are stored in chunks, where they are moved
 * and removed.
 */
function sizedCommand(random: Random): Words {
  const key = (): string => `key:${random.draw(KEYS)}${'.'.repeat(random.draw(40) === 0 ? 300 : 0)}`;
  const text = (most: number): string => String.fromCharCode(97 + random.draw(26)).repeat(random.draw(most));
  const value = (): string => text(random.draw(200) === 0 ? 40_000 : random.draw(3) === 0 ? 4_000 : 200);
  switch (random.draw(24)) {
    case 0:
      return ['append', key(), value()];
    case 1:
      return ['setrange', key(), String(random.draw(3_000)), text(100)];
    case 2:
      return ['del', key(), key(), key(), key()];
    case 3:
      return ['rename', key(), key()];
    case 4:
      return ['copy', key(), key(), 'replace'];
    case 5:
      return ['pexpire', key(), String(1 + random.draw(100_000))];
    case 6:
      return ['set', key(), value(), 'px', String(1 + random.draw(100_000))];
    case 7:
      return ['hset', `hash:${random.draw(300)}`, text(20), value()];
    case 8:
      return ['rpush', `list:${random.draw(300)}`, value()];
    case 9:
      return ['lpop', `list:${random.draw(300)}`];
    case 10:
      return ['lmove', `list:${random.draw(300)}`, `list:${random.draw(300)}`, 'left', 'right'];
    case 11:
      return random.draw(4) === 0
        ? ['set', `count:${random.draw(300)}`, '98', 'px', String(1 + random.draw(100_000))]
        : ['incr', `count:${random.draw(300)}`];
    case 12:
      return ['move', key(), '3'];
    case 13:
      return ['getdel', key()];
    case 14:
      return ['scan', '0', 'count', '50'];
    case 15:
    case 16:
      return ['get', key()];
    case 17:
      return random.draw(3_000) === 0 ? ['flushall'] : ['strlen', key()];
    default:
      return ['set', key(), value()];
  }
}

equal('values of all sizes over thousands of keys', () => {
  for (let seed = 1; seed <= 3; seed++) {
    const random = new Random(seed);
    const commands = Array.from({ length: triesOf(40_000) }, () => sizedCommand(random));
    runAll(seed, commands, 60_000);
  }
});

/** Returns a command with thousands of keys, some of them repeated. */
function crowdCommand(random: Random): Words {
  const keys = Array.from({ length: 3_000 + random.draw(6_000) }, () => `key:${random.draw(20_000)}`);
  const pairs = keys.flatMap(key => [key, 'v'.repeat(random.draw(30))]);
  switch (random.draw(8)) {
    case 0:
      return ['msetnx', ...pairs];
    case 1:
      return ['msetnx', ...pairs.map((word, at) => (at % 2 === 0 ? `new:${random.draw(1e9)}` : word))];
    case 2:
      return ['exists', ...keys];
    case 3:
    case 4:
      return ['del', ...keys];
    case 5:
      return ['unlink', ...keys];
    default:
      return ['mset', ...pairs];
  }
}

equal('thousands of keys in one command, which pauses while a snapshot is taken', () => {
  for (let seed = 1; seed <= 4; seed++) {
    const random = new Random(seed);
    const pair = newPair(seed % 2 === 0);
    let taking: Taking | null = null;
    let pauses = 0;
    const between = () => {
      pauses++;
      if (taking?.goOn(3_000) === false) taking = null;
    };
    for (let round = 0; round < 12; round++) {
      const expiring = Array.from({ length: 200 }, () => [
        ...['set', `key:${random.draw(20_000)}`, 'soon', 'px', String(1 + random.draw(3_000))],
      ]);
      runBoth(pair, [...expiring, crowdCommand(random), ['get', 'key:1']], 0, between);
      pair.compact.nowMs += random.draw(2_000);
      compare(pair);
      if (taking === null && random.draw(3) === 0) taking = new Taking(pair);
    }
    while (taking?.goOn(100_000) === true);
    assert.ok(pauses > 12, `${pauses} pauses`);
  }
});

equal.run();
