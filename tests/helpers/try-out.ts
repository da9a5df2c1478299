/**
 * Runs `raftkv try` and waits for its end.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { HANG_MS } from './hang-limit.ts';
import { RAFTKV, type Ran } from './serve.ts';

export function tryOut(...args: readonly string[]): Ran {
  const { status, stdout, stderr } = spawnSync(process.execPath, [RAFTKV, 'try', ...args], {
    encoding: 'utf8',
    timeout: HANG_MS,
  });
  return { code: status, stdout, stderr };
}
