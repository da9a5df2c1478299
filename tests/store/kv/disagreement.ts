/**
 * Finds commands for which this store and a real Redis give different replies.
 *
 * @module
 */
import { type Protocol, ReplyWriter } from '../../../src/cluster/gateway/resp/writer.ts';
import { NEWEST_LEVEL } from '../../../src/store/kv/level.ts';
import type { Reply } from '../../../src/store/kv/replies/reply.ts';
import { comparable } from './comparable.ts';
import { parseReply, type RedisProcess } from './redis-process.ts';
import { Replica, type Words } from './replica.ts';

export interface Disagreement {
  /** Index of the command with the different reply. */
  readonly at: number;
  readonly command: string;
  readonly redis: string;
  readonly here: string;
}

/** Number of commands after which a replica restarts from its own snapshot. */
const RESTART_EVERY = 150;

/**
 * Compares the replies byte by byte, except for the order of unordered items. Both stores start empty. Returns null if there is no
 * difference.
 */
export async function firstDisagreement(
  redis: RedisProcess,
  commands: readonly Words[],
  protocol: Protocol,
  level = NEWEST_LEVEL,
  answer: (words: Words) => Reply = answerOfReplica(level),
): Promise<Disagreement | null> {
  await redis.callRaw(['HELLO', String(protocol)]);
  await redis.callRaw(['SELECT', '0']);
  await redis.callRaw(['FLUSHALL']);
  const expected = await Promise.all(commands.map(words => redis.callRaw(words)));
  const writer = new ReplyWriter(() => undefined);
  writer.protocol = protocol;
  writer.level = () => level;
  for (const [at, words] of commands.entries()) {
    writer.write(answer(words));
    const [here, there] = [writer.take(), expected[at] ?? ''];
    if (here === there || isSame(words, here, there)) continue;
    return { at, command: JSON.stringify(words), redis: JSON.stringify(there), here: JSON.stringify(here) };
  }
  return null;
}

/** The last format level whose numbers and texts are those of Redis 7.0. */
export const REDIS_7_LEVEL = 14;

/**
 * Returns the level at which this store agrees with Redis 7.0 about these families. From level 3 on, XINFO contains more fields, and
 * BITCOUNT and BITPOS of missing keys report errors in their arguments.
 */
export const levelFor = (families: readonly string[]): number =>
  families.some(family => ['streams', 'bits'].includes(family)) ? 2 : REDIS_7_LEVEL;

/** Whether the command can show such a difference at `REDIS_7_LEVEL`. */
export const differsFromRedis7 = (words: Words): boolean =>
  /^(bitcount|bitpos|xinfo|xsetid|xgroup createconsumer) /.test(words.join(' '));

function answerOfReplica(level: number): (words: Words) => Reply {
  const replica = new Replica(undefined, level);
  let count = 0;
  return words => {
    if (++count % RESTART_EVERY === 0) replica.restart();
    return replica.run(...words);
  };
}

/** Only an odd multiple of 1/128 lies exactly between two numbers with six places. */
function withEvenRounding(text: string, word: string): string {
  const value = Number(word);
  if (Math.abs((value * 128) % 2) !== 1) return text;
  const truncated = value.toFixed(7).slice(0, -1);
  return /[02468]$/.test(truncated) ? text.replace(value.toFixed(6), truncated) : text;
}

function isSame(words: Words, here: string, there: string): boolean {
  // A replica runs the command like a transaction, without blocking. Redis then returns another null than after a timeout.
  if (/^b(lmove|rpoplpush)$/i.test(words[0] ?? '') && here === '$-1\r\n' && there === '*-1\r\n') return true;
  // Redis rounds an exact half to an even digit, and this store rounds it up. A script can store the text, so a fix would need a format level.
  if (here.startsWith('-ERR invalid longitude')) return words.reduce(withEvenRounding, here) === there;
  const [a, b] = [here, there].map(text => JSON.stringify(comparable(words, parseReply(text))));
  return a === b;
}
