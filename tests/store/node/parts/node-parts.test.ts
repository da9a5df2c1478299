/** @module Tests that the parts of a node get their settings and reach each other. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { BatchBuilder } from '../../../../src/store/kv/batch/batch-builder.js';
import { stampParity } from '../../../../src/store/kv/fresh-stamps.js';
import { StateMachine } from '../../../../src/store/kv/state-machine.js';
import { type DriverOptions, resolveOptions } from '../../../../src/store/node/driver-options.js';
import { keysMsOf } from '../../../../src/store/node/host.js';
import { assembleParts } from '../../../../src/store/node/node-parts.js';
import { nodeIndex } from '../../../../src/store/node/peer-id.js';
import { RaftState } from '../../../../src/store/raft/state.js';
import { encodeConfChange } from '../../../../src/store/raft/types/conf-change.js';
import { DiskError } from '../../../../src/store/storage/disk/disk.js';
import { MemoryDisk } from '../../../../src/store/storage/disk/memory-disk.js';
import { id, membership, stub } from '../../../helpers/stubs.js';
import { appendWords } from '../../kv/replica.js';
import { entriesOf, hardState, openStorage, store } from '../../storage/fixture.js';
import { CallRecorder } from './call-recorder.js';

const test = suite('parts of a node');
const calls = new CallRecorder();
test.after.each(() => calls.restore());

const REQUIRED = {
  node: nodeIndex(0),
  raftId: id(1),
  epoch: 3,
  tickMs: 10,
  electionTicks: 20,
  heartbeatTicks: 4,
};

const newStorage = (disk = new MemoryDisk()) => openStorage(disk, { initialMembers: membership([1, 2, 3]) });

function setUp(options: Partial<DriverOptions> = {}, ofHost: object = {}, storage = newStorage()) {
  const host = {
    trace: null,
    random: () => 0.5,
    nowMs: () => 5000,
    monotonicMs: () => 0,
    ...calls.part('host', 'event', 'wake'),
    ...ofHost,
  };
  const given = { host, storage, machine: new StateMachine() };
  return assembleParts(resolveOptions({ ...REQUIRED, ...options }), stub(given), outcome =>
    calls.add('finish', outcome),
  );
}

/** Returns the settings that the core of such a node has. */
function coreSettings(options: Partial<DriverOptions>, ...names: readonly string[]): readonly unknown[] {
  const states: RaftState[] = [];
  calls.replace(RaftState.prototype, 'verify', function (this: RaftState) {
    states.push(this);
  });
  setUp(options).raft.verify();
  return names.map(name => Reflect.get(states[0]?.config ?? {}, name));
}

test('the core writes asynchronously, defers commit notices, and draws its timeouts with the randomness of the host', () => {
  assert.equal(coreSettings({}, 'asyncStorageWrites', 'deferCommitNotice'), [true, true]);
  const { raft, watch, clock } = setUp();
  assert.equal([raft.ticksUntilDue, watch.timeoutTicks, clock], [30, 30, { tick: 0 }]);
});

test('after its start, a node votes late if leases or other configs may rely on that', () => {
  for (const [options, ticks] of [
    [{}, 0],
    [{ mixedConfigs: true }, 17],
    [{ leaseReads: true, mixedConfigs: true }, 20],
  ] as const)
    assert.equal(coreSettings(options, 'votesAfterTicks'), [ticks]);
});

test('thrifty replication needs lazy commit notices and the quorum check', () => {
  for (const [options, settings] of [
    [{}, [77, true]],
    [{ lazyCommitNotice: false }, [0, true]],
    [{ checkQuorum: false }, [0, false]],
  ] as const)
    assert.equal(
      coreSettings({ ...options, limits: { thriftyBytes: 77 } }, 'thriftyBytes', 'spareAnswers'),
      settings,
    );
});

test('the trace starts with what the disk has', () => {
  const trace = (event: unknown) => calls.add('trace', event);
  setUp({}, { trace });
  const disk = new MemoryDisk();
  store(newStorage(disk), entriesOf(1, 4, 2), hardState(2, 3, 0));
  const storage = newStorage(disk);
  setUp({}, { trace }, storage);
  calls.replace(storage, 'snapshot', () => ({ index: 3 }));
  setUp({}, { trace }, storage);
  assert.equal(calls.take(), [
    ['trace', { ev: 'start', term: 0, vote: 0, last: 0, snap: 0 }],
    ['trace', { ev: 'start', term: 2, vote: 3, last: 4, snap: 0 }],
    ['trace', { ev: 'start', term: 2, vote: 3, last: 4, snap: 3 }],
  ]);
});

