/** Tests that a follower gets a snapshot whole or not at all, and that no fault of a transfer leaves it behind for ever. */

import { crc32 } from 'node:zlib';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { NodeMessage } from '../../../../src/store/node/wire/messages.ts';
import { TICK_MS } from '../cluster.ts';
import {
  ELECTION_MS,
  HEARTBEAT_MS,
  type Script,
  type ScriptOptions,
  TIMEOUT_MS,
  withLeader,
} from '../script/script.ts';
import type { ScriptNode } from '../script/script-node.ts';
import { corrupt, lagBehindSnapshot, longTransaction, statesOf, times } from '../script/steps.ts';

const limits = { logTailEntries: 1, snapshotChunkBytes: 200 };
const LATER_CHUNKS = {
  where: (message: NodeMessage) => message.type === 'SnapshotChunk' && message.offset >= 600,
};

/** Returns a cluster in which `c` needs a snapshot. */
function lagging(options: ScriptOptions = {}): Script {
  const script = withLeader({ limits, ...options });
  lagBehindSnapshot(script, script.c);
  return script;
}

/** Returns a cluster in which `c` has the first chunks, and loses the others. */
function interrupted(): Script {
  const script = lagging();
  script.drop(LATER_CHUNKS);
  script.until(() => script.c.sent('SnapshotChunkReply').length > 0);
  return script;
}

/** Cuts `c` off, so that the test can give it the whole snapshot in any pieces. */
function byHand() {
  const { script, a, c } = lagging({ limits: { logTailEntries: 1 } });
  script.drop({ type: 'SnapshotChunk' });
  script.until(() => a.sent('SnapshotChunk').length > 0);
  script.isolate(c);
  const whole = { ...a.lastSent('SnapshotChunk'), ...snapshotOf(a) };
  const piece = (offset: number, end?: number) => ({
    ...whole,
    offset,
    bytes: whole.bytes.slice(offset, end),
  });
  return { script, a, c, whole, piece };
}

/** Returns the newest snapshot of the node as one chunk. */
function snapshotOf({ storage }: ScriptNode) {
  const reader = storage.openSnapshot();
  assert.ok(reader);
  const { snapshot, dataBytes: totalBytes, dataChecksum: checksum } = reader;
  const bytes = reader.read(0, totalBytes);
  reader.close();
  return { type: 'SnapshotChunk', transfer: 1, snapshot, totalBytes, checksum, offset: 0, bytes } as const;
}

function assertCatchesUp({ script, a, c }: Script, withinMs = 2 * TIMEOUT_MS): void {
  script.heal();
  script.ended(a.write('incr later'));
  script.until(() => c.driver.stateHash === a.driver.stateHash, withinMs);
  script.until(() => script.nodes.every(({ disk }) => disk.openSnapshotFiles === 0));
  c.restart();
  script.until(() => c.driver.stateHash === a.driver.stateHash);
}

test('a transfer needs no tick after its start, and both nodes report it', () => {
  const { script, a, c } = lagging();
  script.until(() => a.events('snapshot-sent').length > 0);
  assert.equal(
    c.events('snapshot-installed').map(({ index }) => index),
    [a.driver.appliedIndex],
  );
  assert.equal([a.status.snapshotsSent, a.status.snapshotTransfers], [1, 0]);
  assertCatchesUp(script);
});

test('overlapping, repeated and early chunks build the state once', () => {
  const { a, c, piece } = byHand();
  for (const chunk of [piece(500, 600), piece(0, 100), piece(0, 100), piece(50, 700), piece(600)])
    c.receive(a, chunk);
  assert.equal([c.driver.stateHash, c.events('snapshot-installed').length], [a.driver.stateHash, 1]);
});

test('a follower acknowledges a snapshot only when it is durable, however long that takes', () => {
  const { script, a, c, whole } = byHand();
  const isAcknowledged = () =>
    c.sent('AppendEntriesReply').some(({ index, reject }) => !reject && index === whole.snapshot.index);
  c.disk.holdSyncs('bulk');
  times(2, () => c.receive(a, whole));
  script.advance(2 * TIMEOUT_MS);
  assert.equal([isAcknowledged(), c.status.keys], [false, 0]);
  c.disk.releaseSyncs();
  assert.ok(isAcknowledged());
  c.restart();
  assert.is(c.status.keys, 10);
});

