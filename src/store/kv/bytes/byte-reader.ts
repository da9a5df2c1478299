/**
 * Reads data that `ByteWriter` wrote.
 *
 * @module
 */

import { type Pausing, SEEN_IN_A_STEP } from '../pausing.ts';
import { textOf } from './latin1.ts';

/** Reading a number beyond the end throws a RangeError. Reading a text beyond the end throws a RangeError or returns a shorter text. */
export class ByteReader {
  readonly #data: Uint8Array;
  readonly #view: DataView;
  #at: number;

  /** `view` is an existing view of `data`, if the caller has one. */
  constructor(
    data: Uint8Array,
    start = 0,
    view = new DataView(data.buffer, data.byteOffset, data.byteLength),
  ) {
    this.#data = data;
    this.#view = view;
    this.#at = start;
  }

  get position(): number {
    return this.#at;
  }

  /** Continues reading at `position`. */
  moveTo(position: number): void {
    this.#at = position;
  }

  u8(): number {
    return this.#view.getUint8(this.#at++);
  }

  u16(): number {
    const at = this.#at;
    this.#at = at + 2;
    return this.#view.getUint16(at, true);
  }

  u32(): number {
    const at = this.#at;
    this.#at = at + 4;
    return this.#view.getUint32(at, true);
  }

  f64(): number {
    const at = this.#at;
    this.#at = at + 8;
    return this.#view.getFloat64(at, true);
  }

  /** Reads a length-prefixed latin1 string. */
  text(): string {
    const length = this.u32();
    const start = this.#at;
    this.#at = start + length;
    return textOf(this.#data, start, start + length);
  }

  /** Reads a count and that many texts. */
  texts(): string[] {
    const count = this.u32();
    // An array literal has the exact size. An array that grows by `push` reserves room for 17 elements.
    if (count === 2) return [this.text(), this.text()];
    if (count === 3) return [this.text(), this.text(), this.text()];
    if (count === 1) return [this.text()];
    if (count === 4) return [this.text(), this.text(), this.text(), this.text()];
    const texts: string[] = [];
    for (let i = 0; i < count; i++) texts.push(this.text());
    return texts;
  }

  /** Number of texts that `texts` would read next. */
  get textCount(): number {
    return this.#view.getUint32(this.#at, true);
  }

  /** Like `texts`, in steps. */
  *manyTexts(): Pausing<string[]> {
    const texts: string[] = [];
    for (let left = this.u32(); left > 0; left--) if (texts.push(this.text()) % SEEN_IN_A_STEP === 0) yield;
    return texts;
  }

  /** Skips the texts that `texts` would read. */
  skipTexts(): void {
    this.#skip(this.u32());
  }

  /** Skips an opcode and the texts of its command. */
  skipCommand(): void {
    this.#at += 2;
    this.#skip(this.u32());
  }

  #skip(count: number): void {
    for (let left = count; left > 0; left--) {
      const length = this.u32();
      this.#at += length;
    }
  }
}
