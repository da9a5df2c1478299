/**
 * Notices a file `matrix` beside the config that the program was not asked to apply.
 *
 * @module
 */
import { existsSync, statSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { messageOf } from '../text/errors.ts';
import { shellCommand } from '../text/shell.ts';
import { loadMatrix } from './load-config.ts';

/**
 * Returns how to apply the file. Null if there is no such file, or if it has no faults.
 *
 * @param upload says how to apply the file to the running cluster
 */
export function unusedMatrixNotice(
  configFile: string,
  nodes: number,
  upload = (path: string): string => `run raftkv chaos upload ${shellCommand([path])}`,
): string | null {
  const file = join(dirname(configFile), 'matrix');
  if (!existsSync(file) || !statSync(file).isFile()) return null;
  const path = relative('.', file);
  const word = shellCommand([path]);
  try {
    const rows = loadMatrix(path);
    if (rows.every((row, from) => row.every((loss, to) => loss === 0 || from === to))) return null;
    const how =
      rows.length === nodes
        ? `start with --matrix ${word}, or ${upload(path)}`
        : `it needs --nodes ${rows.length} --matrix ${word}`;
    return `${path} has faults and is not applied: ${how}`;
  } catch (error) {
    return `${path} is not applied, and --matrix ${word} would reject it: ${messageOf(error)}`;
  }
}
