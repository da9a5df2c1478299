/** @module Tests how a leader finds the members that work, and chooses its successor among them. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { HandOver } from '../../../../src/store/node/hand-over.js';
import { nodeIndex } from '../../../../src/store/node/peer-id.js';
import { RollCall } from '../../../../src/store/node/roll-call.js';
import { RaftError } from '../../../../src/store/raft/types/errors.js';
import { membership, stub } from '../../../helpers/stubs.js';
import { CallRecorder } from './call-recorder.js';

/** Node 0 of five leads in term 2, at tick 100. Its log ends at entry 10. The member 5 differs, and 6 is a learner. */
function setUp(options = { tickMs: 10, electionTicks: 20 }) {
  const calls = new CallRecorder();
  const raft = {
    id: 1,
    role: 'leader',
    term: 2,
    lastIndex: 10,
    configuration: membership([1, 2, 3, 4, 5], { learners: [6] }),
    errors: [] as Error[],
    /** The members that have stored the next entry. */
    working: [1],
    propose: () => {
      const error = raft.errors.shift();
      if (error !== undefined) throw error;
      raft.lastIndex++;
    },
    status: () => ({
      progress: [1, 2, 3, 4, 5, 6].map(id => ({ id, match: raft.working.includes(id) ? 11 : 10 })),
    }),
    ...calls.part('raft', 'transferLeadership'),
  };
  const clock = { tick: 100 };
  const handOver = new HandOver(
    stub({
      raft,
      clock,
      options,
      reads: calls.part('reads', 'forfeitLease'),
      transfer: calls.part('transfer', 'start'),
      checkpoints: { isOutvoted: (member: number) => member === 5 },
    }),
  );
  const done = calls.done();
  const start = (...excluded: readonly number[]) => {
    handOver.start(excluded.map(nodeIndex), done);
    return calls.take();
  };
  const work = () => {
    handOver.work();
    return calls.take();
  };
  const rollCall = new RollCall(stub({ raft, clock, options }));
  return { handOver, rollCall, raft, clock, calls, done, start, work };
}

test('a roll call lasts an election timeout, and at least two seconds', () => {
  assert.is(setUp({ tickMs: 30, electionTicks: 20 }).rollCall.timeoutTicks, 67);
  assert.is(setUp({ tickMs: 30, electionTicks: 70 }).rollCall.timeoutTicks, 70);
});

test('a roll call appends one entry, names the members that have stored it, and counts its time from then', () => {
  const { rollCall, raft, clock } = setUp();
  clock.tick = 1000;
  assert.equal([rollCall.hasTimedOut, rollCall.poll()], [false, [1]]);
  raft.working = [1, 3];
  clock.tick = 1199;
  assert.equal([rollCall.poll(), raft.lastIndex, rollCall.hasTimedOut], [[1, 3], 11, false]);
  clock.tick = 1200;
  assert.is(rollCall.hasTimedOut, true);
});

test('nobody has answered a roll call whose entry was dropped, and other errors are not hidden', () => {
  const { rollCall, raft } = setUp();
  const lookalike = Object.assign(new Error('lookalike'), { code: 'proposal-dropped' });
  raft.errors.push(
    new RaftError('invariant-violated', 'broken'),
    lookalike,
    new RaftError('proposal-dropped'),
  );
  assert.throws(() => rollCall.poll(), /broken/);
  assert.throws(() => rollCall.poll(), /lookalike/);
  assert.equal([rollCall.poll(), rollCall.poll()], [[], [1]]);
});

test('the successor is another voter that answers, is not excluded, and has the right data', () => {
  const { handOver, raft, done, start, work } = setUp();
  assert.equal([handOver.isPending, work()], [false, []]);
  assert.equal(start(1), [['raft.transferLeadership', 1]]);
  raft.working = [1, 2, 5, 6];
  assert.equal([work(), handOver.isPending], [[], true]);
  raft.working.push(4);
  assert.equal(work(), [
    ['transfer.start', 4, 140, done],
    ['reads.forfeitLease'],
    ['raft.transferLeadership', 4],
  ]);
  assert.equal([handOver.isPending, work()], [false, []]);
});

test('a handover is refused at once without a candidate, and when the roll call ends without an answer', () => {
  const { clock, start, work } = setUp();
  start(1, 2, 3);
  assert.equal([work(), work()], [[['done', 'refused']], []]);
  start();
  assert.equal(work(), []);
  clock.tick += 200;
  assert.equal([work(), work()], [[['done', 'refused']], []]);
});

test('a handover ends with the leadership, also if the node leads again in a later term', () => {
  for (const change of [{ role: 'follower' }, { term: 3 }]) {
    const { raft, start, work } = setUp();
    start();
    Object.assign(raft, { working: [1, 2], ...change });
    assert.equal([work(), work()], [[['done', 'not-leader']], []]);
  }
});

test('a handover ends with the next one, and with the node', () => {
  const { handOver, calls, start } = setUp();
  start();
  assert.equal(start()[0], ['done', 'refused']);
  for (const _ of [1, 2]) handOver.abandon('why');
  assert.equal([calls.take(), handOver.isPending], [[['done', 'stopping']], false]);
});

test.run();