test('a follower ignores an old term, and confirms a snapshot that it does not need', () => {
  const { a, c, whole, piece } = byHand();
  c.receive(a, { ...whole, term: whole.term - 1 });
  assert.equal([c.sent('SnapshotChunkReply'), c.status.keys], [[], 0]);
  c.receive(a, whole);
  c.forget();
  c.receive(a, piece(0, 10));
  assert.is(c.lastSent('SnapshotChunkReply').offset, whole.totalBytes);
});

for (const fault of ['garbled bytes', 'a wrong checksum', 'a missing end', 'a full disk', 'a failed sync']) {
  test(`a follower refuses a snapshot with ${fault}, keeps no file, and takes the next one`, () => {
    const { a, c, whole } = byHand();
    const files = c.disk.list();
    const bytes = fault === 'a missing end' ? whole.bytes.slice(0, -5) : whole.bytes.slice();
    if (fault === 'garbled bytes') bytes.fill(0xff, 0, 50);
    if (fault === 'a full disk') c.disk.becomes('full');
    c.disk.holdSyncs('bulk');
    c.receive(a, {
      ...whole,
      bytes,
      totalBytes: bytes.length,
      checksum: fault === 'a wrong checksum' ? 1 : crc32(bytes),
    });
    c.disk.releaseSyncs({ fails: fault === 'a failed sync' });
    assert.equal([c.lastSent('SnapshotChunkReply').refused, c.status.keys, c.disk.list()], [true, 0, files]);
    c.disk.becomes('ok');
    c.receive(a, whole);
    assert.is(c.status.keys, 10);
  });
}

test('a snapshot that the core ignores blocks no later one, also after an installed snapshot', () => {
  const { script, a, b, c } = lagging();
  script.until(() => c.status.keys === 10);
  script.advance(HEARTBEAT_MS);
  lagBehindSnapshot(script, c);
  c.disk.holdSyncs('bulk');
  script.advance(2 * HEARTBEAT_MS);
  b.control({ kind: 'snapshot' });
  script.drop({ type: 'SnapshotChunk' });
  script.elect(b);
  c.disk.releaseSyncs();
  assert.ok(c.driver.appliedIndex < a.status.raft.snapshotIndex);
  assertCatchesUp(script);
});

test('a follower without space for the snapshot is read-only until it has caught up, and says so once', () => {
  const { script, c } = lagging();
  c.disk.becomes('full');
  script.advance(2 * TIMEOUT_MS);
  assert.equal([c.status.readOnly, c.write('set k v').state], [true, 'read-only']);
  c.disk.becomes('ok');
  const loss = script.drop(LATER_CHUNKS);
  script.advance(ELECTION_MS);
  assert.ok(c.status.readOnly, 'the first chunks do not prove that the snapshot fits');
  loss.end();
  script.until(() => c.status.keys === 10);
  assert.equal(
    [c.status.readOnly, c.events('disk-full').length, c.events('disk-free').length],
    [false, 1, 1],
  );
  assertCatchesUp(script);
});

test('a follower without space for the snapshot takes writes again if another leader sends entries', () => {
  const { script, b, c } = lagging();
  c.disk.becomes('full');
  script.until(() => c.status.readOnly);
  script.drop({ type: 'SnapshotChunk' });
  c.disk.becomes('ok');
  script.elect(b);
  script.until(() => c.status.keys === 10);
  const write = c.write('set k v');
  script.ended(write);
  assert.equal([write.state, c.events('snapshot-installed')], ['done', []]);
});

test('an accepted snapshot waits for a full disk, and no other snapshot is made meanwhile', () => {
  const { script, a, c, whole } = byHand();
  c.disk.holdSyncs('bulk');
  c.receive(a, whole);
  c.disk.becomes('full');
  c.disk.releaseSyncs();
  script.advance(2 * TIMEOUT_MS);
  assert.equal(
    [c.status.keys, c.control({ kind: 'snapshot' }).message],
    [0, 'a snapshot is being installed'],
  );
  c.disk.becomes('ok');
  script.until(() => c.status.keys === 10, ELECTION_MS);
  assertCatchesUp(script);
});

test('committed entries are applied and answered before a snapshot replaces the state', () => {
  const { script, a, c } = withLeader({ limits: { logTailEntries: 1 } });
  const entries = script.hold({ to: c });
  const writes = [c.write('set lock me nx px 9000'), c.submit(longTransaction())];
  script.advance(HEARTBEAT_MS);
  c.isPaused = true;
  entries.end();
  lagBehindSnapshot(script, c);
  c.turn();
  c.receive(a, snapshotOf(a));
  c.resume();
  assert.equal([statesOf(...writes), c.driver.stateHash], ['done done', a.driver.stateHash]);
});

