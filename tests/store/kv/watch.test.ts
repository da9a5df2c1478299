/** @module Tests that a transaction aborts after any change of a watched key, and after no change of other keys. */
import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import type { WatchedKey } from '../../../src/store/kv/batch/batch-builder.ts';
import { OPCODE_WATCH } from '../../../src/store/kv/commands/log-commands.ts';
import { DEFAULT_LIMITS } from '../../../src/store/kv/limits.ts';
import { isArrayReply, isErrorReply } from '../../../src/store/kv/replies/reply.ts';
import { Replica, takeChunks } from './replica.ts';

function watch(replica: Replica, ...keys: string[]): WatchedKey[] {
  replica.builder.database = 0;
  replica.builder.append(OPCODE_WATCH, keys);
  const [versions = null] = replica.applyBuilt().replies;
  assert.ok(isArrayReply(versions));
  return keys.map((key, at) => ({ key, version: Number(versions[at]), database: 0 }));
}

function commits(replica: Replica, watched: readonly WatchedKey[]): boolean {
  replica.builder.openGroup(watched);
  replica.builder.closeGroup();
  return isArrayReply(replica.applyBuilt().replies[0] ?? null);
}

/** Runs commands that are separated by `;`. A number lets that many milliseconds pass. */
function play(replica: Replica, lines: string): void {
  for (const line of lines.split('; ').filter(Boolean)) {
    if (/^\d+$/.test(line)) replica.tick(Number(line));
    else assert.ok(!isErrorReply(replica.run(...line.split(' '))), line);
  }
}

const STREAM = 'xadd k 1-1 f v; xadd k 2-1 f v; xgroup create k g 0';
const PENDING = `${STREAM}; xreadgroup group g ann count 1 streams k >`;

/** What happens before WATCH of `k`, and what happens after it. */
const CHANGES = [
  ['', 'set k 1; del k'],
  ['', 'mset k 1; unlink k'],
  ['', `set k ${'x'.repeat(20_000)}; getdel k`],
  ['', 'setrange k 20000 x; del k'],
  ['', 'rpush k a; lpop k'],
  ['', 'zadd k 1 a; zpopmin k'],
  ['', 'hset k f v; hpexpire k 5 fields 1 f; 10'],
  ['', 'set k 1 px 5; 10'],
  ['set a 1', 'rename a k; rename k a'],
  ['select 1; set k 1', 'move k 0; select 0; move k 1'],
  ['select 1; set k 1', 'swapdb 0 1; swapdb 0 1'],
  ['', 'set k 1; swapdb 0 1'],
  ['', 'set k 1; flushdb'],
  ['', 'set k 1; flushall'],
  ['', "eval redis.call('set','k',1);redis.call('del','k') 0"],
  ['set k 1', 'swapdb 0 1; swapdb 0 1'],
  ['set k 1', 'del k; set k 1'],
  ['set k 1 px 5', '10'],
  ['', 'setbit k 0 0'],
  ['setbit k 0 1', 'setbit k 0 0'],
  ['setbit k 0 1', 'setbit k 8 0'],
  [STREAM, 'xtrim k maxlen 1'],
  [STREAM, 'xtrim k maxlen ~ 0'],
  [STREAM, 'xtrim k minid 2 delref'],
  [STREAM, 'xdelex k ids 2 9-1 1-1'],
  [STREAM, 'xdelex k delref ids 1 1-1'],
  [PENDING, 'xackdel k g ids 2 2-1 1-1'],
  [`${PENDING}; xack k g 1-1`, 'xdelex k acked ids 2 2-1 1-1'],
] as const;
/** Writes that leave the key as it is. */
const NO_OPS = [
  ['setbit k 0 1', 'setbit k 0 1'],
  ['setbit k 0 1', 'setbit k 7 0'],
  [STREAM, 'xtrim k maxlen 2'],
  [STREAM, 'xtrim k maxlen ~ 1'],
  [STREAM, 'xtrim k minid 1'],
  [STREAM, 'xtrim k maxlen 0 acked'],
  [STREAM, 'xdelex k acked ids 1 1-1'],
  [PENDING, 'xackdel k g ids 1 2-1'],
  [`${PENDING}; xdel k 1-1`, 'xdelex k ids 1 1-1'],
] as const;
const NO_CHANGES = [
  ...NO_OPS,
  ['', 'del k; expire k 5; lpop k'],
  ['', 'set a 1; del a; set b 1; flushall'],
  ['', 'select 1; set k 1; del k'],
  ['set a 1', 'swapdb 0 1'],
  ['set k 1', 'swapdb 1 2; set a 1; del a'],
  ['set k 1; del k', ''],
  ['set k 1; swapdb 0 1; swapdb 0 1', 'set a 1'],
] as const;

