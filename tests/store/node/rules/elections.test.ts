/** @module Tests what a node may claim, promise and count in an election, also after a restart. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ELECTION_MS, HEARTBEAT_MS, Script, withLeader } from '../script/script.ts';
import type { ScriptNode } from '../script/script-node.ts';

const voteRequests = (node: ScriptNode) => [...node.sent('PreVote'), ...node.sent('RequestVote')];

for (const preVote of [true, false]) {
  test(`a candidate asks for votes only when its term is durable (pre-vote: ${preVote})`, () => {
    const { a } = new Script({ preVote });
    a.disk.holdSyncs();
    a.control({ kind: 'campaign' });
    assert.equal([a.driver.role, a.sent('RequestVote')], ['candidate', []]);
    a.disk.releaseSyncs();
    assert.equal([a.driver.role, a.sent('RequestVote').length], ['leader', 2]);
  });

  test(`a node with a full disk claims no entry, and disturbs no election (pre-vote: ${preVote})`, () => {
    const { script, a, b, c } = withLeader({ preVote });
    b.disk.becomes('full');
    script.ended(a.write('set k v'));
    script.advance(HEARTBEAT_MS);
    a.restart({ electionTicks: 100 });
    script.until(() => c.driver.role === 'leader');
    assert.equal(voteRequests(b), []);
    assert.equal(script.ended(c.read('get k')).replies, ['v']);
  });

  test(`an election succeeds if each fsync takes most of the timeout (pre-vote: ${preVote})`, () => {
    const { script, a, b } = new Script({ preVote, voters: 2 });
    b.restart({ electionTicks: 1000 });
    for (const node of [a, b]) node.disk.holdSyncs();
    a.control({ kind: 'campaign' });
    for (const node of [a, b]) {
      script.advance(0.8 * ELECTION_MS);
      node.disk.finishSyncs();
    }
    assert.equal([a.driver.role, a.driver.term], ['leader', 1]);
  });
}

test('late votes do not elect a node that has restarted with a shorter log', () => {
  const { script, a, b } = withLeader({ preVote: false, checkQuorum: false });
  b.disk.holdSyncs();
  assert.is(script.ended(a.write('set k v')).state, 'done');
  script.advance(HEARTBEAT_MS);
  script.drop({ to: b, where: ({ type }) => type !== 'RequestVoteReply' });
  const votes = script.hold({ to: b });
  b.control({ kind: 'campaign' });
  b.restart();
  b.control({ kind: 'campaign' });
  votes.end();
  assert.equal(b.events('leader'), []);
});

test('a pre-vote for an earlier term does not count', () => {
  const { script, b, c } = withLeader();
  script.isolate(b);
  b.control({ kind: 'campaign' });
  b.receive(c, { type: 'PreVoteReply', reject: false });
  assert.is(b.driver.role, 'pre-candidate');
  b.receive(c, { type: 'PreVoteReply', reject: false, term: b.driver.term + 1 });
  assert.is(b.driver.role, 'candidate');
});

const SHORT_LOG = { lastLogIndex: 0, lastLogTerm: 0, forced: false };
const LONG_LOG = { lastLogIndex: 99, lastLogTerm: 1, forced: false };

const DISTURBANCES: Readonly<Record<string, (script: Script) => void>> = {
  'a reply with a higher term': ({ b, c }) => b.receive(c, { type: 'PreVoteReply', reject: true, term: 5 }),
  'a restart': ({ b }) => b.restart(),
  'a higher term, and a candidate with a short log': ({ b, c }) => {
    b.receive(c, { type: 'HeartbeatReply', readSequence: 0, term: 5 });
    b.receive(c, { type: 'PreVote', ...SHORT_LOG, term: 6 });
  },
};

for (const [name, disturb] of Object.entries(DISTURBANCES)) {
  test(`a follower keeps its promise after ${name}`, () => {
    const { script, a, b, c } = withLeader({ leaseReads: true });
    script.drop({ to: c });
    script.ended(a.read('get k', 'lease'));
    script.isolate(b);
    disturb(script);
    script.advance(0.8 * ELECTION_MS);
    b.receive(c, { type: 'RequestVote', ...LONG_LOG });
    b.receive(c, { type: 'RequestVote', ...LONG_LOG, term: 9 });
    b.control({ kind: 'campaign' });
    assert.equal([...b.sent('RequestVoteReply'), ...voteRequests(b)], []);
    script.advance(0.2 * ELECTION_MS);
    b.receive(c, { type: 'RequestVote', ...LONG_LOG, term: 9 });
    assert.is(b.lastSent('RequestVoteReply').reject, false);
  });
}

for (const leaseReads of [true, false]) {
  test(`the leader's first message undoes a hastened timeout (leases: ${leaseReads})`, () => {
    const { script, a, b, c } = new Script({ leaseReads });
    script.until(() => a.driver.role === 'leader');
    script.isolate(b);
    script.advance(ELECTION_MS);
    b.receive(a, { type: 'RequestVote', ...LONG_LOG, term: 2 });
    b.receive(c, { type: 'PreVote', ...SHORT_LOG, term: 3 });
    b.receive(a, { type: 'Heartbeat', commit: 0, readSequence: 0 });
    assert.ok(script.until(() => b.driver.role !== 'follower') >= ELECTION_MS);
  });
}

test('a node whose torn write has lost the commit index does not count the voters of two changes ago', () => {
  const { script, a, b, c, d, e } = withLeader();
  script.isolate(c);
  for (const { node, id } of [d, e]) {
    a.control({ kind: 'add', node, incarnation: 0 });
    script.until(() => a.driver.configuration.voters.includes(id));
    script.advance(2 * HEARTBEAT_MS);
  }
  c.storage.append(a.entries.slice(c.storage.lastIndex()), null, error => assert.is(error, null));
  c.restart();
  script.heal();
  const isInMinority = (id: number) => id === b.id || id === c.id;
  script.drop({ where: ({ from, to }) => isInMinority(from) !== isInMinority(to) });
  script.drop({ from: b, type: 'PreVote' });
  script.advance(5 * ELECTION_MS);
  assert.ok(c.sent('PreVote').length > 0);
  assert.equal(c.events('leader'), []);
});

test.run();
