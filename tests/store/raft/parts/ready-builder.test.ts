/** @module Tests that each kind of pending work makes a Ready by itself, and is handed out once. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { APPEND_THREAD, APPLY_THREAD, type Ready, raftId } from '../../../../src/store/raft/index.ts';
import { ReadyBuilder } from '../../../../src/store/raft/ready-builder.ts';
import type { RaftState } from '../../../../src/store/raft/state.ts';
import { confState, entry, heartbeatReply } from '../single-node.ts';
import { Bench, leading } from './bench.ts';

const NOTHING: Ready = {
  softState: null,
  hardState: null,
  readStates: [],
  entries: [],
  snapshot: null,
  committedEntries: [],
  messages: [],
  mustSync: false,
};
const SNAPSHOT = { index: 1, term: 1, confState: confState([1, 2, 3]) };
const READ = { index: 1, context: 'r' };
const REPLY = { ...heartbeatReply(1, 1), to: raftId(2) };
const hard = (term: number, vote: number, commit: number) => ({ term, vote: raftId(vote), commit });

/** Each case starts with two stored entries, of which the first is applied. */
const WORK: readonly [name: string, cause: (state: RaftState) => unknown, expected: Partial<Ready>][] = [
  ['an entry', ({ log }) => log.append([entry(3, 1)]), { entries: [entry(3, 1)], mustSync: true }],
  ['a term', state => Object.assign(state, { term: 2 }), { hardState: hard(2, 0, 1), mustSync: true }],
  ['a vote', state => Object.assign(state, { vote: 2 }), { hardState: hard(1, 2, 1), mustSync: true }],
  [
    'a commit index',
    ({ log }) => Object.assign(log, { committed: 2, applying: 2 }),
    { hardState: hard(1, 0, 2) },
  ],
  [
    'a role',
    state => Object.assign(state, { role: 'pre-candidate' }),
    { softState: { leader: raftId(0), role: 'pre-candidate' } },
  ],
  [
    'a leader',
    state => Object.assign(state, { leader: 2 }),
    { softState: { leader: raftId(2), role: 'follower' } },
  ],
  ['a read', state => state.readStates.push(READ), { readStates: [READ] }],
  ['a message', state => state.send(REPLY), { messages: [REPLY] }],
  ['a reply that waits for the disk', state => state.sendAfterAppend(REPLY), { messages: [REPLY] }],
  [
    'an entry to apply',
    ({ log }) => Object.assign(log, { applying: 0, applied: 0 }),
    { committedEntries: [entry(1, 1)] },
  ],
  ['a snapshot', ({ log }) => log.restore(SNAPSHOT), { snapshot: SNAPSHOT }],
];

function setUp(asyncStorageWrites = false): { state: RaftState; readies: ReadyBuilder } {
  const { state } = new Bench({ log: [1, 1], commit: 1, asyncStorageWrites });
  return { state, readies: new ReadyBuilder(state) };
}

for (const [name, cause, expected] of WORK) {
  test(`${name} alone makes one Ready`, () => {
    const { state, readies } = setUp();
    assert.is(readies.hasReady, false);
    cause(state);
    assert.equal([readies.hasReady, readies.take()], [true, { ...NOTHING, ...expected }]);
    assert.equal([readies.hasReady, readies.take()], [false, NOTHING]);
  });
}

test('a commit notice makes a Ready only if it is due', () => {
  for (const lazyCommitNotice of [false, true]) {
    const bench = leading({ deferCommitNotice: true, lazyCommitNotice });
    const readies = new ReadyBuilder(bench.state);
    bench.set(2, { sentCommit: 0 });
    bench.state.owesCommitNotice = true;
    assert.equal(
      [readies.hasReady, readies.take().messages.length],
      lazyCommitNotice ? [false, 0] : [true, 1],
    );
  }
});

const APPEND = {
  type: 'StorageAppend',
  from: 1,
  to: APPEND_THREAD,
  term: 0,
  entries: [],
  hardState: null,
  snapshot: null,
};
const APPENDED = {
  type: 'StorageAppendReply',
  from: APPEND_THREAD,
  to: 1,
  term: 1,
  index: 0,
  logTerm: 0,
  snapshot: null,
};
const APPLIED = { type: 'StorageApplyReply', from: APPLY_THREAD, to: 1, term: 0, entries: [entry(1, 1)] };

const STORAGE_WORK: Readonly<
  Record<string, { readonly responses: readonly object[]; readonly [field: string]: unknown }>
> = {
  'an entry': { ...APPEND, entries: [entry(3, 1)], responses: [{ ...APPENDED, index: 3, logTerm: 1 }] },
  'a term': { ...APPEND, term: 2, hardState: hard(2, 0, 1), responses: [] },
  'a snapshot': { ...APPEND, snapshot: SNAPSHOT, responses: [{ ...APPENDED, snapshot: SNAPSHOT }] },
  'an entry to apply': { ...APPLIED, type: 'StorageApply', from: 1, to: APPLY_THREAD, responses: [APPLIED] },
};

for (const [name, cause] of WORK) {
  const work = STORAGE_WORK[name];
  if (work === undefined) continue;
  test(`${name} gets the same responses from the storage thread as from advance`, () => {
    const [threaded, direct] = [setUp(true), setUp()];
    for (const { state } of [threaded, direct]) cause(state);
    direct.readies.take();
    assert.equal([threaded.readies.take().messages, threaded.readies.takeOnAdvance()], [[work], []]);
    assert.equal([direct.readies.takeOnAdvance(), direct.readies.takeOnAdvance()], [work.responses, []]);
  });
}

test.run();
