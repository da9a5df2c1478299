/** Tests the roles and terms that are inferred from the messages of unknown programs. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Json } from '../../../../tools/challenge/protocol/message.ts';
import { LeaderReader } from '../../../../tools/challenge/traffic/leader-reader.ts';
import { kindOf } from '../../../../tools/challenge/traffic/traffic.ts';

const ALL = ['n0', 'n1', 'n2'];

/** A sender, its receivers, and the body. */
type Sent = readonly [from: string, to: string, body: Json];

function readerOf(messages: readonly Sent[], reader = new LeaderReader(ALL.length)): LeaderReader {
  for (const [from, receivers, body] of messages)
    for (const to of receivers.split(' ')) reader.read({ from, to, kind: kindOf(body), body });
  return reader;
}

const statesOf = (reader: LeaderReader): string =>
  ALL.map(node => Object.values(reader.stateOf(node) ?? { role: '?' }).join(' ')).join(', ');

const election = (winner: string, voter: string, term: number): readonly Sent[] => [
  [winner, ALL.filter(node => node !== winner).join(' '), { type: 'request_vote', term }],
  [voter, winner, { type: 'request_vote_res', term, vote_granted: true }],
  [winner, voter, { type: 'append_entries', term }],
];

test('the winner of an election leads from its first heartbeat, and only while a majority runs', () => {
  assert.not(readerOf(election('n1', 'n0', 4).slice(0, -1)).knowsRoles);
  const reader = readerOf(election('n1', 'n0', 4));
  assert.is(statesOf(reader), 'follower 4, leader 4, ?');
  assert.equal(
    [ALL, ['n1'], ['n0', 'n2']].map(running => reader.leaderAmong(running)),
    ['n1', null, null],
  );
  reader.started('n1');
  assert.is(reader.leaderAmong(ALL), null);
});

test('an isolated leader is replaced, although it keeps sending heartbeats', () => {
  const stale: Sent = ['n1', 'n0 n2', { type: 'append_entries', term: 1 }];
  const reader = readerOf([...election('n1', 'n0', 1), ...election('n2', 'n0', 2).slice(0, 2), stale]);
  assert.is(reader.leaderAmong(ALL), null);
  readerOf([['n2', 'n0', { type: 'append_entries', term: 2 }], stale], reader);
  assert.is(reader.leaderAmong(ALL), 'n2');
  readerOf([['n1', 'n2', { type: 'append_entries_res', term: 2, success: false }], stale], reader);
  assert.is(statesOf(reader), 'follower 2, follower 2, leader 2');
});

test('an isolated candidate with a higher term does not depose the leader', () => {
  const reader = readerOf([...election('n1', 'n0', 1), ['n2', 'n0 n1', { type: 'request_vote', term: 9 }]]);
  assert.is(reader.leaderAmong(ALL), 'n1');
});

test('a follower that passes on a message of the leader stays a follower', () => {
  const reader = readerOf([
    ...election('n1', 'n0', 1),
    ['n0', 'n2', { type: 'append_entries', term: 1, leaderId: 'n1' }],
    ['n2', 'n0', { type: 'append_entries', term: 1, leader: 'n1' }],
  ]);
  assert.is(statesOf(reader), 'follower 1, leader 1, follower 1');
  // A new leader may forget to update that field.
  readerOf([['n2', 'n0', { type: 'append_entries', term: 2, leaderId: 'n1' }]], reader);
  assert.is(statesOf(reader), 'follower 1, leader 1, leader 2');
});

test('a pre-vote is no election and begins no term, whatever the messages are called', () => {
  const reader = readerOf([
    ['n1', 'n0 n2', { type: 'a', term: 1 }],
    ['n0', 'n1', { type: 'b', term: 1, yes: true }],
    ['n1', 'n0 n2', { type: 'c', term: 1 }],
    ['n0', 'n1', { type: 'd', term: 1, yes: true }],
  ]);
  assert.not(reader.knowsRoles);
  readerOf([['n1', 'n0 n2 n0', { type: 'e', term: 1 }]], reader);
  assert.is(reader.leaderAmong(ALL), 'n1');
  readerOf(
    [
      ['n2', 'n0 n1', { type: 'a', term: 2 }],
      ['n0', 'n2', { type: 'b', term: 2, yes: true }],
    ],
    reader,
  );
  assert.is(statesOf(reader), 'follower 1, leader 1, candidate 0');
});

