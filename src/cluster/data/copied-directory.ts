/**
 * Stops a copy of a host's data directory from starting at a new address by itself. If the original also runs, one member votes twice, and
 * two majorities can acknowledge conflicting writes.
 *
 * @module
 */
import { connect } from 'node:net';
import { type ClusterConfig, linkPortOf } from '../../base/config/cluster-config.ts';
import { shellCommand } from '../../base/text/shell.ts';
import { DataDirectory } from './data-directory.ts';
import { DataDirectoryError } from './data-directory-error.ts';
import { wasCopiedInUse } from './directory-lock.ts';
import { newNamesIn } from './host-names.ts';

const CONNECT_TIMEOUT_MS = 1_000;

/**
 * Call this before taking the lock, which removes the lock of the original.
 * @throws DataDirectoryError `wrong-host` if the host has a new address and may still run at the old one
 */
export async function demandNoCopy(path: string, config: ClusterConfig): Promise<void> {
  const directory = DataDirectory.existing(path);
  const { host } = directory;
  const renamed = newNamesIn(directory, config).get(host);
  if (renamed === undefined) return;
  const isCopy = wasCopiedInUse(directory.path);
  if (!isCopy && !(await accepts(host, linkPortOf(config)))) return;
  const sign = isCopy ? 'it was copied while that host ran' : 'a server still runs at that address';
  throw new DataDirectoryError(
    'wrong-host',
    `${directory.path} holds the data of host ${host}, and ${sign}. Two hosts with the same data would split the cluster. ` +
      `If the original has run since the copy was made, start with an empty directory. Otherwise stop the original for good, then run: ` +
      shellCommand(['raftkv', 'readdress', directory.path, `${host}=${renamed}`]),
  );
}

function accepts(host: string, port: number): Promise<boolean> {
  return new Promise(resolve => {
    const socket = connect({ host, port, timeout: CONNECT_TIMEOUT_MS });
    const end = (isAccepted: boolean) => (): void => {
      socket.destroy();
      resolve(isAccepted);
    };
    socket.once('connect', end(true)).once('timeout', end(false)).on('error', end(false));
  });
}
