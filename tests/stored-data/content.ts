/**
 * The writes that made the stored directories, and the replies that they must still give. A release has written each directory, so a change
 * here needs new archives.
 *
 * @module
 */
import { fileURLToPath } from 'node:url';

export const HOSTS = ['127.0.0.1', '127.0.0.2', '127.0.0.3'];
/** Up to this format level, hosts kept their nodes outside the log. Their data need a migration. */
export const LAST_MERGING_LEVEL = 8;
/** The first part ends in a snapshot, and the second one stays in the log of every node. */
export const PARTS = ['snapshot', 'tail'];

export const archiveOf = (kind: 'one-host' | 'three-hosts', level: number): string =>
  fileURLToPath(new URL(`../../tests/stored-data/${kind}-${level}.tar.gz`, import.meta.url));

interface Stored {
  readonly write: readonly string[];
  readonly read: readonly string[];
  readonly reply: unknown;
}

const row = (write: string, read: string, reply: unknown): Stored => ({
  write: write.split(' '),
  read: read.split(' '),
  reply,
});

/** The memory limit stops this script after its write. From level 6 on, the store undoes that write. */
const STOPPED_SCRIPT = "redis.call('set', KEYS[1], 'kept') return #string.rep('x', 2^28)";

export function contentOf(level: number, part: string): readonly Stored[] {
  const strings = Array.from({ length: 30 }, (_, at) =>
    row(`SET ${part}:${at} value-${at}`, `GET ${part}:${at}`, `value-${at}`),
  );
  const first = [
    ...strings,
    row(`INCRBY ${part}:count 7`, `GET ${part}:count`, '7'),
    row(`RPUSH ${part}:list a b c`, `LRANGE ${part}:list 0 -1`, ['a', 'b', 'c']),
    row(`HSET ${part}:hash field 1`, `HGETALL ${part}:hash`, ['field', '1']),
    row(`SADD ${part}:set member`, `SMEMBERS ${part}:set`, ['member']),
    row(`SET ${part}:ttl lasting EX 2000000000`, `GET ${part}:ttl`, 'lasting'),
  ];
  if (level === 1) return first;
  return [
    ...first,
    row(`ZADD ${part}:zset 2.5 b 1 a`, `ZRANGE ${part}:zset 0 -1 WITHSCORES`, ['a', '1', 'b', '2.5']),
    row(`XADD ${part}:stream 1-1 field 1`, `XRANGE ${part}:stream - +`, [['1-1', ['field', '1']]]),
    {
      write: ['EVAL', STOPPED_SCRIPT, '1', `${part}:stopped`],
      read: ['GET', `${part}:stopped`],
      reply: level < 6 ? 'kept' : null,
    },
  ];
}

export const wholeContentOf = (level: number): readonly Stored[] =>
  PARTS.flatMap(part => contentOf(level, part));
