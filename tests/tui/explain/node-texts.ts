/**
 * Tests the explanations of nodes and links against the recorded states that they describe.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { ClusterStatus } from '../../../src/contract/status/status.ts';
import { explainNode } from '../../../src/explain/texts/explain-node.ts';
import { explainLink } from '../../../tui/explain/explain-link.ts';
import { statusOf } from '../fixtures.ts';
import { has, say, withNode } from './said.ts';

function nodeText(node: number, status: ClusterStatus): string {
  const found = status.nodes[node];
  return found === undefined ? '' : say(explainNode(found, status));
}

test('every state of a node has its words, and what is wrong with it is told', () => {
  const status = statusOf({ paused: [1], down: [4] });
  has(nodeText(1, status), 'paused for 3s', 'Press p to resume it');
  has(nodeText(4, status), 'down for 3s');
  has(nodeText(0, withNode(status, 0, { state: 'starting', raft: null })), 'is starting');
  has(nodeText(0, withNode(status, 0, { state: 'removed' })), 'not a member');
  const faulty = {
    state: 'faulty' as const,
    lastError: null,
    diskFault: 'full',
    clockOffsetMs: 250,
    restarts: 2,
  };
  has(
    nodeText(0, withNode(status, 0, faulty)),
    'keeps crashing',
    'full',
    'shifted by 250 ms',
    'restarted 2 times',
  );
});

test('a node that is being rebuilt needs no key, and counts for no majority', () => {
  const faulty = { state: 'faulty', lastError: 'wrong checksum', lastErrorCode: 'log-damaged' } as const;
  has(nodeText(0, withNode(statusOf(), 0, faulty)), 'cannot trust its disk: wrong checksum', 'joins again');
  const learning = statusOf({ raft: { 0: { lacksVote: true } } });
  has(nodeText(0, learning), 'It is a learner', 'It gets a vote when', 'It reaches 4 of 5 voters;');
});

test('a clock that runs too fast is further off than it was set', () => {
  const drifting = withNode(statusOf(), 0, { clockOffsetMs: 0, clockRate: 2 });
  has(nodeText(0, drifting), 'Its clock was shifted by 0 ms, and has run 2 times as fast as the others');
});

test('slowed time is told wherever times are', () => {
  has(nodeText(0, { ...statusOf(), speed: 0.1 }), 'Time between the nodes runs at 0.1 of its speed');
  has(nodeText(0, { ...statusOf(), speed: 0 }), 'No timer runs out and no write commits');
  assert.not.match(nodeText(0, { ...statusOf(), speed: 1 }), 'Time between the nodes');
});

test('who stands says whose votes it has, its own included', () => {
  for (const role of ['candidate', 'pre-candidate'] as const) {
    const status = statusOf({ leader: null, raft: { 1: { role, votesGranted: [4] } } });
    has(nodeText(1, status), `n1, n4, 2 of ${status.quorum} needed`);
  }
});

test('a follower says how far the leader knows its log, and what it does about it', () => {
  const progress = { node: 1, match: 1200, next: 1201, inflight: 0, active: true, learner: false } as const;
  const text = (state: 'probe' | 'replicate' | 'snapshot'): string =>
    nodeText(1, statusOf({ raft: { 2: { progress: [{ ...progress, state }] } } }));
  has(text('replicate'), 'entry 1200 (match)', 'entry 1201 next (next)');
  has(text('probe'), 'backwards from entry 1201 (next)');
  has(text('snapshot'), 'it sends a snapshot');
});

test('a learner, a membership that changes, a log behind a snapshot, and a member that tells nothing of its log', () => {
  const voters = [0, 1, 2];
  const learner = statusOf({ nodes: 4, raft: { 2: { voters, learners: [3] } } });
  has(nodeText(3, learner), 'It is a learner');
  has(nodeText(0, statusOf({ raft: { 2: { joint: true } } })), 'a majority of the old voters is needed, too');
  const empty = { firstIndex: 1285, snapshotIndex: 1284, tailTerms: [] };
  has(nodeText(0, statusOf({ raft: { 0: empty } })), 'empty after its snapshot at entry 1284');
  has(nodeText(0, statusOf({ raft: { 0: { tailTerms: [] } } })), 'It has committed entries up to 1284');
});

test('the log panel and the explanation count the same entries that are not the leader’s', () => {
  const raft = { 3: { term: 5, lastIndex: 1286, lastTerm: 5, commit: 1281, tailTerms: [7, 5, 5, 5, 5] } };
  has(nodeText(3, statusOf({ raft })), "The last 4 are not in the leader's log");
});

test('of a program of somebody else only what every Raft does is said', () => {
  const theirs = { ...statusOf({ raft: { 1: { electionTimeoutMs: 0 } } }), program: './raft.py' };
  has(nodeText(1, theirs), 'When its election timer runs out without a heartbeat, it becomes a candidate');
  assert.not.match(nodeText(1, theirs), 'ignore candidates');
  assert.not.match(nodeText(2, theirs), 'a heartbeat every');
});

test('a recording is not said to have timers, links or addresses', () => {
  const raft = Object.fromEntries([0, 1, 2, 3, 4].map(node => [node, { electionTimeoutMs: 0 }]));
  const past = { ...statusOf({ raft }), heartbeatMs: 0 };
  for (const { node } of past.nodes) {
    const text = nodeText(node, withNode(past, node, { host: '' }));
    assert.not.match(text, / ms|reaches \d|localhost|:\d/);
  }
  const [, link] = past.links;
  assert.ok(link);
  has(say(explainLink(link, past)), 'contains no link faults');
});

test('a link says what becomes of its messages', () => {
  const status = statusOf({
    drops: [
      [0, 1, 0.6],
      [1, 0, 1],
    ],
  });
  const text = (index: number, faults: object = {}): string => {
    const link = status.links[index];
    return link === undefined
      ? ''
      : say(explainLink({ ...link, faults: { ...link.faults, ...faults } }, status));
  };
  has(text(1), 'dropped with probability .6', 'separate link: The link is cut');
  has(text(5, { delayMs: 20 }), 'The link is cut');
  assert.not.match(text(5, { delayMs: 20 }), 'Each is delayed');
  has(text(0), 'does not send messages to itself');
  const all = {
    delayMs: 20,
    jitterMs: 5,
    duplicate: 0.1,
    reorder: 0.2,
    clogged: true,
    filtered: ['Heartbeat'],
  };
  has(text(2, all), '20 ms, plus up to 5 ms', 'twice with probability .1', 'reordered with probability .2');
  has(text(2, all), 'held back until the fault is removed', 'Never delivered: Heartbeat');
});
