/**
 * Tests that the replies at the newest format level equal those of Redis 8.8. The replies are compared with recorded ones and, if
 * redis-server 8 is installed, with its own replies byte by byte.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { freePorts } from '../../helpers/free-ports.ts';
import { AGREED_COMMANDS } from './agreed-commands.ts';
import { comparable } from './comparable.ts';
import { firstDisagreement } from './disagreement.ts';
import { laterCommands } from './random/later-commands.ts';
import { FAMILY_NAMES, randomCommands } from './random/random-commands.ts';
import { RECORDED_COMMANDS, readRecording } from './recorded-replies.ts';
import { isRedisInstalled, RedisProcess } from './redis-process.ts';
import { Replica } from './replica.ts';

const test = suite('the replies of Redis 8.8');
const PORT = await freePorts(10);
const SEEDS = [1, 2, 3, 4, 5];
const COUNT = 1500;
/** Number of commands after which a replica restarts from its own snapshot. */
const RESTART_EVERY = 50;

for (const [family, commands] of Object.entries(RECORDED_COMMANDS[8])) {
  test(`${family}: as Redis 8.8 was recorded`, () => {
    const expected = readRecording(8)[family] ?? [];
    assert.is(expected.length, commands.length, 'replies recorded for other commands');
    const replica = new Replica();
    for (const [at, words] of commands.entries()) {
      if (at % RESTART_EVERY === 0) replica.restart();
      assert.equal(comparable(words, replica.run(...words)), expected[at], words.join(' '));
    }
  });
}

(isRedisInstalled(8) ? test : test.skip)('as the installed redis-server 8 answers', async () => {
  await using redis = await RedisProcess.start(PORT, 8);
  for (const seed of SEEDS) {
    for (const [family, commands] of Object.entries(laterCommands(seed, COUNT))) {
      for (const protocol of [2, 3] as const)
        assert.is(await firstDisagreement(redis, commands, protocol), null, family);
    }
  }
});

/** The manual lists these differences. `SCRIPT DEBUG` fails only in a pipeline. */
const DIFFERENT = /^(object idletime|function dump|script debug|xinfo stream) /i;

(isRedisInstalled(8) ? test : test.skip)(
  'the commands of Redis 7.0 answer as redis-server 8 does',
  async () => {
    await using redis = await RedisProcess.start(PORT, 8);
    const random = FAMILY_NAMES.map(family => randomCommands(SEEDS[0] ?? 0, COUNT, [family]));
    for (const commands of [...Object.values(AGREED_COMMANDS), ...random]) {
      const compared = commands.filter(words => !DIFFERENT.test(`${words.join(' ')} `));
      for (const protocol of [2, 3] as const) {
        for (const store of ['FUNCTION', 'SCRIPT']) await redis.call([store, 'FLUSH']);
        assert.equal(await firstDisagreement(redis, compared, protocol), null);
      }
    }
  },
);

test.run();
