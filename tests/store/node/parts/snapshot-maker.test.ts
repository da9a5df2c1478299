/** @module Tests how a node writes a snapshot of its state while its disk is slow or fails. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { SnapshotMaker } from '../../../../src/store/node/snapshot-transfer/snapshot-maker.js';
import type { Snapshot } from '../../../../src/store/raft/types/snapshot.js';
import { DiskError } from '../../../../src/store/storage/disk/disk.js';
import { Calls, membership, stub } from '../../../helpers/stubs.js';
import { Replica, takeChunks } from '../../kv/replica.js';

const FULL = new DiskError('disk-full', 'snapshot', 'the disk is full');
const SLICE_BYTES = 1234;

/** The state is at index 5 in term 2. Its snapshot has two slices, which `change` may damage. */
function setUp(change = (slices: Uint8Array[]): Uint8Array[] => slices) {
  const source = new Replica();
  source.run('SET', 'key', 'value');
  const data = Buffer.concat(takeChunks(source.machine, 1000));
  const calls = new Calls();
  const machine = {
    lastApplied: 5,
    lastTerm: 2,
    isSnapshotting: false,
    hash: () => `hash${machine.lastApplied}`,
    beginSnapshot: () => {
      const slices = change([data.subarray(0, 40), data.subarray(40)]);
      const next = (bytes: number): Uint8Array | null => {
        assert.is(bytes, SLICE_BYTES);
        return slices.shift() ?? null;
      };
      return { next, ...calls.methods('close') };
    },
  };
  const disk = {
    stored: null as { index: number } | null,
    createError: null as Error | null,
    writeError: null as Error | null,
    isSlow: false,
    syncsAtOnce: false,
    syncs: [] as ((error: DiskError | null) => void)[],
    catchUp: (): void => {},
    created: [] as Snapshot[],
  };
  const snapshotWriter = (snapshot: Snapshot) => {
    if (disk.createError !== null) throw disk.createError;
    disk.created.push(snapshot);
    const writer = {
      snapshot,
      isBehind: false,
      write: () => {
        if (disk.writeError !== null) throw disk.writeError;
        writer.isBehind = disk.isSlow;
        calls.add('write');
      },
      whenCaughtUp: (done: () => void) => {
        calls.add('await disk');
        disk.catchUp = () => {
          writer.isBehind = false;
          done();
        };
      },
      ...calls.methods('abort'),
    };
    return writer;
  };
  const storage = {
    snapshot: () => disk.stored,
    snapshotWriter,
    commitSnapshot: (_: unknown, done: (error: DiskError | null) => void) => {
      calls.add('commit');
      if (disk.syncsAtOnce) done(null);
      else disk.syncs.push(done);
    },
    ...calls.methods('compact'),
  };
  const maker = new SnapshotMaker(
    stub({
      storage,
      machine,
      configuration: () => membership([1, 2]),
      sliceBytes: SLICE_BYTES,
      tail: (index: number) => ({ entries: 10 * index, bytes: 100 * index }),
      failed: ({ name }: Error) => calls.add('failed', name),
      ...calls.methods('wake', 'made', 'damaged'),
    }),
  );
  return {
    maker,
    machine,
    disk,
    calls,
    request: (): void => maker.request(result => calls.add(result.ok ? `ok ${result.index}` : result.code)),
    work: (turns = 1): string => {
      for (let turn = 0; turn < turns; turn++) maker.work();
      return calls.take();
    },
    flags: () => ({ isBusy: maker.isBusy, hasWork: maker.hasWork }),
  };
}

const IDLE = { isBusy: false, hasWork: false };
const WORKING = { isBusy: true, hasWork: true };
const WAITING = { isBusy: true, hasWork: false };

test('a turn writes one slice, and the log is compacted only when the snapshot is durable', () => {
  const { machine, disk, calls, request, work, flags } = setUp();
  assert.equal([work(), flags()], ['', IDLE]);
  request();
  machine.lastApplied = 6;
  assert.equal([disk.created, flags()], [[{ index: 5, term: 2, confState: membership([1, 2]) }], WORKING]);
  assert.equal([work(), work(), work(), work(), flags()], ['write', 'write', 'commit', '', WAITING]);
  disk.syncs.shift()?.(null);
  assert.equal([calls.take(), flags()], ['wake', WORKING]);
  assert.equal([work(), flags(), work()], ['compact 5 50 500; made 5 hash5; ok 5', IDLE, '']);
});

