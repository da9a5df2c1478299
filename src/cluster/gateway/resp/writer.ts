/**
 * Encodes replies as RESP2 or RESP3 text with one character per byte.
 *
 * Replies are collected in one string, so that a connection needs only one socket write per turn. JavaScript engines are fastest at
 * concatenating a string from short pieces.
 *
 * @module
 */

import { doubleFormatAt } from '../../../store/kv/double-format.ts';
import { NEWEST_LEVEL } from '../../../store/kv/level.ts';
import {
  isArrayReply,
  type MapReply,
  type NamedReply,
  OK,
  type PairsReply,
  type Reply,
  type SetReply,
  type TaggedReply,
} from '../../../store/kv/replies/reply.ts';
import { shrinkable } from '../../../store/thresholds.ts';

export type Protocol = 2 | 3;

const CACHED_HEADERS = 1024;
const BULK_HEADERS = Array.from({ length: CACHED_HEADERS }, (_, length) => `$${length}\r\n`);
const INTEGERS = Array.from({ length: CACHED_HEADERS }, (_, value) => `:${value}\r\n`);

/** A reply with at least this many items, or a text with at least this many characters, is written in pieces. */
let LONG_ITEMS = 2048;
let LONG_CHARACTERS = 512 * 1024;
/** Approximate length of one piece. */
let PIECE_CHARACTERS = 128 * 1024;

type Aggregate = readonly Reply[] | MapReply | SetReply | PairsReply | NamedReply;

/** Text of this length is passed to `onFull` even in the middle of a reply, so that no string grows without limit. */
let FULL_CHARACTERS = 1024 * 1024;

shrinkable(size => {
  LONG_ITEMS = size(LONG_ITEMS, 4);
  LONG_CHARACTERS = size(LONG_CHARACTERS, 64);
  PIECE_CHARACTERS = size(PIECE_CHARACTERS, 32);
  FULL_CHARACTERS = size(FULL_CHARACTERS, 128);
});

export class ReplyWriter {
  protocol: Protocol = 2;
  /** Returns the format level of the store. */
  level = (): number => NEWEST_LEVEL;
  readonly #onFull: (text: string) => void;
  readonly #onError: (text: string) => void;
  #text = '';

  /**
   * @param onFull called with the collected text when it becomes too long; that text precedes everything that `take` returns later
   * @param onError called for each error that is written
   */
  constructor(onFull: (text: string) => void, onError: (text: string) => void = () => undefined) {
    this.#onFull = onFull;
    this.#onError = onError;
  }

  get length(): number {
    return this.#text.length;
  }

  /** Returns everything that was written since the last `take`. */
  take(): string {
    const text = this.#text;
    this.#text = '';
    return text;
  }

  write(reply: Reply): void {
    if (typeof reply === 'string') {
      this.#bulk(reply);
    } else if (typeof reply === 'number') {
      this.#text += INTEGERS[reply] ?? `:${reply}\r\n`;
    } else if (reply === null) {
      this.#text += this.protocol === 2 ? '$-1\r\n' : '_\r\n';
    } else if (typeof reply === 'bigint') {
      this.#text += `:${reply}\r\n`;
    } else if ('kind' in reply) {
      this.#tagged(reply);
    } else {
      this.#aggregate(reply);
    }
  }

  /**
   * Writes a long reply (see `isLong`) piece by piece, so that the caller can serve other clients in between. Until the last piece, only
   * `take` may be called.
   */
  *pieces(reply: Reply): Generator<undefined, void> {
    if (typeof reply === 'string') yield* this.#textPieces(reply);
    else if (typeof reply !== 'object' || reply === null || !isAggregate(reply)) this.write(reply);
    else {
      const isPaired = this.#head(reply);
      const items = itemsOf(reply);
      for (let at = 0; at < items.length; at++) {
        if (isPaired && at % 2 === 0) this.#text += PAIR;
        const item = items[at] ?? null;
        if (isLong(item)) yield* this.pieces(item);
        else this.write(item);
        if (this.#text.length >= PIECE_CHARACTERS || at % LONG_ITEMS === LONG_ITEMS - 1) yield;
      }
    }
  }

  /** Writes a server push in RESP3, or the corresponding array in RESP2. */
  push(items: readonly Reply[]): void {
    this.#text += `${this.protocol === 2 ? '*' : '>'}${items.length}\r\n`;
    this.#items(items, false);
  }

  *#textPieces(text: string): Generator<undefined, void> {
    this.#text += `$${text.length}\r\n`;
    for (let at = 0; at < text.length; at += PIECE_CHARACTERS) {
      this.#text += text.slice(at, at + PIECE_CHARACTERS);
      yield;
    }
    this.#text += '\r\n';
  }

