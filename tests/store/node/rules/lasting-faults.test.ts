/** Tests what a node keeps and retries while a fault lasts. `tests/sim/endurance` measures the same on whole clusters. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ELECTION_MS, HEARTBEAT_MS, withLeader } from '../script/script.ts';
import type { ScriptDisk } from '../script/script-disk.ts';

const STUCK_DISKS = {
  full: { begin: (disk: ScriptDisk) => disk.becomes('full'), end: (disk: ScriptDisk) => disk.becomes('ok') },
  hanging: { begin: (disk: ScriptDisk) => disk.holdSyncs(), end: (disk: ScriptDisk) => disk.releaseSyncs() },
};

for (const [name, { begin, end }] of Object.entries(STUCK_DISKS)) {
  test(`a follower with a ${name} disk keeps few replies, and catches up afterwards`, () => {
    const { script, a, b } = withLeader();
    begin(b.disk);
    script.ended(a.write('set k v'));
    script.advance(HEARTBEAT_MS);
    const probe = { ...a.lastSent('AppendEntries', b), entries: [] };
    for (let count = 0; count < 1000; count++) b.receive(a, probe);
    b.forget();
    end(b.disk);
    script.advance(2 * HEARTBEAT_MS);
    assert.ok(b.sent('AppendEntriesReply').length < 100, `${b.sent('AppendEntriesReply').length} replies`);
    assert.is(b.value('k'), 'v');
  });

  test(`a node with a ${name} disk stores the newest of many terms and votes, and tells no vote before that`, () => {
    const { script, a, b, c } = withLeader();
    script.drop();
    begin(b.disk);
    const request = { type: 'RequestVote', lastLogIndex: 99, lastLogTerm: 4, forced: true } as const;
    for (let term = 5; term <= 500; term++) b.receive(a, { ...request, term });
    // This rejection is the newest work, and has no hard state of its own.
    b.receive(c, { ...request, term: 500 });
    assert.equal(b.sent('RequestVoteReply'), []);
    end(b.disk);
    script.advance(3 * HEARTBEAT_MS);
    assert.ok(b.sent('RequestVoteReply').length < 100);
    b.crash();
    b.restart();
    assert.equal([b.status.raft.term, b.status.raft.vote], [500, a.node]);
  });
}

test('a follower takes its backlog in pieces that fit on its small disk', () => {
  const { script, a, b } = withLeader({ environment: { freeBytes: () => 2_000_000 } });
  const backlog = script.hold({ to: b });
  for (let count = 0; count < 30; count++) script.ended(a.write(`set k${count % 2} ${'v'.repeat(100_000)}`));
  b.isPaused = true;
  const { lastIndex } = b.driver;
  backlog.end();
  b.turn();
  const taken = b.driver.lastIndex - lastIndex;
  assert.ok(taken > 0 && taken <= 20, `${taken} entries at once`);
  b.resume();
  script.until(() => b.driver.appliedIndex === a.driver.lastIndex);
});

test('a follower with a full disk accepts a limited number of tiny entries', () => {
  const { script, a, b } = withLeader();
  script.drop();
  b.disk.becomes('full');
  const { term, lastIndex } = b.driver;
  for (let index = lastIndex + 1; index < 10_000; index++) {
    const entries = [{ index, term, type: 'normal', data: new Uint8Array(0) } as const];
    b.receive(a, {
      type: 'AppendEntries',
      term,
      prevLogIndex: index - 1,
      prevLogTerm: term,
      entries,
      commit: 0,
    });
  }
  assert.is(b.driver.lastIndex, lastIndex + 8192);
});

test('a leader with a full disk offers its leadership to each voter in turn', () => {
  for (const deaf of ['b', 'c'] as const) {
    const script = withLeader();
    script.drop({ type: 'TimeoutNow', to: script[deaf] });
    script.a.disk.becomes('full');
    script.a.write('set k v');
    script.until(() => script[deaf === 'b' ? 'c' : 'b'].driver.role === 'leader', 3 * ELECTION_MS);
  }
});

test('a leader with a hanging disk makes no second offer while the first target has time to store its term', () => {
  const { script, a, b, c } = withLeader();
  const { term } = a.driver;
  a.disk.holdSyncs();
  a.write('set k 1');
  script.advance(HEARTBEAT_MS);
  for (const node of [b, c]) node.disk.holdSyncs();
  a.write('set k 2');
  script.until(() => a.events('disk-transfer').length > 0);
  script.advance(0.8 * ELECTION_MS);
  c.disk.releaseSyncs();
  b.disk.finishSyncs();
  script.advance(0.6 * ELECTION_MS);
  b.disk.releaseSyncs();
  assert.equal([b.driver.role, b.driver.term], ['leader', term + 1]);
});

test('a leader with a full disk gives a silent target the time of two slow fsyncs before its next offer', () => {
  const { script, a, b, c } = withLeader();
  const { term } = a.driver;
  a.disk.becomes('full');
  script.drop({ type: 'TimeoutNow' });
  a.write('set k 1');
  script.until(() => a.events('disk-transfer').length > 0);
  script.advance(1.5 * ELECTION_MS);
  assert.equal([a.events('disk-transfer').length, b.driver.term, c.driver.term], [1, term, term]);
});

test('a repeated handover chooses another voter, even if that voter answers later', () => {
  const { script, a, b, c } = withLeader();
  script.drop({ type: 'TimeoutNow', to: b });
  script.delay(20, { from: c });
  const handOver = () => script.ended(a.control({ kind: 'hand-over', excluded: [] })).state;
  assert.equal([handOver(), handOver(), c.driver.role], ['timeout', 'done', 'leader']);
});

test('a repeated handover chooses the same voter if no other voter answers', () => {
  const { script, a, b, c } = withLeader();
  script.isolate(c);
  const loss = script.drop({ type: 'TimeoutNow' });
  const handOver = () => script.ended(a.control({ kind: 'hand-over', excluded: [] })).state;
  assert.is(handOver(), 'timeout');
  loss.end();
  assert.equal([handOver(), b.driver.role], ['done', 'leader']);
});

test('the target of a transfer has a whole election timeout for its fsync, however long it has needed to catch up', () => {
  const { script, a, b } = withLeader();
  const { term } = a.driver;
  b.disk.holdSyncs();
  a.write('set k 1');
  const transfer = a.control({ kind: 'transfer', to: b.node });
  for (let sync = 0; sync < 2; sync++) {
    a.write('set k 2');
    script.advance(0.8 * ELECTION_MS);
    b.disk.finishSyncs();
  }
  b.disk.releaseSyncs();
  assert.equal([script.ended(transfer).state, b.driver.role, b.driver.term], ['done', 'leader', term + 1]);
});

test('a node that knows of its full disk does not campaign for a transfer', () => {
  const { script, a, b } = withLeader();
  b.disk.becomes('full');
  script.ended(a.write('set k v'));
  script.until(() => b.driver.isReadOnly);
  b.receive(a, { type: 'TimeoutNow' });
  assert.equal([b.driver.role, b.driver.term], ['follower', a.driver.term]);
});

for (const slow of [['b', 'c'], ['b'], ['c']] as const) {
  test(`the leader is replaced if the fsyncs of ${slow.join(' and ')} take one and a half election timeouts`, () => {
    const { script, a, b, c } = withLeader();
    const syncMs = 1.5 * ELECTION_MS;
    const waitedMs = new Map(slow.map(name => [script[name], 0]));
    for (const node of waitedMs.keys()) node.disk.holdSyncs();
    a.crash();
    script.until(() => {
      for (const [node, ms] of waitedMs) {
        waitedMs.set(node, node.disk.isSyncing && ms < syncMs ? ms + 1 : 0);
        if (ms === syncMs) node.disk.finishSyncs();
      }
      return [b, c].some(({ driver }) => driver.role === 'leader');
    }, 15 * ELECTION_MS);
    for (const node of waitedMs.keys()) assert.ok(node.driver.hasSlowDisk);
  });
}

test('one slow fsync does not delay the campaign of a leader that has stepped down', () => {
  const { script, a, b, c } = withLeader();
  c.crash();
  const loss = script.isolate(b);
  a.disk.holdSyncs();
  a.write('set k v');
  script.advance(1.5 * ELECTION_MS);
  a.disk.releaseSyncs();
  script.until(() => a.driver.role !== 'leader');
  loss.end();
  script.until(() => a.driver.role === 'leader', 2 * ELECTION_MS);
});

test.run();
