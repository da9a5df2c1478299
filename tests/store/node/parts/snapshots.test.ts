/** @module Tests what a node tells its neighbours while it makes, sends and installs snapshots, and which files it closes. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Snapshots } from '../../../../src/store/node/snapshots.js';
import type { SnapshotChunk, SnapshotChunkReply } from '../../../../src/store/node/wire/messages.js';
import { DiskError } from '../../../../src/store/storage/disk/disk.js';
import { MemoryDisk } from '../../../../src/store/storage/disk/memory-disk.js';
import { StorageError } from '../../../../src/store/storage/storage-error.js';
import { id, membership, stub } from '../../../helpers/stubs.js';
import { Replica } from '../../kv/replica.js';
import { entriesOf, hardState, openStorage, store } from '../../storage/fixture.js';
import { CallRecorder } from './call-recorder.js';

const LIMITS = {
  snapshotSliceBytes: 65_536,
  snapshotChunkBytes: 32,
  snapshotChunksInFlight: 2,
  snapshotSteps: 1000,
  snapshotLogBytes: 1000,
  snapshotLogEntries: 100,
  largeStateBytes: 10_000,
  logTailEntries: 2,
  logTailBytes: 7,
  auditTicks: 100,
};

/** Node 1 leads in term 2, in its third start. It has a real disk and state machine. An election timeout has ten ticks. */
function setUp(applied: number, { voters = [1, 2, 3], limits = {} } = {}) {
  const calls = new CallRecorder();
  const storage = openStorage(new MemoryDisk());
  const replica = new Replica();
  const { machine } = replica;
  const write = (count: number): void => {
    const last = machine.lastApplied + count;
    store(storage, entriesOf(machine.lastApplied + 1, last, 1), hardState(1, 0, last));
    while (machine.lastApplied < last) replica.run('SET', 'key', String(machine.lastApplied + 1));
  };
  write(applied);
  const readers = { open: 0, error: null as Error | null };
  const openSnapshot = storage.openSnapshot.bind(storage);
  storage.openSnapshot = () => {
    const reader = openSnapshot();
    if (reader === null) return null;
    const [read, close] = [reader.read.bind(reader), reader.close.bind(reader)];
    readers.open++;
    reader.read = (offset, length) => {
      if (readers.error !== null) throw readers.error;
      return read(offset, length);
    };
    reader.close = () => {
      readers.open--;
      close();
    };
    return reader;
  };
  const configuration = membership(voters);
  const raft = {
    id: 1,
    role: 'leader',
    term: 2,
    commitIndex: applied,
    configuration,
    isReady: false,
    hasReady: () => raft.isReady,
    progress: [{ id: 2, match: 0 }],
    status: () => ({ progress: raft.progress, lastIndex: 99 }),
    ...calls.part('raft', 'step', 'reportSnapshot'),
  };
  const applier = {
    configuration,
    writes: 0,
    bytesSinceSnapshot: 0,
    stepsSinceSnapshot: 0,
    snapshotTaken: () => {
      calls.add('applier.snapshotTaken');
      Object.assign(applier, { bytesSinceSnapshot: 0, stepsSinceSnapshot: 0 });
    },
    ...calls.part('applier', 'installed'),
  };
  const phases = {
    mayCopy: true,
    allows: () => phases.mayCopy,
    ...calls.part('phases', 'foundDamage', 'rebuilt'),
  };
  const host = { wakes: 0, wake: () => host.wakes++, ...calls.part('host', 'event') };
  const chunks: SnapshotChunk[] = [];
  const replies: SnapshotChunkReply[] = [];
  const add = (message: SnapshotChunk | SnapshotChunkReply) =>
    message.type === 'SnapshotChunk' ? chunks.push(message) : replies.push(message);
  const snapshots = new Snapshots(
    stub({
      raft,
      storage,
      machine,
      applier,
      phases,
      host,
      outbox: { add },
      checkpoints: { isAwaited: false, ...calls.part('checkpoints', 'request') },
      tracer: calls.part('tracer', 'snapshot', 'install'),
      options: { epoch: 3, electionTicks: 10, heartbeatTicks: 3, limits: { ...LIMITS, ...limits } },
    }),
  );
  const work = () => {
    do snapshots.work();
    while (snapshots.hasWork);
    return calls.take();
  };
  const make = () => {
    snapshots.request(calls.done());
    return work();
  };
  const send = (to = 2, nowTick = 0) => {
    snapshots.send(stub({ to }), nowTick);
    return calls.take();
  };
  const parts = { storage, machine, raft, applier, phases, host };
  return { snapshots, ...parts, readers, chunks, replies, calls, write, work, make, send };
}

