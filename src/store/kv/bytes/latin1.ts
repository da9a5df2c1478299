/**
 * Converts between bytes and texts with one character per byte.
 *
 * @module
 */

interface Latin1Source {
  latin1Slice(start: number, end: number): string;
  latin1Write(text: string, at: number, length: number): number;
}

// Buffer has these methods, but its type definitions leave them out. They accept any Uint8Array as `this`.
const { latin1Slice, latin1Write } = Buffer.prototype as unknown as Latin1Source;

const text = String.fromCharCode as (...codes: readonly (number | undefined)[]) => string;

/**
 * Length up to which a text is built in JavaScript. Most keys, fields and numbers are this short, and a call into the engine would take several times
 * as long.
 */
const SHORT_BYTES = 16;

/** Returns the text of the bytes from `start` (included) to `end` (not included). */
export function textOf(bytes: Uint8Array, start: number, end: number): string {
  return end - start > SHORT_BYTES
    ? latin1Slice.call(bytes, start, end)
    : shortText(bytes, start, end - start);
}

/** Length up to which a loop writes a text faster than a call into the engine. */
const SHORT_WRITE_BYTES = 32;

/** Writes `source` to `to` from position `at` on. `to` must have room for it. */
export function writeText(source: string, to: Uint8Array, at: number): void {
  const { length } = source;
  if (length > SHORT_WRITE_BYTES) latin1Write.call(to, source, at, length);
  else for (let i = 0; i < length; i++) to[at + i] = source.charCodeAt(i);
}

/** Length from which the engine keeps a part of a string as a reference to the whole string. */
export const SHORTEST_SLICE = 13;
const scratch = Buffer.alloc(4096);

/** Returns an equal text in memory of its own. A short part of a long string otherwise keeps the whole string alive, which no limit counts. */
export function ownText(part: string): string {
  if (part.length < SHORTEST_SLICE) return part;
  if (part.length > scratch.length) return Buffer.from(part, 'latin1').toString('latin1');
  return textOf(scratch, 0, latin1Write.call(scratch, part, 0, part.length));
}

// With a fixed number of characters, the engine creates the text without an intermediate array.
function shortText(b: Uint8Array, s: number, length: number): string {
  // biome-ignore format: a row for each length
  switch (length) {
    case 0: return '';
    case 1: return text(b[s]);
    case 2: return text(b[s], b[s + 1]);
    case 3: return text(b[s], b[s + 1], b[s + 2]);
    case 4: return text(b[s], b[s + 1], b[s + 2], b[s + 3]);
    case 5: return text(b[s], b[s + 1], b[s + 2], b[s + 3], b[s + 4]);
    case 6: return text(b[s], b[s + 1], b[s + 2], b[s + 3], b[s + 4], b[s + 5]);
    case 7: return text(b[s], b[s + 1], b[s + 2], b[s + 3], b[s + 4], b[s + 5], b[s + 6]);
    case 8: return text(b[s], b[s + 1], b[s + 2], b[s + 3], b[s + 4], b[s + 5], b[s + 6], b[s + 7]);
    case 9: return text(b[s], b[s + 1], b[s + 2], b[s + 3], b[s + 4], b[s + 5], b[s + 6], b[s + 7],
      b[s + 8]);
    case 10: return text(b[s], b[s + 1], b[s + 2], b[s + 3], b[s + 4], b[s + 5], b[s + 6], b[s + 7],
      b[s + 8], b[s + 9]);
    case 11: return text(b[s], b[s + 1], b[s + 2], b[s + 3], b[s + 4], b[s + 5], b[s + 6], b[s + 7],
      b[s + 8], b[s + 9], b[s + 10]);
    case 12: return text(b[s], b[s + 1], b[s + 2], b[s + 3], b[s + 4], b[s + 5], b[s + 6], b[s + 7],
      b[s + 8], b[s + 9], b[s + 10], b[s + 11]);
    case 13: return text(b[s], b[s + 1], b[s + 2], b[s + 3], b[s + 4], b[s + 5], b[s + 6], b[s + 7],
      b[s + 8], b[s + 9], b[s + 10], b[s + 11], b[s + 12]);
    case 14: return text(b[s], b[s + 1], b[s + 2], b[s + 3], b[s + 4], b[s + 5], b[s + 6], b[s + 7],
      b[s + 8], b[s + 9], b[s + 10], b[s + 11], b[s + 12], b[s + 13]);
    case 15: return text(b[s], b[s + 1], b[s + 2], b[s + 3], b[s + 4], b[s + 5], b[s + 6], b[s + 7],
      b[s + 8], b[s + 9], b[s + 10], b[s + 11], b[s + 12], b[s + 13], b[s + 14]);
    case 16: return text(b[s], b[s + 1], b[s + 2], b[s + 3], b[s + 4], b[s + 5], b[s + 6], b[s + 7],
      b[s + 8], b[s + 9], b[s + 10], b[s + 11], b[s + 12], b[s + 13], b[s + 14], b[s + 15]);
    default: return latin1Slice.call(b, s, s + length);
  }
}
