/**
 * Decodes text files: UTF-8 with or without a byte order mark, UTF-16, and the line endings of Windows and old Macs.
 *
 * @module
 */

import { constants, isUtf8 } from 'node:buffer';
import { describeFileKind, KIND_BYTES, kindOfFile } from './file-kind.js';
import { noteFileText } from './found.js';
import { TextError } from './text-error.js';

export type Encoding = 'utf-8' | 'utf-16le' | 'utf-16be';

interface Marked {
  readonly encoding: Encoding;
  /** Length of the byte order mark in bytes. */
  readonly markBytes: number;
}

/** Detects the encoding of a file from its byte order mark. UTF-16 without a mark is detected by the zero bytes between ASCII letters. */
export function encodingOf(start: Buffer): Marked {
  if (start[0] === 0xef && start[1] === 0xbb && start[2] === 0xbf) return { encoding: 'utf-8', markBytes: 3 };
  if (start[0] === 0xff && start[1] === 0xfe) return { encoding: 'utf-16le', markBytes: 2 };
  if (start[0] === 0xfe && start[1] === 0xff) return { encoding: 'utf-16be', markBytes: 2 };
  const isPlain = (at: number): boolean => (start[at] ?? 0) !== 0;
  const isZero = (at: number): boolean => start[at] === 0;
  if (isPlain(0) && isZero(1) && isPlain(2) && isZero(3)) return { encoding: 'utf-16le', markBytes: 0 };
  if (isZero(0) && isPlain(1) && isZero(2) && isPlain(3)) return { encoding: 'utf-16be', markBytes: 0 };
  return { encoding: 'utf-8', markBytes: 0 };
}

/**
 * Decodes a file. Lines are separated by `\n` in the result.
 *
 * @param file name of the file, for error messages
 * @throws TextError naming the first byte that is not text
 */
export function decodeText(bytes: Buffer, file: string): string {
  const { encoding, markBytes } = encodingOf(bytes);
  const text = withPlainLineEnds(textOf(bytes.subarray(markBytes), encoding, file));
  noteFileText(text);
  return text;
}

/**
 * Decodes the text after the byte order mark, or a part of it. Line endings stay unchanged.
 *
 * @param line line number where the text begins, starting at 1
 * @throws TextError like `decodeText`
 */
export function textOf(content: Buffer, encoding: Encoding, file: string, line = 1): string {
  if (content.length > constants.MAX_STRING_LENGTH) throw tooLarge(file);
  if (encoding !== 'utf-8') return fromUtf16(content, encoding, file);
  const zero = content.indexOf(0);
  if (zero === -1 && isUtf8(content)) return content.toString('utf8');
  const other = OTHER_FILES.find(([start]) => content.toString('latin1', 0, start.length) === start);
  if (other !== undefined) throw new TextError('no-text', file, `expected text: ${other[1]}`);
  const kind = kindOfFile(content.toString('latin1', 0, KIND_BYTES));
  // A config with a stray byte gets the place of that byte.
  if (kind !== null && kind !== 'redis-config')
    throw new TextError('no-text', file, `expected text: ${describeFileKind(kind)}`);
  throw zero === -1 ? noUtf8(content, file, line) : noText(content.subarray(0, zero), 0, file, line);
}

/** The error for files that do not fit into one string of Node.js. */
export const tooLarge = (file: string): TextError =>
  new TextError('too-large', file, 'the file is larger than 512 MiB, which is the most that is read here');

/** File types that users mistake for text: how each begins, and how to convert it to text. */
const OTHER_FILES: readonly (readonly [beginning: string, what: string])[] = [
  ['\x93NUMPY', 'this is a file of numpy: write it as text with numpy.savetxt'],
  ['PK\x03\x04', 'this is a workbook or a zip file: save it as CSV, or unpack it'],
  ['\xd0\xcf\x11\xe0', 'this is a document of an older Office: save it as CSV'],
  ['MATLAB 5.0 MAT-file', 'this is a file of MATLAB: write it as text with writematrix'],
  ['\x80\x04\x95', 'this is a pickle of Python: write it as text'],
  ['\x89PNG', 'this is a picture'],
  ['\xff\xd8\xff', 'this is a picture'],
  ['%PDF-', 'this is a PDF'],
  ['SQLite format 3', 'this is a database of SQLite'],
];

function fromUtf16(content: Buffer, encoding: Encoding, file: string): string {
  if (content.length % 2 !== 0) {
    throw new TextError('no-text', file, 'the file is UTF-16 text and ends within a character');
  }
  return (encoding === 'utf-16le' ? content : Buffer.from(content).swap16()).toString('utf16le');
}

const withPlainLineEnds = (text: string): string => {
  if (!text.includes('\r')) return text;
  return text.includes('\n') ? text.replaceAll('\r\n', '\n') : text.replaceAll('\r', '\n');
};

function noUtf8(content: Buffer, file: string, firstLine: number): TextError {
  let start = 0;
  for (let end = content.indexOf(0x0a); end !== -1 && isUtf8(content.subarray(start, end)); ) {
    start = end + 1;
    end = content.indexOf(0x0a, start);
  }
  // Finds the first invalid byte by binary search for the longest valid prefix. A character has at most four bytes.
  const rest = content.subarray(start);
  let length = 0;
  for (let step = 1 << 30; step > 0; step >>= 1) {
    if (length + step <= rest.length && isBeginning(rest.subarray(0, length + step))) length += step;
  }
  while (length > 0 && !isUtf8(rest.subarray(0, length))) length -= 1;
  return noText(content.subarray(0, start + length), content[start + length] ?? 0, file, firstLine);
}

/** Returns whether the bytes are valid text, except that the last character may be incomplete. */
const isBeginning = (bytes: Buffer): boolean =>
  [0, 1, 2, 3].some(cut => cut <= bytes.length && isUtf8(bytes.subarray(0, bytes.length - cut)));

function noText(before: Buffer, byte: number, file: string, firstLine: number): TextError {
  const text = before.toString('utf8');
  const line = firstLine - 1 + text.split('\n').length;
  const column = [...text.slice(text.lastIndexOf('\n') + 1)].length + 1;
  const hex = `0x${byte.toString(16).toUpperCase().padStart(2, '0')}`;
  const problem =
    byte === 0 || column + line === 2
      ? `expected text, found the byte ${hex}`
      : `expected UTF-8 text, found the byte ${hex}; save the file as UTF-8`;
  return new TextError('no-text', file, problem, line, column);
}