type TestedNode = ReturnType<typeof setUp>;

const made = ({ machine }: TestedNode) => [
  ['tracer.snapshot', machine.lastApplied, machine.hash()],
  ['host.event', { code: 'snapshot-made', index: machine.lastApplied }],
];
const NOT_SENT = ['raft.reportSnapshot', 2, false];

test('a new snapshot wakes the node, is traced with its hash, and has the applied membership', () => {
  const node = setUp(5, { voters: [1, 7] });
  assert.equal(node.make(), [...made(node), ['done', 'ok', 5]]);
  assert.equal([node.host.wakes, node.storage.snapshot()?.confState], [1, membership([1, 7])]);
});

test('a snapshot that does not match the hash of the state shows that the data is damaged', () => {
  const { machine, make } = setUp(5);
  const begin = machine.beginSnapshot.bind(machine);
  machine.beginSnapshot = () => Object.assign(begin(), { next: () => null });
  assert.equal(make().slice(0, 2), [
    ['phases.foundDamage', 5],
    ['done', 'refused'],
  ]);
});

test('a due snapshot restarts the count of bytes and of commands', () => {
  const node = setUp(1);
  const { applier, write, work } = node;
  Object.assign(applier, { writes: 4, bytesSinceSnapshot: 1001 });
  assert.equal(work(), [['applier.snapshotTaken'], ...made(node)]);
  write(1);
  Object.assign(applier, { writes: 5, bytesSinceSnapshot: 3232 });
  assert.equal(work(), []);
  applier.bytesSinceSnapshot++;
  assert.equal(work(), [['applier.snapshotTaken'], ...made(node)]);
});

test('entries count from the last snapshot', () => {
  const { write, work, make } = setUp(5, { limits: { snapshotLogEntries: 6 } });
  make();
  write(6);
  assert.is(work().length, 0);
  write(1);
  assert.is(work().length, 3);
});

test('no snapshot becomes due within an entry, on a node with wrong data, or while another is written', () => {
  const { snapshots, machine, applier, phases, calls, work } = setUp(5);
  applier.stepsSinceSnapshot = 1e9;
  calls.replace(machine, 'isWithinEntry', true);
  assert.equal(work(), []);
  calls.restore();
  phases.mayCopy = false;
  assert.equal(work(), []);
  phases.mayCopy = true;
  snapshots.request(() => {});
  snapshots.work();
  assert.equal(calls.take(), []);
});

test('work alone makes no snapshot of an empty state before it exceeds its limit', () => {
  const { machine, applier, calls, work } = setUp(1);
  calls.replace(machine, 'byteSize', 0);
  applier.stepsSinceSnapshot = 1000;
  assert.equal(work(), []);
  applier.stepsSinceSnapshot = 1001;
  assert.equal(work()[0], ['applier.snapshotTaken']);
});

test('a large state is written again only when the log has grown by more than its excess', () => {
  const { machine, applier, calls, work } = setUp(1);
  calls.replace(machine, 'byteSize', 15_000);
  Object.assign(applier, { writes: 100, bytesSinceSnapshot: 5000 });
  assert.equal(work(), []);
  applier.bytesSinceSnapshot++;
  assert.equal(work()[0], ['applier.snapshotTaken']);
});

