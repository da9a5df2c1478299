/** @module Tests the microseconds of TIME in the log, and the random numbers of scripts. */
import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import { AppliedState } from '../../../src/store/kv/applied-state.ts';
import { encodeTimeTick, readHeader } from '../../../src/store/kv/batch/batch.ts';
import { TIME } from '../../../src/store/kv/commands/time.ts';
import { DEFAULT_LIMITS } from '../../../src/store/kv/limits.ts';
import { isErrorReply, type Reply } from '../../../src/store/kv/replies/reply.ts';
import { appendWords, Replica, START_MS } from './replica.ts';

const NOW = "local time = redis.call('time') local now = time[1] * 1e6 + time[2]";
const READ = ['eval', `${NOW} return now`, '0'];
const START = START_MS * 1000;

const times = <Item>(count: number, item: Item): Item[] => Array.from({ length: count }, () => item);
const microsOf = (reply: Reply | undefined): number =>
  Array.isArray(reply) ? Number(reply[0]) * 1e6 + Number(reply[1]) : Number.NaN;

test('each script gets the next microsecond, also across a millisecond, a snapshot and an earlier stamp', () => {
  const replica = new Replica();
  replica.nowMs = START_MS + 0.998;
  assert.deepEqual(replica.runAll([READ, ['get', 'k'], READ, READ]), [
    START + 998,
    null,
    START + 999,
    START + 1000,
  ]);
  replica.restart();
  replica.nowMs = START_MS - 50;
  assert.equal(replica.run(...READ), START + 1001);
  replica.nowMs = START_MS + 1.007;
  assert.equal(replica.run(...READ), START + 1007);
});

test('the hash has the microseconds', () => {
  const hashAt = (nowMs: number): string => {
    const replica = new Replica();
    replica.tick(nowMs);
    return replica.machine.hash();
  };
  assert.notEqual(hashAt(0.001), hashAt(0.002));
});

test('TTLs follow when scripts use up a millisecond, and no key ends before its deadline', () => {
  const replica = new Replica();
  replica.run('set', 'k', 'v', 'px', '2');
  const look = ['eval', `${NOW} return {now, redis.call('pttl', 'k')}`, '0'];
  const replies = replica.runAll(times(2001, look));
  assert.deepEqual(
    [999, 1000, 1999, 2000].map(at => replies[at]),
    [
      [START + 999, 2],
      [START + 1000, 1],
      [START + 1999, 1],
      [START + 2000, -2],
    ],
  );
  replica.machine.verify();
});

test('snowflake ids with a counter that expires do not repeat', () => {
  const id = `${NOW} local ms = math.floor(now / 1000) local n = redis.call('incr', 'ids')
    if n == 1 then redis.call('pexpire', 'ids', 1) end return ms .. ':' .. n`;
  assert.equal(new Set(new Replica().runAll(times(3500, ['eval', id, '0']))).size, 3500);
});

test('a transaction has one time, and a script that fails or is undone uses up its time', () => {
  const replica = new Replica({ ...DEFAULT_LIMITS, script: { steps: 5000, bytes: 2 ** 20 } });
  replica.builder.openGroup([]);
  appendWords(replica.builder, READ);
  replica.builder.append(TIME.opcode, []);
  appendWords(replica.builder, READ);
  replica.builder.closeGroup();
  const [first, plain, last] = replica.applyBuilt().replies[0] as Reply[];
  assert.deepEqual([first, microsOf(plain), last], [START, START, START]);
  for (const end of ["error('no')", 'while true do end'])
    assert.ok(isErrorReply(replica.run('eval', `${NOW} ${end}`, '0')));
  assert.equal(replica.run(...READ), START + 3);
});

test('reads rise, begin at the time of the state, and change nothing', () => {
  const replica = new Replica();
  replica.runAll(times(5, READ));
  const hash = replica.machine.hash();
  const read = (clockMs: number): number => microsOf(replica.machine.readWords(['time'], clockMs));
  assert.deepEqual(
    [read(0), read(0), read(START_MS + 0.25), read(0)],
    [START + 5, START + 6, START + 250, START + 251],
  );
  assert.equal(replica.machine.hash(), hash);
});

test('a node whose own estimate was ahead still shows the time of the leader', () => {
  const { machine } = new Replica();
  machine.readWords(['time'], START_MS + 100);
  machine.readClock.isConfirmed = true;
  assert.equal(microsOf(machine.readWords(['time'], START_MS)), START);
});

test('an entry of format level 14 has whole milliseconds, and one time for all scripts', () => {
  const replica = new Replica(undefined, 14);
  replica.nowMs = START_MS + 0.5;
  assert.deepEqual(replica.runAll([READ, READ]), [START, START]);
});

test('math.random starts from more than 2^32 states, and math.randomseed gives the numbers of Redis', () => {
  const replica = new Replica();
  const seeds = new Set<number>();
  // These entries have the same 32 bits of state, as some pair among 100,000 entries has.
  const state = new AppliedState();
  for (let index = 1; index <= 100; index++) {
    state.lastApplied = index;
    state.enterBatch(readHeader(encodeTimeTick(START_MS)), 7);
    seeds.add(state.context.scriptSeed());
  }
  assert.equal(seeds.size, 100);
  const draw = ['eval', "return math.random(2^30) .. ':' .. math.random(2^30)", '0'];
  assert.equal(new Set(replica.runAll(times(2000, draw))).size, 2000);
  assert.equal(replica.run('eval', 'math.randomseed(10) return math.random(1e6)', '0'), 878852);
});

test.run();
