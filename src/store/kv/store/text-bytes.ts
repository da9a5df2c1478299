/**
 * Temporary buffers that hold a text as bytes, one byte per character.
 *
 * @module
 */

import { writeText } from '../bytes/latin1.ts';

/** Length in bytes up to which a loop is faster than a call into the engine. */
const SHORT_BYTES = 64;

/** Buffer that holds one text as bytes, until the next text is written. */
export class TextBytes {
  bytes = new Uint8Array(256);

  /** Writes `text` to the start of the buffer and returns its length. */
  write(text: string): number {
    const { length } = text;
    if (length > this.bytes.length) this.bytes = new Uint8Array(2 * length);
    writeText(text, this.bytes, 0);
    return length;
  }
}

export function copyBytes(from: Uint8Array, start: number, end: number, to: Uint8Array, at: number): void {
  if (end - start > SHORT_BYTES) to.set(from.subarray(start, end), at);
  else for (let i = start, place = at; i < end; i++, place++) to[place] = from[i] ?? 0;
}
