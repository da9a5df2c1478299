/**
 * What the clients of the endurance sweep do. No habit leaves data behind, so the memory of the nodes has no reason to grow.
 *
 * @module
 */

/** Returns commands that use a name which no client has used before. Words are separated by spaces. */
type Lines = (name: string) => readonly string[];

export interface Habit {
  readonly name: string;
  readonly lines: Lines;
  /** The client connects for these commands, and leaves without a word. Otherwise it keeps its connection. */
  readonly leaves?: true;
  /** Number of repetitions after which a table with a stated limit is full. */
  readonly fillsAfter?: number;
  /** The commands are meant to get errors. */
  readonly fails?: true;
}

const stays = (name: string, lines: Lines, traits = {}): Habit => ({ name, lines, ...traits });
const leaves = (name: string, lines: Lines, traits = {}): Habit => ({ name, lines, leaves: true, ...traits });

const LARGE = 'x'.repeat(2500);
const DAY = 86_400;

export const READS: readonly Habit[] = [
  stays('reads of missing keys', n => [`GET ${n}`, `HGETALL ${n}`, `TTL ${n}`]),
  stays('reads of many keys', n => [`MGET counter ${n}`, `SCAN 0 MATCH ${n}`, 'DBSIZE']),
  stays('scripts that read', n => [`EVAL_RO return(redis.call('get',KEYS[1])) 1 ${n}`]),
];

/** These habits are safe if any of their commands is lost or runs late, because each write removes its own data or lets them expire. */
export const WRITES: readonly Habit[] = [
  stays('keys that expire', n => [`SET ${n} v PX 50`]),
  stays('reads between writes', n => [`GET ${n}`, `SET ${n} v PX 50`, `GET ${n}`, `DEL ${n}`]),
  stays('transactions', n => ['MULTI', `RPUSH ${n} a b`, `PEXPIRE ${n} 50`, 'EXEC']),
  stays('scripts that write', n => [`EVAL return(redis.call('set',KEYS[1],1,'px',50)) 1 ${n}`]),
  stays('large values', () => [`SET large ${LARGE}`]),
  stays('messages for nobody', n => [`PUBLISH ${n} hello`]),
];

export const VISITS: readonly Habit[] = [
  leaves('clients that name themselves', n => [
    `CLIENT SETNAME ${n}`,
    `CLIENT SETINFO LIB-NAME ${n}`,
    'GET k',
  ]),
  leaves('clients that leave within a transaction', n => ['WATCH counter', 'MULTI', `SET ${n} v`]),
  leaves('clients that leave while they write', n => [`SET ${n} v PX 50`, `GET ${n}`]),
  leaves('subscribers that leave', n => [`SUBSCRIBE ${n}`, `PSUBSCRIBE ${n}*`, `SSUBSCRIBE ${n}`]),
  leaves('blocked clients that leave', n => [`BLPOP ${n} ${n}:other 0`]),
  leaves('blocked movers that leave', n => [`BLMOVE ${n} ${n}:to LEFT RIGHT ${DAY}`]),
  leaves('readers of streams that leave', n => [`XREAD BLOCK 0 STREAMS ${n} $`]),
  leaves('caching clients that leave', n => ['HELLO 3', 'CLIENT TRACKING ON', `GET ${n}`]),
  leaves('clients with prefixes that leave', n => ['HELLO 3', `CLIENT TRACKING ON BCAST PREFIX ${n}`]),
  leaves('monitors that leave', () => ['MONITOR']),
  leaves('clients that quit', n => ['SELECT 3', `GET ${n}`, 'QUIT']),
];

