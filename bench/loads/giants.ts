/**
 * Requests that are a million times as large as those of other clients.
 *
 * @module
 */
import type { ClientConnection } from '../../src/base/client/index.ts';

type Words = readonly string[];

export interface Giant {
  readonly name: string;
  readonly clients: number;
  /** Commands that a client repeats, one after the other. */
  readonly commands: (client: number) => readonly Words[];
  /** Whether the client sends all commands at once. */
  readonly isPipeline?: boolean;
}

const ELEMENTS_AT_ONCE = 1000;
const LARGE_VALUE = 'v'.repeat(8 * 1024 * 1024 - 1024);
const LARGE_VALUE_CLIENTS = 20;
const ENDLESS_SCRIPTS = 5;
const PIPELINE_COMMANDS = 10_000;
const WORDS = Array.from({ length: 100_000 }, (_, number) => `word:${number}`);
const PAIRS = WORDS.flatMap(word => [word, 'value']);

const alone = (name: string, ...commands: readonly Words[]): Giant => ({
  name,
  clients: 1,
  commands: () => commands,
});

/** For a command that consumes its operand. The operand is copied before each call, and copying is also measured by itself. */
const onCopy = (name: string, source: string, command: Words): Giant =>
  alone(name, ['COPY', source, 'copy', 'REPLACE'], command);

export const GIANTS: readonly Giant[] = [
  { name: 'nothing', clients: 0, commands: () => [] },
  {
    name: `SET of 8 MiB by ${LARGE_VALUE_CLIENTS} clients`,
    clients: LARGE_VALUE_CLIENTS,
    commands: client => [['SET', `large:${client}`, LARGE_VALUE]],
  },
  { name: 'GET of 8 MiB by 4 clients', clients: 4, commands: client => [['GET', `large:${client}`]] },
  alone('COPY of a hash', ['COPY', 'hash', 'copy', 'REPLACE']),
  alone('COPY of a list', ['COPY', 'list', 'copy', 'REPLACE']),
  onCopy('DEL', 'set', ['DEL', 'copy']),
  alone('HGETALL', ['HGETALL', 'hash']),
  alone('LRANGE', ['LRANGE', 'list', '0', '-1']),
  alone('SMEMBERS', ['SMEMBERS', 'set']),
  alone('ZRANGE', ['ZRANGE', 'zset', '0', '-1', 'WITHSCORES']),
  alone('SORT', ['SORT', 'list', 'ALPHA', 'LIMIT', '0', '10']),
  alone('SORT … STORE', ['SORT', 'list', 'ALPHA', 'STORE', 'copy']),
  alone('SORT … BY', ['SORT_RO', 'list', 'BY', 'key:*', 'GET', 'key:*', 'LIMIT', '0', '10']),
  alone(
    'a transaction',
    ['MULTI'],
    ['SUNIONSTORE', 'copy', 'set', 'other-set'],
    ['SORT', 'list', 'ALPHA', 'STORE', 'copy'],
    ['EXEC'],
  ),
  alone('SINTERCARD', ['SINTERCARD', '2', 'set', 'other-set']),
  alone('SUNIONSTORE', ['SUNIONSTORE', 'copy', 'set', 'other-set']),
  alone('ZUNIONSTORE of one', ['ZUNIONSTORE', 'copy', '1', 'zset']),
  alone('ZUNIONSTORE of two', ['ZUNIONSTORE', 'copy', '2', 'zset', 'zset']),
  alone('ZRANGESTORE', ['ZRANGESTORE', 'copy', 'zset', '0', '-1']),
  onCopy('ZREMRANGEBYRANK', 'zset', ['ZREMRANGEBYRANK', 'copy', '10', '-1']),
  onCopy('LTRIM', 'list', ['LTRIM', 'copy', '500000', '500010']),
  onCopy('LREM', 'list', ['LREM', 'copy', '0', 'item:500000']),
  onCopy('LINSERT', 'list', ['LINSERT', 'copy', 'BEFORE', 'item:500000', 'x']),
  onCopy('SPOP', 'set', ['SPOP', 'copy', '900000']),
  onCopy('LMPOP', 'list', ['LMPOP', '1', 'copy', 'LEFT', 'COUNT', '500000']),
  onCopy('ZMPOP', 'zset', ['ZMPOP', '1', 'copy', 'MIN', 'COUNT', '500000']),
  alone('SDIFFSTORE', ['SDIFFSTORE', 'copy', 'set', 'other-set']),
  alone('ZINTERSTORE', ['ZINTERSTORE', 'copy', '2', 'zset', 'set']),
  alone('ZDIFFSTORE', ['ZDIFFSTORE', 'copy', '2', 'zset', 'other-set']),
  alone('GEOSEARCHSTORE', [
    ...['GEOSEARCHSTORE', 'copy', 'places', 'FROMLONLAT', '0', '0', 'BYRADIUS', '9000', 'km'],
  ]),
  alone('SRANDMEMBER', ['SRANDMEMBER', 'set', '-100000']),
  alone('HRANDFIELD', ['HRANDFIELD', 'hash', '90000', 'WITHVALUES']),
  alone('ZRANDMEMBER', ['ZRANDMEMBER', 'zset', '90000', 'WITHSCORES']),
  alone('MSET', ['MSET', ...PAIRS]),
  alone('MSETNX', ['DEL', ...WORDS], ['MSETNX', ...PAIRS]),
  alone('MGET', ['MGET', ...WORDS]),
  alone('EXISTS', ['EXISTS', ...WORDS]),
  alone('UNLINK', ['MSET', ...PAIRS], ['UNLINK', ...WORDS]),
  alone('SADD', ['DEL', 'copy'], ['SADD', 'copy', ...WORDS]),
  alone('HSET', ['DEL', 'copy'], ['HSET', 'copy', ...PAIRS]),
  alone('ZADD', ['DEL', 'copy'], ['ZADD', 'copy', ...WORDS.flatMap((word, score) => [String(score), word])]),
  alone('HMGET', ['HMGET', 'hash', ...WORDS]),
  alone('HSETEX', ['DEL', 'copy'], ['HSETEX', 'copy', 'EX', '100', 'FIELDS', String(WORDS.length), ...PAIRS]),
  alone(
    'HEXPIRE',
    ['HSET', 'copy', ...PAIRS],
    ['HEXPIRE', 'copy', '100', 'FIELDS', String(WORDS.length), ...WORDS],
  ),
  alone('XADD', ['DEL', 'copy'], ['XADD', 'copy', '*', ...PAIRS]),
  alone('FLUSHDB', ['SELECT', '1'], ['MSET', ...PAIRS], ['FLUSHDB']),
  alone('BITOP', ['BITOP', 'XOR', 'copy', 'text', 'other-text']),
  alone('DUMP of a string', ['DUMP', 'text']),
  alone('XINFO', ['XINFO', 'STREAM', 'stream', 'FULL', 'COUNT', '0']),
  alone('a script that reads', ['EVAL', "return #redis.call('SMEMBERS', KEYS[1])", '1', 'set']),
  {
    name: 'a pipeline',
    clients: 1,
    commands: () => WORDS.slice(0, PIPELINE_COMMANDS).map(word => ['SET', word, 'value']),
    isPipeline: true,
  },
  {
    name: 'keys that expire together',
    clients: 1,
    commands: () => WORDS.slice(0, PIPELINE_COMMANDS).map(word => ['SET', word, 'value', 'PX', '200']),
    isPipeline: true,
  },
  alone('DUMP', ['DUMP', 'hash']),
  alone('XRANGE', ['XRANGE', 'stream', '-', '+']),
  alone('LPOS', ['LPOS', 'list', 'none']),
  alone('KEYS', ['KEYS', '*']),
  {
    name: `endless scripts by ${ENDLESS_SCRIPTS} clients`,
    clients: ENDLESS_SCRIPTS,
    commands: () => [['EVAL', 'while true do end', '0']],
  },
];

