/**
 * Searches the log of a data directory for a key, and saves the state before its last entry.
 *
 * @module
 */
import { join } from 'node:path';
import { DataDirectory } from '../../src/cluster/data/data-directory.ts';
import { HostLog } from '../../src/cluster/data/host-log.ts';
import { searchLog } from '../../src/cluster/data/stored-entry.ts';
import { exportData } from '../../src/ops/backup/export-data.ts';
import { fillLog } from './directory.ts';
import { processorMsSince } from './recover.ts';

/** CPU time of all threads. */
export interface UndoTimes {
  readonly searchMs: number;
  readonly beforeMs: number;
}

export async function measureUndo(path: string, entries: number, keys: number): Promise<UndoTimes> {
  const directory = DataDirectory.open(path, 1);
  await fillLog(directory.nodeDirectory(0), entries, keys, directory.clusterId);
  const searchAt = process.cpuUsage();
  const found = [...searchLog(HostLog.at(path), 'key0')];
  const searchMs = processorMsSince(searchAt);
  const beforeAt = process.cpuUsage();
  const { backup } = await exportData(path, join(path, 'before.backup'), { before: { index: entries } });
  if (found.length !== entries / keys || backup.index !== entries - 1) throw new Error('entries are missing');
  return { searchMs, beforeMs: processorMsSince(beforeAt) };
}
