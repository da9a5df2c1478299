/**
 * Tests the explanations of messages against the messages seen on the link.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { explainMessage } from '../../../src/explain/texts/explain-message.ts';
import type { SeenMessage } from '../../../src/explain/view/messages.ts';
import { MESSAGE_KINDS, type MessageKind } from '../../../src/store/node/wire/frame.ts';
import type { RefusalReason } from '../../../src/store/raft/types/decision.ts';
import { messageOf, NOW_MS, type StatusOptions, statusOf } from '../fixtures.ts';
import { has, say } from './said.ts';

function messageText(at: number, messages: readonly SeenMessage[], options: StatusOptions = {}): string {
  const message = messages[at];
  if (message === undefined) return '';
  const view = { link: { from: 2, to: 3 }, messages, epochMs: NOW_MS, problem: '' };
  return say(explainMessage(message, view, statusOf(options)));
}

test('every kind of message says what it is for', () => {
  for (const kind of MESSAGE_KINDS.filter(each => each !== 'Removed')) {
    assert.not.match(messageText(0, [messageOf(1, 2, 3, kind)]), 'does not know');
    has(messageText(0, [{ ...messageOf(1, 2, 3, kind), fields: {} }]), 'not its content');
  }
  has(messageText(0, [messageOf(1, 2, 3, 'Unheard' as MessageKind)]), 'does not know');
});

test('entries say which they are, and what must be before them', () => {
  const append = (prevLogIndex: number, entries: number): SeenMessage =>
    messageOf(1, 2, 3, 'AppendEntries', { prevLogIndex, prevLogTerm: 7, entries, commit: 1280 });
  const reply = messageOf(3, 3, 2, 'AppendEntriesReply', { index: 1284, reject: false });
  has(
    messageText(0, [append(1281, 3), reply]),
    'sends entries 1282 to 1284',
    'entry 1281 of term 7 before it',
  );
  has(messageText(0, [append(1281, 3), reply]), 'Reply 2.0 ms later: n3 confirms to the leader n2');
  has(messageText(0, [append(0, 1)]), 'sends entry 1 of its log. The log begins with it.');
  has(messageText(0, [append(1281, 3), { ...reply, fate: 'drop' }]), 'the reply has not arrived');
});

test('a heartbeat is not given the answer to another one', () => {
  const beats = [1, 3].map(at => messageOf(at, 2, 3, 'Heartbeat', { readSequence: 0 }));
  const reply = messageOf(4, 3, 2, 'HeartbeatReply', { readSequence: 0 });
  has(messageText(0, [...beats, reply]), 'There is no reply yet');
  has(messageText(1, [...beats, reply]), 'Reply 1.0 ms later');
  has(messageText(0, [messageOf(1, 2, 3, 'Heartbeat', { quiet: true })]), 'It needs no reply');
  has(messageText(0, beats, { down: [3] }), 'n3 is down');
});

/** The status in which a voter reports this refusal. */
const refusing = (voter: number, candidate: number, reason: RefusalReason<number>): StatusOptions => ({
  raft: { [voter]: { refusals: [{ kind: 'vote-refused', candidate, term: 8, isPreVote: true, reason }] } },
});

test('a voter that ignores a candidate has the reason that it has reported, or none', () => {
  const asked = messageOf(1, 1, 3, 'PreVote', { term: 8, forced: false });
  has(
    messageText(0, [asked], refusing(3, 1, { why: 'hears-leader', leader: 2 })),
    'There is no reply: n3 ignores candidates, because it has heard from the leader n2',
  );
  has(messageText(0, [asked]), 'There is no reply yet.');
  has(
    messageText(0, [messageOf(1, 1, 3, 'RequestVote', { forced: true })]),
    'The leader has requested this election',
  );
});