test('a field of another name is the term only if voters repeat it and elections raise it', () => {
  const fieldOf = (won: number, repeated: number, later: number): string | null =>
    readerOf([
      ['n1', 'n0', { type: 'ask', x: won }],
      ['n0', 'n1', { type: 'told', x: repeated, yes: true }],
      ['n1', 'n0 n0', { type: 'sync', x: won }],
      ['n3', 'n0', { type: 'ask', x: later }],
    ]).termField;
  const [term, version, id, unrepeated] = [
    fieldOf(1, 1, 2),
    fieldOf(1, 1, 1),
    fieldOf(1, 1, 3),
    fieldOf(1, 0, 2),
  ];
  assert.equal([term, version, id, unrepeated], ['x', null, null, null]);
});

test('a term of another name is told from a version, also if it rises as the number of the candidate does', () => {
  const won = (winner: string, round: number): readonly Sent[] => [
    [winner, 'n2', { type: 'ask', version: 1, round }],
    ['n2', winner, { type: 'told', version: 1, round, yes: true }],
    [winner, 'n2 n2', { type: 'sync', version: 1, round }],
  ];
  const reader = readerOf([...won('n0', 1), ...won('n1', 2)]);
  assert.is(statesOf(reader), 'leader 1, leader 2, follower 2');
  assert.is(reader.leaderAmong(ALL), 'n1');
});

const repeated = (round: (at: number) => readonly Sent[]): readonly Sent[] =>
  Array.from({ length: 10 }, (_, at) => round(at + 1)).flat();

const NO_RAFTS: Readonly<Record<string, readonly Sent[]>> = {
  gossip: repeated(round =>
    ALL.flatMap((node, at): Sent[] => [
      [node, ALL[(at + 1) % 3] ?? '', { type: 'digest', round }],
      [ALL[(at + 1) % 3] ?? '', node, { type: 'digest_ok', round, ok: true }],
      [node, ALL[(at + 1) % 3] ?? '', { type: 'push', round }],
    ]),
  ),
  'a fixed primary with heartbeats': repeated(() => [
    ['n0', 'n1 n2', { type: 'heartbeat', term: 1 }],
    ['n1', 'n0', { type: 'ack', term: 1, ok: true }],
    ['n0', 'n1 n2', { type: 'append', term: 1 }],
  ]),
  'a fixed primary with names of its own': repeated(() => [
    ['n0', 'n1 n2', { type: 'alive', view: 1 }],
    ['n1', 'n0', { type: 'ack', view: 1, ok: true }],
    ['n0', 'n1 n2', { type: 'copy', view: 1 }],
  ]),
  'a proxy': repeated(id => [
    ['n1', 'n0', { type: id === 1 ? 'write' : 'read', key: 1, msg_id: id }],
    ['n0', 'n1', { type: 'ok', key: 1, ok: true, in_reply_to: id }],
  ]),
};

for (const [name, messages] of Object.entries(NO_RAFTS))
  test(`${name} gets no leader`, () => {
    const reader = new LeaderReader(ALL.length);
    for (const message of messages) assert.is(readerOf([message], reader).leaderAmong(ALL), null);
    assert.not(reader.knowsRoles);
  });

test('a primary that looked like a winner at first loses its role when it repeats its supposed vote request', () => {
  const round: readonly Sent[] = [
    ['n0', 'n1 n2', { type: 'alive', view: 1 }],
    ['n1', 'n0', { type: 'ack', view: 1, ok: true }],
    ['n0', 'n1 n1', { type: 'copy', view: 1 }],
  ];
  assert.not(readerOf(repeated(() => round)).knowsRoles);
});

test.run();
