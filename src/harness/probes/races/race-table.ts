/**
 * The commands for which two clients race. `race-replies.ts` has the replies that they get in turn. So every reply must be deterministic: for
 * example, `SPOP` gets a set with one member.
 *
 * @module
 */

export interface Race {
  /** The commands that prepare the keys, which are missing at first. */
  readonly setUp: readonly string[];
  /** Each client sends this command, with its own number in place of `$` and its rival's in place of `%`. `, ` joins a transaction. */
  readonly command: string;
  /** Each client sends these reads directly behind its command. */
  readonly reads: readonly string[];
}

/** Matches the words of a row that are keys. */
export const KEY_WORD = /^(k\d*|j)$/;
export const KEY_PATTERN = 'k*';

/** `A|B k` stands for `A k` and `B k`. */
function races(
  setUp: readonly string[],
  reads: readonly string[],
  forms: readonly string[],
): readonly Race[] {
  return forms.flatMap(form => {
    const [names = '', ...args] = form.split(' ');
    return names.split('|').map(name => ({ setUp, command: [name, ...args].join(' '), reads }));
  });
}

/** The key exists and has a TTL, which each client reads back too. */
const withTtl: typeof races = (setUp, reads, forms) =>
  races([...setUp, 'EXPIRE k 600'], [...reads, 'TTL k'], forms);

/** Both clients only read. */
const reading = (setUp: readonly string[], [command = '', ...reads]: readonly string[]): Race => ({
  setUp,
  command,
  reads,
});

const transaction = (commands: string): string => `MULTI, ${commands}, EXEC`;

const LIST = 'LRANGE k 0 -1';
const SCORES = 'ZRANGE k 0 -1 WITHSCORES';
const ENTRIES = ['XADD k 1-1 x 1', 'XADD k 1-2 x 2', 'XADD k 1-3 x 3', 'XADD k 1-4 x 4'];
const GROUP = 'XGROUP CREATE k group 0';
const SCRIPT = "return{redis.call('incr',KEYS[1]),redis.call('incr',KEYS[2])}";
const SCRIPT_SHA = 'e77dc9fad38292442afdf01e343e95de76ef063b';
const MANY_KEYS = Array.from({ length: 16 }, (_, at) => `k${at}`);
const SET_MANY = `MSET ${MANY_KEYS.map(key => `${key} 0`).join(' ')}`;

