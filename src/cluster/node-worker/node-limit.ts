/**
 * The data limit that one node asks for: the configured size, or with `auto` a share of its memory. `cluster-limit.ts` decides which applies.
 *
 * @module
 */
import type { ClusterConfig } from '../../base/config/cluster-config.ts';
import type { StateMachine } from '../../store/kv/state-machine.ts';
import type { NodeDriver } from '../../store/node/driver.ts';
import type { MemoryPlan } from '../common/threads/memory-plan.ts';
import type { DataRoom, HeldBytes } from '../control/status/node-report.ts';
import { BASE_BYTES } from './base-bytes.ts';
import type { LiveMemory } from './live-memory.ts';

const MIB = 1024 * 1024;
/**
 * Fraction of a node's memory for data. There must be room for two copies of the data: a node that was down for a long
 * time receives the whole state of another node while it still holds its own, and a snapshot keeps overwritten values
 * until it is written.
 */
const SHARE_FOR_DATA = 0.4;
/**
 * Fraction of the limit below which writes are accepted again. Garbage collections change the measured memory, so without this gap the node
 * would alternate between accepting and rejecting writes.
 */
const SHARE_TO_END = 0.95;
/** Measured memory above the limit at which the reserve ends: twice the counted reserve, for data that the store underestimates. */
const MAX_EXCESS_SHARE = 0.5;
const MIN_EXCESS_BYTES = 32 * MIB;
/**
 * The reserve counts as spent only if the data have taken this much of it. Otherwise something else has taken the memory, and
 * scripts may go on removing jobs.
 */
const MIN_GROWTH_BYTES = MIB;

/** Returns the share of memory with which a node that uses `usedBytes` stays below the default limit. */
export const memoryForData = (usedBytes: number): number =>
  BASE_BYTES + Math.max(0, usedBytes / SHARE_TO_END - BASE_BYTES) / SHARE_FOR_DATA;

export interface NodeLimit {
  /** True if this node has no room for more data. */
  isReached(): boolean;
  /** Returns the size that the node compares with its limit. */
  usedBytes(): number;
  /** Returns undefined if the node has no limit. */
  room(): DataRoom | undefined;
  /** Frees unused memory of a full node. Call this regularly, between two turns. */
  makeRoom?(): void;
  /** Stops the measurement. */
  close?(): void;
}

type NodeMemory = Pick<LiveMemory, 'isAtLeast' | 'usedBytes' | 'measureNow' | 'close'> & {
  readonly needsExactMeasure?: boolean;
};
type NodeProgress = Pick<NodeDriver, 'isCatchingUp'>;

/** The limit `auto`. */
export class MeasuredLimit implements NodeLimit {
  readonly #room: DataRoom;
  readonly #machine: StateMachine;
  readonly #memory: NodeMemory;
  readonly #process: { readonly isFull: boolean };
  readonly #progress: NodeProgress;
  #isNodeFull = false;
  #isSqueezing = false;
  #restoreCount: number;

  constructor(
    limitBytes: number,
    machine: StateMachine,
    memory: NodeMemory,
    whole: { readonly isFull: boolean },
    progress: NodeProgress,
  ) {
    this.#room = { limitBytes, kind: 'auto' };
    this.#machine = machine;
    this.#memory = memory;
    this.#process = whole;
    this.#progress = progress;
    this.#restoreCount = machine.restoreCount;
  }

  isReached(): boolean {
    const threshold = (this.#isNodeFull ? SHARE_TO_END : 1) * this.#room.limitBytes;
    const { memoryBytes } = this.#machine;
    // Copies of a value share their memory, but only until the node restarts from a snapshot. So the estimate must fit too.
    this.#isNodeFull = memoryBytes >= threshold || this.#usesAtLeast(threshold, memoryBytes);
    return this.#isNodeFull || this.#process.isFull;
  }

  usedBytes(): number {
    const { memoryBytes } = this.#machine;
    return Math.max(memoryBytes, this.#memory.usedBytes(memoryBytes));
  }

  room(): DataRoom {
    // The memory of a node that catches up says nothing about the cluster's reserve.
    if (!this.#isNodeFull || this.#progress.isCatchingUp) return this.#room;
    const { limitBytes } = this.#room;
    const { byteSize, reserveFromBytes, memoryBytes } = this.#machine;
    const maxBytes = limitBytes + Math.max(MIN_EXCESS_BYTES, MAX_EXCESS_SHARE * limitBytes);
    const isSpent =
      byteSize >= reserveFromBytes + MIN_GROWTH_BYTES && this.#usesAtLeast(maxBytes, memoryBytes);
    return isSpent ? { isReserveSpent: true, ...this.#room } : this.#room;
  }

  /** The store usually leaves up to a quarter of its chunks unused. A full node would then stay full after its operator has deleted keys. */
  makeRoom(): void {
    const wasSqueezing = this.#isSqueezing;
    if (!this.#isNodeFull && !wasSqueezing) return;
    if (this.#machine.isWithinEntry) return;
    this.#isSqueezing = this.#machine.squeeze();
    if (wasSqueezing && !this.#isSqueezing) this.#memory.measureNow();
  }

  #usesAtLeast(bytes: number, memoryBytes: number): boolean {
    if (!this.#memory.isAtLeast(bytes, memoryBytes)) return false;
    const isDoubtful = !this.#isNodeFull && this.#memory.needsExactMeasure === true;
    if (this.#restoreCount === this.#machine.restoreCount && !isDoubtful) return true;
    // The last measurement may include the state that a snapshot has replaced since, and a node without writes collects no garbage.
    this.#restoreCount = this.#machine.restoreCount;
    this.#memory.measureNow();
    return this.#memory.isAtLeast(bytes, memoryBytes);
  }

  close(): void {
    this.#memory.close();
  }
}

export function autoLimitBytes({ shareMb, heapMb }: MemoryPlan, heapLimitBytes: number): number {
  // V8's limit includes the young generation, where data cannot stay. In a small heap that is as large as the rest.
  const maxBytes = Math.min(heapLimitBytes, heapMb * MIB, shareMb * MIB);
  return Math.round(BASE_BYTES + SHARE_FOR_DATA * Math.max(0, maxBytes - BASE_BYTES));
}

export const heldBytesOf = (limit: NodeLimit, machine: StateMachine): HeldBytes => ({
  fixed: machine.chargedBytes,
  auto: limit instanceof MeasuredLimit ? limit.usedBytes() : BASE_BYTES + machine.memoryBytes,
});

/** @param measured returns undefined if the node cannot measure its memory, so that `auto` sets no limit */
export function nodeLimitOf(
  setting: ClusterConfig['dataLimitMb'],
  machine: StateMachine,
  measured: () => NodeLimit | undefined,
): NodeLimit {
  const usedBytes = (): number => machine.chargedBytes;
  const none = { isReached: () => false, usedBytes, room: () => undefined };
  if (setting === 0) return none;
  if (setting === 'auto') return measured() ?? none;
  const room: DataRoom = { limitBytes: setting * MIB, kind: 'fixed' };
  return { isReached: () => machine.chargedBytes >= room.limitBytes, usedBytes, room: () => room };
}
