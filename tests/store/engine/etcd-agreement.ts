/**
 * Tests that the etcd engine gives the same replies as the state machine alone, for all commands and however they are divided into batches.
 * Part of `etcd-gateway.test.ts`.
 *
 * @module
 */

import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { NOT_SUPPORTED, refusalOfCommand } from '../../../src/store/engine/etcd/supported-commands.ts';
import { commandNamed } from '../../../src/store/kv/commands/all-commands.ts';
import { isErrorReply } from '../../../src/store/kv/replies/reply.ts';
import { testSeed } from '../../helpers/test-seed.ts';
import { AGREED_COMMANDS } from '../kv/agreed-commands.ts';
import { AGREED_SCRIPTS } from '../kv/agreed-scripts.ts';
import { comparable } from '../kv/comparable.ts';
import { seededDraw } from '../kv/random/random.ts';
import { randomCommands } from '../kv/random/random-commands.ts';
import { Replica, type Words } from '../kv/replica.ts';
import { EngineClient, repliesOf } from './engine-client.ts';
import { openEngine } from './etcd-setup.ts';

const test = suite('commands on etcd answer as on a replica');
const RANDOM_COMMANDS = 800;
const MAX_IN_BATCH = 40;
const SEED = testSeed();

/** Commands whose replies depend on the engine, such as the cursors of SCAN and the order of KEYS. */
const OWN: ReadonlySet<string> = new Set([...NOT_SUPPORTED.keys(), 'scan', 'keys']);
/** Commands whose replies depend on the time. Time passes on etcd but stands still on the replica. */
const LEFT_TO_LIVE: ReadonlySet<string> = new Set(['ttl', 'pttl', 'expiretime', 'pexpiretime']);

const nameOf = ([name = '']: Words): string => name.toLowerCase();

/** Whether both must give the same reply, however long the command takes. */
function isShared(words: Words): boolean {
  const comparesDeadlines = /expire/.test(nameOf(words)) && words.some(word => /^(gt|lt)$/i.test(word));
  const command = commandNamed(nameOf(words));
  if (command === undefined || OWN.has(nameOf(words)) || comparesDeadlines) return false;
  return refusalOfCommand({ command, args: words.slice(1) }) === null;
}

async function agree(commands: readonly Words[], draw: (bound: number) => number): Promise<void> {
  const store = new EngineClient(await openEngine());
  const replica = new Replica(undefined, undefined, 1);
  for (let at = 0; at < commands.length;) {
    const batch = commands.slice(at, at + 1 + draw(MAX_IN_BATCH));
    const replies = repliesOf(await store.writeWords(batch));
    for (const [index, words] of batch.entries()) {
      const expected = comparable(words, replica.run(...words));
      if (LEFT_TO_LIVE.has(nameOf(words))) continue;
      const reply = replies[index] ?? null;
      const shown = isErrorReply(reply) ? reply.text : words.join(' ');
      assert.equal(comparable(words, reply), expected, `${words.join(' ')} (seed ${SEED}): ${shown}`);
    }
    at += batch.length;
  }
}

/** Scripts that use only the keys named in their call. */
const SCRIPTS: readonly Words[] = [
  ['evalsha', 'ffffffffffffffffffffffffffffffffffffffff', '1', 'a'],
  ['eval', 'redis.call("set", KEYS[1], ARGV[1]) return redis.call("incr", KEYS[1])', '1', 'a', '5'],
  ['eval', 'return {redis.call("get", KEYS[1]), redis.call("rpush", KEYS[2], "x", "y")}', '2', 'a', 'l'],
  ['eval_ro', 'return redis.call("lrange", KEYS[1], 0, -1)', '1', 'l'],
  ['script', 'load', 'return redis.call("append", KEYS[1], "z")'],
  ['evalsha', '5cc4b4dc1b8d4a9a7a3d1d2e1e8e0f1b2c3d4e5f', '1', 'a'],
  ['eval', 'redis.call("del", KEYS[1]) error("kept so far")', '1', 'l'],
  ['exists', 'a', 'l'],
];

test('scripts over their own keys', () => agree(SCRIPTS, seededDraw(SEED)));

test('a script that names another key is refused, and the key is as it was', async () => {
  const store = new EngineClient(await openEngine());
  const [, reply = null, value] = repliesOf(
    await store.writeWords([
      ['set', 'other', '1'],
      ['eval', 'return redis.call("incr", "other")', '1', 'a'],
      ['get', 'other'],
    ]),
  );
  assert.match(JSON.stringify(reply), 'over no others');
  assert.is(value, '1');
});

const topics = Object.entries(AGREED_COMMANDS).filter(([topic]) => !Object.hasOwn(AGREED_SCRIPTS, topic));
for (const [topic, commands] of topics) {
  test(topic, () => agree(commands.filter(isShared), seededDraw(SEED)));
}

test(`random commands, seed ${SEED}`, () =>
  agree(randomCommands(SEED, RANDOM_COMMANDS).filter(isShared), seededDraw(SEED)));

test.run();