test('a failed snapshot is an event with its error, and the pause counts from the failure', () => {
  const { snapshots, storage, applier, calls, work, make } = setUp(5);
  calls.replace(storage, 'snapshotWriter', () => {
    throw new DiskError('disk-full', 'file', 'no space');
  });
  snapshots.tick(100);
  assert.equal(make().at(-1), ['host.event', { code: 'snapshot-not-made', error: 'no space' }]);
  calls.restore();
  applier.stepsSinceSnapshot = 1e9;
  snapshots.tick(139);
  assert.is(work().length, 0);
  snapshots.tick(140);
  assert.is(work().length, 3);
});

test('a node that stops discards its unfinished snapshot', () => {
  const { snapshots, machine, work } = setUp(5);
  snapshots.request(() => {});
  snapshots.close();
  assert.equal([machine.isSnapshotting, work()], [false, []]);
});

/** Returns a leader that has begun to send its snapshot of five entries to the member 2. */
function sending(limits = {}) {
  const node = setUp(5, { limits });
  node.make();
  assert.equal(node.send(), [['host.event', { code: 'snapshot-sent', index: 5, to: 1 }]]);
  const [first] = node.chunks;
  assert.ok(first);
  const offsets = (): readonly number[] => node.chunks.splice(0).map(({ offset }) => offset);
  const reply = (fields: object) => {
    node.snapshots.receiveReply(stub({ from: 2, transfer: first.transfer, offset: 0, ...fields }), 0);
    return node.calls.take();
  };
  return { ...node, first, offsets, reply };
}

test('a transfer has a number that no other transfer of any start has, and replaces one to the same member', () => {
  const { snapshots, readers, chunks, first, offsets, send } = sending();
  assert.equal([first.from, first.to, first.term, first.transfer], [1, 2, 2, 3 * 2 ** 24 + 1]);
  assert.equal(offsets(), [0, 32]);
  send();
  assert.equal([chunks[0]?.transfer, snapshots.transfers, readers.open], [3 * 2 ** 24 + 2, 1, 1]);
});

test('a reply moves the window, and a refusal ends the transfer without success', () => {
  const { snapshots, readers, offsets, reply } = sending();
  offsets();
  assert.equal([reply({ from: 3, offset: 32 }), offsets()], [[], []]);
  assert.equal([reply({ offset: 32 }), offsets(), snapshots.bytesSentTo(id(2))], [[], [64], 32]);
  assert.equal(reply({ refused: true }), [NOT_SENT]);
  assert.equal([snapshots.sent, snapshots.transfers, readers.open], [0, 0, 0]);
});

test('chunks are sent again after two silent heartbeat intervals', () => {
  const { snapshots, offsets } = sending();
  offsets();
  snapshots.tick(5);
  assert.equal(offsets(), []);
  snapshots.tick(6);
  assert.equal(offsets(), [0, 32]);
});

test('a node with wrong data ends its transfer to a member and starts no other', () => {
  const { snapshots, phases, readers, send, work } = sending();
  phases.mayCopy = false;
  assert.equal([send(), work(), snapshots.transfers, readers.open], [[NOT_SENT], [], 0, 0]);
});

test('a snapshot that does not know the receiver is closed', () => {
  const { readers, make, send } = setUp(5);
  make();
  assert.equal([send(4), readers.open], [[['raft.reportSnapshot', 4, false]], 0]);
});

test('no audit precedes a transfer if audits are off, or if there is no snapshot yet', () => {
  const voters = [1, 2, 3, 4];
  const off = setUp(5, { voters, limits: { auditTicks: Number.POSITIVE_INFINITY } });
  off.make();
  off.send();
  assert.is(off.snapshots.transfers, 1);
  const empty = setUp(5, { voters });
  assert.equal([empty.send(), empty.work()], [[NOT_SENT], made(empty)]);
});

const damage = () => new StorageError('snapshot-damaged', 'bad bytes');
const DAMAGED = ['host.event', { code: 'snapshot-damaged', error: 'bad bytes' }];

test('a snapshot that turns out to be damaged ends its transfer, and a new one replaces it', () => {
  const node = sending();
  node.write(1);
  node.readers.error = damage();
  assert.equal(node.reply({ offset: 32 }), [DAMAGED, NOT_SENT]);
  assert.equal([node.readers.open, node.snapshots.sent, node.work()], [0, 0, made(node)]);
});

