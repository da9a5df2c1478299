/**
 * What a gateway reports about its thread, its process and its operating system.
 *
 * @module
 */
import type { ThreadMemory } from './thread-memory.ts';

export interface SystemMemory extends ThreadMemory {
  /** Resident memory of the whole process, with all its threads. */
  readonly residentBytes: number;
  readonly peakResidentBytes: number;
  readonly bufferBytes: number;
  /** Memory of the thread after the program was loaded, before there was any data. */
  readonly startBytes: number;
  /** Memory of the computer. */
  readonly totalBytes: number;
}

export interface SystemFacts {
  process(): { readonly os: string; readonly bits: number; readonly id: number; readonly executable: string };
  memory(): SystemMemory;
  heapStatistics(): object;
  cpuMicroseconds(): { readonly user: number; readonly system: number };
  openFilesLimit(): number;
}

/** A simulated node uses nothing, so that its replies repeat with the seed. */
export const SIMULATED_SYSTEM: SystemFacts = {
  process: () => ({ os: 'simulated', bits: 64, id: 0, executable: '' }),
  memory: () => ({
    heapBytes: 0,
    externalBytes: 0,
    usedBytes: 0,
    reservedHeapBytes: 0,
    heapLimitBytes: 0,
    residentBytes: 0,
    peakResidentBytes: 0,
    bufferBytes: 0,
    startBytes: 0,
    totalBytes: 0,
  }),
  heapStatistics: () => ({}),
  cpuMicroseconds: () => ({ user: 0, system: 0 }),
  openFilesLimit: () => Number.POSITIVE_INFINITY,
};
