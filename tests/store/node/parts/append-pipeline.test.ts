/** @module Tests the order in which a node writes, sends and applies, and what a full or failing disk does to that. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { AppendPipeline, CoreLoop } from '../../../../src/store/node/core-loop.js';
import type { StoreDone } from '../../../../src/store/node/snapshots.js';
import type { Entry } from '../../../../src/store/raft/types/entry.js';
import { RaftError } from '../../../../src/store/raft/types/errors.js';
import type { HardState, StorageAppend } from '../../../../src/store/raft/types/message.js';
import { Calls, stub } from '../../../helpers/stubs.js';

const failure = (code: string) => Object.assign(new Error(code), { code });
/** An entry of ten bytes, whose first byte is its level. */
const entry = (level: number, type = 'normal') => ({ type, data: new Uint8Array(10).fill(level) });
const hard = (term: number, vote: number, commit: number) => ({ hardState: { term, vote, commit } });
const work = (fields: object): StorageAppend =>
  stub({ type: 'StorageAppend', entries: [], hardState: null, snapshot: null, responses: [], ...fields });

function setUp() {
  const calls = new Calls();
  const writes: StoreDone[] = [];
  const disk = { isFull: false, isAwaited: true, format: 0 };
  const storage = {
    demandFormat: (format: number) => Object.assign(disk, { format }),
    append: (entries: Entry[], state: HardState | null, done: StoreDone) => {
      if (disk.isFull) return done(failure('disk-full'));
      calls.add(`write ${entries.length} commit ${state?.commit}`);
      writes.push(done);
    },
  };
  const observer = {
    isAwaited: () => disk.isAwaited,
    wake: () => calls.add('wake'),
    full: (isFull: boolean) => calls.add('full', isFull),
  };
  const pipeline = new AppendPipeline(
    stub(storage),
    stub({ install: () => calls.add('install') }),
    20,
    observer,
  );
  const push = (fields: object): string => {
    pipeline.push(work(fields));
    pipeline.pump();
    return calls.take();
  };
  return { pipeline, disk, writes, calls, push };
}

test('a commit index alone waits for the next write or the next heartbeat, but nothing else does', () => {
  const { pipeline, calls, push } = setUp();
  assert.equal(
    [push(hard(1, 0, 1)), push(hard(1, 0, 2)), push({ entries: [entry(1)] })],
    ['write 0 commit 1', '', 'write 1 commit 2'],
  );
  assert.equal([push({ entries: [entry(1)] }), push(hard(1, 0, 3))], ['write 1 commit undefined', '']);
  for (const _ of [1, 2]) pipeline.writeCommit();
  assert.is(calls.take(), 'write 0 commit 3');
  push(hard(1, 0, 4));
  for (const urgent of [hard(1, 2, 5), hard(2, 2, 5), { ...hard(2, 2, 5), responses: [{}] }])
    assert.is(push(urgent), 'write 0 commit 5');
  assert.is(push({ ...hard(2, 2, 6), snapshot: {} }), 'install');
});

test('a segment gets the highest level of its batches', () => {
  const { disk, push } = setUp();
  push({ entries: [entry(7), entry(9, 'conf-change'), entry(5)] });
  assert.is(disk.format, 7);
});

test('the pipeline counts the bytes and the ticks for which it waits, and wakes the node only if somebody waits', () => {
  const { pipeline, disk, writes, calls, push } = setUp();
  const state = (tick: number) => [
    pipeline.unstoredBytes,
    pipeline.isBehind,
    pipeline.isWriting,
    pipeline.hasDurable,
    pipeline.stalledTicks(tick),
  ];
  assert.equal(state(5), [0, false, false, false, 0]);
  for (const _ of [1, 2, 3]) push({ entries: [entry(1)] });
  assert.equal([pipeline.takeDurable(7), state(8)], [[], [30, true, true, false, 3]]);
  writes[0]?.(null);
  disk.isAwaited = false;
  assert.equal(state(9), [20, false, true, true, 4]);
  writes[1]?.(null);
  assert.equal(
    [calls.take(), pipeline.takeDurable(10).length, state(11)],
    ['wake', 2, [10, false, true, false, 1]],
  );
});

