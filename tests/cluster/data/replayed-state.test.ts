/** @module Tests the limits of the thread that replays a log, and which entry gets the blame if the thread ends. */
import * as assert from 'node:assert/strict';
import fs from 'node:fs';
import os from 'node:os';
import { suite } from 'uvu';
import { THREAD_FLAGS } from '../../../src/base/system/thread-flags.ts';
import { DataDirectory } from '../../../src/cluster/data/data-directory.ts';
import { EntryCrashes, replayedState, replayHere } from '../../../src/cluster/data/replayed-state.ts';
import { NEWEST_LEVEL } from '../../../src/store/kv/level.ts';
import { Restorer } from '../../../src/store/kv/snapshot/snapshot-restorer.ts';
import { StateMachine } from '../../../src/store/kv/state-machine.ts';
import { THREAD_STACK_MB } from '../../../src/store/lua/machine.ts';
import { ImitatedThread, type Progress } from './imitated-thread.ts';
import { beforeCall, errorWith, folderForEach, type Interval, patch, patchIntervals } from './patches.ts';
import { setting, writeNode } from './stopped-nodes.ts';

const test = suite('a replay in a thread');
const folder = folderForEach(test);
const MIB = 2 ** 20;
const MEMORY_MB = 10_240;
const OUT_OF_MEMORY = errorWith('ERR_WORKER_OUT_OF_MEMORY');

let directory: DataDirectory;
let intervals: ReadonlySet<Interval>;
test.before.each(async () => {
  directory = DataDirectory.open(folder.path, 3);
  await writeNode(directory, 1, {
    log: [setting('a'), setting('b'), setting('a', 'new')],
    term: 4,
    commit: 1,
  });
  ImitatedThread.install();
  intervals = patchIntervals();
  patch(os, 'totalmem', () => MEMORY_MB * MIB);
  beforeCall(fs, 'readFileSync', path => {
    if (path === '/proc/self/cgroup') throw errorWith('ENOENT');
  });
});

/** Returns the error of a replay whose thread crashes in the log of node 1. */
async function errorAfter(cause: Error, progress: Progress): Promise<unknown> {
  const replay = replayedState(folder.path).catch((error: unknown) => error);
  ImitatedThread.latest.crash(cause, { node: 1, ...progress });
  const error = await replay;
  assert.deepEqual([ImitatedThread.latest.isTerminated, intervals.size], [true, 0]);
  return error;
}

async function blameAfter(cause: Error, progress: Progress): Promise<EntryCrashes> {
  const error = await errorAfter(cause, progress);
  assert.ok(error instanceof EntryCrashes);
  return error;
}

test('the thread returns the facts of the state and its whole snapshot', () => {
  const { state, ...facts } = replayHere([folder.path, {}]);
  const { parts, ...position } = state;
  assert.deepEqual(position, { level: NEWEST_LEVEL, index: 3, term: 4, keys: 2, expiredKeys: 0, timeMs: 0 });
  assert.deepEqual(facts, {
    clusterId: directory.clusterId,
    level: NEWEST_LEVEL,
    node: 1,
    commit: 1,
    voters: 3,
    wholeVoters: 1,
    checkedIndex: null,
    differentNodes: [],
  });
  const restorer = new Restorer();
  for (const part of parts) restorer.push(part);
  assert.deepEqual(new StateMachine(restorer.finish()).readWords(['mget', 'a', 'b']), ['new', 'v']);
});

test('the thread gets the task and shared memory for its progress, and its message is the result', async () => {
  const replay = replayedState(folder.path, { skip: [3] });
  const { task, options } = ImitatedThread.latest;
  assert.deepEqual([...task], [folder.path, { skip: [3], applying: new Float64Array(4) }]);
  assert.ok(task[1]?.applying?.buffer instanceof SharedArrayBuffer);
  assert.deepEqual(options.execArgv, THREAD_FLAGS);
  const result = replayHere(task);
  ImitatedThread.latest.emit('message', result);
  assert.equal(await replay, result);
  assert.equal(intervals.size, 0);
});

test('the replay of one node has the heap of one member, and any other replay that of all nodes', async () => {
  directory.removeNode(2);
  const forNodes = MEMORY_MB * 0.75;
  for (const [options, heapMb] of [
    [undefined, forNodes],
    [{}, forNodes],
    [{ node: 0 }, forNodes / 2],
  ] as const) {
    const replay = replayedState(folder.path, options);
    ImitatedThread.latest.emit('message', {});
    await replay;
    const limits = { stackSizeMb: THREAD_STACK_MB, maxOldGenerationSizeMb: heapMb };
    assert.deepEqual(ImitatedThread.latest.options.resourceLimits, limits);
  }
});

test('an exception blames the entry that is being applied, however much data another entry has added', async () => {
  const cause = new Error('bug');
  const error = await blameAfter(cause, { index: 2, largest: 1, largestBytes: 100 * MIB });
  assert.deepEqual([error.code, error.entry], ['entry-crashes', { index: 2, commands: [['set', 'b', 'v']] }]);
  assert.equal(error.message, 'entry 2 cannot be applied: bug\n    SET b v');
  assert.equal(error.cause, cause);
});

test('no entry is blamed for an error between entries, or for coming from a newer version', async () => {
  const [between, newer] = [new Error('bug'), errorWith('batch-format')];
  assert.equal(await errorAfter(between, { largest: 1, largestBytes: 100 * MIB }), between);
  assert.equal(await errorAfter(newer, { index: 2 }), newer);
});

test('a lack of memory between entries blames an entry that has added at least 64 MiB', async () => {
  assert.equal(await errorAfter(OUT_OF_MEMORY, { largest: 2, largestBytes: 64 * MIB - 1 }), OUT_OF_MEMORY);
  const { message, cause } = await blameAfter(OUT_OF_MEMORY, { largest: 2, largestBytes: 64 * MIB });
  assert.match(message, /^entry 2 cannot be applied: out of memory: it adds 64 MiB of data\n/);
  assert.ok(cause instanceof Error);
  assert.equal(cause.cause, OUT_OF_MEMORY);
});

test('a lack of memory within an entry blames that entry, and names a large entry before it', async () => {
  const { message } = await blameAfter(OUT_OF_MEMORY, { index: 3, largest: 1, largestBytes: 70.5 * MIB });
  assert.match(message, /^entry 3 cannot be applied: out of memory: entry 1 added 70 MiB before it\n/);
  assert.equal((await blameAfter(OUT_OF_MEMORY, { index: 3, largest: 1 })).cause, OUT_OF_MEMORY);
});

test('the replay stops when the process uses 90 % of its memory', async () => {
  let usedBytes = 9_216 * MIB - 1;
  patch(process.memoryUsage, 'rss', () => usedBytes);
  const replay = replayedState(folder.path);
  const [watch] = intervals;
  assert.ok(watch);
  watch.fire();
  assert.equal(intervals.size, 1);
  usedBytes++;
  watch.fire();
  assert.equal(intervals.size, 0);
  await assert.rejects(replay, { code: 'ERR_WORKER_OUT_OF_MEMORY', message: /may use 10240 MiB/ });
  assert.ok(ImitatedThread.latest.isTerminated);
});

test.run();
