/**
 * Reads data that `ByteWriter` wrote, from bytes that were not checked before.
 *
 * @module
 */
import { NodeError } from '../node-error.ts';

const HIGH_WORD = 0x1_0000_0000;
const HIGH_WORD_LIMIT = 0x20_0000;

/** Each method throws `malformed-message` instead of reading past the end or returning an impossible value. */
export class ByteReader {
  readonly #bytes: Uint8Array;
  readonly #view: DataView;
  #position = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  }

  u8(): number {
    return this.#view.getUint8(this.#advance(1));
  }

  /** Reads a flag, which is 0 or 1. */
  flag(): boolean {
    const value = this.u8();
    if (value > 1) throw new NodeError('malformed-message', `flag ${value}`);
    return value === 1;
  }

  u32(): number {
    return this.#view.getUint32(this.#advance(4), true);
  }

  u53(): number {
    const start = this.#advance(8);
    const high = this.#view.getUint32(start + 4, true);
    if (high >= HIGH_WORD_LIMIT) throw new NodeError('malformed-message', 'number beyond 2^53');
    const low = this.#view.getUint32(start, true);
    // V8 stores a sum with a large product as a floating-point number, and objects with such a field get another hidden class.
    return high === 0 ? low : low + high * HIGH_WORD;
  }

  /** Returns a view of the message, not a copy. */
  bytes(): Uint8Array {
    const length = this.u32();
    const start = this.#advance(length);
    return this.#bytes.subarray(start, start + length);
  }

  /** @throws malformed-message also if the text is longer than `maxLength` */
  text(maxLength: number): string {
    const bytes = this.bytes();
    if (bytes.length > maxLength) throw new NodeError('malformed-message', 'text too long');
    let text = '';
    for (const byte of bytes) text += String.fromCharCode(byte);
    return text;
  }

  /** Reads the number of items that follow, each of at least `itemBytes`. A number that cannot fit is rejected before memory is allocated. */
  count(itemBytes: number): number {
    const count = this.u32();
    if (count * itemBytes > this.#bytes.length - this.#position) {
      throw new NodeError('malformed-message', `${count} items do not fit`);
    }
    return count;
  }

  /** Reads a last field that is sent only if it is set. */
  optionalU53(): number | undefined {
    return this.#bytes.length - this.#position >= 8 ? this.u53() : undefined;
  }

  /** Reads a last flag that is sent only if it is set. */
  optionalFlag(): boolean {
    return this.#bytes[this.#position] === 1 && this.flag();
  }

  /** Checks that no bytes follow. */
  end(): void {
    if (this.#position !== this.#bytes.length) {
      throw new NodeError('malformed-message', 'bytes after the end of the message');
    }
  }

  #advance(count: number): number {
    const start = this.#position;
    if (start + count > this.#bytes.length) {
      throw new NodeError('malformed-message', 'the message is cut short');
    }
    this.#position = start + count;
    return start;
  }
}
