/**
 * The computer on which this process runs.
 *
 * @module
 */
import { randomBytes } from 'node:crypto';
import { performance } from 'node:perf_hooks';
import { addressSpaceLimit } from '../../base/system/address-space.ts';
import { watchDeletions } from '../../base/system/idle-collector.ts';
import {
  type SharedFileChange,
  type SharedFiles,
  SharedMemoryDisk,
} from '../../store/storage/disk/shared-memory-disk.ts';
import { noteSharedFile } from '../common/threads/shared-garbage.ts';
import { THIS_SYSTEM } from '../common/threads/this-system.ts';
import { threadMemory } from '../common/threads/thread-memory.ts';
import { freeBytesAt } from '../data/disk-space.ts';
import { readStoredHashes, writeStoredHashes } from '../data/stored-hashes.ts';
import type { Computer, DiskUser } from './computer.ts';
import { IdleCores } from './idle-cores.ts';
import { LiveMemory } from './live-memory.ts';
import { MEMORY_SEGMENT_BYTES } from './node-disk.ts';
import { autoLimitBytes, MeasuredLimit } from './node-limit.ts';
import { processMemory } from './process-memory.ts';
import { WatchedDisk } from './watched-disk.ts';

const MIB = 2 ** 20;

export function sendFileChange(user: DiskUser, change: SharedFileChange): void {
  noteSharedFile(change);
  user.emit({ kind: 'file', change });
}

export function openMemoryDisk(
  user: DiskUser,
  files: SharedFiles,
  onChange: (change: SharedFileChange) => void,
): SharedMemoryDisk {
  const sizes = addressSpaceLimit() === null ? {} : { firstReserveBytes: 2 * MEMORY_SEGMENT_BYTES };
  const disk = new SharedMemoryDisk(files, onChange, sizes);
  user.reuseMemory?.(disk);
  return disk;
}

export const THIS_COMPUTER: Computer = {
  system: THIS_SYSTEM,
  openDisk(place) {
    const { disk: spec, config } = place.spec;
    if (spec.kind === 'real') return new WatchedDisk(spec.directory, config.historyMb * MIB);
    return openMemoryDisk(place, spec.files, change => sendFileChange(place, change));
  },
  freeBytesAt,
  hashFile: directory => ({
    read: () => readStoredHashes(directory),
    write: stored => writeStoredHashes(directory, stored),
  }),
  chance: () => randomBytes(4).readUInt32LE() / 2 ** 32,
  measuredLimit(plan, machine, progress) {
    const limitBytes = autoLimitBytes(plan, threadMemory().heapLimitBytes);
    const memory = new LiveMemory(() => machine.memoryBytes);
    return new MeasuredLimit(limitBytes, machine, memory, processMemory(plan.processMb * MIB), progress);
  },
  idleCores: (setting, onFailure) => IdleCores.open(setting, onFailure),
  watchThread() {
    let last = performance.eventLoopUtilization();
    const noteData = watchDeletions();
    return dataBytes => {
      noteData(dataBytes);
      const now = performance.eventLoopUtilization();
      const busy = performance.eventLoopUtilization(now, last).utilization;
      last = now;
      return { heapBytes: threadMemory().heapBytes, busy };
    };
  },
};
