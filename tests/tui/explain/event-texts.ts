/**
 * Tests the explanations of the lines in the event panel.
 *
 * @module
 */

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { EventDetail } from '../../../src/contract/status/event-detail.ts';
import type { ClusterEvent, ClusterStatus } from '../../../src/contract/status/status.ts';
import { explainEvent } from '../../../tui/explain/explain-event.ts';
import { eventsOf, stateWith, statusOf } from '../fixtures.ts';
import { has, say } from './said.ts';

type Told = readonly [kind: ClusterEvent['kind'], node: number | null, text: string, detail?: EventDetail];

const EVENTS: readonly (readonly [event: Told, says: (status: ClusterStatus) => string])[] = [
  [['election', 1, 'campaigns in term 8'], () => 'The election timer of n1 ran out without a heartbeat'],
  [['election', 1, 'campaigns in term 8, as the leader asked'], () => 'n1 did not wait for its timer'],
  [['leader', 2, 'leads in term 7'], ({ quorum }) => `${quorum} of the current 5 voters`],
  [['step-down', 2, 'no longer leads (term 8)'], () => 'get OK if their write is committed in time'],
  [
    [
      'step-down',
      2,
      'no longer leads',
      { code: 'step-down', term: 8, reason: { why: 'newer-term', term: 9, from: 4 } },
    ],
    () => 'no longer the leader: it has learned of the newer term 9 from n4.',
  ],
  [['vote', 2, 'gets the vote of n1 in term 7'], () => 'To lead, a majority is needed'],
  [['crash', 4, 'crashed: out of memory'], () => 'The thread of n4 crashed'],
  [['crash', 4, 'crashed'], () => 'a recording does not say which'],
  [
    ['repair', 4, 'has caught up', { code: 'caught-up', entries: 3, index: 9 }],
    () => 'n4 had missed entries',
  ],
  [
    [
      'repair',
      4,
      'deletes',
      { code: 'entries-deleted', first: { index: 4, term: 2 }, last: { index: 5, term: 2 } },
    ],
    () => 'never committed',
  ],
  [
    [
      'repair',
      4,
      'deletes',
      {
        code: 'entries-deleted',
        first: { index: 4, term: 2 },
        last: { index: 4, term: 2 },
        isBySnapshot: true,
      },
    ],
    () => 'n4 cannot tell whether these entries were committed',
  ],
  [['restart', 4, 'started'], () => 'has read its log'],
  [['snapshot', 0, 'made a snapshot at index 1000'], () => 'the whole state up to one entry'],
  [['membership', 0, 'voters 0 1 2'], () => 'decisions need a majority of these voters'],
  [['membership', 0, 'voters 0 1 2, before 0 1 3'], () => 'a majority of the new ones (joint consensus)'],
  [['membership', 4, 'removed'], () => 'no longer a member'],
  [['membership', 4, 'is no member any more'], () => 'has learned from the log'],
  [['membership', 4, 'stopped'], () => 'still a member'],
  [['membership', null, 'host a is linked to b'], () => 'not the voters'],
  [['alarm', null, 'host a is not reached from b'], () => 'you have to solve'],
  [
    [
      'fault',
      3,
      'deletes entries from 12 on: they are not the leader’s',
      { code: 'log-truncated', index: 12 },
    ],
    () => 'never committed',
  ],
  [
    ['alarm', null, '12 events were too many to show', { code: 'events-missed', count: 12 }],
    () => 'The cluster is not affected',
  ],
  [
    ['alarm', null, 'node 4 is being rebuilt', { code: 'rebuilding', node: 4, keepsFiles: false }],
    () => 'joins as a new member',
  ],
  [['membership', 4, 'votes again', { code: 'rebuilt' }], () => 'n4 has all data again'],
  [['fault', 4, 'killed'], () => 'was ended at once'],
  [['fault', 4, 'paused'], () => 'keeps its memory and its role'],
  [['fault', 4, 'resumed'], () => 'continues where it stopped'],
  [['fault', null, 'random: kill 2'], () => 'An injected fault'],
  [['kv', null, 'gateway: put a 1'], () => 'from another source'],
  [['fault', 3, 'lost Heartbeat 3 → 2 (drop), and 17 others before it'], () => 'probability .6'],
  [['fault', 3, 'lost HeartbeatReply 0 → 1 (drop)'], () => 'the link is cut'],
  [['fault', 3, 'lost AppendEntries 1 → 0 (drop)'], () => 'but not now'],
  [['fault', 3, 'lost AppendEntriesReply 1 → 0 (filter)'], () => 'does not let this kind of message pass'],
  [['fault', 3, 'lost RequestVote 1 → 0 (overflow)'], () => 'dropped the newest'],
  [['fault', 3, 'lost RequestVoteReply 1 → 0 (mailbox-full)'], () => 'inbox of the receiver was full'],
  [['fault', 3, 'lost PreVote 1 → 0 (drop)'], () => 'cannot get this vote'],
  [['fault', 3, 'lost PreVoteReply 1 → 0 (drop)'], () => 'did not get this reply'],
  [['fault', 3, 'lost Propose 1 → 0 (drop)'], () => 'the outcome is unknown'],
];

test('a node that is alone asks nobody for a vote', () => {
  const status = statusOf({ nodes: 1, leader: 0, events: eventsOf(['election', 0, 'campaigns in term 8']) });
  const [line] = stateWith([status]).events.lines;
  assert.ok(line);
  has(say(explainEvent(line, status)), 'n0 was the only voter: it began a new term');
});

test('an election of the past is told with the voters of then', () => {
  const status = statusOf({
    nodes: 1,
    leader: 0,
    events: eventsOf(
      ['election', 0, 'campaigns in term 1'],
      ['membership', 0, 'voters 0 1 2'],
      ['election', 0, 'campaigns in term 2'],
      ['membership', 0, 'voters 0'],
    ),
  });
  const [first, , second] = stateWith([status]).events.lines.map(line => say(explainEvent(line, status)));
  has(first ?? '', 'a majority is needed');
  has(second ?? '', '2 are needed');
});

test('a line of the events says what such a thing means', () => {
  const status = statusOf({
    drops: [
      [3, 2, 0.6],
      [0, 1, 1],
    ],
    events: eventsOf(...EVENTS.map(([event]) => event)),
  });
  // Losses with the same cause would share a line, so each loss is heard alone.
  const others = stateWith([
    { ...status, events: status.events.filter(({ text }) => !text.startsWith('lost')) },
  ]);
  const losses = status.events.filter(({ text }) => text.startsWith('lost'));
  const lines = [
    ...others.events.lines,
    ...losses.flatMap(loss => stateWith([{ ...status, events: [loss] }]).events.lines),
  ];
  for (const [at, [, says]] of EVENTS.entries()) {
    const line = lines[at];
    assert.ok(line);
    has(say(explainEvent(line, status)), says(status));
  }
  const [line] = lines;
  assert.ok(line);
  const mine = { ...line, kind: 'you' as const, text: 'kill 1', answer: 'killed' };
  has(
    say(explainEvent({ ...mine, outcome: 'done' }, status)),
    'done: killed',
    'A command from this terminal',
  );
  has(say(explainEvent({ ...mine, outcome: null, answer: '' }, status)), 'no answer yet');
  has(say(explainEvent({ ...line, kind: 'step' }, status)), 'One step of the command or election');
  const silent = statusOf({ raft: { 1: { tailTerms: [] } } });
  has(say(explainEvent(line, silent)), 'or the leader transferred its leadership to it');
});