test('a refused vote has the reason that the voter has reported, or none', () => {
  const ask = messageOf(1, 3, 1, 'PreVote', { term: 8, lastLogIndex: 1201, lastLogTerm: 6 });
  const no = messageOf(2, 1, 3, 'PreVoteReply', { term: 7, reject: true });
  const reason = {
    why: 'log-behind',
    own: { index: 1284, term: 7 },
    candidate: { index: 1201, term: 6 },
  } as const;
  has(
    messageText(1, [ask, no], refusing(1, 3, reason)),
    'would not vote for n3 in term 8',
    'ends at entry 1284 of term 7, the log of n3 ends at entry 1201',
  );
  has(messageText(1, [ask, no]), 'n1 would not vote for n3 in term 8.');
});

test('a rejection has the reason of the follower and the next step of the leader, as far as they have reported them', () => {
  const append = messageOf(1, 2, 3, 'AppendEntries', { prevLogIndex: 1281, prevLogTerm: 7, entries: 1 });
  const refused = messageOf(2, 3, 2, 'AppendEntriesReply', { index: 1281, reject: true, hintIndex: 1200 });
  const previous = { index: 1281, term: 7 };
  const raft = {
    2: { rejections: [{ kind: 'stepped-back', follower: 3, rejected: 1281, nextIndex: 1190 }] },
    3: { rejections: [{ kind: 'append-rejected', leader: 2, previous, ownTerm: null }] },
  } as const;
  has(
    messageText(1, [append, refused], { raft }),
    "does not have the leader's entry 1281",
    'goes back in its log to entry 1190',
  );
  assert.not.match(messageText(1, [append, { ...refused, fate: 'drop' }], { raft }), 'goes back');
  has(messageText(1, [append, refused]), 'n3 rejects what follows entry 1281.\n');
  for (const reject of [false, true]) {
    const newer = messageOf(2, 3, 2, 'AppendEntriesReply', { term: 9, index: 0, reject });
    const outdated = {
      3: { term: 9, rejections: [{ kind: 'leader-outdated', leader: 2, term: 9 }] },
    } as const;
    has(
      messageText(0, [append, newer], { raft: outdated }),
      'rejects the message, because it is in the newer term 9',
    );
    has(messageText(0, [append, newer]), 'n3 replies in term 9, and confirms no entry.');
  }
});

test('what was lost, held, late or doubled says so, by what the link does now', () => {
  const text = (change: Partial<SeenMessage>, options: StatusOptions = {}): string =>
    messageText(0, [{ ...messageOf(1, 2, 3, 'Heartbeat', { commit: 1284 }), ...change }], options);
  has(text({ fate: 'drop' }, { drops: [[2, 3, 1]] }), 'which is cut', 'There is no reply.');
  has(text({ fate: 'drop' }, { drops: [[2, 3, 0.6]] }), 'with probability .6');
  has(text({ fate: 'drop' }), 'which no longer loses messages');
  has(text({ fate: 'filter' }), 'the link filters Heartbeat');
  has(text({ fate: 'node-down' }), 'n3 was down');
  has(text({ fate: 'mailbox-full' }), 'the inbox of n3 was full');
  has(text({ fate: 'overflow' }), 'dropped the newest');
  has(text({ fate: 'held' }), 'It is on its way.', 'There is no reply yet');
  has(text({ copies: 2, settledAtMs: 6 }), 'delivered 2 times, 5.0 ms after it was sent');
  const underFaults = (change: Partial<SeenMessage>, faults: object, speed = 1): string => {
    const status = statusOf();
    const links = status.links.map(link => ({ ...link, faults: { ...link.faults, ...faults } }));
    const message = { ...messageOf(1, 2, 3, 'Heartbeat'), ...change };
    const view = { link: { from: 2, to: 3 }, messages: [message], epochMs: NOW_MS, problem: '' };
    return say(explainMessage(message, view, { ...status, links, speed }));
  };
  has(underFaults({ fate: 'held' }, { clogged: true }), 'the link is clogged');
  has(underFaults({ fate: 'held' }, { delayMs: 50 }), 'the link delays it');
  has(
    underFaults({ settledAtMs: 6 }, { delayMs: 5 }),
    "5.0 ms after it was sent, because of the link's faults",
  );
  has(underFaults({ fate: 'held' }, {}, 0), 'time is stopped');
  has(underFaults({ settledAtMs: 6 }, { delayMs: 5 }, 0.1), '5.0 ms after it was sent');
});
