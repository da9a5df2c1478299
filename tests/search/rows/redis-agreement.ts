/**
 * Sends random commands to an installed redis-server and to this store. If a reply differs, finds the shortest list of commands that shows
 * the difference.
 *
 * @module
 */

import { freePorts } from '../../helpers/free-ports.js';
import {
  answerOfReplica,
  type Disagreement,
  firstDisagreement,
  levelFor,
} from '../../store/kv/disagreement.js';
import { FAMILY_NAMES, randomCommands } from '../../store/kv/random/random-commands.js';
import { isRedisInstalled, RedisProcess } from '../../store/kv/redis-process.js';
import type { Words } from '../../store/kv/replica.js';
import { need } from '../search.js';

const COMMANDS = 2_000;

/** Removes smaller and smaller parts of the commands while the replies still differ. */
async function fewest(
  commands: readonly Words[],
  differs: (commands: readonly Words[]) => Promise<Disagreement | null>,
): Promise<readonly Words[]> {
  let left = commands;
  for (let part = commands.length >> 1; part >= 1; part >>= 1) {
    for (let at = 0; at < left.length; ) {
      const without = [...left.slice(0, at), ...left.slice(at + part)];
      const found = await differs(without);
      if (found === null) at += part;
      else left = without.slice(0, found.at + 1);
    }
  }
  return left;
}

/** In Redis, SORT gives a sorted set a hash table, which ZSCAN then reads in a random order. */
function withoutScansAfterSort(commands: readonly Words[]): readonly Words[] {
  const sortAt = commands.findIndex(([name = '']) => name.startsWith('sort'));
  return sortAt < 0 ? commands : commands.filter(([name], at) => at < sortAt || name !== 'zscan');
}

need(isRedisInstalled(), 'Redis 7');
const redis = await RedisProcess.start(await freePorts(1));

export async function run(seed: number): Promise<void> {
  const protocol = seed % 2 === 0 ? 2 : 3;
  // Half of the seeds draw from only one family.
  const only = FAMILY_NAMES[(seed >> 1) % (2 * FAMILY_NAMES.length)];
  const families = only === undefined ? FAMILY_NAMES : [only];
  const commands = withoutScansAfterSort(randomCommands(seed, COMMANDS, families));
  const differs = (some: readonly Words[]) =>
    firstDisagreement(redis, some, protocol, answerOfReplica(levelFor(families)));
  const found = await differs(commands);
  if (found === null) return;
  const needed = await fewest(commands.slice(0, found.at + 1), differs);
  const last = (await differs(needed)) ?? found;
  const lines = needed.map(words => words.map(word => JSON.stringify(word)).join(' '));
  throw new Error([`RESP${protocol}:`, ...lines, `redis: ${last.redis}`, `here:  ${last.here}`].join('\n'));
}
