/** Tests when a node makes a snapshot, and that it gives up no log before the snapshot is safe. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ListValue } from '../../../../src/store/kv/values/list-value.ts';
import { ELECTION_MS, HEARTBEAT_MS, type Script, withLeader } from '../script/script.ts';
import type { NodeOptions } from '../script/script-node.ts';
import { assertAbout, LONG_SCRIPT, longTransaction, statesOf, times } from '../script/steps.ts';

const SNAPSHOT = { kind: 'snapshot' } as const;

function filled(limits: NodeOptions['limits'] = {}): Script {
  const script = withLeader({ voters: 1, limits: { logTailEntries: 2, snapshotSliceBytes: 100, ...limits } });
  times(10, key => script.a.write(`set key${key} ${'v'.repeat(100)}`));
  return script;
}

function keysAfterCrash({ script, a }: Script): number {
  a.restart();
  script.elect(a);
  return a.status.keys;
}

test('the log is compacted to its tail only when the snapshot is durable, and requests share one snapshot', () => {
  const { script, a } = filled();
  a.disk.holdSyncs('bulk');
  const requests = times(2, () => a.control(SNAPSHOT));
  assert.equal([statesOf(...requests), a.log.length], ['waiting waiting', 10]);
  a.disk.releaseSyncs();
  assert.equal([statesOf(...requests, a.control(SNAPSHOT)), a.log.length], ['done done done', 2]);
  assert.equal(a.events('snapshot-made'), [{ code: 'snapshot-made', index: a.driver.appliedIndex }]);
  assert.is(keysAfterCrash(script), 10);
});

test('writes go on between the slices of a snapshot, and a crash after any turn keeps each of them once', () => {
  for (let turns = 1; turns < 20; turns++) {
    const { script, a } = filled();
    a.isPaused = true;
    const request = a.control(SNAPSHOT);
    times(turns, () => [a.write('incr n'), a.turn()]);
    if (turns === 1) assert.is(request.state, 'waiting');
    a.crash();
    a.resume();
    assert.equal([keysAfterCrash(script), a.value('n')], [11, String(turns)]);
  }
});

test('a snapshot has only applied entries, with their term and their membership', () => {
  const { script, a, b, d } = withLeader({ limits: { logTailEntries: 1 } });
  d.crash();
  a.control({ kind: 'add', node: d.node, incarnation: 0 });
  // The next leader takes writes at once only if it has learned the log time.
  script.advance(1000);
  const { appliedIndex: index, term, configuration: confState } = b.driver;
  script.drop({ type: 'AppendEntriesReply' });
  script.elect(b);
  times(3, () => b.write('incr n'));
  b.control(SNAPSHOT);
  assert.equal([b.storage.snapshot(), b.log.length], [{ index, term, confState }, 3]);
});

test('a snapshot that is due or requested within a long entry has all of that entry', () => {
  for (const isRequested of [false, true]) {
    const { script, a } = filled({ snapshotLogEntries: isRequested ? 1000 : 11 });
    a.isPaused = true;
    const write = a.submit(longTransaction());
    a.turn();
    assert.ok(a.driver.isWithinEntry);
    if (isRequested) a.control(SNAPSHOT);
    a.resume();
    assert.equal([write.state, a.events('snapshot-made').length], ['done', 1]);
    assert.equal([keysAfterCrash(script), a.value('k'), a.value('work')], [12, 'whole', '8']);
  }
});

test('a snapshot is due after enough entries, bytes or work since the last one', () => {
  const probe = withLeader({ voters: 1 }).a;
  probe.write(LONG_SCRIPT);
  for (const [limits, command] of [
    [{ snapshotLogEntries: 9 }, 'incr n'],
    [{ snapshotLogBytes: 10_000, largeStateBytes: Number.POSITIVE_INFINITY }, `set k ${'v'.repeat(1000)}`],
    [{ snapshotSteps: 9.5 * probe.machine.executedSteps }, LONG_SCRIPT],
  ] as const) {
    const { a } = withLeader({ voters: 1, limits });
    times(35, () => a.write(command));
    assert.is(a.events('snapshot-made').length, 3, JSON.stringify(limits));
  }
});

for (const stage of ['start', 'write', 'sync']) {
  test(`a disk that fails at the ${stage} of a snapshot loses nothing, leaves no file, and blames no data`, () => {
    const { script, a } = filled();
    const files = a.disk.list();
    a.disk.holdSyncs('bulk');
    a.isPaused = true;
    const request = a.control(SNAPSHOT);
    if (stage === 'write') a.turn();
    if (stage !== 'sync') a.disk.becomes('full');
    a.resume();
    a.disk.releaseSyncs({ fails: true });
    assert.equal(
      [request.state, a.driver.phase, a.log.length, a.disk.list()],
      ['refused', 'serving', 10, files],
    );
    a.disk.becomes('ok');
    assert.equal([a.control(SNAPSHOT).state, keysAfterCrash(script)], ['done', 10]);
  });
}

test('after a failed snapshot, the next attempt waits four election timeouts', () => {
  const { script, a } = filled({ snapshotLogEntries: 12 });
  a.disk.holdSyncs('bulk');
  times(3, () => a.write('incr n'));
  a.disk.releaseSyncs({ fails: true });
  assert.match(a.events('snapshot-not-made')[0]?.error ?? '', 'the sync failed');
  assertAbout(
    script.until(() => a.storage.snapshot() !== null),
    4 * ELECTION_MS,
  );
});

test('a snapshot that has waited for its disk goes on without further input, and the node starts from all of it', () => {
  const { script, a } = withLeader({ voters: 1, environment: { verifiesEntry: () => false } });
  times(24, key => a.write(`setrange key${key} 1000000 v`));
  a.disk.holdSyncs('bulk');
  const request = a.control(SNAPSHOT);
  a.disk.releaseSyncs();
  assert.equal([request.state, keysAfterCrash(script), a.disk.openSnapshotFiles], ['done', 24, 0]);
});

test('a request is refused while a backup copies the state', () => {
  const { a } = filled();
  const backup = a.machine.beginSnapshot();
  assert.match(a.control(SNAPSHOT).message, 'backup');
  backup.close();
  assert.is(a.control(SNAPSHOT).state, 'done');
});

test('data that does not match its hash never replaces the log, and an audit does not clear the node', () => {
  const { script, a, b } = withLeader({ environment: { verifiesEntry: () => false } });
  b.write('rpush jobs one');
  // Only the object has the second item. The first push alone leaves the list packed.
  b.write('rpush jobs two');
  script.ended(a.control({ kind: 'audit' }));
  const jobs = b.machine.inspect(0).peek('jobs')?.value;
  assert.ok(jobs instanceof ListValue);
  jobs.pushHead('from a flipped bit');
  assert.equal(
    [b.control(SNAPSHOT).state, b.storage.snapshot(), b.events('data-damaged').length],
    ['refused', null, 1],
  );
  script.ended(a.control({ kind: 'audit' }));
  assert.is(b.driver.phase, 'differs');
});

test('a node that stops discards its unfinished snapshot', () => {
  const { a } = filled();
  const files = a.disk.list();
  a.isPaused = true;
  const request = a.control(SNAPSHOT);
  a.turn();
  a.driver.stop();
  assert.equal([request.state, a.disk.list(), a.disk.openSnapshotFiles], ['stopping', files, 0]);
});

test('a node retries a failed snapshot without further writes, and reports the failure once', () => {
  const { script, a } = filled();
  a.disk.becomes('full');
  a.control(SNAPSHOT);
  script.advance(10 * ELECTION_MS);
  assert.equal([typeof a.driver.snapshotError, a.events('snapshot-not-made').length], ['string', 1]);
  a.disk.becomes('ok');
  script.until(() => a.entries.length === 2);
  assert.is(a.driver.snapshotError, null);
});

test('a follower repeats a failed snapshot as soon as one fits, before its backlog can take that space', () => {
  const snapshotsWith = (freeBytes: number): number => {
    const { script, a, b } = withLeader({ environment: { freeBytes: () => freeBytes } });
    script.ended(a.write('set k 1'));
    script.advance(HEARTBEAT_MS);
    b.disk.becomes('full');
    script.ended(a.write('set k 2'));
    script.advance(HEARTBEAT_MS);
    assert.equal([b.control(SNAPSHOT).state, b.driver.isReadOnly], ['refused', true]);
    b.disk.becomes('ok');
    script.until(() => !b.driver.isReadOnly);
    script.advance(HEARTBEAT_MS);
    return b.events('snapshot-made').length;
  };
  assert.equal([snapshotsWith(1_000_000), snapshotsWith(1)], [1, 0]);
});

test('overwrites never fill a disk that is smaller than one usual segment of the log', () => {
  const sizeOf = (name: string): number => {
    const file = a.disk.open(name, 'log');
    const size = file.size();
    file.close();
    return size;
  };
  const freeBytes = (): number => a.disk.list().reduce((free, name) => free - sizeOf(name), 2_000_000);
  const { script, a } = withLeader({
    voters: 1,
    segmentBytes: 16 << 20,
    environment: { freeBytes, verifiesEntry: () => false },
  });
  for (let count = 0; count < 120; count++) {
    a.write(`set key${count % 4} ${'v'.repeat(50_000)}`);
    assert.ok(freeBytes() > a.machine.byteSize, `no snapshot fits after write ${count}`);
  }
  assert.ok(a.events('snapshot-made').length < 30);
  assert.is(keysAfterCrash(script), 4);
});

test('a node can campaign after a snapshot has compacted a part of the entries that it is still applying', () => {
  const { script, a, b } = withLeader({ limits: { applyCommandsPerTurn: 1, logTailEntries: 1 } });
  for (let value = 1; value <= 200; value++) a.write(`set k ${value}`);
  script.advance(2 * HEARTBEAT_MS);
  b.isPaused = true;
  b.restart();
  for (let turn = 0; turn < 20; turn++) b.turn();
  const snapshot = b.control(SNAPSHOT);
  while (snapshot.state === 'waiting') b.turn();
  const { firstIndex, appliedIndex } = b.driver.inspect().raft;
  assert.ok(
    firstIndex > appliedIndex + 1,
    `the log begins at ${firstIndex}, and the core has applied ${appliedIndex}`,
  );
  b.control({ kind: 'campaign' });
  b.turn();
  assert.is(b.driver.role, 'pre-candidate');
  b.resume();
  script.until(() => b.value('k') === '200');
});

test.run();
