/**
 * Reads all text files of the program: config, matrix, scripts, secrets, plans and traces.
 *
 * @module
 */
import { constants } from 'node:buffer';
import { closeSync, openSync, readFileSync, readSync, statSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { decodeText, demandTextStart, tooLarge } from './decode-text.ts';
import { codeOf } from './errors.ts';
import { TextError } from './text-error.ts';

/** Returns whether the path means standard input. It is read by its file descriptor, because opening `/dev/stdin` fails if it is a socket. */
export const isStandardInput = (file: string): boolean => file === '-' || file === '/dev/stdin';

/** Returns whether the path leads to a pipe or a device. It can be read only once, and may never end. */
export function isPipe(file: string): boolean {
  if (isStandardInput(file)) return true;
  try {
    const stats = statSync(file);
    // Reading a folder produces a clear message.
    return !stats.isFile() && !stats.isDirectory();
  } catch (error) {
    throw unreadable(file, error);
  }
}

/** Returns the name of a file for messages. */
export const nameOfFile = (file: string): string => (isStandardInput(file) ? 'standard input' : file);

/** @throws TextError if the file cannot be read or is not text */
export const readText = (file: string): string => decodeText(readBytes(file, false), nameOfFile(file));

/**
 * Like `readText`, but also unpacks gzip files.
 *
 * @param elsewhere advice for the user if the file is too large for one string
 */
export function readUnpackedText(file: string, elsewhere: string): string {
  try {
    const bytes = readBytes(file, true);
    if (bytes.length > constants.MAX_STRING_LENGTH) throw tooLarge(nameOfFile(file));
    return decodeText(isPacked(bytes) ? unpacked(bytes, file) : bytes, nameOfFile(file));
  } catch (error) {
    if (!(error instanceof TextError) || error.code !== 'too-large') throw error;
    throw new TextError('too-large', nameOfFile(file), `${error.problem}: ${elsewhere}`);
  }
}

function unpacked(bytes: Buffer, file: string): Buffer {
  try {
    return gunzipSync(bytes, { maxOutputLength: constants.MAX_STRING_LENGTH });
  } catch (error) {
    const isLarge = codeOf(error) === 'ERR_BUFFER_TOO_LARGE';
    if (isLarge) throw tooLarge(nameOfFile(file));
    throw new TextError('no-text', nameOfFile(file), 'the file is packed by gzip, and damaged or cut');
  }
}

const isPacked = (bytes: Buffer): boolean => bytes[0] === 0x1f && bytes[1] === 0x8b;

/** @throws TextError if the file cannot be read, or is a pipe that cannot give a text */
function readBytes(file: string, mayBePacked: boolean): Buffer {
  try {
    return isPipe(file) ? readPipe(file, mayBePacked) : readFileSync(file);
  } catch (error) {
    throw error instanceof TextError ? error : unreadable(file, error);
  }
}

export const unreadable = (file: string, error: unknown): TextError =>
  new TextError('file-unreadable', nameOfFile(file), reasonOf(error));

const REASONS: Readonly<Record<string, string>> = {
  ENOENT: 'no such file',
  ENOTDIR: 'no such file: a part of its path is no folder',
  EACCES: 'no permission to read it',
  EPERM: 'no permission to read it',
  EISDIR: 'expected a file, found a folder',
  ENAMETOOLONG: 'no such file: the name is too long',
  ELOOP: 'its symbolic links lead in a circle',
  ERR_FS_FILE_TOO_LARGE: 'the file is larger than 2 GiB',
};

const reasonOf = (error: unknown): string => {
  const code = codeOf(error) ?? 'unknown error';
  return REASONS[code] ?? `the file cannot be read (${code})`;
};

function readPipe(file: string, mayBePacked: boolean): Buffer {
  const descriptor = isStandardInput(file) ? 0 : openSync(file, 'r');
  try {
    const chunks: Buffer[] = [];
    const chunk = Buffer.allocUnsafe(PIPE_START_BYTES);
    for (let total = 0; total <= constants.MAX_STRING_LENGTH;) {
      const length = readAvailable(descriptor, chunk);
      if (length === 0) return Buffer.concat(chunks);
      chunks.push(Buffer.from(chunk.subarray(0, length)));
      if (total < PIPE_START_BYTES && total + length >= PIPE_START_BYTES) {
        const start = Buffer.concat(chunks);
        if (!(mayBePacked && isPacked(start))) demandTextStart(start, nameOfFile(file));
      }
      total += length;
    }
    throw tooLarge(nameOfFile(file));
  } finally {
    if (descriptor !== 0) closeSync(descriptor);
  }
}

/** A reader examines this much of a pipe before it reads on. */
export const PIPE_START_BYTES = 64 * 1024;
const PAUSE_MS = 10;

/** Like `readSync`, but waits for data. `readSync` throws an error if a pipe is still empty. */
export function readAvailable(file: number, chunk: Buffer): number {
  for (;;) {
    try {
      return readSync(file, chunk, 0, chunk.length, null);
    } catch (error) {
      const code = codeOf(error);
      if (code === 'EOF') return 0;
      if (code !== 'EAGAIN') throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, PAUSE_MS);
    }
  }
}