  #bulk(text: string): void {
    const length = text.length;
    this.#text += `${BULK_HEADERS[length] ?? `$${length}\r\n`}${text}\r\n`;
  }

  #aggregate(reply: Aggregate): void {
    const isPaired = this.#head(reply);
    this.#items(itemsOf(reply), isPaired);
  }

  /**
   * Writes the header of an aggregate reply.
   *
   * @returns whether the items are written in pairs, each pair as an array of its own
   */
  #head(reply: Aggregate): boolean {
    const { protocol } = this;
    const kind = isArrayReply(reply) ? 'array' : reply.kind;
    const count = itemsOf(reply).length;
    const isPaired = protocol === 2 ? kind === 'named' : kind === 'pairs';
    const isMap = protocol === 3 && (kind === 'map' || kind === 'named');
    const marker = isMap ? '%' : protocol === 3 && kind === 'set' ? '~' : '*';
    this.#text += `${marker}${isPaired || isMap ? count / 2 : count}\r\n`;
    return isPaired;
  }

  #items(items: readonly Reply[], isPaired: boolean): void {
    for (let at = 0; at < items.length; at++) {
      if (isPaired && at % 2 === 0) this.#text += PAIR;
      this.write(items[at] ?? null);
      if (this.#text.length >= FULL_CHARACTERS) this.#onFull(this.take());
    }
  }

  #tagged(reply: TaggedReply): void {
    switch (reply.kind) {
      case 'simple':
        this.#text += reply === OK ? '+OK\r\n' : `+${oneLine(reply.text)}\r\n`;
        return;
      case 'error':
        this.#text += `-${oneLine(reply.text)}\r\n`;
        this.#onError(reply.text);
        return;
      case 'null-array':
        this.#text += this.protocol === 2 ? '*-1\r\n' : '_\r\n';
        return;
      case 'map':
      case 'set':
      case 'pairs':
      case 'named':
        this.#aggregate(reply);
        return;
      case 'double':
        this.#double(doubleFormatAt(this.level())(reply.value));
        return;
      case 'decimal':
        this.#double(reply.text);
        return;
      case 'boolean':
        this.#text += this.protocol === 2 ? `:${reply.value ? 1 : 0}\r\n` : `#${reply.value ? 't' : 'f'}\r\n`;
        return;
      case 'verbatim':
        if (this.protocol === 2) this.#bulk(reply.text);
        else this.#text += `=${reply.text.length + 4}\r\n${reply.format}:${reply.text}\r\n`;
        return;
    }
  }

  #double(text: string): void {
    if (this.protocol === 2) this.#bulk(text);
    else this.#text += `,${text}\r\n`;
  }
}

const PAIR = '*2\r\n';

const isAggregate = (reply: readonly Reply[] | TaggedReply): reply is Aggregate =>
  isArrayReply(reply) || 'items' in reply;

const itemsOf = (reply: Aggregate): readonly Reply[] => (isArrayReply(reply) ? reply : reply.items);

const isLongItself = (reply: Reply): boolean => {
  if (typeof reply === 'string') return reply.length >= LONG_CHARACTERS;
  return (
    typeof reply === 'object' && reply !== null && isAggregate(reply) && itemsOf(reply).length >= LONG_ITEMS
  );
};

/**
 * Whether writing the reply at once would take too long. The reply itself can be long, or one of its items, as in the reply to a
 * transaction.
 */
export const isLong = (reply: Reply): boolean =>
  isLongItself(reply) ||
  (typeof reply === 'object' && reply !== null && isAggregate(reply) && itemsOf(reply).some(isLongItself));

/** Replaces line breaks in a one-line reply. Data with a line break could otherwise pass for a further reply. */
function oneLine(text: string): string {
  return /[\r\n]/.test(text) ? text.replace(/[\r\n]/g, ' ') : text;
}