export const RACE_FAMILIES: Readonly<Record<string, readonly Race[]>> = {
  keys: [
    ...races(['SET k 0'], ['EXISTS k'], ['DEL|UNLINK k']),
    ...races(['HSET k x 0'], ['TYPE k'], ['DEL k']),
    ...races(['MSET k 0 j 0'], ['EXISTS k j'], ['DEL k j']),
    ...races(['MSET k1 1 k2 2'], ['MGET k1 k2 j'], ['RENAME|RENAMENX|COPY k$ j']),
    ...races(['SET k 0 EX 600'], ['EXISTS k', 'TTL j'], ['RENAME|COPY k j']),
  ],
  ttls: [
    ...races(
      ['SET k 0'],
      ['TTL k'],
      ['EXPIRE k 600 NX', 'PEXPIRE k 600000', 'EXPIREAT k 1', 'GETEX k EX 600'],
    ),
    ...races(['SET k 0 EX 6000'], ['TTL k'], ['EXPIRE k 600']),
    ...races(['SET k 0 EX 600'], ['TTL k'], ['PERSIST k']),
    ...races(
      [],
      ['GET k', 'TTL k'],
      ['SET k $ NX EX 600', 'SET k $ PX 600000', 'SETEX k 600 $', 'PSETEX k 600000 $'],
    ),
  ],
  strings: [
    ...races([], ['GET k'], ['SETNX|DECRBY|INCRBYFLOAT k $', 'DECR k', 'SET k $ GET', 'SETBIT k 1 1']),
    ...races(
      ['SET k 0 EX 600'],
      ['GET k', 'TTL k'],
      ['GETDEL|INCR k', 'SET|GETSET|APPEND|INCRBY k $', 'SET k $ XX', 'SET k $ KEEPTTL', 'SETRANGE k $ x'],
    ),
    ...races([], ['MGET k j'], ['MSET|MSETNX k $ j $']),
    ...races([], ['PFCOUNT k'], ['PFADD k x']),
    reading(['SET k text'], ['GETRANGE k 1 2', 'STRLEN k', 'BITCOUNT k', 'GETBIT k 1']),
  ],
  lists: [
    ...withTtl(
      ['RPUSH k x y z'],
      [LIST],
      [
        'LPOP|RPOP k',
        'LPOP k 2',
        'LMPOP 1 k LEFT',
        'LPUSH|RPUSH|LPUSHX|RPUSHX k $',
        'LREM k 1 x',
        'LTRIM k 1 -1',
        'LSET k $ new',
        'LINSERT k BEFORE y $',
      ],
    ),
    ...races([], [LIST], ['LPUSH k $ x']),
    reading(['RPUSH k x y z'], ['LINDEX k 1', 'LLEN k', 'LPOS k y']),
  ],
  hashes: [
    ...races([], ['HGET k x'], ['HSET|HSETNX|HINCRBYFLOAT k x $']),
    ...withTtl(['HSET k x 0 y 0'], ['HMGET k x y'], ['HDEL k x', 'HSET|HMSET k x $ y $', 'HINCRBY k x $']),
    reading(['HSET k x 1 y 2'], ['HGETALL k', 'HKEYS k', 'HVALS k', 'HLEN k', 'HEXISTS k x']),
  ],
  sets: [
    ...withTtl(['SADD k x'], ['SMEMBERS k'], ['SADD k y z', 'SREM k x', 'SPOP k']),
    ...withTtl(
      ['SADD k z', 'SADD k1 x y', 'SADD k2 y'],
      ['SMEMBERS k'],
      ['SUNIONSTORE|SDIFFSTORE|SINTERSTORE k k1 k2'],
    ),
    reading(
      ['SADD k x y z', 'SADD j x y'],
      ['SINTER k j', 'SUNION k j', 'SDIFF k j', 'SCARD k', 'SISMEMBER k x'],
    ),
  ],
  'sorted sets': [
    ...races([], [SCORES], ['ZADD k $ x', 'ZADD k NX $ x']),
    ...withTtl(
      ['ZADD k 1 x 2 y 3 z'],
      [SCORES],
      [
        'ZADD|ZINCRBY k $ z',
        'ZADD k $5 x $6 y',
        'ZADD k GT CH $5 x',
        'ZREM k x',
        'ZPOPMIN|ZPOPMAX k',
        'ZMPOP 1 k MIN',
        'ZREMRANGEBYSCORE|ZREMRANGEBYRANK k 1 1',
      ],
    ),
    ...races(['ZADD j 1 x'], [SCORES], ['ZUNIONSTORE k 2 k j']),
    reading(
      ['ZADD k 1 x 2 y 3 z'],
      ['ZRANGEBYSCORE k 1 2', 'ZREVRANGE k 0 1', 'ZSCORE k y', 'ZRANK k y', 'ZCOUNT k 1 2', 'ZCARD k'],
    ),
  ],
  streams: [
    ...withTtl(['XADD k 1-1 x 0'], ['XLEN k'], ['XDEL k 1-1', 'XTRIM k MAXLEN 0', 'XADD k 1-* x $']),
    ...races(
      [...ENTRIES, GROUP],
      ['XPENDING k group'],
      ['XREADGROUP GROUP group reader COUNT 2 STREAMS k >'],
    ),
    ...races(
      ['XADD k 1-1 x 0', GROUP, 'XREADGROUP GROUP group reader STREAMS k >'],
      ['XPENDING k group'],
      ['XACK k group 1-1'],
    ),
    reading(ENTRIES.slice(0, 2), ['XREAD STREAMS k 0', 'XRANGE k - +', 'XREVRANGE k + -']),
  ],
  // In these three families, the rivals take two keys in opposite orders. A store that works in steps then gives replies that fit no order.
  moves: [
    ...races(
      ['RPUSH k1 x', 'RPUSH k2 y'],
      ['LRANGE k1 0 -1', 'LRANGE k2 0 -1'],
      ['LMOVE k$ k% LEFT LEFT', 'LMOVE k$ k% RIGHT RIGHT'],
    ),
    ...withTtl(['RPUSH k x y z'], [LIST, 'LRANGE j 0 -1'], ['LMOVE k j LEFT RIGHT', 'RPOPLPUSH k j']),
    ...races(['RPUSH k x y z'], [LIST], ['LMOVE k k LEFT RIGHT', 'RPOPLPUSH k k']),
    ...races(['SADD k x'], ['SMEMBERS k', 'SMEMBERS j'], ['SMOVE k j x']),
    ...races(['SADD k1 x', 'SADD k2 x'], ['SCARD k1', 'SCARD k2'], ['SMOVE k$ k% x']),
    ...races(['MSET k1 1 k2 2'], ['MGET k1 k2'], ['RENAME k$ k%', 'MSET k$ $0 k% $0']),
  ],
  transactions: [
    ...races(
      [],
      ['MGET k1 k2'],
      ['INCR k$, INCR k%', 'SET k$ $, SET k% $', 'APPEND k$ $, GET k%'].map(transaction),
    ),
    ...races([], [LIST], [transaction('RPUSH k $, RPUSH k $')]),
    ...races([], ['HGET k x', 'TTL k'], [transaction('HINCRBY k x $, EXPIRE k 600, HGET k x')]),
  ],
  scripts: [
    ...races([], ['MGET k1 k2'], [`EVAL ${SCRIPT} 2 k$ k%`]),
    ...races([`EVAL ${SCRIPT} 2 k1 k2`], ['MGET k1 k2'], [`EVALSHA ${SCRIPT_SHA} 2 k$ k%`]),
  ],
  scans: [
    reading([SET_MANY], ['SCAN 0 MATCH k* COUNT 250']),
    reading(['HSET k x 1 y 2'], ['HSCAN k 0']),
    reading(['SADD k x y z'], ['SSCAN k 0']),
    reading(['ZADD k 1 x 2 y'], ['ZSCAN k 0']),
    reading([SET_MANY], ['SCAN 0 MATCH k* COUNT 250 TYPE string']),
  ],
};

/** Each family is spread over the whole list, so that a test which ends early has played all families. */
export const RACES: readonly Race[] = Object.values(RACE_FAMILIES)
  .flatMap(family => family.map((race, at) => ({ race, place: at / family.length })))
  .sort((a, b) => a.place - b.place)
  .map(({ race }) => race);
