/** @module Tests that large writes at a driver need no more round trips than small ones, and what limits them. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type Script, type ScriptOptions, withLeader } from '../store/node/script/script.ts';
import type { Request, ScriptNode } from '../store/node/script/script-node.ts';

const PART_BYTES = 1000;
const SMALL_PARTS = { limits: { largeBatchBytes: PART_BYTES } };
const LONG_WORK = ['eval', 'for i = 1, 2100000 do end', '0'];

/** Returns a cluster whose leader has measured its links. */
function withDelay(delayMs: number, options: ScriptOptions = {}): Script {
  const script = withLeader({ electionTicks: 30, ...options });
  script.delay(delayMs);
  script.advance(3500);
  script.forget();
  return script;
}

/** Starts one write per millisecond, and returns the time from the last start until all are done. */
function stream(script: Script, node: ScriptNode, count: number, bytes: number): number {
  const value = 'v'.repeat(bytes);
  const writes = Array.from({ length: count }, () => {
    script.advance(1);
    return node.write(['set', 'k', value]);
  });
  return script.until(() => writes.every(({ state }) => state === 'done'));
}

for (const [voters, delayMs, count, bytes] of [
  [3, 80, 80, 100_000],
  [3, 80, 30, 300_000],
  [5, 20, 20, 300_000],
  [3, 1, 10, 300_000],
  [3, 20, 1, 6_000_000],
] as const) {
  test(`${count} values of ${bytes} bytes take one round trip, or two at a follower: ${voters} nodes, ${delayMs} ms`, () => {
    const { script, a, b } = withDelay(delayMs, { voters });
    assert.is(stream(script, a, count, bytes), 2 * delayMs);
    assert.is(stream(script, b, count, bytes), 4 * delayMs);
  });
}

test('a follower sends a large batch once, although two round trips exceed the election timeout', () => {
  const { script, b } = withDelay(100, SMALL_PARTS);
  stream(script, b, 5, 2 * PART_BYTES);
  assert.is(b.sent('Propose').flatMap(({ entries }) => entries).length, 5);
});

test('a long link carries eight times as many messages as a short one, and no more', () => {
  for (const [delayMs, messages] of [
    [1, 10],
    [20, 40],
    [100, 80],
  ] as const) {
    const { a, b } = withDelay(delayMs, { voters: 2, limits: { inflightMessages: 10 } });
    for (let count = 0; count < 100; count++) a.write('set k v');
    assert.is(a.sent('AppendEntries', b).length, messages);
  }
});

function partsThatEnter({ a }: Script): number {
  const { lastIndex } = a.driver;
  a.write(['set', 'k', 'v'.repeat(200 * PART_BYTES)]);
  return a.driver.lastIndex - lastIndex;
}

test('at most 128 parts travel', () => {
  assert.is(partsThatEnter(withDelay(80, SMALL_PARTS)), 128);
});

test("only four parts wait for the leader's disk, and the next ones follow its sync", () => {
  const { script, a } = withDelay(80, SMALL_PARTS);
  const { lastIndex } = a.driver;
  a.disk.holdSyncs();
  assert.is(partsThatEnter(script), 4);
  a.disk.releaseSyncs();
  assert.is(a.driver.lastIndex - lastIndex, 128);
});

test('on a short link, only four parts wait for the followers, and small batches pass the others', () => {
  const { script, a, b } = withLeader(SMALL_PARTS);
  script.delay(5, { type: 'AppendEntriesReply' });
  assert.is(partsThatEnter(script), 4);
  a.write('incr small');
  b.write('incr small');
  script.advance(5);
  assert.equal([a.value('small'), a.value('k')], ['2', null]);
});

test('a copy of a large batch enters the log once, also behind later batches', () => {
  const { script, a, b } = withDelay(20, SMALL_PARTS);
  stream(script, b, 3, 2 * PART_BYTES);
  const { lastIndex } = a.driver;
  for (const message of b.sent('Propose')) a.receive(b, message);
  assert.is(a.driver.lastIndex, lastIndex);
});

for (const partCounts of [[2], [2, 2, 2], [3, 200, 2]]) {
  test(`large batches of ${partCounts} parts that long work postpones twice are executed whole, once and in order`, () => {
    for (const origin of ['a', 'b'] as const) {
      const script = withDelay(20, SMALL_PARTS);
      const node = script[origin];
      const values = partCounts.map((parts, at) => String(at).repeat(parts * PART_BYTES - 500));
      const writes: Request[] = [node.write(LONG_WORK), node.write(LONG_WORK)];
      for (const value of values) writes.push(node.write(['append', 'k', value]));
      script.until(() => writes.every(({ state }) => state === 'done'));
      script.advance(100);
      for (const replica of script.nodes) assert.ok(replica.value('k') === values.join(''));
    }
  });
}

test.run();
