/**
 * Decodes as much of a reply as the record of calls shows. A long reply is therefore never held in memory.
 *
 * @module
 */
import { error, NULL_ARRAY, OK, QUEUED, type Reply, simple } from '../../../store/kv/replies/reply.js';

const LF = 10;
/** Bytes of a reply that are kept for `shownReply`. */
export const SHOWN_BYTES = 64 * 1024;
/** Characters of a text that are decoded, more than the record shows. */
const MAX_CHARACTERS = 1024;
/** Items of a list that are decoded, more than the record shows. The list keeps its real length. */
const MAX_ITEMS = 16;

/** @param bytes the beginning of a reply, at least `SHOWN_BYTES` of it or the whole reply */
export const shownReply = (bytes: Buffer): Reply => new Decoder(bytes).value();

class Decoder {
  readonly #bytes: Buffer;
  #position = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  value(): Reply {
    const lineEnd = this.#bytes.indexOf(LF, this.#position);
    if (lineEnd === -1) {
      this.#position = this.#bytes.length;
      return null;
    }
    const type = String.fromCharCode(this.#bytes[this.#position] ?? 0);
    const line = this.#bytes.toString('latin1', this.#position + 1, lineEnd - 1);
    this.#position = lineEnd + 1;
    switch (type) {
      case '+':
        // The gateway's code knows these two replies by their identity.
        return line === 'OK' ? OK : line === 'QUEUED' ? QUEUED : simple(line);
      case '-':
        return error(line);
      case ':':
        return integerOf(line);
      case '(':
        // A script can return any text as a big number.
        return /^-?\d+$/.test(line) ? BigInt(line) : line;
      case ',':
        return { kind: 'decimal', text: line };
      case '#':
        return { kind: 'boolean', value: line === 't' };
      case '$':
        return this.#text(Number(line));
      case '=': {
        const text = this.#text(Number(line)) ?? '';
        return { kind: 'verbatim', format: text.slice(0, 3), text: text.slice(4) };
      }
      case '!':
        return error(this.#text(Number(line)) ?? '');
      case '*':
      case '>':
        return line === '-1' ? NULL_ARRAY : this.#items(Number(line));
      case '~':
        return { kind: 'set', items: this.#items(Number(line)) };
      case '%':
        return { kind: 'map', items: this.#items(2 * Number(line)) };
      case '|':
        for (let left = 2 * Number(line); left > 0; left--) this.value();
        return this.value();
      default:
        return null;
    }
  }

  #text(length: number): string | null {
    if (length < 0) return null;
    const start = this.#position;
    this.#position += length + 2;
    return this.#bytes.toString('latin1', start, start + Math.min(length, MAX_CHARACTERS));
  }

  #items(count: number): readonly Reply[] {
    const items: Reply[] = [];
    for (let at = 0; at < count && this.#position < this.#bytes.length; at++) {
      const item = this.value();
      if (at < MAX_ITEMS) items.push(item);
    }
    if (count > MAX_ITEMS) items.length = count;
    return items;
  }
}

function integerOf(line: string): number | bigint {
  const value = Number(line);
  return Number.isSafeInteger(value) || !/^-?\d+$/.test(line) ? value : BigInt(line);
}
