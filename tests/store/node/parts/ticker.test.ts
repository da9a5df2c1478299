/** @module Tests when a tick makes a leader hand over, and when it does not count against requests. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Ticker } from '../../../../src/store/node/ticker.js';
import { Calls, membership, stub } from '../../../helpers/stubs.js';
import { CallRecorder } from './call-recorder.js';

interface Peer {
  readonly match: number;
  readonly recentActive?: boolean;
  readonly isSpared?: boolean;
}

/** Node 1 of five leads, and has stored the log up to entry 10. Node 6 is a learner. */
function setUp(peers: readonly Peer[] = []) {
  const calls = new Calls();
  const unheard = new Calls();
  const progress = [{ match: 10 }, ...peers].map((peer, at) => ({ id: at + 1, recentActive: true, ...peer }));
  const clock = { tick: 0 };
  const machine = { isWithinEntry: false };
  const disk = { stalledTicks: 0 };
  const pipeline = {
    isFull: false,
    stalledTicks: () => disk.stalledTicks,
    ...unheard.methods('retry', 'writeCommit'),
  };
  const phases = { differs: false };
  const handOver = { isPending: false, start: () => calls.add('hand over') };
  const ticking = unheard.methods('tick', 'beat', 'raiseLevel', 'tickLogTime');
  const raft = {
    id: 1,
    role: 'leader',
    status: () => ({ configuration: membership([1, 2, 3, 4, 5]), progress }),
    ...ticking,
    ...calls.methods('transferLeadership'),
  };
  const parts = {
    clock,
    raft,
    machine,
    pipeline,
    phases,
    handOver,
    options: { tickMs: 10, heartbeatTicks: 4, electionTicks: 20 },
    host: unheard.methods('event'),
    proposals: { ...ticking, extendDeadlines: () => calls.add('writes wait') },
    reads: { ...ticking, ...calls.methods('forfeitLease'), extendDeadlines: () => calls.add('reads wait') },
    ...Object.fromEntries(
      ['watch', 'transfer', 'snapshots', 'checkpoints', 'membership', 'logClock', 'placer'].map(name => [
        name,
        ticking,
      ]),
    ),
  };
  const ticker = new Ticker(stub(parts));
  /** Returns what happens in the next ticks, each call with its tick. */
  const run = (ticks: number): readonly string[] =>
    Array.from({ length: ticks }, () => {
      ticker.tick();
      return `${clock.tick} ${calls.take()}`;
    }).filter(line => !line.endsWith(' '));
  return { ticker, raft, machine, disk, pipeline, phases, handOver, run };
}

const AHEAD = [{ match: 11 }, { match: 13 }, { match: 12 }];

test('a leader whose disk is full or stalls gives up its lease and hands over to the voter that is furthest ahead', () => {
  const full = setUp(AHEAD);
  full.pipeline.isFull = true;
  assert.equal(
    full.run(24),
    [4, 24].map(tick => `${tick} forfeitLease; transferLeadership 3`),
  );
  const { disk, run } = setUp(AHEAD);
  disk.stalledTicks = 40;
  assert.equal(run(4), []);
  disk.stalledTicks = 41;
  assert.is(run(4).length, 1);
});

test('that leader stays unless a majority of the voters answers and has stored more', () => {
  for (const [others, handsOver] of [
    [[{ match: 11, recentActive: false, isSpared: true }], true],
    [[{ match: 11, recentActive: false }], false],
    [[{ match: 10 }], false],
    [[{ match: 10 }, { match: 10 }, { match: 11 }], false],
  ] as const) {
    const { pipeline, run } = setUp([{ match: 11 }, { match: 11 }, ...others]);
    pipeline.isFull = true;
    assert.is(run(4).length > 0, handsOver);
  }
});

test('a leader with wrong data tries to hand over every two election timeouts, one attempt at a time', () => {
  const { raft, phases, handOver, run } = setUp();
  phases.differs = true;
  assert.equal(run(44), ['4 hand over', '44 hand over']);
  handOver.isPending = true;
  assert.equal(run(100), []);
  handOver.isPending = false;
  raft.role = 'follower';
  assert.equal(run(100), []);
});

test('the deadlines of requests stand still within a long entry, and as long again for slower peers', () => {
  const { ticker, machine, run } = setUp();
  machine.isWithinEntry = true;
  assert.equal(run(1), ['1 writes wait; reads wait']);
  machine.isWithinEntry = false;
  ticker.awaitSlowerPeers(39);
  ticker.awaitSlowerPeers(0);
  assert.is(run(10).length, 3);
});