test('a snapshot that cannot be opened is replaced, and other errors are not hidden', () => {
  const failing = (error: Error) => {
    const node = setUp(5);
    node.storage.openSnapshot = () => {
      throw error;
    };
    return node;
  };
  const node = failing(damage());
  assert.equal([node.send(), node.work()], [[DAMAGED, NOT_SENT], made(node)]);
  const lookalike = Object.assign(new Error('lookalike'), { code: 'snapshot-damaged' });
  for (const error of [new StorageError('storage-closed', 'closed'), lookalike])
    assert.throws(
      () => failing(error).send(),
      (thrown: unknown) => thrown === error,
    );
});

/** Makes a snapshot after `count` further entries. Returns the entries and the bytes of the log that stay behind it. */
function tailAfter({ storage, calls, write, make }: TestedNode, count: number): readonly unknown[] {
  write(count);
  calls.watch('storage', storage, 'compact');
  const [, , ...tail] = make().find(([name]) => name === 'storage.compact') ?? [];
  calls.restore();
  return tail;
}

test('the log that a receiver needs stays behind a snapshot, up to the size of the state', () => {
  assert.equal(tailAfter(setUp(5), 4), [2, 7]);
  for (const [count, entries] of [
    [1, 2],
    [4, 4],
  ] as const) {
    const node = sending();
    assert.equal(tailAfter(node, count), [entries, node.machine.byteSize]);
  }
  assert.equal(tailAfter(sending({ logTailBytes: 1e6 }), 4), [4, 1e6]);
});

test('a receiver that has reached the new snapshot needs no longer tail', () => {
  const node = sending();
  node.reply({ offset: node.first.totalBytes });
  node.raft.progress = [{ id: 2, match: 9 }];
  node.snapshots.tick(1);
  assert.equal(tailAfter(node, 4), [2, 7]);
});

test('a receiver keeps the log for six election timeouts after the last tick of its transfer', () => {
  for (const [nowTick, entries] of [
    [69, 4],
    [70, 2],
  ] as const) {
    const node = sending();
    node.snapshots.tick(10);
    node.reply({ offset: node.first.totalBytes });
    node.snapshots.tick(nowTick);
    assert.is(tailAfter(node, 4)[0], entries);
  }
});

/** Returns a follower with one entry, and a snapshot of five entries in one chunk from the member 3. */
function receiving() {
  const leader = sending({ snapshotChunkBytes: 1e6 });
  const chunk = { ...leader.first, from: id(3), to: id(1) };
  const node = setUp(1);
  const reply = (offset: number, isRefused: boolean, term = 2) => ({
    type: 'SnapshotChunkReply',
    from: 1,
    to: 3,
    term,
    transfer: chunk.transfer,
    offset,
    refused: isRefused,
  });
  const offer = ['raft.step', { type: 'InstallSnapshot', from: 3, to: 1, term: 2, snapshot: chunk.snapshot }];
  const isInstalling = (): boolean => {
    const results = new CallRecorder();
    node.snapshots.request(results.done());
    return results.take()[0]?.[1] === 'refused';
  };
  return { ...node, hash: leader.machine.hash(), chunk, reply, offer, isInstalling };
}

test('a complete snapshot wakes the node, is offered to the core, and is confirmed once', () => {
  const { snapshots, raft, host, replies, calls, chunk, reply, offer } = receiving();
  raft.term = 1;
  snapshots.receiveChunk(chunk);
  assert.equal([calls.take(), host.wakes], [[offer], 1]);
  raft.commitIndex = 5;
  snapshots.receiveChunk(chunk);
  assert.equal(replies, [reply(chunk.totalBytes, false, 1)]);
});

