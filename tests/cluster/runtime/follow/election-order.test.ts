/** @module Tests that the facts of one step follow the order in which the router has seen their causes. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Fact } from '../../../../src/cluster/common/reasons/fact.ts';
import { inOrderOfTime } from '../../../../src/cluster/runtime/follow/election-order.ts';
import type { Passage } from '../../../../src/cluster/runtime/follow/story.ts';

const arrival = (from: number, to: number, type: Passage['message']['type']): Passage => ({
  from,
  to,
  fate: 'arrived',
  message: { type, term: 2, reject: false } as Passage['message'],
});

const BEFORE = { nodes: new Map(), quorum: 2 };

test('a split vote within one step is told from the first pre-vote to the refusal', () => {
  const passages = [
    arrival(2, 1, 'PreVote'),
    arrival(1, 2, 'PreVoteReply'),
    arrival(0, 1, 'PreVoteReply'),
    arrival(2, 1, 'RequestVote'),
    arrival(2, 1, 'PreVoteReply'),
    arrival(1, 0, 'RequestVote'),
  ];
  const reason = { why: 'has-voted', votedFor: 1 } as const;
  const facts: readonly Fact[] = [
    { kind: 'pre-vote-granted', nodes: [1], candidate: 2 },
    { kind: 'campaigns', node: 2, term: 2 },
    { kind: 'campaigns', node: 1, term: 2 },
    { kind: 'vote-refused', nodes: [1], candidate: 2, term: 2, isPreVote: false, reason },
    { kind: 'vote-granted', nodes: [0], candidate: 1, term: 2 },
  ];
  assert.equal(inOrderOfTime([...facts].reverse(), passages, BEFORE), facts);
});

test('a leader steps down after the election of which it learns', () => {
  const passages = [arrival(2, 1, 'RequestVoteReply'), arrival(1, 0, 'AppendEntries')];
  const facts: readonly Fact[] = [
    { kind: 'elected', nodes: [1], votes: [1, 2], firstEntry: { index: 3, term: 2 } },
    { kind: 'stepped-down', nodes: [0], term: 1, reason: { why: 'newer-term', term: 2, from: 1 } },
    { kind: 'gone', waitingNode: 0 },
  ];
  assert.equal(inOrderOfTime([...facts].reverse(), passages, BEFORE), facts);
});

test.run();
