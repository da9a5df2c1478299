/**
 * Keeps a host running while it cannot write `cluster.json`, for example on a full disk. The log has all that the file lacks.
 *
 * @module
 */
import { messageOf } from '../../base/text/errors.ts';
import { CLUSTER_FILE } from '../data/cluster-file.ts';
import type { DataDirectory } from '../data/data-directory.ts';
import type { HostSurroundings } from './host-surroundings.ts';

const RETRY_MS = 1_000;

export function retryCacheWrites(
  directory: DataDirectory,
  later: HostSurroundings['later'],
  say: (text: string) => void,
): void {
  const file = `${CLUSTER_FILE} in ${directory.path}`;
  let isRetrying = false;
  const retry = (): void => {
    isRetrying = !directory.storeCache();
    if (isRetrying) later(retry, RETRY_MS);
    else say(`${file} is up to date again`);
  };
  directory.onCacheError = error => {
    if (isRetrying) return;
    isRetrying = true;
    say(`${file} cannot be written (${messageOf(error)}). The host keeps running, and retries every second`);
    later(retry, RETRY_MS);
  };
}
