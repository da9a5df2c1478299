/**
 * Copies a pipe to a file, because the checker's threads read a history several times.
 *
 * @module
 */
import { createReadStream, statfsSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { bytes } from '../../base/display/format.ts';
import { isStandardInput, nameOfFile, PIPE_START_BYTES, unreadable } from '../../base/text/read-text.ts';
import { TextError } from '../../base/text/text-error.ts';

/**
 * @param examine gets the beginning of a long input, and throws if the rest is not worth reading
 * @throws TextError, or the reason of the signal
 */
export async function copyPipe(
  path: string,
  target: { readonly path: string; readonly file: number },
  examine: (start: Buffer) => void,
  signal?: AbortSignal,
): Promise<void> {
  signal?.throwIfAborted();
  const { bavail, bsize } = statfsSync(dirname(target.path));
  const maxBytes = (bavail * bsize) / 2;
  const source = isStandardInput(path) ? process.stdin : createReadStream(path);
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  const start: Buffer[] = [];
  let total = 0;
  const take = (chunk: Buffer): void => {
    if (total < PIPE_START_BYTES) {
      start.push(chunk);
      if (total + chunk.length >= PIPE_START_BYTES) examine(Buffer.concat(start));
    }
    total += chunk.length;
    if (total > maxBytes) {
      const problem = `the input exceeds ${bytes(maxBytes)}, half of the free space for temporary files: save it as a file`;
      throw new TextError('too-large', nameOfFile(path), problem);
    }
    writeFileSync(target.file, chunk);
  };
  const abort = (): void => reject(signal?.reason);
  signal?.addEventListener('abort', abort);
  // Iterating the stream would not do: its end waits for a read that the writer of a named pipe may never answer.
  source.on('data', (chunk: Buffer) => {
    try {
      take(chunk);
    } catch (error) {
      source.destroy();
      reject(error);
    }
  });
  source.on('end', resolve).on('error', error => reject(unreadable(path, error)));
  try {
    await promise;
  } finally {
    signal?.removeEventListener('abort', abort);
    source.destroy();
  }
}
