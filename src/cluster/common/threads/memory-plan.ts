/**
 * Divides the memory of this process among the threads of its nodes.
 *
 * @module
 */
import { type AllowedMemory, allowedMemory } from '../../../base/system/allowed-memory.ts';

export interface MemoryPlan {
  /** Memory limit of the process. Above it, the system kills the process, or the machine starts to swap. */
  readonly processMb: number;
  /** Share of each thread. */
  readonly shareMb: number;
  /** Heap size of each thread. */
  readonly heapMb: number;
  /** Further heap for a node that receives a snapshot. A node that exceeds both crashes and is restarted. */
  readonly spareHeapMb: number;
  /** Part of the heap for new objects. */
  readonly youngMb: number;
}

const MIB = 2 ** 20;
export const SHARE_FOR_NODES = 0.75;
/** Default heap limit. A single node may use more than its share while the other nodes need less. */
const USUAL_HEAP_MB = 2_048;
const MIN_HEAP_MB = 256;
/**
 * Least heap per share. Data that have filled the reserve of the data limit take half of the share, and a node that receives a snapshot holds
 * them twice for a moment. With a smaller heap, such a node would crash at every attempt to catch up.
 */
const HEAP_PER_SHARE = 1.25;
/** A young generation above the default size avoids garbage collections on the data path (measured). */
const YOUNG_MB = 32;
const MIN_YOUNG_MB = 4;

/** Memory of a process without data (measured). */
const PROGRAM_NEEDS_MB = 64;
const NODE_NEEDS_MB = 24;
export const LEAST_PROCESS_MB = PROGRAM_NEEDS_MB + NODE_NEEDS_MB;

/** Thrown if the system would kill the process before the nodes hold any data. */
class TooLittleMemory extends Error {
  override readonly name = 'TooLittleMemory';
  readonly code = 'too-little-memory';
}

/** @throws TooLittleMemory */
export function planMemory(nodes: number, allowed: AllowedMemory = allowedMemory()): MemoryPlan {
  demandRoom(nodes, 0, allowed);
  const processMb = Math.floor(allowed.bytes / MIB);
  const forNodes = processMb * SHARE_FOR_NODES;
  const shareMb = Math.floor(forNodes / nodes);
  // If the heap limit is high, the engine lets the heap grow to several times the size of the live data.
  const heapMb = Math.max(MIN_HEAP_MB, Math.min(USUAL_HEAP_MB, Math.floor(forNodes)), shareMb);
  return {
    processMb,
    shareMb,
    heapMb,
    spareHeapMb: Math.max(0, Math.floor(HEAP_PER_SHARE * shareMb) - heapMb),
    youngMb: Math.max(MIN_YOUNG_MB, Math.min(YOUNG_MB, Math.floor(shareMb / 8))),
  };
}

/**
 * Checks whether the existing data fits into memory. Otherwise, the system would kill the process at every start while
 * it reads the data.
 * @param dataBytes data of all nodes in this process
 * @throws TooLittleMemory
 */
export function demandRoom(
  nodes: number,
  dataBytes: number,
  { bytes, isLimited }: AllowedMemory = allowedMemory(),
): void {
  const processMb = Math.floor(bytes / MIB);
  const neededMb = PROGRAM_NEEDS_MB + NODE_NEEDS_MB * nodes + Math.floor(dataBytes / MIB);
  // Without a container or service limit, the machine can swap.
  if (processMb >= neededMb || (dataBytes > 0 && !isLimited)) return;
  const where = isLimited ? 'this container or service may use' : 'this machine has';
  const who = nodes === 1 ? 'a node needs' : `${nodes} nodes need`;
  const what = dataBytes > 0 ? 'for the data they have' : 'without any data';
  throw new TooLittleMemory(
    `${where} ${processMb} MiB of memory; ${who} ${neededMb} MiB ${what}: allow more, or run fewer nodes`,
  );
}
