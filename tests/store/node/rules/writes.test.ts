/** Tests the way of a write into the log, and which outcomes are certain. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { levelOf, readHeader } from '../../../../src/store/kv/batch/batch.ts';
import { NEWEST_LEVEL } from '../../../../src/store/kv/level.ts';
import { HEARTBEAT_TICKS, TICK_MS } from '../cluster.ts';
import { ELECTION_MS, HEARTBEAT_MS, Script, TIMEOUT_MS, withLeader } from '../script/script.ts';
import { batchOf, type ScriptNode } from '../script/script-node.ts';
import { assertAbout, statesOf, times } from '../script/steps.ts';

const sequencesSentBy = (node: ScriptNode): readonly number[] =>
  node.sent('Propose').flatMap(({ entries }) => entries.map(({ data }) => readHeader(data).sequence));

test('a forwarded batch names its node, its start, its number and the format level of the cluster', () => {
  const { b } = withLeader({ level: 6 });
  assert.equal([b.write('incr n').replies, b.write('incr n').replies], [[1], [2]]);
  assert.equal(sequencesSentBy(b), [1, 2]);
  for (const { data } of b.lastSent('Propose').entries) {
    const { origin, epoch } = readHeader(data);
    assert.equal([origin, epoch, levelOf(data)], [b.id, b.epoch, 6]);
  }
});

test('a leader appends each forwarded batch once, however many lie between its copies', () => {
  const { a, b } = withLeader();
  times(100, () => b.write('incr n'));
  for (const copy of b.sent('Propose')) a.receive(b, copy);
  assert.equal([a.log.length, a.value('n')], [100, '100']);
});

test('the same number is another batch if it comes from another node or another start', () => {
  const { script, b, c } = withLeader();
  assert.equal([b.write('incr n').replies, c.write('incr n').replies], [[1], [2]]);
  b.restart();
  assert.equal(script.ended(b.write('incr n')).replies, [3]);
});

test('a write does not get the replies of another node or start with the same number', () => {
  const { script, a, b } = withLeader();
  const delay = script.hold({ type: 'Propose' });
  b.write('incrby n 10');
  b.restart();
  script.advance(HEARTBEAT_MS);
  const write = b.write('incr n');
  delay.end();
  assert.equal(write.replies, [11]);
  script.hold({ type: 'Propose' });
  const waiting = [b.write('incr n'), script.c.write('incr n')];
  times(2, () => a.write('set other v'));
  script.advance(HEARTBEAT_MS);
  assert.is(statesOf(...waiting), 'waiting waiting');
});

test('a node that leads again appends a batch that it has lost with its earlier term', () => {
  const { script, a, b, c } = withLeader();
  const loss = script.drop({ from: a, type: 'AppendEntries' });
  const write = b.write('incr n');
  script.drop({ to: c, type: 'Propose' });
  script.elect(c);
  script.advance(HEARTBEAT_MS);
  assert.equal(a.log, []);
  loss.end();
  script.elect(a);
  assert.equal(script.ended(write).replies, [1]);
});

test('a leader ignores forwarded entries that are no batches of a known format level', () => {
  const { a, b } = withLeader();
  const batch = batchOf(['incr n']).finish(b.id, b.epoch, 1, NEWEST_LEVEL);
  const { lastIndex } = a.driver;
  for (const data of [new Uint8Array(0), batch.slice(0, 5), batch.map(() => 0xff)])
    a.receive(b, { type: 'Propose', entries: [{ index: 0, term: 0, type: 'normal', data }] });
  assert.is(a.driver.lastIndex, lastIndex);
});

test('a follower refuses the batch of another node, and does not forward it', () => {
  const { script, b, c } = withLeader();
  script.drop({ type: 'Propose' });
  b.write('incr n');
  c.receive(b, b.lastSent('Propose'));
  const { epoch, sequence } = c.lastSent('ProposeRefused', b);
  assert.equal([epoch, sequence, c.sent('Propose')], [b.epoch, 1, []]);
});

test('a refusal repeats a batch with the next tick, if it comes from its leader and names this start', () => {
  const { script, a, b, c } = withLeader();
  const loss = script.drop({ type: 'Propose' });
  const write = b.write('incr n');
  loss.end();
  b.receive(c, { type: 'ProposeRefused', epoch: b.epoch, sequence: 1 });
  b.receive(a, { type: 'ProposeRefused', epoch: b.epoch + 1, sequence: 1 });
  b.tick();
  b.receive(a, { type: 'ProposeRefused', epoch: b.epoch, sequence: 1 });
  assert.is(write.state, 'waiting');
  b.tick();
  assert.equal(write.replies, [1]);
});

test('a batch that is applied while it waits for a retry is not sent again', () => {
  const { script, a, b } = withLeader();
  script.hold({ type: 'Propose' });
  const write = b.write('incr n');
  const refusal = { type: 'ProposeRefused', epoch: b.epoch, sequence: 1 } as const;
  b.receive(a, refusal);
  script.heal();
  b.receive(a, refusal);
  script.advance(2 * TIMEOUT_MS);
  assert.equal([write.replies, sequencesSentBy(b)], [[1], [1]]);
});

test('writes wait while the log takes nothing, and then run once and in order', () => {
  const { script, a, b, c } = withLeader();
  script.drop({ type: 'TimeoutNow' });
  a.control({ kind: 'transfer', to: c.node });
  const writes = [a.write('incr own'), a.write('incr own'), b.write('incr other'), b.write('incr other')];
  assert.equal(a.log, []);
  assert.equal(
    writes.map(write => script.ended(write).replies),
    [[1], [2], [1], [2]],
  );
});

test('only a window of batches leaves, and the next ones follow as soon as the oldest is applied', () => {
  const { script, b } = withLeader({ limits: { proposalsInFlight: 2 } });
  script.hold({ type: 'Propose' });
  const writes = times(5, () => b.write('incr n'));
  assert.equal(sequencesSentBy(b), [1, 2]);
  script.heal();
  assert.equal(
    writes.flatMap(write => write.replies),
    [1, 2, 3, 4, 5],
  );
});

test('a single node replies to more writes than its window holds without waiting for a tick', () => {
  const { script, a } = withLeader({ voters: 1, limits: { proposalsInFlight: 2 } });
  const writes = script.together(() => times(5, () => a.write('incr n')));
  assert.is(statesOf(...writes), 'done done done done done');
});

test('the batches that a leader has lost go to its successor as soon as the new term is applied', () => {
  const { script, a, b, c } = withLeader();
  script.drop({ from: a, type: 'AppendEntries' });
  const writes = [a.write('incr n'), b.write('incr n'), c.write('incr n')];
  script.elect(c);
  script.advance(2 * TICK_MS);
  assert.equal([statesOf(...writes), c.value('n')], ['done done done', '3']);
});

test('a batch that is in the logs of two terms runs once, and its first entry keeps its bytes', () => {
  const { script, a, b } = withLeader({ voters: 2 });
  const loss = script.drop({ type: 'AppendEntriesReply' });
  const write = a.write('incr n');
  script.advance(TICK_MS);
  a.receive(b, { type: 'Heartbeat', term: a.driver.term + 1, commit: 0, readSequence: 0 });
  script.elect(a);
  script.advance(2 * HEARTBEAT_MS);
  loss.end();
  script.advance(ELECTION_MS);
  assert.equal([write.replies, b.log, b.value('n')], [[1], ['incr n', 'incr n'], '1']);
  const bytesAt = (node: ScriptNode) => node.entries.map(({ data }) => data.join());
  assert.equal(bytesAt(a), bytesAt(b));
});

test('at its deadline, a batch that has ever left is unknown, and any other is refused and never sent', () => {
  const { script, a, b } = withLeader({ limits: { proposalsInFlight: 2 } });
  script.hold({ type: 'Propose' });
  const writes = [b.write('incr sent'), b.write('incr sent'), b.write('incr unsent')];
  script.advance(TIMEOUT_MS - TICK_MS);
  b.receive(a, { type: 'ProposeRefused', epoch: b.epoch, sequence: 2 });
  assert.is(statesOf(...writes), 'waiting waiting waiting');
  script.advance(TICK_MS);
  assert.is(statesOf(...writes), 'unknown unknown overloaded');
  script.heal();
  assert.is(script.ended(b.write('incr later')).state, 'done');
  assert.equal([a.value('sent'), a.value('unsent')], ['2', null]);
});

test('a stop refuses only the batches that have never left', () => {
  const { script, a, b } = withLeader({ limits: { proposalsInFlight: 2 } });
  script.hold({ type: 'Propose' });
  const writes = times(3, () => b.write('incr n'));
  b.receive(a, { type: 'ProposeRefused', epoch: b.epoch, sequence: 2 });
  b.driver.stop();
  assert.is(statesOf(...writes), 'unknown unknown stopping');
});

test('a batch gets one more timeout for each 4 MiB', () => {
  const { script, a } = new Script();
  script.drop();
  const write = a.write(['set', 'k', 'v'.repeat(4 * 2 ** 20)]);
  assertAbout(
    script.until(() => write.state === 'no-leader'),
    2 * TIMEOUT_MS,
  );
});

test('a batch above the limit is refused, and its commands do not join the next batch', () => {
  const { a } = withLeader({ limits: { batchBytes: 100 } });
  const batch = batchOf([`set k ${'v'.repeat(100)}`]);
  assert.is(a.submit(batch).state, 'too-large');
  assert.equal([a.submit(batch).replies, a.log], [[], []]);
});

test('writes and reads share a limit on batches, writes have one on bytes, and ended requests free both', () => {
  const { script, b } = withLeader({ limits: { clientBatches: 3, clientBytes: 1000 } });
  const large = `set k ${'v'.repeat(600)}`;
  for (const waitMs of [0, TIMEOUT_MS, 0]) {
    script.hold({ from: b });
    const requests = [b.write(large), b.write(large), b.read('get k'), b.write('incr n'), b.read('get k')];
    assert.is(statesOf(...requests), 'waiting overloaded waiting waiting overloaded');
    script.advance(waitMs);
    script.heal();
    script.advance(ELECTION_MS);
  }
});

test('many batches of one turn travel in messages of at most a mebibyte, and all of them run', () => {
  const { script, b } = withLeader();
  const writes = script.together(() => times(12, () => b.write(['set', 'k', 'v'.repeat(100_000)], 'incr n')));
  assert.equal(
    writes.map(({ replies }) => replies?.[1]),
    times(12, index => index + 1),
  );
  for (const { entries } of b.sent('Propose')) assert.ok(entries.length <= 10);
});

test('a leader goes on after it has applied more bytes than it may keep uncommitted or unapplied', () => {
  const { a } = withLeader({ limits: { uncommittedBytes: 200, unappliedBytes: 200, unstoredBytes: 200 } });
  assert.equal(times(30, () => a.write('incr n')).at(-1)?.replies, [30]);
});

test('one entry raises the format level, and batches before it keep the old level', () => {
  const { script, a } = withLeader({ level: 3 });
  script.hold({ type: 'AppendEntriesReply' });
  a.driver.allowLevel(4);
  a.write('incr n');
  script.advance(3 * HEARTBEAT_MS);
  script.heal();
  script.advance(ELECTION_MS);
  assert.equal(
    a.entries.filter(({ data }) => data.length > 0).map(({ data }) => levelOf(data)),
    [3, 4],
  );
});

test('a batch and a read leave again if the same leader begins a new term', () => {
  const { script, a, b } = withLeader();
  script.drop();
  b.write(`set k ${'v'.repeat(300_000)}`);
  b.read('get k');
  b.forget();
  b.receive(a, { type: 'Heartbeat', term: 9, commit: 0, readSequence: 0 });
  b.tick(HEARTBEAT_TICKS);
  assert.equal([sequencesSentBy(b), b.sent('ReadIndex').length], [[1], 1]);
});

test.run();
