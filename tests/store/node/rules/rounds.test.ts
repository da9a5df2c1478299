/** Tests when the leader lets batches wait, so that they share a round. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Frame } from '../../../../src/store/node/wire/frame.ts';
import { messagesIn } from '../script/messages.ts';
import { HEARTBEAT_MS, withLeader } from '../script/script.ts';
import { assertAbout, statesOf, times } from '../script/steps.ts';

const entriesIn = (frame: Frame): number =>
  messagesIn(frame).flatMap(message => (message.type === 'AppendEntries' ? message.entries : [])).length;

const sharing = (sharesRounds = () => true) => {
  const cluster = withLeader({ environment: { sharesRounds } });
  cluster.script.advance(HEARTBEAT_MS);
  return cluster;
};

/** Returns a cluster whose last round had a batch of `b` and one of `c`. */
function afterRound(sharesRounds?: () => boolean) {
  const cluster = sharing(sharesRounds);
  const { script, b, c } = cluster;
  const writes = script.together(() => [b.write('incr n'), c.write('incr n')]);
  assert.is(statesOf(...writes), 'done done');
  return cluster;
}

test('a round waits for each node of the last round, and their batches leave in one frame', () => {
  const { a, b, c } = afterRound();
  a.forget();
  const early = [a.write('incr n'), b.write('incr n')];
  assert.is(statesOf(...early), 'waiting waiting');
  assert.is(statesOf(...early, c.write('incr n')), 'done done done');
  const sizes = a.frames.filter(({ to }) => to === b.node).map(entriesIn);
  assert.equal([sizes.filter(size => size > 0), a.value('n')], [[3], '5']);
});

test('a round waits only a moment for a node that has nothing more to write, and then forgets that node', () => {
  const { script, b } = afterRound();
  const write = b.write('incr n');
  assert.is(
    script.until(() => write.state === 'done'),
    3,
  );
  assert.is(b.write('incr n').state, 'done');
});

test('a write that comes after that moment does not wait', () => {
  const { script, b } = afterRound();
  script.advance(3);
  assert.is(b.write('incr n').state, 'done');
});

test('a round that is never committed delays the next one by 25 ms', () => {
  const { script, a, b } = sharing();
  script.drop({ type: 'AppendEntriesReply' });
  b.write('incr n');
  const { lastIndex } = a.driver;
  a.write('incr n');
  const waitedMs = script.until(() => a.driver.lastIndex > lastIndex);
  assertAbout(waitedMs, 25, 1);
});

test('the batches of a single node never wait, even without a commit', () => {
  const { script, a, b } = sharing();
  script.drop({ type: 'AppendEntriesReply' });
  const { lastIndex } = a.driver;
  times(3, () => b.write('incr n'));
  assert.is(a.driver.lastIndex, lastIndex + 3);
});

test('a client that writes to one node after the other never waits', () => {
  const { a, b, c } = sharing();
  assert.is(statesOf(...[a, b, c, b].map(node => node.write('incr n'))), 'done done done done');
});

test('the wait ends with the sharing, even if no time passes', () => {
  let isOn = true;
  const { a, b } = afterRound(() => isOn);
  const write = b.write('incr n');
  assert.is(write.state, 'waiting');
  isOn = false;
  a.wake();
  assert.is(write.state, 'done');
});

test('a round leaves when it has enough bytes', () => {
  const { b } = afterRound();
  const writes = times(2, () => b.write(`set k ${'v'.repeat(7000)}`));
  assert.is(statesOf(...writes), 'waiting waiting');
  b.write(`set k ${'v'.repeat(7000)}`);
  assert.is(statesOf(...writes), 'done done');
});

test('nothing waits unless the environment asks for it', () => {
  const { b } = afterRound(() => false);
  assert.is(b.write('incr n').state, 'done');
});

test('batches that wait at a deposed leader run once at the next one', () => {
  const { script, a, b, c } = afterRound();
  const writes = [a.write('incr n'), b.write('incr n')];
  assert.is(statesOf(...writes), 'waiting waiting');
  script.elect(c);
  for (const write of writes) script.ended(write);
  assert.equal([statesOf(...writes), c.value('n')], ['done done', '4']);
});

test('a leader that stops refuses its own waiting batch with certainty', () => {
  const { a } = afterRound();
  const write = a.write('incr n');
  a.driver.stop();
  assert.is(write.state, 'stopping');
});

test.run();
