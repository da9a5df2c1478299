/**
 * Metrics of this process and its data directory. They need no cluster, so a starting host has them too.
 *
 * @prometheus-io/client's default metrics would wake the process every 10 ms, and describe the heap of the main thread, in which no node runs.
 *
 * @module
 */

import { statfs } from 'node:fs/promises';
import { Counter, Gauge, Registry } from '@prometheus-io/client';
import { listProc } from '../../base/system/proc-files.ts';
import { memoryUsage, openFilesLimit } from '../../base/system/this-process.ts';
import { bugCount } from '../../base/text/bug-log.ts';
import { freeBytesOf } from '../../cluster/data/disk-space.ts';

/** Returns the version, the number of bugs, and the process metrics that Prometheus's client libraries have in common. */
export function processMetrics(version: string): Promise<string> {
  const registry = new Registry();
  const registers = [registry];
  const gauge = (name: string, help: string) => new Gauge({ name, help, registers });
  new Gauge({
    name: 'raftkv_build_info',
    help: '1 for the version of the program',
    registers,
    labelNames: ['version'],
  }).set({ version }, 1);
  new Counter({ name: 'raftkv_bugs_total', help: 'Bugs of raftkv in this process', registers }).inc(
    bugCount(),
  );
  const { user, system } = process.cpuUsage();
  const cpu = new Counter({ name: 'process_cpu_seconds_total', help: 'User and system CPU time', registers });
  cpu.inc((user + system) / 1e6);
  gauge('process_start_time_seconds', 'Unix time of the start').set(performance.timeOrigin / 1000);
  gauge('process_resident_memory_bytes', 'Resident memory').set(memoryUsage().rss);
  const openFiles = listProc('self/fd').length;
  if (openFiles > 0) {
    gauge('process_open_fds', 'Open file descriptors').set(openFiles);
    gauge('process_max_fds', 'Limit of open file descriptors').set(openFilesLimit());
  }
  return registry.metrics();
}

/** Returns no metrics if the directory is missing, or if its file system does not say how large it is. */
export async function diskMetrics(dataDirectory: string): Promise<string> {
  const counts = await statfs(dataDirectory).catch(() => null);
  const freeBytes = counts && freeBytesOf(counts);
  const sizeBytes = counts && freeBytesOf({ ...counts, bavail: counts.blocks });
  if (freeBytes === null || sizeBytes === null) return '';
  const registry = new Registry();
  const gauge = (name: string, help: string) => new Gauge({ name, help, registers: [registry] });
  gauge('raftkv_disk_free_bytes', 'Free space for the data directory').set(freeBytes);
  gauge('raftkv_disk_size_bytes', 'Size of the file system of the data directory').set(sizeBytes);
  return registry.metrics();
}
