/**
 * The commands for which two clients race. A row needs no expected reply, because the store itself shows what the commands return in turn.
 * So every reply must be deterministic: for example, `SPOP` gets a set with one member.
 *
 * @module
 */

export interface Race {
  /** The commands that prepare the keys, which are missing at first. */
  readonly setUp: readonly string[];
  /** Each client sends this command, with its own number in place of `$`. */
  readonly command: string;
  /** Each client sends these reads directly behind its command. */
  readonly reads: readonly string[];
}

/** Matches the words of a row that are keys. */
export const KEY_WORD = /^(k[12]?|j)$/;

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

const LIST = 'LRANGE k 0 -1';
const SCORES = 'ZRANGE k 0 -1 WITHSCORES';

/** The length of every TTL in the table. */
export const TTL_MS = 600_000;

export const RACES: readonly Race[] = [
  // Keys
  ...races(['SET k 0'], ['EXISTS k'], ['DEL|UNLINK k']),
  ...races(['HSET k x 0'], ['EXISTS k'], ['DEL k']),
  ...races(['MSET k 0 j 0'], ['EXISTS k j'], ['DEL k j']),
  ...races(['MSET k1 1 k2 2'], ['MGET k1 k2 j'], ['RENAME|RENAMENX|COPY k$ j']),
  ...races(['SET k 0 EX 600'], ['EXISTS k', 'TTL j'], ['RENAME k j']),
  // TTLs
  ...races(
    ['SET k 0'],
    ['TTL k'],
    ['EXPIRE k 600 NX', 'EXPIRE k 600', 'PEXPIRE k 600000', 'EXPIREAT k 1', 'GETEX k EX 600'],
  ),
  ...races(['SET k 0 EX 600'], ['TTL k'], ['PERSIST k']),
  ...races([], ['GET k', 'TTL k'], ['SET k $ NX EX 600', 'SETEX k 600 $', 'PSETEX k 600000 $']),
  // Strings
  ...races(
    [],
    ['GET k'],
    [
      'SETNX|GETSET|APPEND|INCRBY|DECRBY|INCRBYFLOAT k $',
      'INCR|DECR k',
      'SET k $ GET',
      'SETRANGE k $ x',
      'SETBIT k 1 1',
    ],
  ),
  ...races(['SET k 0'], ['GET k'], ['GETDEL k', 'SET k $ XX']),
  ...races([], ['MGET k j'], ['MSET|MSETNX k $ j $']),
  ...races([], ['PFCOUNT k'], ['PFADD k x']),
  // Lists
  ...races([], [LIST], ['LPUSH|RPUSH k $']),
  ...races(
    ['RPUSH k x y z'],
    [LIST],
    [
      'LPOP|RPOP k',
      'LMPOP 1 k LEFT',
      'LPUSHX|RPUSHX k $',
      'LREM k 1 x',
      'LTRIM k 1 -1',
      'LSET k $ new',
      'LINSERT k BEFORE y $',
    ],
  ),
  ...races(['RPUSH k x y z'], [LIST, 'LRANGE j 0 -1'], ['LMOVE k j LEFT RIGHT', 'RPOPLPUSH k j']),
  // Hashes
  ...races([], ['HGET k x'], ['HSET|HMSET|HSETNX|HINCRBY|HINCRBYFLOAT k x $']),
  ...races(['HSET k x 0 y 0'], ['HMGET k x y'], ['HDEL k x']),
  // Sets
  ...races([], ['SMEMBERS k'], ['SADD k x']),
  ...races(['SADD k x'], ['SMEMBERS k'], ['SREM k x', 'SPOP k']),
  ...races(['SADD k x'], ['SMEMBERS k', 'SMEMBERS j'], ['SMOVE k j x']),
  ...races(['SADD k x'], ['SMEMBERS j'], ['SUNIONSTORE|SDIFFSTORE j k']),
  // Sorted sets
  ...races([], [SCORES], ['ZADD|ZINCRBY k $ x', 'ZADD k NX $ x']),
  ...races(
    ['ZADD k 1 x 2 y 3 z'],
    [SCORES],
    ['ZREM k x', 'ZPOPMIN|ZPOPMAX k', 'ZMPOP 1 k MIN', 'ZREMRANGEBYSCORE|ZREMRANGEBYRANK k 1 1'],
  ),
  ...races(['ZADD j 1 x'], [SCORES], ['ZUNIONSTORE k 2 k j']),
  // Streams
  ...races(['XADD k 1-1 x 0'], ['XLEN k'], ['XDEL k 1-1', 'XTRIM k MAXLEN 0']),
  ...races(
    ['XADD k 1-1 x 0', 'XGROUP CREATE k group 0', 'XREADGROUP GROUP group reader STREAMS k >'],
    ['XPENDING k group'],
    ['XACK k group 1-1'],
  ),
];

const COMMON =
  /^(DEL|UNLINK|P?EXPIRE|SETNX|SETEX|GETDEL|GETSET|APPEND|INCR|DECR|MSET|LPUSH|[LR]POP|LREM|LMOVE|HSET(NX)?|HINCRBY|HDEL|SADD|SREM|ZINCRBY|ZREM) /;

/** The races of the commands that applications send most. */
export const COMMON_RACES: readonly Race[] = RACES.filter(({ command }) => COMMON.test(command));