for (const [cases, expected] of [
  [CHANGES, false],
  [NO_CHANGES, true],
] as const) {
  test(`a transaction ${expected ? 'commits' : 'aborts'} as in Redis, also through snapshots`, () => {
    for (const [before, after] of cases)
      for (const restarts of [false, true]) {
        const replica = new Replica();
        play(replica, before);
        const watched = watch(replica, 'k');
        if (restarts) replica.restart();
        play(replica, after);
        // Another client must not revive the version.
        watch(replica, 'k');
        if (restarts) replica.restart();
        replica.machine.verify();
        assert.equal(commits(replica, watched), expected, `${before} | ${after.slice(0, 60)}`);
      }
  });
}

test('an entry of level 13 keeps its result: these writes abort a transaction', () => {
  for (const [before, after] of NO_OPS) {
    const replica = new Replica(undefined, 13);
    play(replica, before);
    const watched = watch(replica, 'k');
    play(replica, after);
    assert.equal(commits(replica, watched), false, after);
  }
});

test('a key that has expired but is not removed yet counts as missing', () => {
  const replica = new Replica();
  replica.runAll(Array.from({ length: 5000 }, (_, at) => ['set', `k${at}`, '1', 'px', String(at + 1)]));
  replica.nowMs += 10_000;
  const watched = watch(replica, 'k4999');
  play(replica, 'set k4999 1; del k4999');
  assert.equal(commits(replica, watched), false);
});

test('deleting many other keys aborts nothing, and leaves nothing in a snapshot', () => {
  const replica = new Replica();
  const watched = watch(replica, 'k');
  for (let round = 0; round < 20; round++) {
    const keys = Array.from({ length: 10_000 }, (_, at) => `${round}:${at}`);
    replica.runAll([
      ['mset', ...keys.flatMap(key => [key, '1'])],
      ['del', ...keys],
    ]);
  }
  assert.ok(Buffer.concat(takeChunks(replica.machine, 65_536)).length < 2000);
  assert.equal(commits(replica, watched), true);
});

test('a script that a limit undoes has created no key and swapped no database', () => {
  const replica = new Replica({ ...DEFAULT_LIMITS, script: { steps: 5000, bytes: 2 ** 20 } });
  play(replica, 'set a 1');
  const watched = watch(replica, 'k', 'a');
  const script = "redis.call('set', 'k', 1) redis.call('swapdb', 0, 1) while true do end";
  assert.match(JSON.stringify(replica.run('eval', script, '0')), /steps/);
  assert.equal(commits(replica, watched), true);
  play(replica, 'set k 1; del k');
  assert.equal(commits(replica, watched), false);
});

test('the marks have a limit, at which every replica drops those that were watched longest ago', () => {
  const [replica, restored] = [new Replica(), new Replica()];
  const [old, renewed] = [watch(replica, 'old'), watch(replica, 'renewed')];
  restored.restore(takeChunks(replica.machine, 65_536));
  for (let round = 0; round < 30; round++) {
    for (const keys of [
      Array.from({ length: 1000 }, (_, at) => `${round}:${at}:`.padEnd(1000)),
      ['renewed'],
    ]) {
      watch(replica, ...keys);
      restored.apply(replica.lastBatch);
    }
    if (round % 10 === 5) restored.restart();
  }
  assert.equal(restored.machine.hash(), replica.machine.hash());
  assert.ok(Buffer.concat(takeChunks(replica.machine, 65_536)).length < 8 * 2 ** 20);
  assert.deepEqual([commits(replica, old), commits(replica, renewed)], [false, true]);
});

test.run();
