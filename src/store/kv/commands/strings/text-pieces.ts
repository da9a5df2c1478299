/**
 * Reads the bytes of long strings piece by piece. Allocating memory for the whole string would take longer than processing it.
 *
 * @module
 */
import type { ReadableText } from '../../values/paged-text.ts';

const PIECE_BYTES = 64 * 1024;

/** Holds up to `PIECE_BYTES` bytes of a string. */
export class TextPiece {
  readonly words = new Int32Array(PIECE_BYTES / 4);
  readonly bytes = Buffer.from(this.words.buffer);
  length = 0;

  /** Reads the bytes from `start` to `end` (not included), as many as fit. Bytes after the end of the text, and the rest of the last word, are 0. */
  take(text: ReadableText, start: number, end: number): this {
    this.length = Math.min(PIECE_BYTES, end - start);
    const written = this.bytes.write(text.slice(start, start + this.length), 0, 'latin1');
    this.bytes.fill(0, written, 4 * this.wordCount);
    return this;
  }

  get wordCount(): number {
    return Math.ceil(this.length / 4);
  }
}
