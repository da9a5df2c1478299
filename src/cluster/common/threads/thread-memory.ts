/**
 * Measures the memory of this thread. The data limit, INFO, `inspect` and `restore` all use this figure.
 *
 * @module
 */
import { getHeapStatistics } from 'node:v8';
import { mappedChunkBytes } from '../../../store/kv/store/chunk-memory.ts';

export interface ThreadMemory {
  /** Heap in use, including garbage. */
  readonly heapBytes: number;
  /** Memory in use outside the heap: buffers, long strings, and the chunks with the keys and strings of stores. */
  readonly externalBytes: number;
  /** The sum of both. */
  readonly usedBytes: number;
  /** Heap that V8 has reserved, whether it is in use or not. */
  readonly reservedHeapBytes: number;
  readonly heapLimitBytes: number;
}

export function threadMemory(): ThreadMemory {
  const heap = getHeapStatistics();
  const externalBytes = heap.external_memory + mappedChunkBytes();
  return {
    heapBytes: heap.used_heap_size,
    externalBytes,
    usedBytes: heap.used_heap_size + externalBytes,
    reservedHeapBytes: heap.total_heap_size,
    heapLimitBytes: heap.heap_size_limit,
  };
}
