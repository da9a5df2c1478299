/**
 * Tests that the content hash always matches the content.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { suite } from 'uvu';
import { Restorer } from '../../../../src/store/kv/snapshot/snapshot-restorer.ts';
import { StateMachine } from '../../../../src/store/kv/state-machine.ts';
import { Databases } from '../../../../src/store/kv/store/databases.ts';
import type { HashWords } from '../../../../src/store/kv/store/hash-terms.ts';
import { ListValue } from '../../../../src/store/kv/values/list-value.ts';
import { seededDraw } from '../random/random.ts';
import { randomCommands } from '../random/random-commands.ts';
import { Replica, takeChunks, type Words } from '../replica.ts';

const hashes = suite('store hash');

/** Returns the hash of a state that is rebuilt from the content, so that every entry is hashed again. */
function hashAnew(machine: StateMachine): string {
  const restorer = new Restorer();
  for (const chunk of takeChunks(machine, 1 << 20)) restorer.push(chunk);
  return new StateMachine(restorer.finish()).hash();
}

hashes('replicas that ask for it at different times agree, and agree with a state built anew', () => {
  for (let seed = 1; seed <= 12; seed++) {
    const draw = seededDraw(seed);
    const [often, never, sometimes] = [new Replica(), new Replica(), new Replica()];
    for (const words of randomCommands(seed, 1_500)) {
      for (const replica of [often, never, sometimes]) replica.run(...words);
      often.machine.hash();
      if (draw(40) === 0) assert.equal(sometimes.machine.hash(), often.machine.hash(), `seed ${seed}`);
    }
    assert.equal(never.machine.hash(), often.machine.hash(), `seed ${seed}`);
    assert.equal(hashAnew(never.machine), often.machine.hash(), `seed ${seed}`);
  }
});

const set = (key: number, value: number): Words => ['set', `key:${key}`, `value ${value}`];

hashes('more keys change between two questions than may wait', () => {
  const [one, other] = [new Replica(), new Replica()];
  const rounds = [40_000, 50_000, 300, 20_000];
  for (const [round, keys] of rounds.entries()) {
    for (let from = 0; from < keys; from += 1_000) {
      const commands = Array.from({ length: 1_000 }, (_, i) => set((from + i) % keys, round));
      one.runAll(commands);
      other.runAll(commands);
      other.machine.hash();
    }
    assert.equal(one.machine.hash(), other.machine.hash());
  }
  assert.equal(hashAnew(one.machine), one.machine.hash());
});

const LONG = 600_000;

hashes('of several long texts one at most is left for who asks', () => {
  const replica = new Replica();
  for (const key of ['a', 'b', 'c', 'a']) replica.run('set', key, key.repeat(LONG));
  const { write } = Buffer.prototype;
  let hashed = 0;
  Buffer.prototype.write = function (...args: unknown[]) {
    hashed += String(args[0]).length;
    return Reflect.apply(write, this, args);
  };
  try {
    replica.machine.hash();
  } finally {
    Buffer.prototype.write = write;
  }
  assert.ok(hashed > 0 && hashed <= LONG, `${hashed} characters`);
  assert.equal(hashAnew(replica.machine), replica.machine.hash());
});

hashes('a long text that changes, moves or leaves while it is being hashed', () => {
  const keys = ['a', 'b', 'c'];
  for (let seed = 1; seed <= 8; seed++) {
    const draw = seededDraw(seed);
    const [often, never] = [new Replica(), new Replica()];
    for (let turn = 0; turn < 40; turn++) {
      const key = keys[draw(keys.length)] ?? '';
      const other = keys[draw(keys.length)] ?? '';
      const text = String(turn).repeat(150_000 + draw(200_000));
      const commands: readonly Words[] = [
        ['set', key, text],
        ['set', key, text],
        ['append', key, text],
        ['setrange', key, '70', 'x'],
        ['set', key, 'short'],
        ['del', key],
        ['rename', key, other],
        ['copy', key, other, 'replace'],
        ['expire', key, '1000'],
        ['incr', 'count'],
        ['incr', 'count'],
        ['incr', 'count'],
      ];
      const words = commands[draw(commands.length)] ?? ['ping'];
      for (const replica of [often, never]) replica.run(...words);
      often.machine.hash();
    }
    assert.equal(never.machine.hash(), often.machine.hash(), `seed ${seed}`);
    assert.equal(hashAnew(never.machine), often.machine.hash(), `seed ${seed}`);
  }
});

hashes('what leaves while it waits does not count, and what comes again does', () => {
  const store = new Databases().at(0);
  const put = (key: string, value: string): void => {
    store.put(key, value);
    const entry = store.get(key);
    if (entry !== undefined) store.remove(entry);
  };
  put('a', '1');
  assert.deepEqual(store.hash(), { high: 0, low: 0 });
  store.put('a', '1');
  store.put('b', '2');
  assert.notDeepEqual(store.hash(), { high: 0, low: 0 });
  store.put('b', '3');
  store.clear();
  put('b', '4');
  assert.deepEqual(store.hash(), { high: 0, low: 0 });
});

hashes('an entry that is counted while it changes is counted again when it has', () => {
  const hashOf = (isCountedBefore: boolean, isCountedMeanwhile: boolean): HashWords => {
    const store = new Databases().at(0);
    const list = new ListValue();
    store.put('list', list);
    if (isCountedBefore) store.hash();
    const entry = store.get('list');
    if (entry === undefined) throw new Error('it is missing');
    store.beforeChange(entry);
    list.pushTail('half');
    if (isCountedMeanwhile) store.hash();
    list.pushTail('whole');
    store.afterChange(entry);
    return store.hash();
  };
  const expected = hashOf(false, false);
  for (const isCounted of [false, true]) {
    assert.deepEqual(hashOf(isCounted, true), expected);
    assert.deepEqual(hashOf(true, isCounted), expected);
  }
});

hashes.run();
