/** @module Tests who hears of a new role, leader or term. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Leadership } from '../../../../src/store/node/leadership.js';
import { stub } from '../../../helpers/stubs.js';
import { CallRecorder } from './call-recorder.js';

/** Node 1 in term 2, at tick 100, which has applied entry 7. */
function setUp(role: string, leader: number) {
  const calls = new CallRecorder();
  const traced = new CallRecorder();
  const raft = { role, leader, term: 2 };
  const watch = {
    isCalled: false,
    roleChanged: () => {
      watch.isCalled = false;
      calls.add('watch.roleChanged');
    },
  };
  const decisions = { stepDownIn: (term: number) => ({ term, reason: 'why' }) };
  const leadership = new Leadership(
    stub({
      raft,
      watch,
      decisions,
      machine: { lastApplied: 7 },
      options: { heartbeatTicks: 4 },
      clock: { tick: 100 },
      tracer: traced.part('tracer', 'reign'),
      host: calls.part('host', 'event'),
      proposals: calls.part('proposals', 'leaderChanged'),
      reads: calls.part('reads', 'leaderChanged'),
      snapshots: calls.part('snapshots', 'leaderChanged'),
      logClock: calls.part('logClock', 'lead'),
      membership: calls.part('membership', 'abandon'),
      transfer: calls.part('transfer', 'leaderIs'),
    }),
  );
  /** Returns the calls that the change causes. A second look causes none. */
  const after = (change: Partial<typeof raft>) => {
    Object.assign(raft, change);
    leadership.notice();
    const caused = calls.take();
    leadership.notice();
    assert.equal(calls.take(), []);
    return caused;
  };
  return { watch, decisions, traced, after };
}

const ROLE_CHANGED = ['watch.roleChanged'];
const newLeader = (leader: number, term: number) => [
  ['proposals.leaderChanged', leader, term, 104],
  ['reads.leaderChanged'],
  ['snapshots.leaderChanged'],
  ['transfer.leaderIs', leader, 7],
];

test('without a change, only the trace hears of the term and of the leadership', () => {
  for (const role of ['leader', 'follower']) {
    const { decisions, traced, after } = setUp(role, 1);
    assert.equal([after({}), traced.take()[0]], [[], ['tracer.reign', 2, role === 'leader', decisions]]);
  }
});

test('requests start again with a new leader or a new term, but not with a new role alone', () => {
  const { after } = setUp('follower', 2);
  assert.equal(after({ term: 3 }), newLeader(2, 3));
  assert.equal(after({ leader: 0 }), newLeader(0, 3));
  assert.equal(after({ role: 'pre-candidate' }), [ROLE_CHANGED]);
});

test('a campaign is an event that tells whether the leader has asked for it', () => {
  for (const isTransfer of [false, true]) {
    const { watch, after } = setUp('follower', 2);
    watch.isCalled = isTransfer;
    assert.equal(after({ role: 'candidate', leader: 0, term: 3 }), [
      ROLE_CHANGED,
      ['host.event', { code: 'campaign', term: 3, isTransfer }],
      ...newLeader(0, 3),
    ]);
  }
});

test('a new leader starts its clock, and one that steps down ends its changes and names the term that it has led', () => {
  const { after } = setUp('candidate', 0);
  assert.equal(after({ role: 'leader', leader: 1 }), [
    ROLE_CHANGED,
    ['host.event', { code: 'leader', term: 2 }],
    ['logClock.lead'],
    ...newLeader(1, 2),
  ]);
  assert.equal(after({ role: 'follower', leader: 3, term: 5 }), [
    ROLE_CHANGED,
    ['membership.abandon'],
    ['host.event', { code: 'step-down', term: 2, reason: 'why' }],
    ...newLeader(3, 5),
  ]);
});

test.run();
