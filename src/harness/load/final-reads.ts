/**
 * Reads every written key once, after all other calls. The replies show whether acknowledged writes were lost.
 *
 * @module
 */
import type { KeySpace } from '../workloads/key-space.js';
import type { Workload, WorkloadCall } from '../workloads/workload.js';
import type { LoadClient } from './load-client.js';

/** Each read has its own tries, because it may have to try every node if only the leader replies. */
const TRIES_OF_A_READ = 20;

async function succeeds(reader: LoadClient, read: WorkloadCall): Promise<boolean> {
  for (let tries = 0; tries < TRIES_OF_A_READ; tries++)
    if ((await reader.call(() => read)) === 'ok') return true;
  return false;
}

/** Closes the reader at the end. @returns the keys that could not be read; stops early when there are `maxUnread` of them */
export async function readKeys(
  reader: LoadClient,
  sources: readonly { readonly keys: KeySpace; readonly workload: Workload }[],
  maxUnread: number,
): Promise<readonly string[]> {
  const used = sources.flatMap(({ keys, workload }) => keys.used().map(key => ({ key, workload })));
  const unread: string[] = [];
  try {
    for (const { key, workload } of used) {
      for (const read of [...(workload.moreFinalReads?.(key) ?? []), workload.finalRead(key)]) {
        if (await succeeds(reader, read)) continue;
        unread.push(key);
        break;
      }
      if (unread.length >= maxUnread) break;
    }
  } finally {
    reader.close();
  }
  return unread;
}
