/** Tests elections, transfers and handovers as a node's environment and its operator see them. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { TICK_MS } from '../cluster.ts';
import { ELECTION_MS, HEARTBEAT_MS, Script, withLeader } from '../script/script.ts';
import { assertAbout, statesOf, times } from '../script/steps.ts';

test('an election names its votes and its cause, and the former leader names the term that it has led', () => {
  const { script, a, b } = withLeader({ voters: 2 });
  const { term } = a.driver;
  script.elect(b);
  assert.equal(b.events('campaign'), [{ code: 'campaign', term: term + 1, isTransfer: true }]);
  assert.equal(b.events('vote'), [{ code: 'vote', voter: 0, term: term + 1 }]);
  assert.equal(b.events('leader'), [{ code: 'leader', term: term + 1 }]);
  assert.equal(a.events('step-down'), [
    { code: 'step-down', term, reason: { why: 'newer-term', term: term + 1, from: 1 } },
  ]);
  script.drop();
  script.until(() => b.driver.role !== 'leader');
  assert.equal(b.events('step-down')[0]?.reason, { why: 'no-majority' });
});

test('the randomness of the environment chooses the election timeout, which mixed configs make at least 170 ms', () => {
  const short = { electionTicks: 5, mixedConfigs: true };
  for (const [random, options, timeoutMs] of [
    [0, {}, 200],
    [0.999, {}, 390],
    [0, short, 170],
    [0.999, short, 210],
  ] as const) {
    const { script, a } = new Script({ environment: { random: () => random }, ...options });
    assert.is(
      script.until(() => a.sent('PreVote').length > 0),
      timeoutMs,
    );
  }
});

test('after its start, a node votes late if a lease may rely on that', () => {
  for (const [options, delayMs] of [
    [{}, 0],
    [{ mixedConfigs: true }, 170],
    [{ leaseReads: true }, 200],
  ] as const) {
    const { script, b, c } = withLeader(options);
    script.drop();
    c.restart();
    const votes = (): boolean => {
      c.receive(b, { type: 'RequestVote', term: 9, lastLogIndex: 9, lastLogTerm: 8, forced: false });
      return c.status.raft.vote === b.node;
    };
    assertAbout(script.until(votes), delayMs, TICK_MS);
  }
});

test('a transfer needs a voter, and ends when its target leads', () => {
  const { script, a, b, d } = withLeader();
  script.hold({ type: 'TimeoutNow' });
  const transfers = [d, a, b].map(({ node }) => a.control({ kind: 'transfer', to: node }));
  assert.is(statesOf(...transfers), 'bad-node done waiting');
  script.heal();
  assert.equal([transfers[2]?.state, b.driver.role], ['done', 'leader']);
});

test('a transfer ends with the next one, or at its deadline if another node has won', () => {
  const { script, a, b, c } = withLeader();
  script.drop({ type: 'TimeoutNow' });
  const transfers = [c, b].map(({ node }) => a.control({ kind: 'transfer', to: node }));
  script.elect(c);
  assertAbout(
    script.until(() => statesOf(...transfers) === 'timeout timeout'),
    3 * ELECTION_MS,
  );
});

test('a handover passes over a voter that cannot store entries, and replaces a transfer in progress', () => {
  const { script, a, b, c } = withLeader();
  b.disk.becomes('full');
  script.drop({ to: b, type: 'TimeoutNow' });
  a.control({ kind: 'transfer', to: b.node });
  const handOver = script.ended(a.control({ kind: 'hand-over', excluded: [] }), ELECTION_MS / 2);
  assert.equal([handOver.state, c.driver.role], ['done', 'leader']);
});

test('a handover is refused at once without a candidate, and after two seconds without an answer', () => {
  const { script, a, b, c } = withLeader();
  assert.is(a.control({ kind: 'hand-over', excluded: [b.node, c.node] }).state, 'refused');
  c.crash();
  const handOver = a.control({ kind: 'hand-over', excluded: [b.node] });
  assertAbout(
    script.until(() => handOver.state === 'refused'),
    2000,
  );
  assert.is(a.write('incr n').state, 'done');
});

test('a handover ends with the next one, and with the leadership', () => {
  const { script, a, b } = withLeader();
  script.drop({ from: a, type: 'AppendEntries' });
  const handOvers = times(2, () => a.control({ kind: 'hand-over', excluded: [] }));
  script.elect(b);
  assert.is(statesOf(...handOvers), 'refused not-leader');
});

test('a leader whose disk stalls for two election timeouts hands over to the voter that is furthest ahead', () => {
  const { script, a, b, c } = withLeader();
  script.advance(5 * ELECTION_MS);
  a.disk.holdSyncs();
  a.write('incr n');
  script.advance(HEARTBEAT_MS);
  script.drop({ from: a, to: b, type: 'AppendEntries' });
  a.write('incr n');
  const waitedMs = HEARTBEAT_MS + script.until(() => c.driver.role === 'leader', 5 * ELECTION_MS);
  assert.ok(waitedMs >= 2 * ELECTION_MS);
  assert.equal(a.events('disk-transfer'), [{ code: 'disk-transfer', to: c.node }]);
});

test('a leader whose disk is always busy, but makes progress, stays', () => {
  const { script, a } = withLeader();
  a.disk.holdSyncs();
  a.write('incr n');
  for (let round = 0; round < 10; round++) {
    a.write('incr n');
    script.advance(ELECTION_MS / 2);
    a.disk.finishSyncs();
  }
  assert.equal(a.sent('TimeoutNow'), []);
});

test('a leader with a full disk stays and serves reads, until a majority can store votes without it', () => {
  const { script, a, b } = withLeader({ voters: 4 });
  for (const node of [a, b]) node.disk.becomes('full');
  a.write('incr n');
  script.advance(4 * ELECTION_MS);
  assert.equal([a.sent('TimeoutNow'), a.read('get n').replies], [[], [null]]);
  b.disk.becomes('ok');
  script.until(() => a.driver.role === 'follower', 4 * ELECTION_MS);
});

test('a leader hands over if only its commit index has found the disk full', () => {
  const { script, a, b } = withLeader();
  a.write('incr n');
  a.disk.becomes('full');
  script.until(() => a.driver.role === 'follower', 2 * ELECTION_MS);
  assert.equal(script.ended(b.write('incr n')).replies, [2]);
});

test('if all disks are full, the leader appends one entry to find that out, and serves reads', () => {
  const { script, a } = withLeader();
  a.write('incr n');
  const { lastIndex } = a.driver;
  for (const node of script.nodes) node.disk.becomes('full');
  script.advance(10 * ELECTION_MS);
  assert.equal(
    [a.driver.role, a.driver.lastIndex, a.read('get n').replies],
    ['leader', lastIndex + 1, ['1']],
  );
});

test.run();
