/**
 * Limits the amount of data in a node: the configured limit, or a limit derived from its memory.
 *
 * The node checks the limit before it proposes a command. Commands that are already in progress can therefore still
 * exceed the limit, and a follower learns about a reached limit slightly later than the leader.
 *
 * @module
 */
import { getHeapStatistics } from 'node:v8';
import type { ClusterConfig } from '../../base/config/cluster-config.js';
import type { MemoryPlan } from '../common/threads/memory-plan.js';
import type { DataRoom } from '../control/status/node-report.js';
import { BASE_BYTES, LiveMemory } from './live-memory.js';
import { MeasuredLimit, SHARE_TO_END } from './measured-limit.js';
import { processMemory } from './process-memory.js';

const MIB = 1024 * 1024;
/**
 * Fraction of a node's memory for data. There must be room for two copies of the data: a node that was down for a long
 * time receives the whole state of another node while it still holds its own, and a snapshot keeps overwritten values
 * until it is written.
 */
const SHARE_FOR_DATA = 0.4;

/** Returns the share of memory with which a node that uses `usedBytes` stays below the default limit. */
export const memoryForData = (usedBytes: number): number =>
  BASE_BYTES + Math.max(0, usedBytes / SHARE_TO_END - BASE_BYTES) / SHARE_FOR_DATA;

/** Measures the limited resource and reports whether it has reached its limit. */
interface Measure {
  readonly isReached: () => boolean;
  /** Limit in bytes. 0: no limit. */
  readonly bytes: number;
  readonly limit: string;
  /** Absent if the limit does not depend on measured memory. */
  readonly room?: () => DataRoom;
  /** Stops the measurement. */
  readonly close?: () => void;
}

export class DataLimit {
  readonly #measure: Measure;
  #saidReached = false;
  /**
   * True if a caller has seen the limit as reached since the last call of `news`. The caller may have rejected a write
   * for this reason, even if there is room again.
   */
  #wasReached = false;

  constructor(measure: Measure) {
    this.#measure = measure;
  }

  get bytes(): number {
    return this.#measure.bytes;
  }

  /** True if no data may be added until some data is deleted or expires. */
  get isReached(): boolean {
    const isReached = this.#measure.isReached();
    this.#wasReached ||= isReached;
    return isReached;
  }

  /** Undefined if there is no limit. */
  get room(): DataRoom | undefined {
    const { bytes, room } = this.#measure;
    return bytes === 0 ? undefined : (room?.() ?? { limitBytes: bytes });
  }

  close(): void {
    this.#measure.close?.();
  }

  /** Describes what changed since the last call. Null if nothing changed. */
  news(): string | null {
    const isOrWasReached = this.isReached || this.#wasReached;
    this.#wasReached = false;
    if (isOrWasReached === this.#saidReached) return null;
    this.#saidReached = isOrWasReached;
    const { limit } = this.#measure;
    return isOrWasReached
      ? `the data has reached its limit of ${limit}: writes that could add to it are refused`
      : `the data is below its limit of ${limit} again`;
  }
}

const NO_LIMIT = new DataLimit({ isReached: () => false, bytes: 0, limit: 'none' });

/**
 * @param countedBytes current size of all keys and values in bytes
 * @param isCurrent whether the node has caught up with the cluster
 */
export function dataLimitOf(
  setting: ClusterConfig['dataLimitMb'],
  { shareMb, processMb, heapMb }: MemoryPlan,
  countedBytes: () => number,
  isCurrent: () => boolean = () => true,
): DataLimit {
  if (setting === 0) return NO_LIMIT;
  if (setting !== 'auto') {
    const limitBytes = setting * MIB;
    return new DataLimit({
      isReached: () => countedBytes() >= limitBytes,
      bytes: limitBytes,
      limit: `${setting} MiB`,
    });
  }
  // V8's limit includes the young generation, where data cannot stay. In a small heap that is as large as the rest.
  const heapBytes = Math.min(getHeapStatistics().heap_size_limit, heapMb * MIB);
  const maxBytes = Math.min(heapBytes, shareMb * MIB);
  const limitBytes = BASE_BYTES + SHARE_FOR_DATA * Math.max(0, maxBytes - BASE_BYTES);
  const memory = new LiveMemory(countedBytes);
  const whole = processMemory(processMb * MIB);
  const limit = `${Math.round(limitBytes / MIB)} MiB of this node's memory`;
  const measured = new MeasuredLimit(Math.round(limitBytes), {
    countedBytes,
    usesAtLeast: (bytes, counted) => memory.isAtLeast(bytes, counted),
    isProcessFull: () => whole.isFull,
    isCurrent,
  });
  return new DataLimit({
    isReached: () => measured.isReached(),
    room: () => measured.room(),
    bytes: Math.round(limitBytes),
    limit,
    close: () => memory.close(),
  });
}