test('a snapshot that becomes durable later is offered in the next turn', () => {
  const { snapshots, storage, replies, calls, chunk, offer, work } = receiving();
  const later: (() => void)[] = [];
  const receive = storage.receiveSnapshot.bind(storage);
  storage.receiveSnapshot = description => {
    const receiver = receive(description);
    const finish = receiver.finish.bind(receiver);
    receiver.finish = done => void later.push(() => finish(done));
    return receiver;
  };
  snapshots.receiveChunk(chunk);
  assert.equal([calls.take(), replies], [[], []]);
  later.pop()?.();
  assert.equal(work(), [offer]);
});

test('an offered snapshot stays while the core has output or has accepted it, and no other is made meanwhile', () => {
  const { snapshots, raft, applier, calls, chunk, work, isInstalling } = receiving();
  snapshots.receiveChunk(chunk);
  calls.take();
  applier.stepsSinceSnapshot = 1e9;
  raft.isReady = true;
  assert.equal([work(), isInstalling()], [[], true]);
  raft.isReady = false;
  snapshots.accepted();
  assert.equal([work(), isInstalling()], [[], true]);
});

test('an earlier acceptance does not count for the next snapshot', () => {
  const { snapshots, chunk, work, isInstalling } = receiving();
  snapshots.accepted();
  snapshots.receiveChunk(chunk);
  work();
  assert.is(isInstalling(), false);
});

test('an installed snapshot replaces the state and an unfinished own snapshot, and ends the requests for that', () => {
  const { snapshots, machine, calls, hash, chunk, work } = receiving();
  snapshots.request(calls.done());
  snapshots.receiveChunk(chunk);
  snapshots.accepted();
  calls.take();
  snapshots.install(chunk.snapshot, [], null, error => calls.add('stored', error));
  snapshots.installed(chunk.snapshot);
  assert.equal(calls.take(), [
    ['stored', null],
    ['phases.rebuilt'],
    ['applier.installed', membership([1, 2, 3]), 5],
    ['tracer.install', 5, 1, hash],
    ['host.event', { code: 'snapshot-installed', index: 5 }],
    ['done', 'ok', 5],
  ]);
  assert.equal([machine.hash(), snapshots.hasWork, work()], [hash, false, []]);
});

test('a snapshot that has not arrived cannot be installed', () => {
  const { snapshots, chunk } = receiving();
  const isMissing = (error: unknown) => error instanceof StorageError && error.code === 'snapshot-missing';
  assert.throws(() => snapshots.install(chunk.snapshot, [], null, () => {}), isMissing);
  assert.throws(() => snapshots.installed(chunk.snapshot), isMissing);
});

test('an error of the disk or the storage refuses the snapshot and discards its start, and a bug is not hidden', () => {
  for (const error of [
    new DiskError('disk-io', 'file', 'failed'),
    new StorageError('storage-faulty', 'failed'),
  ]) {
    const { snapshots, storage, replies, calls, chunk, reply } = receiving();
    const second = { ...chunk, offset: 32, bytes: chunk.bytes.subarray(32, 64) };
    const failWith = (thrown: Error) =>
      calls.replace(storage, 'receiveSnapshot', () => {
        throw thrown;
      });
    snapshots.receiveChunk({ ...chunk, bytes: chunk.bytes.subarray(0, 32) });
    failWith(error);
    snapshots.receiveChunk(second);
    assert.equal(calls.take(), [['host.event', { code: 'snapshot-not-installed', error: 'failed' }]]);
    failWith(new TypeError('bug'));
    assert.throws(() => snapshots.receiveChunk(second), /bug/);
    calls.restore();
    snapshots.receiveChunk(second);
    assert.equal(replies, [reply(32, false), reply(0, true), reply(0, false)]);
  }
});

test('a node that stops discards the snapshot that it is receiving', () => {
  const { snapshots, replies, chunk } = receiving();
  snapshots.receiveChunk({ ...chunk, bytes: chunk.bytes.subarray(0, 32) });
  snapshots.close();
  snapshots.receiveChunk({ ...chunk, offset: 32, bytes: chunk.bytes.subarray(32, 64) });
  assert.equal(
    replies.map(({ offset }) => offset),
    [32, 0],
  );
});

test.run();
