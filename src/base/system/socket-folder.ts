/**
 * Creates a temporary folder in which a Unix socket can lie.
 *
 * @module
 */

import { mkdtempSync, realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { OperationFailed } from '../console/cli-error.ts';

/** The path of a socket has at most 103 bytes on macOS, and 107 on Linux. Node.js 26 rejects a longer one with EINVAL. */
const MAX_PATH_BYTES = 103;
/** Room for the characters that `mkdtemp` adds, and for the name of the socket. */
const RESERVED_BYTES = 16;

/** Uses `/tmp` if `TMPDIR` is too long. @throws the error of `mkdtemp` */
export function makeSocketFolder(prefix: string): string {
  // Node.js tells a module its folder with all links resolved.
  const fits = [tmpdir(), realpathSync(tmpdir())].every(
    folder => Buffer.byteLength(join(folder, prefix)) + RESERVED_BYTES <= MAX_PATH_BYTES,
  );
  if (fits) return mkdtempSync(join(tmpdir(), prefix));
  try {
    return mkdtempSync(join('/tmp', prefix));
  } catch (cause) {
    throw new OperationFailed(
      'TMPDIR is too long for a Unix socket, and /tmp is not writable: set a shorter TMPDIR',
      {
        cause,
      },
    );
  }
}
