/**
 * Decodes a reply in RESP2 or RESP3. The client, the lab's console and the proxy of `try` all use this decoder.
 *
 * @module
 */

/** The forms are those of the store's `Reply`. */
export type DecodedReply =
  | string
  | number
  | bigint
  | null
  | readonly DecodedReply[]
  | { readonly kind: 'simple'; readonly text: string }
  | { readonly kind: 'error'; readonly text: string }
  | { readonly kind: 'decimal'; readonly text: string }
  | { readonly kind: 'verbatim'; readonly format: string; readonly text: string }
  | { readonly kind: 'boolean'; readonly value: boolean }
  | { readonly kind: 'map'; readonly items: readonly DecodedReply[] }
  | { readonly kind: 'set'; readonly items: readonly DecodedReply[] }
  | { readonly kind: 'null-array' };

export type TextEncoding = 'utf8' | 'latin1';

export interface DecodeOptions {
  /** Encoding of bulk strings. `latin1` preserves every byte. */
  readonly encoding: TextEncoding;
  /** Encoding of simple strings and errors; default: `encoding`. */
  readonly lineEncoding?: TextEncoding;
  /** A longer string is cut. */
  readonly maxBytes?: number;
  /** A longer list keeps its length, but its further items are holes. */
  readonly maxItems?: number;
}

const LF = 10;
const CR = 13;

/** @param bytes a reply whose end `ReplyFrames` has found, or its beginning. What is missing or invalid is decoded as null */
export function decodeReply(bytes: Buffer, options: DecodeOptions): DecodedReply {
  const { encoding, lineEncoding = encoding, maxBytes = Infinity, maxItems = Infinity } = options;
  let position = 0;

  function text(length: number): string | null {
    if (length < 0) return null;
    const start = position;
    position += length + 2;
    return bytes.toString(encoding, start, start + Math.min(length, maxBytes));
  }

  function items(count: number): readonly DecodedReply[] {
    const all: DecodedReply[] = [];
    for (let at = 0; at < count && position < bytes.length; at++) {
      const item = value();
      if (at < maxItems) all.push(item);
    }
    if (count > maxItems) all.length = count;
    return all;
  }

  function value(): DecodedReply {
    const lineEnd = bytes.indexOf(LF, position);
    if (lineEnd === -1) {
      position = bytes.length;
      return null;
    }
    const type = String.fromCharCode(bytes[position] ?? 0);
    const line = bytes.toString(
      lineEncoding,
      position + 1,
      bytes[lineEnd - 1] === CR ? lineEnd - 1 : lineEnd,
    );
    position = lineEnd + 1;
    switch (type) {
      case '+':
        return { kind: 'simple', text: line };
      case '-':
        return { kind: 'error', text: line };
      case ':':
        return Number.isSafeInteger(Number(line)) || !/^[-+]?\d+$/.test(line) ? Number(line) : BigInt(line);
      case '(':
        // A script can return any text as a big number.
        return /^-?\d+$/.test(line) ? BigInt(line) : line;
      case ',':
        return { kind: 'decimal', text: line };
      case '#':
        return { kind: 'boolean', value: line === 't' };
      case '$':
        return text(Number(line));
      case '=': {
        const whole = text(Number(line)) ?? '';
        return { kind: 'verbatim', format: whole.slice(0, 3), text: whole.slice(4) };
      }
      case '!':
        return { kind: 'error', text: text(Number(line)) ?? '' };
      case '*':
      case '>':
        return line === '-1' ? { kind: 'null-array' } : items(Number(line));
      case '~':
        return { kind: 'set', items: items(Number(line)) };
      case '%':
        return { kind: 'map', items: items(2 * Number(line)) };
      case '|':
        items(2 * Number(line));
        return value();
      default:
        return null;
    }
  }

  return value();
}
