/**
 * The part of one key that a display shows in full, and the commands that read it.
 *
 * @module
 */
export interface KeyContent {
  /** `none` if the key does not exist. */
  readonly type: string;
  /** Number of bytes of a string, or number of elements of a collection. */
  readonly size: number;
  /** Negative if the key does not expire. */
  readonly leftMs: number;
  /** The words in the reply of `contentCommand`: one item for each entry of a stream, or else one item in all. */
  readonly items: readonly (readonly string[])[];
}

/** Maximum number of bytes that are read from a string, or from an element. */
export const CONTENT_BYTES = 16_384;
const ELEMENTS = 100;
const RANGE = ['0', String(ELEMENTS - 1)];
const COUNT = ['COUNT', String(ELEMENTS)];

/** Command that returns the size of each type. */
export const SIZE_COMMANDS: Readonly<Record<string, string>> = {
  string: 'STRLEN',
  list: 'LLEN',
  hash: 'HLEN',
  set: 'SCARD',
  zset: 'ZCARD',
  stream: 'XLEN',
};

const CONTENT_COMMANDS: Readonly<Record<string, readonly string[]>> = {
  string: ['GETRANGE', '0', String(CONTENT_BYTES - 1)],
  list: ['LRANGE', ...RANGE],
  hash: ['HSCAN', '0', ...COUNT],
  set: ['SSCAN', '0', ...COUNT],
  zset: ['ZRANGE', ...RANGE, 'WITHSCORES'],
  stream: ['XRANGE', '-', '+', ...COUNT],
};

/** @param type one of `SIZE_COMMANDS` */
export const contentCommand = (type: string, key: string): readonly string[] =>
  (CONTENT_COMMANDS[type] ?? []).toSpliced(1, 0, key);

export const withoutContent = (type: string): KeyContent => ({ type, size: 0, leftMs: -1, items: [] });
