/**
 * Draws the commands on data for a conversation. The model knows all commands of `coreData`.
 *
 * @module
 */
import type { LoadRandom } from '../../base/load-random.ts';
import type { Command } from './turns.ts';

export const DATA_TYPES = ['string', 'list', 'hash', 'set', 'zset'] as const;
export type DataType = (typeof DATA_TYPES)[number];

export interface Stage {
  readonly random: LoadRandom;
  /** The keys of the conversation, each with the type that it should mostly have. */
  readonly keys: ReadonlyMap<string, DataType>;
}

/** No command may block, or change the state of its connection. `key` is the key that matters now. */
export interface DataSource {
  write(key: string): Command;
  read(key: string): Command;
  /** Reads the whole value. */
  dump(key: string): Command;
}

type Forms = readonly [string, ...string[]];

/** In a form, `k` is the key, `j` any key, `v` a value, `m` a member or field, `n` a number, `i` an index, and `a|b` a choice. */
const FORMS: Readonly<Record<DataType | 'any', { readonly writes: Forms; readonly reads: Forms }>> = {
  any: {
    writes: ['DEL|UNLINK k', 'DEL k j', 'RENAME|RENAMENX|COPY k j', 'RENAME j k', 'COPY j k REPLACE'],
    reads: ['EXISTS k j', 'TYPE k', 'MGET k j'],
  },
  string: {
    writes: [
      'SET k v',
      'INCR|DECR k',
      'INCRBY k n',
      'APPEND k v',
      'SET k v NX|XX|GET|KEEPTTL',
      'SET k v NX|XX GET|KEEPTTL',
      'SETNX|GETSET k v',
      'GETDEL k',
      'MSET|MSETNX k v j v',
      'SETRANGE k 0|2 v',
    ],
    reads: ['GET k', 'STRLEN k', 'MGET j k'],
  },
  list: {
    writes: [
      'LPUSH|RPUSH k v',
      'LPUSH|RPUSH k v v v',
      'LPUSHX|RPUSHX k v',
      'LPOP|RPOP k',
      'LPOP|RPOP k 1|2|9',
      'LMOVE k j LEFT|RIGHT LEFT|RIGHT',
      'RPOPLPUSH j k',
      'RPUSH k m m',
      'LREM k i m',
      'LTRIM k i i',
      'LSET k i v',
      'LINSERT k BEFORE|AFTER m v',
    ],
    reads: ['LRANGE k 0 -1', 'LRANGE k i i', 'LLEN k', 'LINDEX k i'],
  },
  hash: {
    writes: ['HSET k m v', 'HSET k m v m v', 'HSETNX k m v', 'HINCRBY k m n', 'HDEL k m', 'HDEL k m m m'],
    reads: ['HGETALL k', 'HGET|HEXISTS k m', 'HLEN k'],
  },
  set: {
    writes: [
      'SADD k m',
      'SADD k m m v',
      'SREM k m',
      'SREM k m m m',
      'SMOVE k j m',
      'SUNIONSTORE|SDIFFSTORE k j j',
    ],
    reads: ['SMEMBERS k', 'SISMEMBER k m', 'SCARD k'],
  },
  zset: {
    writes: [
      'ZADD k n m',
      'ZADD k n m n v',
      'ZADD k NX|XX|GT|LT CH n m',
      'ZINCRBY k n m',
      'ZREM k m m',
      'ZPOPMIN|ZPOPMAX k',
      'ZREMRANGEBYSCORE k n n',
      'ZUNIONSTORE k 2 j j',
    ],
    reads: ['ZRANGE k 0 -1 WITHSCORES', 'ZRANGE k i i', 'ZSCORE|ZRANK k m', 'ZCARD k'],
  },
};

/** Every form that `coreData` draws. */
export const DATA_FORMS: readonly string[] = Object.values(FORMS).flatMap(({ writes, reads }) => [
  ...writes,
  ...reads,
]);

/** Redis changes the encoding of a collection for a value of more than 64 bytes. */
const ODD_VALUES: Forms = ['', 'text', '007', 'a\r\nb', 'long'.repeat(17)];

/** Each conversation uses some of the forms, so that these meet each other often. */
export function coreData({ random, keys }: Stage): DataSource {
  const names = [...keys.keys()];
  const unused = new Set(
    Object.values(FORMS).flatMap(({ writes }) => writes.slice(1).filter(() => random.next() < 0.35)),
  );
  let lastValue = 0;
  const wordFor = (word: string, key: string): string => {
    if (word === 'k') return key;
    if (word === 'j') return random.any(names) ?? key;
    if (word === 'v') return random.next() < 0.06 ? random.pick(ODD_VALUES) : String(++lastValue);
    if (word === 'm') return random.pick(['x', 'y', 'z']);
    if (word === 'n') return String(random.below(7) - 2);
    if (word === 'i') return String(random.below(6) - 3);
    return random.any(word.split('|')) ?? word;
  };
  const fill = (form: string, key: string): Command => form.split(' ').map(word => wordFor(word, key));
  const typeOf = (key: string): DataType => keys.get(key) ?? 'string';
  const formsFor = (key: string): (typeof FORMS)[DataType] => {
    const draw = random.next();
    if (draw < 0.05) return FORMS[random.pick(DATA_TYPES)];
    return FORMS[draw < 0.22 ? 'any' : typeOf(key)];
  };
  return {
    write: key => {
      const { writes } = formsFor(key);
      return fill(random.any(writes.filter(form => !unused.has(form))) ?? writes[0], key);
    },
    read: key => fill(random.pick(formsFor(key).reads), key),
    dump: key => fill(FORMS[typeOf(key)].reads[0], key),
  };
}
