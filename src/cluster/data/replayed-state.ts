/**
 * Replays the log of a data directory in a thread that has the stack and the heap of a node. So an entry that a node can apply succeeds here, and
 * an entry that exhausts the memory of a node fails here.
 *
 * @module
 */
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { threadEntry } from '../../base/system/entries.ts';
import { THREAD_FLAGS } from '../../base/system/thread-flags.ts';
import { codeOf, messageOf } from '../../base/text/errors.ts';
import { encodeTimeTick } from '../../store/kv/batch/batch.ts';
import type { StateMachine } from '../../store/kv/state-machine.ts';
import { THREAD_STACK_MB } from '../../store/lua/machine.ts';
import { planMemory } from '../common/threads/memory-plan.ts';
import { DataDirectory } from './data-directory.ts';
import { APPLYING, isUndo, type StoredState } from './log-replay.ts';
import { entryLines, type StoredEntry, storedEntry } from './stored-entry.ts';
import { storedState } from './stored-state.ts';

/** Share of the process's memory at which the replay stops. The system would otherwise kill the process before it names the entry. */
const MAX_MEMORY = 0.9;
const MEMORY_CHECK_MS = 20;
const OUT_OF_MEMORY = 'ERR_WORKER_OUT_OF_MEMORY';
/** An entry that stores only its arguments adds less than this. */
const SUSPECT_MB = 64;
const MIB = 1024 * 1024;
const SLICE_BYTES = MIB;

export type ReplayTask = Parameters<typeof storedState>;

export interface ReplayedState extends Omit<StoredState, 'machine'> {
  readonly state: {
    readonly level: number;
    readonly index: number;
    readonly term: number;
    readonly keys: number;
    /** Number of those keys whose TTL has ended by now. */
    readonly expiredKeys: number;
    /** Unix time of the last batch. */
    readonly timeMs: number;
    /** The snapshot of the state. */
    readonly parts: readonly Uint8Array[];
  };
}

/** Thrown if applying an entry has ended the thread, by an exception or for lack of memory. Every node crashes on this entry too. */
export class EntryCrashes extends Error {
  override readonly name = 'EntryCrashes';
  readonly code = 'entry-crashes';
  readonly entry: StoredEntry;

  constructor(entry: StoredEntry, cause: unknown) {
    const lines = entryLines(entry).map(line => `\n    ${line}`);
    super(`entry ${entry.index} cannot be applied: ${messageOf(cause)}${lines.join('')}`, { cause });
    this.entry = entry;
  }
}

/**
 * Like `storedState`. Its errors keep their message and their `code`, but not their class.
 * @throws EntryCrashes
 */
export async function replayedState(...[path, options]: ReplayTask): Promise<ReplayedState> {
  const applying = new Float64Array(new SharedArrayBuffer(APPLYING.length * Float64Array.BYTES_PER_ELEMENT));
  // A replay that examines one node gets that node's share. A replay that saves the data gets all memory.
  const nodes =
    options?.node === undefined ? [] : DataDirectory.existing(path).nodes.filter(node => !node.isRemoved);
  const { heapMb, processMb } = planMemory(Math.max(nodes.length, 1));
  const worker = new Worker(threadEntry('replay-log'), {
    workerData: [path, { ...options, applying }] satisfies ReplayTask,
    execArgv: THREAD_FLAGS,
    resourceLimits: { stackSizeMb: THREAD_STACK_MB, maxOldGenerationSizeMb: heapMb },
  });
  const watch = setInterval(() => {
    if (process.memoryUsage.rss() < MAX_MEMORY * processMb * MIB) return;
    clearInterval(watch);
    const error = new Error(`out of memory: this process may use ${processMb} MiB`);
    worker.emit('error', Object.assign(error, { code: OUT_OF_MEMORY }));
  }, MEMORY_CHECK_MS);
  try {
    const [replayed] = (await once(worker, 'message')) as [ReplayedState];
    return replayed;
  } catch (error) {
    await worker.terminate();
    const culprit = culpritOf(applying, error);
    if (culprit === null) throw error;
    const node = isUndo(options ?? {}) ? null : (applying[APPLYING.node] ?? 0);
    throw new EntryCrashes(storedEntry(path, node, culprit.index), culprit.cause);
  } finally {
    clearInterval(watch);
  }
}

/** Returns the entry that has ended a replay, or null if no entry is the cause. */
function culpritOf(
  applying: Float64Array,
  cause: unknown,
): { readonly index: number; readonly cause: unknown } | null {
  const index = applying[APPLYING.index] ?? 0;
  const largest = applying[APPLYING.largest] ?? 0;
  const addedMb = Math.floor((applying[APPLYING.largestBytes] ?? 0) / MIB);
  // A large value may take its memory only later, when a command or a snapshot reads it.
  if (codeOf(cause) === OUT_OF_MEMORY && addedMb >= SUSPECT_MB) {
    const text =
      index === 0 ? `it adds ${addedMb} MiB of data` : `entry ${largest} added ${addedMb} MiB before it`;
    return { index: index || largest, cause: new Error(`out of memory: ${text}`, { cause }) };
  }
  // An entry of a newer version is intact, and that version applies it.
  return index === 0 || codeOf(cause) === 'batch-format' ? null : { index, cause };
}

/** Does the work of the thread. */
export function replayHere(task: ReplayTask): ReplayedState {
  const { machine, ...facts } = storedState(...task);
  const parts: Uint8Array[] = [];
  const cursor = machine.beginSnapshot();
  for (let part = cursor.next(SLICE_BYTES); part !== null; part = cursor.next(SLICE_BYTES)) parts.push(part);
  const { level, lastApplied: index, lastTerm: term, keyCount: keys } = machine;
  const timeMs = machine.logTimeMs - machine.aheadMs;
  expireKeys(machine);
  const expiredKeys = Math.max(0, keys - machine.keyCount);
  return { ...facts, state: { level, index, term, keys, expiredKeys, timeMs, parts } };
}

function expireKeys(machine: StateMachine): void {
  const tick = encodeTimeTick(Date.now() + machine.aheadMs, machine.level);
  do machine.apply(machine.lastApplied + 1, machine.lastTerm, tick);
  while (machine.hasExpiredKeys);
}