test('a snapshot makes the sent writes of its receiver unknown, and the unsent ones go on', () => {
  const { script, a, c } = withLeader({ limits: { ...limits, proposalsInFlight: 1, logTailBytes: 1 } });
  const loss = script.drop({ to: c });
  const writes = [c.write('incr n'), c.write('incr n')];
  lagBehindSnapshot(script, c);
  loss.end();
  script.advance(ELECTION_MS);
  assert.equal([statesOf(...writes), a.value('n')], ['unknown done', '2']);
});

test('an installed snapshot replaces an unfinished own one, and answers the request for that', () => {
  const { script, a, c, whole } = byHand();
  c.restart({ limits: { snapshotSliceBytes: 1 } });
  c.receive(a, { type: 'Heartbeat', commit: c.driver.lastIndex, readSequence: 0 });
  c.isPaused = true;
  const request = c.control({ kind: 'snapshot' });
  c.turn();
  c.receive(a, whole);
  c.resume();
  assert.equal(
    [request.index, c.status.raft.snapshotIndex, c.events('snapshot-made')],
    [whole.snapshot.index, whole.snapshot.index, []],
  );
  assertCatchesUp(script);
});

test('an installed snapshot repairs wrong data, and its membership goes into the next own snapshot', () => {
  const { script, a, c, d } = withLeader({ limits });
  corrupt(script, c);
  assert.is(c.control({ kind: 'audit' }).state, 'refused');
  const loss = script.isolate(c);
  d.crash();
  script.ended(a.control({ kind: 'add', node: d.node, incarnation: 0 }));
  lagBehindSnapshot(script, c);
  loss.end();
  script.until(() => c.value('checked') === 'right');
  assert.equal(c.events('voters').at(-1)?.learners, [d.node]);
  script.ended(c.write('incr n'));
  c.control({ kind: 'snapshot' });
  assert.equal(c.storage.snapshot()?.confState.learners, [d.id]);
  script.elect(c);
});

test('a leader makes a new snapshot for a member that the newest one does not know', () => {
  const { script, a, d } = lagging();
  a.control({ kind: 'add', node: d.node, incarnation: 0 });
  script.until(() => d.status.keys === 10, ELECTION_MS);
  assertCatchesUp(script);
});

test('lost chunks and lost replies do not need a new transfer', () => {
  for (const type of ['SnapshotChunk', 'SnapshotChunkReply'] as const) {
    const { script, a } = lagging();
    script.drop({ type });
    script.advance(ELECTION_MS);
    assertCatchesUp(script, 3 * ELECTION_MS);
    assert.is(a.events('snapshot-sent').length, 1);
  }
});

test('a slow transfer has no time limit while it makes progress', () => {
  const { script, a, c } = lagging();
  const startMs = script.nowMs;
  script.drop({
    where: message =>
      message.type === 'SnapshotChunk' && message.bytes.length > 0 && message.offset > script.nowMs - startMs,
  });
  assert.ok(script.until(() => c.status.keys === 10) > TIMEOUT_MS);
  assert.is(a.events('snapshot-sent').length, 1);
});

test('a follower that restarts during a transfer gets the snapshot', () => {
  const { script, c } = interrupted();
  c.restart();
  assertCatchesUp(script);
});

test('a refusal ends its transfer, but no later one, and a newer snapshot starts from an empty state', () => {
  const { script, a, c } = interrupted();
  a.write('del key0 key1');
  a.control({ kind: 'snapshot' });
  const refusal = { ...c.lastSent('SnapshotChunkReply'), refused: true };
  a.receive(c, refusal);
  script.until(() => a.events('snapshot-sent').length === 2, 2 * ELECTION_MS);
  a.receive(c, refusal);
  assert.equal([a.status.snapshotTransfers, a.status.snapshotsSent], [1, 0]);
  assertCatchesUp(script);
  assert.equal(c.events('snapshot-not-installed'), []);
});

test('a transfer ends with the leadership, and with the stop of its nodes', () => {
  const { script, a, b } = interrupted();
  script.elect(b);
  assert.is(a.disk.openSnapshotFiles, 0);
  for (const { driver, disk } of interrupted().nodes) {
    driver.stop();
    assert.is(disk.openSnapshotFiles, 0);
  }
});

