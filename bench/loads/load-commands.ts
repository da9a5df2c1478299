/**
 * The commands that the load generator sends. There are only 100 collections of each type, so that each collection has several elements.
 *
 * @module
 */
import { SCRIPT_NAME } from './rate-limiter.ts';

export interface Drawn {
  readonly key: number;
  readonly value: string;
  /** A random number from 0 to 1 that is independent of the key. */
  readonly chance: number;
}

type Words = (drawn: Drawn) => readonly string[];

const ELEMENTS = 1_000;

const element = ({ chance }: Drawn): string => String(Math.floor(chance * ELEMENTS));
const collection = (type: string, { key }: Drawn): string => `${type}:${key % 100}`;

const set: Words = ({ key, value }) => ['SET', `key:${key}`, value];
const get: Words = ({ key }) => ['GET', `key:${key}`];

export const LOAD_COMMANDS = {
  set,
  get,
  mixed: drawn => (drawn.chance < 0.5 ? set(drawn) : get(drawn)),
  incr: ({ key }) => ['INCR', `counter:key:${key}`],
  script: ({ key }) => ['EVALSHA', SCRIPT_NAME, '1', `limit:${key}`, '1000'],
  zadd: drawn => ['ZADD', collection('zset', drawn), String(drawn.key), element(drawn)],
  zrangebyscore: drawn => [
    ...['ZRANGEBYSCORE', collection('zset', drawn), String(drawn.key), '+inf'],
    ...['LIMIT', '0', '10'],
  ],
  hset: drawn => ['HSET', collection('hash', drawn), element(drawn), drawn.value],
  lpush: drawn => ['LPUSH', collection('list', drawn), drawn.value],
  sadd: drawn => ['SADD', collection('set', drawn), element(drawn)],
  xadd: drawn => ['XADD', collection('stream', drawn), 'MAXLEN', '~', '1000', '*', 'field', drawn.value],
} satisfies Readonly<Record<string, Words>>;

export type LoadCommand = keyof typeof LOAD_COMMANDS;

const bulk = (text: string): string => `$${text.length}\r\n${text}\r\n`;

export const onTheWire = (words: readonly string[]): string =>
  `*${words.length}\r\n${words.map(bulk).join('')}`;
