/**
 * Reads and writes history files. Files are read line by line, so they can be larger than memory. Several threads can write to one file.
 *
 * @module
 */
import { closeSync, openSync, readSync } from 'node:fs';
import { appendWhole } from '../../base/system/append-whole.ts';
import { runSteps, type Steps } from '../steps.ts';
import { formatOperation, type Operation, parseOperation } from './history.ts';

const CHUNK_BYTES = 1024 * 1024;
const NEWLINE = 0x0a;
const CARRIAGE_RETURN = 0x0d;
/** UTF-8 byte order mark, which may start a file. */
const BYTE_ORDER_MARK = Buffer.from([0xef, 0xbb, 0xbf]);

interface ByteReader {
  /** Called for each line. The line is in `bytes` from `start` to `end`, valid only during the call. `line` starts at 1. */
  readonly onLine: (bytes: Buffer, start: number, end: number, line: number) => void;
  /** Called after every chunk. Return true to stop reading. */
  readonly onChunk?: () => boolean;
}

/** Calls `onLine` for every line of the file, without its line ending. An error in `onLine` stops the reading. */
export const readLineBytes = (path: string, reader: ByteReader): void => runSteps(readChunks(path, reader));

function* readChunks(path: string, { onLine, onChunk }: ByteReader): Steps {
  const file = openSync(path, 'r');
  try {
    let bytes = Buffer.allocUnsafe(CHUNK_BYTES);
    let line = 0;
    /** Number of bytes at the start of `bytes` that belong to an incomplete line. */
    let left = 0;
    const give = (start: number, end: number): void => {
      line += 1;
      const isMarked = line === 1 && bytes.subarray(start, start + 3).equals(BYTE_ORDER_MARK);
      const last = end > start && bytes[end - 1] === CARRIAGE_RETURN ? end - 1 : end;
      onLine(bytes, isMarked ? start + BYTE_ORDER_MARK.length : start, last, line);
    };
    for (;;) {
      if (left === bytes.length) bytes = Buffer.concat([bytes, Buffer.allocUnsafe(bytes.length)]);
      const length = readSync(file, bytes, left, bytes.length - left, null);
      if (length === 0) break;
      const filled = left + length;
      let start = 0;
      for (let end = bytes.indexOf(NEWLINE, left); end !== -1 && end < filled;) {
        give(start, end);
        start = end + 1;
        end = bytes.indexOf(NEWLINE, start);
      }
      bytes.copyWithin(0, start, filled);
      left = filled - start;
      if (onChunk?.() === true) return;
      yield;
    }
    if (left > 0) give(0, left);
  } finally {
    closeSync(file);
  }
}

/** `line` starts at 1. */
type OnLine = (text: string, line: number) => void;

/** Like `readLineBytes`, but passes each line as text. */
export function readLines(path: string, { onLine }: { readonly onLine: OnLine }): void {
  runSteps(readLinesInSteps(path, { onLine }));
}

export function readLinesInSteps(path: string, { onLine }: { readonly onLine: OnLine }): Steps {
  return readChunks(path, {
    onLine: (bytes, start, end, line) => onLine(bytes.toString('utf8', start, end), line),
  });
}

/** Reads a history that the harness has written. `isFinal` marks the reads after the load. */
export function readOperations(path: string, take: (operation: Operation, isFinal: boolean) => void): Steps {
  return readLinesInSteps(path, {
    onLine: (text, line) => {
      if (text.trim() !== '') take(parseOperation(text, line), isFinal(text));
    },
  });
}

/** Most lines are of other phases, and are not parsed a second time. */
const isFinal = (json: string): boolean =>
  json.includes('final') && (JSON.parse(json) as { readonly phase?: unknown }).phase === 'final';

/** Lines are buffered until they reach about this size, then written at once. */
const BUFFER_CHARACTERS = 64 * 1024;

/**
 * Appends operations to a file. Several writers can share a file, because each write consists of whole lines and the file is opened in append mode.
 */
export class HistoryWriter {
  readonly #file: number;
  #lines: string[] = [];
  #characters = 0;

  constructor(path: string) {
    this.#file = openSync(path, 'a', 0o600);
  }

  write(operation: Operation): void {
    const line = formatOperation(operation);
    this.#lines.push(line);
    this.#characters += line.length + 1;
    if (this.#characters >= BUFFER_CHARACTERS) this.flush();
  }

  flush(): void {
    if (this.#lines.length === 0) return;
    const bytes = Buffer.from(`${this.#lines.join('\n')}\n`);
    this.#lines = [];
    this.#characters = 0;
    appendWhole(this.#file, bytes);
  }

  close(): void {
    this.flush();
    closeSync(this.#file);
  }
}
