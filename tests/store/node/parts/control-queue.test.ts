/** @module Tests which part of a node gets each request of an operator, and how a transfer of the leadership ends. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ControlQueue, Transfer } from '../../../../src/store/node/control-queue.js';
import { RollCall } from '../../../../src/store/node/roll-call.js';
import { id, membership, stub } from '../../../helpers/stubs.js';
import { CallRecorder } from './call-recorder.js';

/** Node 0 at tick 100, which has applied entry 7. The data of node 2 differs, and node 3 is a learner. */
function setUp(role = 'leader') {
  const calls = new CallRecorder();
  const queue = new ControlQueue(
    stub({
      raft: {
        id: 1,
        role,
        configuration: membership([1, 258, 3], { learners: [4] }),
        ...calls.part('raft', 'campaign', 'transferLeadership'),
      },
      machine: { lastApplied: 7 },
      clock: { tick: 100 },
      options: { tickMs: 10, electionTicks: 20, limits: { proposalTimeoutTicks: 60 } },
      reads: calls.part('reads', 'forfeitLease'),
      snapshots: calls.part('snapshots', 'request'),
      membership: calls.part('membership', 'add', 'remove', 'checkRemoval', 'checkHostRemoval', 'setHosts'),
      transfer: calls.part('transfer', 'start'),
      handOver: calls.part('handOver', 'start', 'work', 'abandon'),
      checkpoints: { isOutvoted: (member: number) => member === 3, ...calls.part('checkpoints', 'request') },
    }),
  );
  const done = calls.done();
  const nameOf = (value: unknown) =>
    value === done ? 'done' : value instanceof RollCall ? 'roll call' : value;
  /** Returns the calls of the next turn before the work of the handover, with which each turn ends. */
  const work = () => {
    queue.work();
    const all = calls.take().map(call => call.map(nameOf));
    assert.equal(all.pop(), ['handOver.work']);
    return all;
  };
  const carryOut = (request: object) => {
    queue.put(stub(request), done);
    return work();
  };
  return { queue, calls, done, work, carryOut };
}

const list = { version: 1 };
const FOR_THE_LEADER = [
  [{ kind: 'add', node: 4, incarnation: 2 }, ['membership.add', 4, 2, 160, 'done']],
  [{ kind: 'remove', node: 1, list }, ['membership.remove', 1, 'roll call', 160, 'done', list]],
  [{ kind: 'remove', node: 1, force: true }, ['membership.remove', 1, null, 160, 'done', undefined]],
  [{ kind: 'check-removal', node: 1 }, ['membership.checkRemoval', 1, 'roll call', 160, 'done']],
  [
    { kind: 'check-host-removal', leaving: 'b' },
    ['membership.checkHostRemoval', 'b', 'roll call', 160, 'done'],
  ],
  [{ kind: 'hosts', list, leaving: [2] }, ['membership.setHosts', list, [2], 160, 'done']],
  [{ kind: 'hand-over', excluded: [2] }, ['handOver.start', [2], 'done']],
  [{ kind: 'transfer', to: 0 }, ['done', 'ok', 7]],
] as const;

test('each request for the leader reaches its part once, and another node refuses it', () => {
  for (const [request, call] of FOR_THE_LEADER) {
    const { work, carryOut } = setUp();
    assert.equal([carryOut(request), work()], [[call], []]);
    assert.equal(setUp('follower').carryOut(request), [['done', 'not-leader']]);
  }
});

test('any node makes a snapshot, starts an audit or campaigns', () => {
  const { carryOut } = setUp('follower');
  assert.equal(carryOut({ kind: 'snapshot' }), [['snapshots.request', 'done']]);
  assert.equal(carryOut({ kind: 'audit' }), [['checkpoints.request', 'done']]);
  assert.equal(carryOut({ kind: 'campaign' }), [['raft.campaign'], ['done', 'ok', 7]]);
});

test('a transfer needs a voter with the right data, ends the lease first, and has two election timeouts', () => {
  const { carryOut } = setUp();
  assert.equal(carryOut({ kind: 'transfer', to: 3 }), [['done', 'bad-node']]);
  assert.equal(carryOut({ kind: 'transfer', to: 2 }), [['done', 'refused']]);
  assert.equal(carryOut({ kind: 'transfer', to: 1 }), [
    ['transfer.start', 258, 140, 'done'],
    ['reads.forfeitLease'],
    ['raft.transferLeadership', 258],
  ]);
});

test('at most 256 requests wait, and the others are refused in the next turn', () => {
  const { queue, calls, done, work } = setUp();
  for (let count = 0; count < 512; count++) queue.put({ kind: 'snapshot' }, done);
  assert.equal(calls.take(), []);
  assert.equal(work(), [
    ...Array(256).fill(['done', 'refused']),
    ...Array(256).fill(['snapshots.request', 'done']),
  ]);
  queue.put({ kind: 'audit' }, done);
  assert.is(work().length, 1);
});

test('a node that stops ends each waiting request once, and its handover', () => {
  const { queue, calls, done, work } = setUp();
  for (let count = 0; count < 257; count++) queue.put({ kind: 'snapshot' }, done);
  queue.abandon('why');
  assert.equal(calls.take(), [...Array(257).fill(['done', 'stopping']), ['handOver.abandon', 'why']]);
  assert.equal(work(), []);
});

test('a transfer ends once: when its target leads, at its deadline, with the next transfer, or with the node', () => {
  for (const [end, result] of [
    [transfer => transfer.leaderIs(id(2), 7), ['ok', 7]],
    [transfer => transfer.tick(50), ['timeout']],
    [transfer => transfer.abandon(), ['stopping']],
  ] satisfies [(transfer: Transfer) => void, unknown[]][]) {
    const calls = new CallRecorder();
    const transfer = new Transfer();
    assert.is(transfer.isPending, false);
    transfer.start(id(3), 10, calls.done('first'));
    transfer.start(id(2), 50, calls.done());
    transfer.leaderIs(id(3), 7);
    transfer.tick(49);
    assert.equal([calls.take(), transfer.isPending], [[['first', 'refused']], true]);
    for (const _ of [1, 2]) end(transfer);
    assert.equal([calls.take(), transfer.isPending], [[['done', ...result]], false]);
  }
});

test.run();