/** Node 1 with neighbours that record every call. The next tick is the third, and the fourth is a heartbeat. */
function recorded(role: string, leader: number, voters = [1, 2, 3]) {
  const calls = new CallRecorder();
  const progress = [2, 1, 3].map(id => ({ id, recentActive: true, match: id === 1 ? 10 : 10 + id }));
  const pipeline = {
    isFull: false,
    ...calls.part('pipeline', 'retry', 'writeCommit'),
    stalledTicks: (tick: number) => {
      calls.add('pipeline.stalledTicks', tick);
      return 0;
    },
  };
  const phases = { differs: false };
  const ticker = new Ticker(
    stub({
      clock: { tick: 2 },
      options: { tickMs: 10, heartbeatTicks: 4, electionTicks: 20 },
      machine: { isWithinEntry: false, lastApplied: 7 },
      raft: {
        id: 1,
        role,
        leader,
        status: () => ({ configuration: membership(voters), progress }),
        ...calls.part('raft', 'tick', 'transferLeadership'),
      },
      pipeline,
      phases,
      host: calls.part('host', 'event'),
      watch: calls.part('watch', 'tick'),
      proposals: calls.part('proposals', 'tick'),
      reads: calls.part('reads', 'tick', 'forfeitLease'),
      transfer: calls.part('transfer', 'tick'),
      snapshots: calls.part('snapshots', 'tick'),
      checkpoints: calls.part('checkpoints', 'tick', 'beat'),
      membership: calls.part('membership', 'tick'),
      logClock: calls.part('logClock', 'beat'),
      placer: calls.part('placer', 'raiseLevel', 'tickLogTime'),
      handOver: { isPending: false, start: (excluded: unknown) => calls.add('handOver.start', excluded) },
    }),
  );
  const tick = () => {
    ticker.tick();
    return calls.take();
  };
  return { pipeline, phases, progress, tick };
}

const everyTick = (tick: number, refusal = 'overloaded') => [
  ['raft.tick'],
  ['watch.tick'],
  ['proposals.tick', tick, 1, refusal],
  ['reads.tick', tick],
  ['transfer.tick', tick],
  ['snapshots.tick', tick],
  ['checkpoints.tick', tick],
];
const DISK_BEAT = [['pipeline.retry'], ['pipeline.writeCommit'], ['pipeline.stalledTicks', 4]];

test('each tick reaches all parts that count time, and a write without a leader expires for that reason', () => {
  assert.equal(recorded('follower', 2).tick(), everyTick(3));
  assert.equal(recorded('follower', 0).tick(), everyTick(3, 'no-leader'));
});

test('at each heartbeat every node looks after its disk, and the leader also after the cluster', () => {
  const [follower, leader] = [recorded('follower', 2), recorded('leader', 1)];
  for (const node of [follower, leader]) node.tick();
  assert.equal(follower.tick(), [...everyTick(4), ...DISK_BEAT]);
  assert.equal(leader.tick(), [
    ...everyTick(4),
    ...DISK_BEAT,
    ['membership.tick', 4, 7],
    ['logClock.beat'],
    ['placer.raiseLevel'],
    ['placer.tickLogTime'],
    ['checkpoints.beat', 4],
  ]);
});

test('a transfer because of the disk is an event, and a handover because of wrong data excludes nobody', () => {
  const full = recorded('leader', 1);
  full.pipeline.isFull = true;
  full.tick();
  assert.equal(full.tick().slice(-3), [
    ['host.event', { code: 'disk-transfer', to: 2 }],
    ['reads.forfeitLease'],
    ['raft.transferLeadership', 3],
  ]);
  const wrong = recorded('leader', 1);
  wrong.phases.differs = true;
  wrong.tick();
  assert.equal(wrong.tick().at(-1), ['handOver.start', []]);
});

test('half of the voters are too few for a transfer, and a leader without progress of its own has stored nothing', () => {
  const even = recorded('leader', 1, [1, 2, 3, 4]);
  const removed = recorded('leader', 1, [2, 3]);
  removed.progress.splice(1, 1);
  const lastCalls = [even, removed].map(({ pipeline, tick }) => {
    pipeline.isFull = true;
    tick();
    return tick().at(-1);
  });
  assert.equal(lastCalls, [
    ['checkpoints.beat', 4],
    ['raft.transferLeadership', 3],
  ]);
});

test.run();
