/** Tests that scenes do not misread habits of labs: retries of a `Call` after a step-down, entries in parallel lists, and snapshots for all. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { readAppends } from '../../../../tools/challenge/scenes/diagnosis/appends.ts';
import { diagnose } from '../../../../tools/challenge/scenes/diagnosis/diagnose.ts';
import { DEAF } from '../../../../tools/challenge/scenes/diagnosis/steps/elections.ts';
import type { Director } from '../../../../tools/challenge/scenes/director.ts';
import { snapshotTest } from '../../../../tools/challenge/scenes/steering/snapshots.ts';
import { kindOf, type PeerMessage } from '../../../../tools/challenge/traffic/traffic.ts';

/** Returns the broken rule if n0 sends its request of term 1 again and again, and n1 refuses it in term 2. */
function ruleAfterRetries(hasSteppedDown: boolean): string | null {
  const messages: PeerMessage[] = [];
  const send = (from: string, to: string, body: { type: string; term: number }): void => {
    const [atMs, order] = [100 * messages.length, 2 * messages.length + 1];
    messages.push({
      ...{ from, to, atMs, order, term: body.term, kind: kindOf(body), line: JSON.stringify({ body }) },
      deliveries: [{ atMs, order: order + 1 }],
    });
  };
  const heartbeat = (follower: string, followerTerm: number): void => {
    const id = messages.length;
    send('n0', follower, { type: 'AppendEntries', term: 1, ...{ msg_id: id } });
    const reply = { in_reply_to: id, success: followerTerm === 1 };
    send(follower, 'n0', { type: 'AppendEntriesReply', term: followerTerm, ...reply });
  };
  for (const follower of ['n1', 'n2']) heartbeat(follower, 1);
  const faultsFrom = 2 * messages.length + 1;
  heartbeat('n1', 2);
  if (hasSteppedDown) send('n0', 'n2', { type: 'RequestVote', term: 3 });
  for (let retries = 0; retries < 2 * DEAF.replies; retries++) heartbeat('n1', 2);
  const diagnosis = diagnose({
    ...{ nodes: ['n0', 'n1', 'n2'], messages, faultsFrom, calls: [], events: [], story: [] },
    ...{ termField: null, hasFiles: true, usesServices: false, harm: null },
    protocol: {
      ...{ leader: 'n0', leaderKinds: ['AppendEntries'], campaignKinds: ['RequestVote'] },
      ...{ snapshotKinds: [], showsValues: true, heartbeatMs: 200 },
    },
  });
  return diagnosis === null ? null : (diagnosis.rule ?? diagnosis.proof);
}

test('a leader that stays in its term after many replies of a higher one breaks the rule to step down', () => {
  assert.is(ruleAfterRetries(false), 'step-down');
});

test('a leader that has stepped down may retry the requests of its old term', () => {
  assert.is(ruleAfterRetries(true), null);
});

test('a list of commands beside a list of terms is read as entries', () => {
  const messages = [[731_900_001, 731_900_002], []].map((commands, order): PeerMessage => {
    const entries = { commands, terms: commands.map(() => 3) };
    const line = JSON.stringify({ body: { term: 3, entries } });
    return { from: 'n0', to: 'n1', order, atMs: 0, term: 3, kind: 'AppendEntries', line, deliveries: [] };
  });
  assert.equal(
    [...readAppends(messages).values()].map(({ entries }) =>
      entries.map(({ term, values }) => [term, ...values]),
    ),
    [
      [
        [3, 731_900_001],
        [3, 731_900_002],
      ],
      [],
    ],
  );
});

test('the term of an entry is found under any name that contains the word, unless two fields do', () => {
  const termsOf = (fields: object): unknown => {
    const line = JSON.stringify({
      body: { term: 5, entries: [{ command: 731_900_001, index: 1, ...fields }] },
    });
    const message = {
      from: 'n0',
      to: 'n1',
      order: 0,
      atMs: 0,
      term: 5,
      kind: 'Append',
      line,
      deliveries: [],
    };
    return readAppends([message]).get(message)?.entries[0]?.term;
  };
  const named = [{ term: 3 }, { entryTerm: 3 }, { termReceived: 3 }, { log_term: 3 }, { termA: 3, termB: 4 }];
  assert.equal(named.map(termsOf), [3, 3, 3, 3, null]);
});

test('a snapshot is told from its reply, also if the leader has sent earlier snapshots to all followers', () => {
  const traffic = [
    ['n0', 'n1', 'InstallSnapshot'],
    ['n1', 'n0', 'InstallSnapshotReply'],
    ['n0', 'n2', 'InstallSnapshot'],
    ['n2', 'n0', 'InstallSnapshotReply'],
  ].map(([from = '', to = '', kind = ''], order): PeerMessage => {
    return { from, to, kind, order, atMs: 0, term: 1, line: '{}', deliveries: [] };
  });
  const director = {
    ...{ cluster: { traffic }, faultsFrom: 0, isOfLeader: () => false },
    protocol: { snapshotKinds: [], campaignKinds: [] },
  } as unknown as Director;
  assert.equal(traffic.slice(2).map(snapshotTest(director)), [true, false]);
});

test.run();
