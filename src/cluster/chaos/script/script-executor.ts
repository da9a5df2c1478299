/**
 * Runs the lines of a script on a cluster. Paths in the lines are relative to the script.
 *
 * @module
 */
import { dirname, resolve } from 'node:path';
import { loadMatrix } from '../../../base/config/load-config.ts';
import { fromHome } from '../../../base/text/home-path.ts';
import type { ClusterHandle, CommandResult, Sender } from '../../control/handle.ts';
import { withFiles } from '../local-files.ts';
import { recordedFiles } from '../recorded-files.ts';

/** @param path the script; paths are relative to the current directory if there is none */
export const scriptExecutor = (
  cluster: Pick<ClusterHandle, 'execute'>,
  path = '',
  sender: Sender = 'script',
): ((line: string) => Promise<CommandResult>) => {
  const placeOf = (name: string): string => resolve(dirname(path), fromHome(name));
  return withFiles(line => cluster.execute(line, sender), {
    readMatrix: name => loadMatrix(placeOf(name)),
    ...recordedFiles(placeOf, 'recording'),
  });
};