test('a full disk keeps the work in order until a retry finds space, and is reported once', () => {
  const { pipeline, disk, calls, push } = setUp();
  pipeline.stalledTicks(0);
  disk.isFull = true;
  assert.equal([push(hard(1, 0, 1)), push(hard(2, 0, 2))], ['full true', '']);
  pipeline.retry();
  assert.equal(
    [calls.take(), pipeline.isFull, pipeline.isWriting, pipeline.stalledTicks(4), pipeline.failure],
    ['', true, false, 4, null],
  );
  disk.isFull = false;
  pipeline.retry();
  assert.is(calls.take(), 'write 0 commit 1; write 0 commit 2; full false');
});

test('any other error is final, and so is a full disk with later writes behind it', () => {
  for (const [position, code] of [
    [1, 'disk-io'],
    [0, 'disk-full'],
  ] as const) {
    const { pipeline, disk, writes, calls, push } = setUp();
    disk.isAwaited = false;
    for (const term of [1, 2]) push(hard(term, 0, 0));
    writes[position]?.(failure(code));
    assert.is(calls.take(), 'wake');
    writes[1 - position]?.(failure('later'));
    calls.take();
    assert.equal([pipeline.failure?.code, push(hard(3, 0, 0))], [code, '']);
  }
});

test('a commit index that has joined a write, or that a newer one replaces, is not written again', () => {
  const { pipeline, calls, push } = setUp();
  push(hard(1, 0, 1));
  push(hard(1, 0, 2));
  assert.is(push({ ...hard(1, 0, 3), entries: [entry(1)] }), 'write 1 commit 3');
  pipeline.writeCommit();
  assert.is(calls.take(), '');
});

test('work without a hard state is written even if it is empty, and term and vote stay known', () => {
  const { push } = setUp();
  assert.equal(
    [push({}), push(hard(1, 0, 1)), push({}), push(hard(1, 0, 2))],
    ['write 0 commit undefined', 'write 0 commit 1', 'write 0 commit undefined', ''],
  );
});

test('a retry writes nothing unless the disk was full', () => {
  const { pipeline, calls } = setUp();
  pipeline.push(work(hard(1, 0, 1)));
  pipeline.retry();
  assert.is(calls.take(), '');
});

test('durable work is returned once and in order, and an idle pipeline does not stall', () => {
  const { pipeline, writes, push } = setUp();
  for (const term of [1, 2]) push(hard(term, 0, 0));
  for (const done of writes) done(null);
  assert.equal(pipeline.takeDurable(3), [work(hard(1, 0, 0)), work(hard(2, 0, 0))]);
  assert.equal(
    [pipeline.takeDurable(4), pipeline.hasDurable, pipeline.isWriting, pipeline.stalledTicks(50)],
    [[], false, false, 0],
  );
});

test('a pipeline stalls while one piece of work is on the disk and another waits', () => {
  const { pipeline, push } = setUp();
  push(hard(1, 0, 0));
  pipeline.push(work(hard(2, 0, 0)));
  assert.is(pipeline.stalledTicks(6), 6);
});

test('a disk that turns out to be full later wakes the node, which then reports it and keeps the bytes', () => {
  const { pipeline, disk, writes, calls, push } = setUp();
  disk.isAwaited = false;
  push({ entries: [entry(1)] });
  writes[0]?.(failure('disk-full'));
  pipeline.pump();
  assert.equal([calls.take(), pipeline.unstoredBytes, pipeline.hasDurable], ['wake; full true', 10, false]);
});

test('a write without batches needs only the first format', () => {
  const { disk, push } = setUp();
  push({ entries: [entry(9, 'conf-change')] });
  assert.is(disk.format, 1);
});

