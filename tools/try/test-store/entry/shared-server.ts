/**
 * Makes sure that a server with data of its own gets its keys back, also if a test never calls `stop`.
 *
 * @module
 */
import { existsSync, writeSync } from 'node:fs';
import type { Copies } from './protocol.ts';

const STANDARD_ERROR = 2;

/** Returns a function that takes the precautions back. */
export function restoreAtExit({ path, hint }: Copies, stop: () => Promise<void>): () => void {
  const report = (text: string): void => void writeSync(STANDARD_ERROR, `raftkv: ${text}\n`);
  const finish = (): void => void stop().catch((error: Error) => report(error.message));
  // After `process.exit`, nothing can be sent to the server any more.
  const warn = (): void => {
    if (existsSync(path)) report(hint);
  };
  process.once('beforeExit', finish);
  process.once('exit', warn);
  return () => {
    process.off('beforeExit', finish);
    process.off('exit', warn);
  };
}
