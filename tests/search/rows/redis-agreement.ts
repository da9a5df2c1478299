/**
 * Sends random commands to an installed redis-server and to this store. If a reply differs, finds the shortest list of commands that shows
 * the difference.
 *
 * @module
 */

import { freePorts } from '../../helpers/free-ports.ts';
import {
  type Disagreement,
  differsFromRedis7,
  firstDisagreement,
  levelFor,
  REDIS_7_LEVEL,
} from '../../store/kv/disagreement.ts';
import { FAMILY_NAMES, randomCommands } from '../../store/kv/random/random-commands.ts';
import { isRedisInstalled, RedisProcess } from '../../store/kv/redis-process.ts';
import type { Words } from '../../store/kv/replica.ts';
import { need } from '../search.ts';

const COMMANDS = 2_000;

/** Removes smaller and smaller parts of the commands while the replies still differ. */
async function fewest(
  commands: readonly Words[],
  differs: (commands: readonly Words[]) => Promise<Disagreement | null>,
): Promise<readonly Words[]> {
  let left = commands;
  for (let part = commands.length >> 1; part >= 1; part >>= 1) {
    for (let at = 0; at < left.length;) {
      const without = [...left.slice(0, at), ...left.slice(at + part)];
      const found = await differs(without);
      if (found === null) at += part;
      else left = without.slice(0, found.at + 1);
    }
  }
  return left;
}

/** Replaces a command whose result in Redis would be arbitrary, or make later results arbitrary, on the data of another family. */
function forMixedData(words: Words): readonly Words[] {
  const [name = '', key = '', ...rest] = words;
  // SORT changes the encoding of a sorted set, and so the results of ZSCAN, of lexical ranges and of a score of -0.
  if (name.startsWith('sort'))
    return [
      ['copy', key, 'to sort'],
      // Parsing a score resets `errno`. Otherwise SORT of Redis 7.0 reports the overflow of an earlier command.
      ['zadd', 'no key', 'xx', '0', 'member'],
      [name, 'to sort', ...rest],
      ['del', 'to sort'],
    ];
  // Redis caches the count of a single key in its string.
  if (name === 'pfcount') return [[...words, key]];
  // These commands convert any score to a position. C does not define that conversion for a negative or infinite score.
  const locatesMember = /^geo(pos|hash|dist|radiusbymember)/.test(name) || rest.includes('frommember');
  // Equal scores have equal distances, among which COUNT picks at will.
  const picksAmongTies = name.startsWith('geo') && rest.includes('count');
  return locatesMember || picksAmongTies ? [] : [words];
}

need(isRedisInstalled(), 'Redis 7');
const redis = await RedisProcess.start(await freePorts(1));

export async function run(seed: number): Promise<void> {
  const protocol = seed % 2 === 0 ? 2 : 3;
  // Half of the seeds draw from only one family.
  const only = FAMILY_NAMES[(seed >> 1) % (2 * FAMILY_NAMES.length)];
  const commands =
    only === undefined
      ? randomCommands(seed, COMMANDS)
          .filter(words => !differsFromRedis7(words))
          .flatMap(forMixedData)
      : randomCommands(seed, COMMANDS, [only]);
  const level = only === undefined ? REDIS_7_LEVEL : levelFor([only]);
  const differs = (some: readonly Words[]) => firstDisagreement(redis, some, protocol, level);
  const found = await differs(commands);
  if (found === null) return;
  const needed = await fewest(commands.slice(0, found.at + 1), differs);
  const last = (await differs(needed)) ?? found;
  const lines = needed.map(words => words.map(word => JSON.stringify(word)).join(' '));
  throw new Error([`RESP${protocol}:`, ...lines, `redis: ${last.redis}`, `here:  ${last.here}`].join('\n'));
}