/** These habits run without a fault, because their later commands clean up after the earlier ones. */
export const NEW_NAMES: readonly Habit[] = [
  stays('keys that are deleted before they expire', n => [
    `SET ${n} v EX ${DAY}`,
    `EXPIRE ${n} ${2 * DAY}`,
    `DEL ${n}`,
  ]),
  stays('keys that are renamed, copied and moved', n => [
    `SET ${n} v EX ${DAY}`,
    `RENAME ${n} ${n}:new`,
    `COPY ${n}:new ${n}`,
    `MOVE ${n} 2`,
    `GETDEL ${n}:new`,
    'SELECT 2',
    'FLUSHDB',
    'SELECT 0',
  ]),
  stays('collections that become empty', n => [
    `RPUSH ${n}:list a`,
    `LPOP ${n}:list`,
    `SADD ${n}:set a`,
    `SPOP ${n}:set`,
    `ZADD ${n}:sorted 1 a`,
    `ZPOPMIN ${n}:sorted`,
    `HSET ${n}:hash a 1`,
    `HDEL ${n}:hash a`,
  ]),
  stays('elements that pass through lasting collections', n => [
    `RPUSH list ${n}`,
    'LTRIM list -3 -1',
    `SADD set kept ${n}`,
    `SREM set ${n}`,
    `ZADD sorted 0 kept 1 ${n}`,
    `ZREM sorted ${n}`,
    `HSET hash kept 1 ${n} 1`,
    `HDEL hash ${n}`,
  ]),
  stays('fields that expire or are deleted', n => [
    `HSETEX ${n} PX 50 FIELDS 1 a 1`,
    `HSETEX ${n}:kept EX ${DAY} FIELDS 1 a 1`,
    `DEL ${n}:kept`,
    'HSET fields kept 1',
    `HSETEX fields EX ${DAY} FIELDS 1 ${n} 1`,
    `HDEL fields ${n}`,
  ]),
  stays('groups and consumers of a stream', n => [
    `XGROUP CREATE stream ${n} $ MKSTREAM`,
    `XADD stream MAXLEN 3 * ${n} 1`,
    `XREADGROUP GROUP ${n} ${n} STREAMS stream >`,
    `XGROUP DESTROY stream ${n}`,
  ]),
  stays('channels', n => [`SUBSCRIBE ${n}`, `UNSUBSCRIBE ${n}`, `PSUBSCRIBE ${n}*`, `PUNSUBSCRIBE ${n}*`]),
  stays('waits that time out', n => [`BLPOP ${n} 0.005`, `XREAD BLOCK 5 STREAMS ${n} $`]),
  stays('waits that are served', n => [`RPUSH ${n} a`, `BLPOP ${n} 1`]),
  stays('watched keys that are created', n => [`WATCH ${n}`, 'MULTI', `SET ${n} v`, `DEL ${n}`, 'EXEC']),
  stays('cached keys that change', n => [
    'HELLO 3',
    'CLIENT TRACKING ON',
    `GET ${n}`,
    `SET ${n} v`,
    `DEL ${n}`,
  ]),
  stays('cached keys that never change', n => [
    'HELLO 3',
    'CONFIG SET tracking-table-max-keys 20',
    'CLIENT TRACKING ON',
    `GET ${n}`,
  ]),
  stays('errors', n => [`${n} unknown`, `CLIENT ${n}`, `EVAL return(redis.error_reply(ARGV[1])) 0 ${n}`], {
    fails: true,
  }),
  stays('scripts', n => [`EVAL return('${n}') 0`], { fillsAfter: 1000 }),
  stays('scripts that only read', n => [`EVAL_RO return('${n}') 0`], { fillsAfter: 1000 }),
  stays('libraries', n => [
    `FUNCTION LOAD #!lua~name=${n}\nredis.register_function('${n}',function()return(1)end)`,
    `FCALL ${n} 0`,
    `FUNCTION DELETE ${n}`,
  ]),
  stays('sessions that are closed', () => [
    'RAFT.SESSION',
    'RAFT.ONCE $1 1 INCR once',
    'RAFT.SESSION CLOSE $1',
  ]),
  stays('sessions that stay open', () => ['RAFT.SESSION', 'RAFT.ONCE $1 1 INCR once'], {
    fillsAfter: 16_384,
  }),
];