/** Creates the collections that the large requests use, with `size` elements each. */
export async function makeCollections(client: ClientConnection, size: number): Promise<void> {
  for (const key of ['text', 'other-text']) await client.command(['SET', key, LARGE_VALUE]);
  for (let first = 0; first < size; first += ELEMENTS_AT_ONCE) {
    const numbers = Array.from({ length: Math.min(ELEMENTS_AT_ONCE, size - first) }, (_, at) => first + at);
    const sent = [
      client.command(['HSET', 'hash', ...numbers.flatMap(number => [`field:${number}`, `value:${number}`])]),
      client.command(['RPUSH', 'list', ...numbers.map(number => `item:${number}`)]),
      client.command(['SADD', 'set', ...numbers.map(number => `member:${number}`)]),
      client.command(['SADD', 'other-set', ...numbers.map(number => `member:${2 * number}`)]),
      client.command(['ZADD', 'zset', ...numbers.flatMap(number => [String(number), `member:${number}`])]),
      client.command(['MSET', ...numbers.flatMap(number => [`key:${number}`, ''])]),
      client.command([
        ...['GEOADD', 'places'],
        ...numbers.flatMap(number => [
          String((number % 340) - 170),
          String((number % 160) - 80),
          `m${number}`,
        ]),
      ]),
      ...numbers
        .filter(number => number % 10 === 0)
        .map(number => client.command(['XADD', 'stream', '*', 'field', `value:${number}`])),
    ];
    await Promise.all(sent);
  }
}