test('the decisions of the core reach the log of this start', () => {
  const { raft, decisions } = setUp();
  const vote = { type: 'RequestVote', to: 1, term: 1, lastLogIndex: 0, lastLogTerm: 0, forced: false };
  for (const from of [2, 3]) raft.step(stub({ ...vote, from }));
  assert.equal(decisions.mark, { epoch: 3, number: 1 });
});

function apply({ applier }: ReturnType<typeof setUp>, data: Uint8Array, type = 'normal') {
  const entry = { index: 1, term: 1, type, data };
  applier.push(stub({ entries: [entry], responses: [] }));
  applier.run(Number.POSITIVE_INFINITY);
  return entry;
}

test('each applied entry reaches the checkpoints, after a check of the state if the host wants one', () => {
  for (const [host, checks] of [
    [{}, []],
    [{ verifiesEntry: () => false }, []],
    [{ verifiesEntry: (index: number) => index === 1 }, [['raft.verify'], ['machine.verify']]],
  ] as const) {
    const parts = setUp({}, host);
    calls.watch('raft', parts.raft, 'verify');
    calls.watch('machine', parts.machine, 'verify');
    calls.watch('checkpoints', parts.checkpoints, 'applied');
    apply(parts, new Uint8Array());
    assert.equal(calls.take(), [...checks, ['checkpoints.applied', 1]]);
  }
});

test('an applied membership change reaches the membership', () => {
  const parts = setUp();
  apply(
    parts,
    encodeConfChange({ transition: 'auto', operations: [{ kind: 'remove', id: id(1) }] }),
    'conf-change-v2',
  );
  assert.is(parts.membership.hasLeft, true);
});

test('a postponed batch reaches the placer', () => {
  const parts = setUp();
  calls.watch('placer', parts.placer, 'postponed');
  const data = new BatchBuilder().finish(2, 1, 1);
  stampParity(data, 1);
  const entry = apply(parts, data);
  assert.equal(calls.take(), [['placer.postponed', entry]]);
});

test('the age of a lock is measured in log time', () => {
  for (const [ttlMs, isGranted] of [
    [10_000, true],
    [9999, false],
  ] as const) {
    const parts = setUp();
    const builder = new BatchBuilder();
    appendWords(builder, ['set', 'lock', 'mine', 'nx', 'px', String(ttlMs)]);
    const data = builder.finish(1, 3, 1);
    parts.proposals.add(7, 1, data, 0);
    apply(parts, data);
    assert.match(JSON.stringify(calls.take()), isGranted ? /"done".*OK/ : /"done".*TIMEOUT/);
  }
});

const WORK = { entries: [], hardState: hardState(1, 0, 0), snapshot: null, responses: [] };

test('a full disk is an event with its cause, and refuses the waiting writes until it has space again', () => {
  for (const [host, cause] of [
    [{}, null],
    [{ diskProblem: () => null }, null],
    [{ diskProblem: () => 'the directory is gone' }, 'the directory is gone'],
  ] as const) {
    const { storage, pipeline, proposals } = setUp({}, host);
    calls.replace(storage, 'append', (_entries: unknown, _state: unknown, done: (error: Error) => void) =>
      done(new DiskError('disk-full', 'log', 'no space')),
    );
    proposals.add(7, 1, new Uint8Array(), 0);
    pipeline.push(stub(WORK));
    pipeline.pump();
    assert.equal(calls.take(), [
      ['host.event', { code: 'disk-full', cause }],
      [
        'finish',
        { kind: 'refused', id: 7, code: 'read-only', message: cause ?? 'the disk of this node is full' },
      ],
    ]);
    calls.restore();
    proposals.add(8, 2, new Uint8Array(), 0);
    pipeline.retry();
    assert.equal(calls.take(), [['host.event', { code: 'disk-free' }]]);
  }
});

test('a write that ends later wakes a node that counts on its own disk', () => {
  const { storage, pipeline } = setUp();
  const writes: ((error: null) => void)[] = [];
  calls.replace(storage, 'append', (_entries: unknown, _state: unknown, done: (error: null) => void) =>
    writes.push(done),
  );
  pipeline.push(stub(WORK));
  pipeline.pump();
  writes.pop()?.(null);
  assert.equal(calls.take(), [['host.wake']]);
});

test('log time runs on the clock of the keys if the host has one, also while that clock shows 0', () => {
  const monotonicMs = () => 7;
  assert.equal([keysMsOf({ monotonicMs }), keysMsOf({ monotonicMs, keysMs: () => 0 })], [7, 0]);
});

test.run();
