/**
 * Searches the log of a data directory for a key, saves the state before its last entry, and plans an undo of one command and of many.
 *
 * @module
 */
import { join } from 'node:path';
import { LISTED } from '../../src/cli/key-lines.ts';
import { DataDirectory } from '../../src/cluster/data/data-directory.ts';
import { HostLog } from '../../src/cluster/data/host-log.ts';
import { searchLog } from '../../src/cluster/data/stored-entry.ts';
import { exportData } from '../../src/ops/backup/export-data.ts';
import type { UndoPlan } from '../../src/ops/undo/plan.ts';
import { undoInThread } from '../../src/ops/undo/undo-thread.ts';
import { fillLog } from './directory.ts';
import { processorMsSince } from './recover.ts';

/** CPU time of all threads. */
export interface UndoTimes {
  readonly searchMs: number;
  readonly beforeMs: number;
  readonly undoOneMs: number;
  readonly undoManyMs: number;
}

const MANY_COMMANDS = 6_000;

/** The commands lie at equal distances from the first entry on, so each plan replays the whole log. */
async function planMs(directory: string, entries: number, commands: number): Promise<number> {
  const distance = Math.floor(entries / commands);
  const places = Array.from({ length: commands }, (_, at) => ({ index: 1 + at * distance, command: 1 }));
  const selection = { places, patterns: [], id: 'bench' };
  const startAt = process.cpuUsage();
  let selected = 0;
  const planned = (plan: UndoPlan): void => {
    selected = plan.commands.count;
  };
  await undoInThread(
    { directory, selection, cluster: null, onConflict: 'refuse', listed: LISTED },
    { progress: () => {}, planned },
  );
  if (selected !== commands) throw new Error(`the plan has ${selected} commands`);
  return processorMsSince(startAt);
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
  const beforeMs = processorMsSince(beforeAt);
  const undoOneMs = await planMs(path, entries, 1);
  return { searchMs, beforeMs, undoOneMs, undoManyMs: await planMs(path, entries, MANY_COMMANDS) };
}