test('a leader with wrong data ends its transfer, and starts no other', () => {
  const { script, a, b, c } = interrupted();
  script.drop({ type: 'StateHash' });
  a.control({ kind: 'audit' });
  for (const node of [b, c]) a.receive(node, { type: 'StateHash', index: a.driver.appliedIndex, hash: 'x' });
  script.advance(TICK_MS);
  script.heal();
  script.drop({ type: 'TimeoutNow' });
  script.drop({ type: 'StateHash' });
  script.advance(TIMEOUT_MS);
  assert.is(c.status.keys, 0);
});

const AUDITED = { ...limits, auditTicks: 100_000 };

test('with more than three members, an audit precedes a transfer', () => {
  for (const voters of [3, 4]) {
    const { script, a } = lagging({ voters, limits: AUDITED });
    script.drop({ type: 'StateHash' });
    script.advance(ELECTION_MS);
    assert.is(a.events('snapshot-sent').length, voters === 3 ? 1 : 0);
    assertCatchesUp(script);
  }
});

test('no audit delays the snapshot that a majority needs', () => {
  for (const voters of [3, 5])
    for (const fault of ['crash', 'full']) {
      const { script, a, c } = lagging({ voters, limits: AUDITED });
      for (const node of voters === 3 ? [script.b] : [script.d, script.e]) {
        if (fault === 'crash') node.crash();
        else node.disk.becomes('full');
      }
      const request = voters === 3 ? c.read('get key0') : a.write('set k v');
      assert.is(script.ended(request, 5 * HEARTBEAT_MS).state, 'done');
    }
});

test('after a tie, a snapshot leaves only for a majority, and the copy outvotes nobody', () => {
  const { script, a, b, c } = withLeader({ limits: AUDITED });
  corrupt(script, b);
  const absence = script.isolate(c);
  lagBehindSnapshot(script, c);
  script.ended(a.control({ kind: 'audit' }));
  absence.end();
  script.advance(TIMEOUT_MS);
  assert.equal([a.events('snapshot-sent'), a.events('snapshot-withheld').length], [[], 1]);
  script.isolate(b);
  script.until(() => c.status.keys === a.status.keys);
  script.ended(a.control({ kind: 'audit' }));
  for (const node of script.nodes) node.restart();
  script.heal();
  script.advance(TIMEOUT_MS);
  script.ended(a.control({ kind: 'audit' }));
  for (const { driver } of script.nodes)
    assert.equal([driver.phase, driver.comparison?.isTie], ['serving', true]);
});

test('the hash of a copy counts again once an audit has confirmed it', () => {
  const { script, a, b, c } = lagging({ limits: AUDITED });
  assertCatchesUp(script);
  script.advance(ELECTION_MS);
  script.ended(a.control({ kind: 'audit' }));
  c.restart();
  corrupt(script, b);
  script.ended(a.control({ kind: 'audit' }));
  assert.is(b.driver.phase, 'differs');
});

test('a leader replaces a snapshot whose header or data is damaged', () => {
  for (const position of [2, 1500]) {
    const { script, a } = lagging();
    for (const name of a.disk.list().filter(file => file.startsWith('snapshot')))
      a.disk.faulty.flipBit(name, position, 0);
    assertCatchesUp(script);
    assert.ok(a.events('snapshot-damaged').length > 0);
  }
});

test('the log stays for a receiver until it has caught up', () => {
  const { script, a } = interrupted();
  const keptEntries = (): number => {
    times(5, () => a.write('incr n'));
    a.control({ kind: 'snapshot' });
    return a.entries.length;
  };
  assert.is(keptEntries(), 5);
  assertCatchesUp(script);
  script.advance(HEARTBEAT_MS);
  assert.equal([a.status.snapshotsSent, keptEntries()], [1, 1]);
});

test('only a window of chunks is in flight, and a lost chunk is repaired without a tick', () => {
  const { script, a, c } = lagging({ limits: { ...limits, snapshotChunksInFlight: 3 } });
  let count = 0;
  script.drop({ type: 'SnapshotChunk', where: () => count++ === 1 });
  const replies = script.hold({ type: 'SnapshotChunkReply' });
  script.until(() => count > 0);
  assert.equal(
    a.sent('SnapshotChunk').map(({ offset }) => offset),
    [0, 200, 400],
  );
  replies.end();
  assert.is(c.status.keys, 10);
});

