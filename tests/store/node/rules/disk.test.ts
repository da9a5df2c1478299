/** Tests what a node promises about its disk, and what it does when the disk is slow, full or broken. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ELECTION_MS, HEARTBEAT_MS, withLeader } from '../script/script.ts';

test('a follower acknowledges an entry only when the entry is durable', () => {
  const { a, b } = withLeader({ voters: 2 });
  b.disk.holdSyncs();
  const write = a.write('set k v');
  assert.is(write.state, 'waiting');
  b.disk.releaseSyncs();
  assert.is(write.state, 'done');
  b.restart();
  assert.equal(b.log, ['set k v']);
});

test('a leader sends an entry before its own sync, and counts itself only after it', () => {
  const { a, b } = withLeader({ voters: 2 });
  a.disk.holdSyncs();
  const write = a.write('set k v');
  assert.equal([write.state, b.log], ['waiting', ['set k v']]);
  a.disk.releaseSyncs();
  assert.is(write.state, 'done');
});

test('a sync does not acknowledge a write that came during it', () => {
  const { a } = withLeader({ voters: 1 });
  a.disk.holdSyncs();
  const first = a.write('set k 1');
  const second = a.write('set k 2');
  a.disk.finishSyncs();
  assert.equal([first.state, second.state], ['done', 'waiting']);
  a.restart();
  assert.equal(a.log, ['set k 1']);
});

test('a repeated entry is not acknowledged before its first copy is durable', () => {
  const { a, b } = withLeader({ voters: 2 });
  b.disk.holdSyncs();
  const write = a.write('set k v');
  b.receive(a, a.lastSent('AppendEntries'));
  assert.is(write.state, 'waiting');
});

for (const knowsTerm of [false, true]) {
  test(`a vote in ${knowsTerm ? 'a known' : 'a new'} term leaves when it is durable, and binds the node after a crash`, () => {
    const { script, a, b, c } = withLeader();
    script.drop();
    const request = { type: 'RequestVote', term: 5, lastLogIndex: 9, lastLogTerm: 4, forced: true } as const;
    if (knowsTerm) c.receive(a, { ...request, lastLogTerm: 0 });
    c.disk.holdSyncs();
    c.receive(b, request);
    assert.equal(c.sent('RequestVoteReply', b), []);
    c.disk.releaseSyncs();
    assert.is(c.lastSent('RequestVoteReply', b).reject, false);
    c.restart();
    c.receive(a, request);
    assert.is(c.lastSent('RequestVoteReply', a).reject, true);
  });
}

test('a term from a heartbeat is stored at once, and no waiting commit index takes it back', () => {
  for (const waitMs of [0, 2 * HEARTBEAT_MS]) {
    const { script, a, b } = withLeader();
    a.write('set k v');
    script.drop();
    for (const term of [6, 7]) a.receive(b, { type: 'Heartbeat', term, commit: 0, readSequence: 0 });
    script.advance(waitMs);
    a.restart();
    assert.is(a.driver.term, 7);
  }
});

test('a commit index costs no sync, and is stored with the next entry', () => {
  for (const waitMs of [0, HEARTBEAT_MS]) {
    const { script, a } = withLeader({ voters: 1 });
    const { syncCount } = a.disk;
    a.write('set k 1');
    script.advance(waitMs);
    a.write('set k 2');
    assert.is(a.disk.syncCount - syncCount, 2);
    a.restart();
    assert.is(a.value('k'), '1');
  }
});

test('an idle node writes its commit index within a heartbeat interval', () => {
  const { script, a } = withLeader({ voters: 1 });
  a.write('set k v');
  script.advance(HEARTBEAT_MS);
  for (const name of a.disk.list()) a.disk.open(name, 'log').syncNow();
  a.restart();
  assert.is(a.value('k'), 'v');
});

test('the log has the format level of its newest batch', () => {
  const { script, a, b } = withLeader({ level: 3 });
  a.write('set k v');
  script.advance(ELECTION_MS);
  assert.is(b.storage.format, 3);
  a.driver.allowLevel(5);
  script.advance(ELECTION_MS);
  assert.is(b.storage.format, 5);
});

test('a full disk is reported once, and stores the waiting entries in order when it has space', () => {
  const { script, a, b } = withLeader({ voters: 2 });
  b.disk.becomes('full');
  const writes = [a.write('incr n'), a.write('incrby n 10'), a.write('incrby n 100')];
  script.advance(3 * HEARTBEAT_MS);
  assert.equal([writes[0]?.state, b.write('set k v').state], ['waiting', 'read-only']);
  assert.equal(b.events('disk-full'), [{ code: 'disk-full', cause: null }]);
  b.disk.becomes('ok');
  script.advance(HEARTBEAT_MS);
  assert.equal(
    writes.map(({ replies }) => replies),
    [[1], [11], [111]],
  );
  assert.equal([b.events('disk-free').length, b.status.unstoredBytes], [1, 0]);
  b.restart();
  assert.equal(b.log, ['incr n', 'incrby n 10', 'incrby n 100']);
});

test('a disk that becomes full refuses the waiting writes, but none that has ever left the node', () => {
  const { script, a, b } = withLeader({ voters: 2, limits: { proposalsInFlight: 1 } });
  script.hold({ type: 'Propose' });
  const sent = b.write('incr sent');
  const unsent = b.write('incr unsent');
  b.receive(a, { type: 'ProposeRefused', epoch: b.epoch, sequence: 1 });
  b.disk.becomes('full');
  a.write('set k v');
  assert.equal([sent.state, unsent.state], ['waiting', 'read-only']);
  b.disk.becomes('ok');
  script.heal();
  script.advance(ELECTION_MS);
  assert.equal([sent.replies, a.value('unsent')], [[1], null]);
});

test('a problem that the environment knows refuses writes with its cause, and reads go on', () => {
  const { a } = withLeader({ environment: { diskProblem: () => 'the volume is gone' } });
  assert.equal(a.write('set k v').outcome, {
    kind: 'refused',
    id: 1,
    code: 'read-only',
    message: 'the volume is gone',
  });
  assert.is(a.read('get k').state, 'done');
});

test('a failed sync acknowledges nothing, and stops the node at once', () => {
  for (const role of ['leader', 'follower']) {
    const { script, a, b } = withLeader({ voters: 2 });
    const node = role === 'leader' ? a : b;
    node.mayFail = true;
    node.disk.holdSyncs();
    const write = node.write('set k v');
    node.disk.releaseSyncs({ fails: true });
    assert.equal([write.state, node.driver.isRunning], ['unknown', false]);
    node.forget();
    script.advance(ELECTION_MS);
    assert.equal([node.faults.length, node.frames, a.value('k')], [1, [], null]);
    assert.match(String(node.faults[0]), 'the sync failed');
  }
});

test('a follower whose disk is behind takes no more entries, keeps its leader, and catches up later', () => {
  const { script, a, b } = withLeader();
  b.restart({ limits: { unstoredBytes: 100 } });
  b.disk.holdSyncs();
  a.write(`set k ${'v'.repeat(200)}`);
  script.advance(ELECTION_MS);
  a.write('set k last');
  script.advance(3 * ELECTION_MS);
  assert.equal([b.driver.lastIndex, b.driver.leader], [a.driver.lastIndex - 1, a.id]);
  b.disk.releaseSyncs();
  script.until(() => b.value('k') === 'last', ELECTION_MS);
});

test('a leader whose disk is behind appends nothing, and all writes go on afterwards', () => {
  const { script, a, b } = withLeader({ limits: { unstoredBytes: 100, largeBatchBytes: 500 } });
  a.disk.holdSyncs();
  a.write(`set k ${'v'.repeat(200)}`);
  const { lastIndex } = a.driver;
  const writes = [a.write('incr n'), b.write('incr n'), a.write(`set large ${'v'.repeat(900)}`)];
  script.advance(HEARTBEAT_MS);
  assert.is(a.driver.lastIndex, lastIndex);
  a.disk.releaseSyncs();
  for (const write of writes) assert.is(script.ended(write, ELECTION_MS).state, 'done');
  assert.is(a.value('n'), '2');
});

test('a vote is stored although a commit index waits for the disk', () => {
  const { script, a, b } = withLeader();
  a.write('set k v');
  script.drop();
  a.receive(b, { type: 'RequestVote', term: 5, lastLogIndex: 9, lastLogTerm: 4, forced: true });
  a.restart();
  assert.equal([a.driver.term, a.status.raft.vote], [5, b.node]);
});

test('an empty message that asks for a lost acknowledgement gets its reply without a tick', () => {
  const { script, a, b } = withLeader({ voters: 2 });
  script.drop({ to: a });
  a.write('set k v');
  b.forget();
  const { lastIndex: index, term } = a.driver;
  b.receive(a, {
    type: 'AppendEntries',
    prevLogIndex: index,
    prevLogTerm: term,
    entries: [],
    commit: index - 1,
  });
  assert.is(b.lastSent('AppendEntriesReply').index, index);
});

test('of the terms that have waited for a full disk, the newest one stays', () => {
  const { script, a, b } = withLeader();
  script.drop();
  b.disk.becomes('full');
  for (const term of [5, 6, 7]) b.receive(a, { type: 'Heartbeat', term, commit: 0, readSequence: 0 });
  b.disk.becomes('ok');
  script.advance(HEARTBEAT_MS);
  b.restart();
  assert.is(b.driver.term, 7);
});

test('a failed sync stops a leader at once, also if its followers have committed the entry without it', () => {
  const { script, a } = withLeader();
  a.mayFail = true;
  a.disk.holdSyncs();
  a.write('set k v');
  script.advance(HEARTBEAT_MS);
  a.disk.releaseSyncs({ fails: true });
  assert.is(a.faults.length, 1);
});

test.run();
