/** Tests which decisions a node keeps, and that it keeps the reasons of its commits only while somebody reads them. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { nodeIndex, raftIdOf } from '../../../src/store/node/peer-id.js';
import { DecisionLog } from '../../../src/store/node/trace/decision-log.js';
import { stub } from '../../helpers/stubs.js';

const commit = (index: number) =>
  ({
    kind: 'committed',
    entry: { index, term: 1 },
    previousCommit: index - 1,
    acknowledgedBy: [raftIdOf(nodeIndex(0)), raftIdOf(nodeIndex(2), 3)],
  }) as const;

test('a reader gets each decision once, with the numbers of nodes, also after a restart of the node', () => {
  const log = new DecisionLog(2);
  log.decided(commit(1));
  const { mark } = log;
  log.decided(commit(2));
  assert.equal(log.read(mark), [{ ...commit(2), acknowledgedBy: [0, 2] }]);
  assert.equal(log.read(log.mark), []);
  assert.is(log.read({ epoch: 1, number: 50 }).length, 2);
});

test('the log stops watching requests when its reader has gone, before it loses an unread decision', () => {
  const log = new DecisionLog(1);
  assert.not.ok(log.watchesRequests);
  const { mark } = log;
  log.read(mark);
  let count = 0;
  while (log.watchesRequests && count < 1_000) log.decided(commit(++count));
  assert.ok(count > 1 && count < 1_000);
  assert.is(log.read(mark).length, count);
});

test('each kind of decision names nodes by their numbers', () => {
  const decisionsWith = (one: number, other: number) => [
    { kind: 'vote-refused', candidate: one, reason: { why: 'has-voted', votedFor: other } },
    { kind: 'vote-refused', candidate: one, reason: { why: 'has-leader', leader: other } },
    { kind: 'vote-refused', candidate: one, reason: { why: 'just-started' } },
    { kind: 'elected', votes: [one, other] },
    { kind: 'stepped-down', reason: { why: 'newer-term', term: 4, from: one } },
    { kind: 'stepped-down', reason: { why: 'no-majority' } },
    { kind: 'withdrew', from: one },
    ...['leader-outdated', 'append-rejected', 'truncated'].map(kind => ({ kind, leader: one })),
    ...['pre-vote-won', 'defeated', 'commit-withheld', 'read-deferred', 'read-confirmed'].map(kind => ({
      kind,
    })),
  ];
  const log = new DecisionLog(1);
  for (const decision of decisionsWith(2, 259)) log.decided(stub(decision));
  assert.equal(log.read({ epoch: 1, number: 0 }), decisionsWith(1, 2));
});

test('the log keeps the newest 128 decisions, and watches requests for 128 decisions after each read', () => {
  const log = new DecisionLog(1);
  for (let index = 1; index <= 129; index++) log.decided(commit(index));
  const kept = log.read({ epoch: 1, number: 0 });
  assert.equal([kept.length, kept[0]], [128, { ...commit(2), acknowledgedBy: [0, 2] }]);
  assert.equal(log.mark, { epoch: 1, number: 129 });
  for (let count = 1; count < 128; count++) log.decided(commit(1));
  assert.is(log.watchesRequests, true);
  log.decided(commit(1));
  assert.is(log.watchesRequests, false);
});

test('the reason of the last step-down belongs only to its term', () => {
  const log = new DecisionLog(1);
  assert.equal(log.stepDownIn(2), { term: 2 });
  log.decided({ kind: 'stepped-down', term: 2, reason: { why: 'no-majority' } });
  log.decided(commit(1));
  assert.equal(
    [log.stepDownIn(2), log.stepDownIn(3)],
    [{ term: 2, reason: { why: 'no-majority' } }, { term: 3 }],
  );
});

test('the newest refusal of each candidate is kept, and reported from its term on', () => {
  const log = new DecisionLog(1);
  const refusal = (candidate: number, term: number) => ({
    kind: 'vote-refused',
    candidate,
    term,
    reason: { why: 'just-started' },
  });
  log.decided({ kind: 'stepped-down', term: 9, reason: { why: 'no-majority' } });
  assert.equal(log.refusalsSince(0), []);
  for (const each of [refusal(2, 4), refusal(2, 5), refusal(3, 3), refusal(4, 4)]) log.decided(stub(each));
  assert.equal(log.refusalsSince(4), [refusal(1, 5), refusal(3, 4)]);
});

test.run();
