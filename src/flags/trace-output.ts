/**
 * Reads the option `--trace`, for which `-` means standard output.
 *
 * Several threads append to a trace, and a pipe would mix their long lines. They therefore write to a temporary file, which the main thread
 * passes on.
 *
 * @module
 */
import { mkdtempSync, openSync, readSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { reserveStandardOutput } from '../base/console/terminal.ts';
import { codeOf } from '../base/text/errors.ts';
import { keepPrivate, outputFile } from '../base/text/output-file.ts';

const STANDARD_OUTPUT = 1;
const PASS_EVERY_MS = 100;
const PIECE_BYTES = 64 * 1024;

/** Returns the file to which the threads write. @throws TextError */
export function traceFileOf(path: string): string {
  if (path !== '-') return outputFile(path, 'trace');
  reserveStandardOutput();
  keepPrivate(STANDARD_OUTPUT);
  const folder = mkdtempSync(join(tmpdir(), 'raftkv-trace-'));
  const file = join(folder, 'trace.jsonl');
  const descriptor = openSync(file, 'w+', 0o600);
  const piece = Buffer.allocUnsafe(PIECE_BYTES);
  let position = 0;
  /** Returns false if the reader takes nothing at the moment. */
  const passOn = (): boolean => {
    for (;;) {
      const length = readSync(descriptor, piece, 0, PIECE_BYTES, position);
      if (length === 0) return true;
      try {
        position += writeSync(STANDARD_OUTPUT, piece, 0, length);
      } catch (error) {
        // After any other error, the reader is gone.
        return codeOf(error) !== 'EAGAIN';
      }
    }
  };
  setInterval(passOn, PASS_EVERY_MS).unref();
  process.once('exit', () => {
    while (!passOn()) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1);
    rmSync(folder, { recursive: true, force: true });
  });
  return file;
}
