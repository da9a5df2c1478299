/**
 * Makes restored keys as durable as they were. A server may have written its snapshot while the program's writes were in place.
 *
 * @module
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { ControlError } from '../../../../src/cluster/common/rpc/control-error.ts';
import type { ServerData } from './server-data.ts';
import { readServerState, type ServerState } from './server-state.ts';

const LOOK_EVERY_MS = 20;
const SAVE_LIMIT_MS = 600_000;
/** With `appendfsync everysec`, Redis syncs a write after at most two seconds. */
const APPEND_SYNC_MS = 2_000;

/**
 * Whether `dump.rdb` may hold the program's writes instead of the data.
 *
 * @param mayHaveFlushed whether FLUSHALL may have run. It writes a snapshot that no counter shows within the same second.
 */
export function isSnapshotStale(before: ServerState, now: ServerState, mayHaveFlushed: boolean): boolean {
  if (now.hasSavePoints === true && (mayHaveFlushed || now.lastSnapshot === null)) return true;
  if (now.hasSavePoints === null && mayHaveFlushed) return true;
  // A restart changes the time of the last snapshot also on a server that never saves.
  if (before.runId !== now.runId) return now.hasSavePoints !== false;
  return now.isSaving || now.lastSnapshot !== before.lastSnapshot;
}

/** Resolves when the server has saved the data that it has now. @throws ControlError `refused`, `timeout` */
export async function saveSnapshot(data: ServerData): Promise<void> {
  const endMs = performance.now() + SAVE_LIMIT_MS;
  const wait = async (): Promise<void> => {
    if (performance.now() > endMs) throw new ControlError('timeout', 'BGSAVE does not end');
    await sleep(LOOK_EVERY_MS);
  };
  for (
    let outcome = await data.execute('BGSAVE');
    outcome.kind !== 'ok';
    outcome = await data.execute('BGSAVE')
  ) {
    const isBusy = /in progress|Another child process/.test(outcome.error.message);
    if (!isBusy) throw new ControlError('refused', `BGSAVE: ${outcome.error.message}`);
    await wait();
  }
  let state = await readServerState(data);
  for (; state.isSaving; state = await readServerState(data)) await wait();
  if (state.lastSnapshot === null)
    throw new ControlError('refused', 'INFO does not tell whether BGSAVE worked');
  if (state.hasSaveFailed) throw new ControlError('refused', 'BGSAVE failed');
}

/** Resolves when the append-only file has the writes up to now. Returns false if the server has ended meanwhile. */
export async function waitForAppendSync(data: ServerData, { runId }: ServerState): Promise<boolean> {
  await sleep(APPEND_SYNC_MS);
  const info = await data.optional('INFO', 'server').catch(() => false);
  return info === null || (info !== false && String(info).includes(runId));
}
