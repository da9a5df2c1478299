/** @module Tests where the output of the core goes, and how many rounds a turn has. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { CoreLoop } from '../../../../src/store/node/core-loop.js';
import { NodeError } from '../../../../src/store/node/node-error.js';
import { membership, stub } from '../../../helpers/stubs.js';
import { CallRecorder } from './call-recorder.js';

const EMPTY_READY = { readStates: [], messages: [] };

/** A follower with the raft id 1, at tick 9, whose commit index is 4. */
function setUp() {
  const calls = new CallRecorder();
  const readies: object[] = [];
  const durable: object[] = [];
  const hooks = { apply: (): readonly object[] => [], pump: () => {} };
  const parts = {
    raft: {
      id: 1,
      role: 'follower',
      commitIndex: 4,
      hasReady: () => readies.length > 0,
      ready: () => ({ ...EMPTY_READY, ...readies.shift() }),
      ...calls.part('raft', 'step'),
    },
    host: { sharesThread: false },
    machine: { isWithinEntry: false },
    options: { limits: { applyCommandsPerTurn: 100 } },
    clock: { tick: 9 },
    outbox: { flush: () => {}, ...calls.part('outbox', 'add') },
    tracer: calls.part('tracer', 'durable', 'told', 'commit', 'append', 'snapshotAccepted'),
    proposals: { count: 0, ...calls.part('proposals', 'superseded') },
    reads: { waiting: 0, ...calls.part('reads', 'confirmed') },
    applier: {
      hasWork: false,
      ...calls.part('applier', 'push'),
      run: (budget: number) => {
        calls.add('applier.run', budget);
        return hooks.apply();
      },
    },
    snapshots: calls.part('snapshots', 'accepted', 'installed', 'send'),
    pipeline: {
      failure: null as Error | null,
      ...calls.part('pipeline', 'push'),
      pump: () => hooks.pump(),
      takeDurable: () => durable.splice(0),
    },
    membership: calls.part('membership', 'changed'),
  };
  const loop = new CoreLoop(stub(parts), stub(calls.part('leadership', 'notice')));
  const run = () => {
    loop.run();
    return calls.take();
  };
  const count = (name: string): number => run().filter(([called]) => called === name).length;
  return { loop, parts, readies, durable, hooks, calls, run, count };
}

const SNAPSHOT = { index: 7, term: 1, confState: membership([1, 2]) };
const APPLY = ['applier.run', 100];

test('a change of the leader is noticed before the output of the core is handed out, and the commit is traced last', () => {
  const { readies, run } = setUp();
  const entries = [{ index: 3 }];
  const append = { type: 'StorageAppend', entries, snapshot: null };
  const install = { type: 'StorageAppend', entries: [], snapshot: SNAPSHOT };
  const apply = { type: 'StorageApply' };
  const send = { type: 'InstallSnapshot', from: 1, to: 2 };
  const own = { type: 'RequestVoteReply', from: 1, to: 1 };
  readies.push({ readStates: [{ index: 3, context: 'c' }], messages: [append, install, apply, send, own] });
  assert.equal(run(), [
    ['leadership.notice'],
    ['reads.confirmed', 'c', 3],
    ['tracer.append', entries],
    ['pipeline.push', append],
    ['snapshots.accepted'],
    ['tracer.snapshotAccepted', 7],
    ['tracer.append', []],
    ['pipeline.push', install],
    ['applier.push', apply],
    ['snapshots.send', send, 9],
    ['raft.step', own],
    ['tracer.commit', 4],
    APPLY,
  ]);
});

test('durable work is traced, and its snapshot takes effect before its replies leave', () => {
  const { loop, durable, calls } = setUp();
  const reply = { type: 'AppendEntriesReply', from: 1, to: 2 };
  const work = { snapshot: SNAPSHOT, responses: [reply] };
  durable.push(work);
  loop.storageDone();
  assert.equal(calls.take(), [
    ['tracer.durable', work],
    ['applier.run', Number.POSITIVE_INFINITY],
    ['snapshots.installed', SNAPSHOT],
    ['proposals.superseded'],
    ['membership.changed', SNAPSHOT.confState, 7],
    ['tracer.told', reply],
    ['outbox.add', reply],
  ]);
});

test('a failed disk stops the node with its error as the cause', () => {
  const { loop, parts } = setUp();
  const failure = new Error('bad sector');
  parts.pipeline.failure = failure;
  assert.throws(
    () => loop.storageDone(),
    (error: unknown) => error instanceof NodeError && error.code === 'disk-io' && error.cause === failure,
  );
});

test('applied entries are reported to the core, which may end the leadership', () => {
  const { hooks, run } = setUp();
  const reply = { type: 'StorageApplyReply' };
  hooks.apply = () => [reply];
  assert.equal(run(), [APPLY, ['raft.step', reply], ['leadership.notice']]);
});

test('a turn has at most eight rounds, and only one within a long entry', () => {
  const { parts, readies, hooks, count } = setUp();
  hooks.apply = () => {
    readies.push({});
    return [];
  };
  assert.is(count('applier.run'), 8);
  parts.machine.isWithinEntry = true;
  assert.is(count('applier.run'), 1);
});

test('a follower that postpones its entries still takes all output of the core', () => {
  const { parts, readies, hooks, run } = setUp();
  parts.host.sharesThread = true;
  parts.applier.hasWork = true;
  let rounds = 0;
  hooks.pump = () => {
    if (++rounds === 1) readies.push({});
  };
  assert.equal([run(), rounds], [[['leadership.notice'], ['tracer.commit', 4]], 2]);
});

test('a turn without committed entries postpones nothing, so the next one may', () => {
  const { parts, count } = setUp();
  parts.host.sharesThread = true;
  assert.is(count('applier.run'), 1);
  parts.applier.hasWork = true;
  assert.is(count('applier.run'), 0);
});

test.run();
