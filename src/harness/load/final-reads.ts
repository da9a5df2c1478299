/**
 * Reads every written key once, after all other calls. The replies show whether acknowledged writes were lost.
 *
 * @module
 */
import type { Deadline } from '../deadline.ts';
import type { KeySpace } from '../workloads/key-space.ts';
import type { Workload } from '../workloads/workload.ts';
import type { LoadClient } from './load-client.ts';

export interface KeyToRead {
  readonly key: string;
  readonly workload: Workload;
}

/** Each read has its own tries, because it may have to try every node if only the leader replies. */
export const TRIES_OF_A_READ = 20;

export const writtenKeysOf = (
  sources: readonly { readonly keys: KeySpace; readonly workload: Workload }[],
): readonly KeyToRead[] =>
  sources.flatMap(({ keys, workload }) => keys.used().map(key => ({ key, workload })));

async function readKey(
  reader: LoadClient,
  { key, workload }: KeyToRead,
  mayRetry: boolean,
  deadline?: Deadline,
): Promise<boolean> {
  for (const read of [...(workload.moreFinalReads?.(key) ?? []), workload.finalRead(key)]) {
    for (let tries = 0; ; tries++) {
      if (deadline?.waiting.aborted ?? tries === TRIES_OF_A_READ) return false;
      if ((await reader.call(() => read)) === 'ok') break;
      if (!mayRetry) return false;
      if (deadline !== undefined) deadline.failedTries++;
    }
    deadline?.extend();
  }
  return true;
}

/**
 * The readers share the keys, and are closed at the end. Together they may overload a slow store, so each stops at its first failure.
 * One reader then reads the remaining keys with retries, until it meets a key that it cannot read.
 *
 * @param deadline without one, each read has a fixed number of tries, as in a script whose faults are still active
 * @returns the keys that were not read
 */
export async function readKeys(
  readers: readonly LoadClient[],
  keys: readonly KeyToRead[],
  deadline?: Deadline,
): Promise<readonly string[]> {
  const unread = new Set(keys);
  const readWith = async (some: readonly LoadClient[]): Promise<void> => {
    const queue = [...unread].values();
    const readSome = async (reader: LoadClient): Promise<void> => {
      for (const each of queue) {
        if (!(await readKey(reader, each, some.length === 1, deadline))) return;
        unread.delete(each);
      }
    };
    await Promise.all(some.map(reader => readSome(reader).finally(() => reader.close())));
  };
  if (readers.length > 1) await readWith(readers);
  await readWith(readers.slice(0, 1));
  return [...unread].map(({ key }) => key);
}