test('a newer snapshot waits until a complete one is installed, and opens no file meanwhile', () => {
  for (const isSynced of [false, true]) {
    const { script, a, c, whole } = byHand();
    script.ended(a.write('del key0'));
    a.control({ kind: 'snapshot' });
    const newer = snapshotOf(a);
    c.disk.holdSyncs('bulk');
    c.receive(a, whole);
    const files = c.disk.list();
    c.receive(a, newer);
    assert.equal(c.disk.list(), files);
    script.together(() => {
      if (isSynced) c.disk.releaseSyncs();
      c.receive(a, { ...newer, bytes: newer.bytes.slice(0, 100) });
    });
    c.disk.releaseSyncs();
    assert.equal([c.status.raft.snapshotIndex, c.status.keys], [whole.snapshot.index, 10]);
    c.receive(a, newer);
    assert.equal(
      [c.events('snapshot-installed').length, c.events('snapshot-not-installed'), c.status.keys],
      [2, [], 9],
    );
  }
});

test('the late sync of an own snapshot does not replace an installed one', () => {
  const { script, a, c, whole } = byHand();
  c.disk.holdSyncs('bulk');
  c.control({ kind: 'snapshot' });
  c.disk.holdNoMoreSyncs();
  c.receive(a, whole);
  c.disk.finishSyncs();
  assert.is(c.status.raft.snapshotIndex, whole.snapshot.index);
  assertCatchesUp(script);
});

test('locks that wait to be applied do not hold up a snapshot', () => {
  const { script, a, c } = withLeader({ limits: { logTailEntries: 1 } });
  const entries = script.hold({ to: c });
  const locks = times(6, number => c.write(`set lock${number} me nx px 9000`));
  script.advance(HEARTBEAT_MS);
  c.isPaused = true;
  entries.end();
  lagBehindSnapshot(script, c);
  c.turn();
  c.receive(a, snapshotOf(a));
  c.resume();
  assert.equal([locks.at(-1)?.state, c.status.keys], ['done', 16]);
});

test('the pause after a refused transfer grows with its bytes, and the follower catches up afterwards', () => {
  const { script, a, c } = withLeader({ limits: { logTailEntries: 1 } });
  a.write('setrange large 900000 v');
  script.advance(2 * HEARTBEAT_MS);
  lagBehindSnapshot(script, c);
  // The disk is full only for the end of the snapshot.
  script.drop({
    where: message => {
      if (message.type === 'SnapshotChunk')
        c.disk.becomes(message.offset + message.bytes.length === message.totalBytes ? 'full' : 'ok');
      return false;
    },
  });
  script.advance(2_500);
  assert.is(a.events('snapshot-sent').length, 3);
  c.disk.becomes('ok');
  assertCatchesUp(script);
});

for (const needsSnapshot of [false, true]) {
  test(`writes that a follower forwards before it gets ${needsSnapshot ? 'a snapshot' : 'entries'} keep their replies`, () => {
    const { script, a, c } = withLeader({ limits: { ...limits, snapshotLogEntries: 15 } });
    if (needsSnapshot) lagBehindSnapshot(script, c);
    const loss = script.drop({ to: c });
    const writes = times(40, () => c.write('incr n'));
    script.advance(HEARTBEAT_MS);
    loss.end();
    assert.equal(
      writes.map(write => script.ended(write).replies?.[0]),
      times(40, count => count + 1),
    );
    script.until(() => a.driver.lastIndex - a.status.raft.snapshotIndex <= 15, HEARTBEAT_MS);
  });
}

test('a follower that forwards writes and never gets its snapshot delays compaction only for a while', () => {
  const { script, a, c } = lagging({ limits: { ...limits, snapshotLogEntries: 15 } });
  script.drop({ from: c, where: ({ type }) => type !== 'Propose' });
  for (let ms = 0; ms < 4 * ELECTION_MS; ms += 5) {
    c.write('incr n');
    script.advance(5);
  }
  assert.ok(a.events('snapshot-made').length > 1);
});

test('a leader that is deposed in the same turn sends no snapshot in the new term', () => {
  const { script, a, b, c } = lagging();
  const replies = script.hold({ from: c });
  const { term } = a.driver;
  script.advance(HEARTBEAT_MS);
  const depose = (): void => a.receive(b, { type: 'HeartbeatReply', term: term + 1, readSequence: 0 });
  const rejection = {
    index: a.driver.lastIndex,
    reject: true,
    hintIndex: c.driver.lastIndex,
    hintTerm: term,
  };
  script.together(() => {
    a.receive(c, { type: 'AppendEntriesReply', ...rejection });
    a.receive(c, { type: 'HeartbeatReply', readSequence: 0 });
    depose();
  });
  replies.end();
  assert.is(a.driver.role, 'follower');
  assert.is(a.sent('SnapshotChunk').length, 0);
});

test.run();