/** A follower with the raft id 1 whose core has these messages, one in each Ready. */
function coreLoop(messages: object[], durable: StorageAppend[] = []) {
  const calls = new Calls();
  const quiet = new Calls();
  const named = (name: string) => () => calls.add(name);
  const raft = {
    id: 1,
    role: 'follower',
    hasReady: () => messages.length > 0,
    ready: () => ({ readStates: [], messages: messages.splice(0, 1) }),
    step: ({ type }: { type: string }) => calls.add('step', type),
  };
  const parts = {
    raft,
    host: { sharesThread: false },
    machine: { isWithinEntry: false },
    options: { limits: { applyCommandsPerTurn: 100 } },
    clock: { tick: 0 },
    outbox: { add: ({ type }: { type: string }) => calls.add('send', type), flush: named('flush') },
    tracer: quiet.methods('durable', 'told', 'commit', 'append', 'snapshotAccepted'),
    proposals: { count: 0, superseded: named('superseded') },
    reads: { waiting: 0 },
    applier: {
      hasWork: true,
      push: named('queue'),
      run: (budget: number) => {
        calls.add('apply', budget);
        return [];
      },
    },
    snapshots: { accepted: named('accepted'), installed: named('installed') },
    pipeline: {
      failure: null,
      push: named('push'),
      pump: named('write'),
      takeDurable: () => durable.splice(0),
    },
    membership: { changed: named('members') },
  };
  const loop = new CoreLoop(stub(parts), stub(quiet.methods('notice')));
  const run = (): string => {
    loop.run();
    return calls.take();
  };
  return { loop, parts, run };
}

test('messages leave before the disk is written, and replies leave after it but before entries are applied', () => {
  const responses = [
    { type: 'AppendEntriesReply', from: 1, to: 2 },
    { type: 'StorageAppendReply', to: 1 },
  ];
  const { run } = coreLoop(
    [work({}), { type: 'Heartbeat', from: 1, to: 2 }, { type: 'StorageApply' }],
    [work({ responses })],
  );
  assert.is(
    run(),
    'push; send Heartbeat; queue; flush; write; send AppendEntriesReply; step StorageAppendReply; flush; apply 100',
  );
});

test('all earlier entries are applied before a snapshot replaces the state', () => {
  const { run } = coreLoop([work({ snapshot: {} })], [work({ snapshot: {} })]);
  assert.match(run(), 'accepted; push; flush; write; apply Infinity; installed; superseded; members');
});

test('in a shared thread, a follower without clients applies in every second turn', () => {
  const turns = (change: (parts: ReturnType<typeof coreLoop>['parts']) => unknown): readonly boolean[] => {
    const { parts, run } = coreLoop([]);
    parts.host.sharesThread = true;
    change(parts);
    return [run(), run(), run()].map(calls => calls.includes('apply'));
  };
  assert.equal(
    turns(() => {}),
    [false, true, false],
  );
  assert.equal(
    turns(({ raft }) => Object.assign(raft, { role: 'leader' })),
    [true, true, true],
  );
  assert.equal(
    turns(({ proposals }) => proposals.count++),
    [true, true, true],
  );
  assert.equal(
    turns(({ reads }) => reads.waiting++),
    [true, true, true],
  );
});

test('a message that the core rejects is dropped, but a broken invariant or a message to nobody stops the node', () => {
  const stepWith = (error: Error) => () => {
    const { loop, parts } = coreLoop([]);
    parts.raft.step = () => {
      throw error;
    };
    loop.step(stub({}));
  };
  assert.not.throws(stepWith(new RaftError('proposal-dropped', 'dropped')));
  assert.throws(stepWith(new RaftError('invariant-violated', 'broken')), /broken/);
  assert.throws(stepWith(new TypeError('bug')), /bug/);
  for (const fields of [{ to: 0 }, { from: 0 }, { type: 'StorageAppendReply' }])
    assert.throws(coreLoop([{ type: 'Heartbeat', from: 1, to: 2, ...fields }]).run, /the core sent/);
});

test.run();