test('a disk that syncs at once completes the snapshot in the same turn', () => {
  const { maker, disk, work, flags } = setUp();
  disk.syncsAtOnce = true;
  maker.begin();
  assert.equal([work(3), flags()], ['write; write; commit; wake; compact 5 50 500; made 5 hash5', IDLE]);
});

test('a request needs no new snapshot if the stored one has the applied state, or if nothing is applied', () => {
  for (const [stored, lastApplied, said] of [
    [{ index: 5 }, 5, 'ok 5'],
    [null, 0, 'ok 0'],
    [{ index: 4 }, 5, ''],
  ] as const) {
    const { maker, machine, disk, calls, request } = setUp();
    disk.stored = stored;
    machine.lastApplied = lastApplied;
    request();
    assert.equal([calls.take(), maker.isBusy], [said, said === '']);
  }
});

test('requests during a snapshot wait for it, and start no second one', () => {
  const { maker, disk, request, work } = setUp();
  request();
  disk.stored = { index: 5 };
  request();
  maker.begin();
  assert.equal([work(3), disk.created.length], ['write; write; commit', 1]);
  disk.syncs.shift()?.(null);
  assert.match(work(), /; ok 5; ok 5$/);
});

test('while a backup copies the state, each request is refused once', () => {
  const { machine, calls, request, flags } = setUp();
  machine.isSnapshotting = true;
  request();
  request();
  assert.equal([calls.take(), flags()], ['refused; refused', IDLE]);
});

test('the maker writes nothing while the disk is behind, and wakes the node when it has caught up', () => {
  const { maker, disk, work, flags } = setUp();
  disk.isSlow = true;
  maker.begin();
  assert.equal([work(2), flags()], ['write; await disk', WAITING]);
  disk.isSlow = false;
  disk.catchUp();
  assert.equal([flags(), work()], [WORKING, 'wake; write']);
});

test('a failing disk refuses the requests and discards the snapshot, at each stage', () => {
  const created = setUp();
  created.disk.createError = FULL;
  created.request();
  assert.equal([created.work(), created.flags()], ['refused; failed DiskError', IDLE]);
  const written = setUp();
  written.disk.writeError = FULL;
  written.request();
  assert.equal([written.work(), written.flags()], ['close; abort; refused; failed DiskError', IDLE]);
  const synced = setUp();
  synced.request();
  synced.work(3);
  synced.disk.syncs.shift()?.(FULL);
  assert.equal([synced.work(), synced.flags()], ['wake; abort; refused; failed DiskError', IDLE]);
  synced.maker.replaced(9);
  assert.is(synced.calls.take(), '');
});

test('an error that is not from the disk stops the node', () => {
  const { maker, disk } = setUp();
  disk.createError = new Error('a bug');
  assert.throws(() => maker.begin(), /a bug/);
  disk.writeError = disk.createError;
  disk.createError = null;
  maker.begin();
  assert.throws(() => maker.work(), /a bug/);
});

test('a snapshot with wrong or missing bytes is reported as damage, and is never committed', () => {
  const discarded = 'damaged 5; close; abort; refused; failed KvError';
  const garbled = setUp(() => [new Uint8Array(64)]);
  garbled.request();
  assert.equal([garbled.work(), garbled.flags()], [discarded, IDLE]);
  const short = setUp(slices => slices.slice(0, 1));
  short.request();
  assert.equal([short.work(2), short.flags()], [`write; ${discarded}`, IDLE]);
});

test('an abandoned snapshot compacts nothing, and a received snapshot answers its requests', () => {
  for (const isSynced of [false, true]) {
    const { maker, disk, calls, request, work, flags } = setUp();
    request();
    work(3);
    if (isSynced) disk.syncs.shift()?.(null);
    calls.take();
    maker.abandon();
    disk.syncs.shift()?.(null);
    assert.equal([flags(), work()], [IDLE, 'abort']);
    maker.replaced(9);
    maker.replaced(10);
    assert.is(calls.take(), 'ok 9');
  }
});

test('a maker releases the state once', () => {
  const { maker, calls } = setUp();
  maker.begin();
  maker.abandon();
  maker.abandon();
  assert.is(calls.take(), 'close; abort');
});

test.run();
