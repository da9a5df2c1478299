import { machine, release, totalmem, type } from 'node:os';
import { getHeapStatistics } from 'node:v8';
import { memoryUsage, openFilesLimit } from '../../../base/system/this-process.ts';
import type { SystemFacts } from './system-facts.ts';
import { threadMemory } from './thread-memory.ts';

const startBytes = threadMemory().usedBytes;

export const THIS_SYSTEM: SystemFacts = {
  process: () => ({
    os: `${type()} ${release()} ${machine()}`,
    bits: process.arch.endsWith('64') ? 64 : 32,
    id: process.pid,
    executable: process.execPath,
  }),
  memory() {
    const { rss, arrayBuffers } = memoryUsage();
    return {
      ...threadMemory(),
      residentBytes: rss,
      peakResidentBytes: process.resourceUsage().maxRSS * 1024,
      bufferBytes: arrayBuffers,
      startBytes,
      totalBytes: totalmem(),
    };
  },
  heapStatistics: getHeapStatistics,
  cpuMicroseconds: () => process.cpuUsage(),
  openFilesLimit,
};
