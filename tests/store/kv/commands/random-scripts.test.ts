/**
 * Tests that random commands from scripts give the same replies and leave the same data as in an installed redis-server.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { freePorts } from '../../../helpers/free-ports.ts';
import { testSeed } from '../../../helpers/test-seed.ts';
import { comparable } from '../comparable.ts';
import { FAMILY_NAMES, randomCommands } from '../random/random-commands.ts';
import { isRedisInstalled, RedisProcess } from '../redis-process.ts';
import { Replica } from '../replica.ts';

const PORT = await freePorts(10);
const COMMANDS = 60;

const SCRIPTS = [
  'return redis.call(unpack(ARGV))',
  'return redis.pcall(unpack(ARGV))',
  'redis.setresp(3) return redis.call(unpack(ARGV))',
  'local reply = redis.pcall(unpack(ARGV)) return {type(reply), type(reply) == "table" and (reply.err or reply.ok or #reply) or 0}',
];

if (isRedisInstalled(8)) {
  let redis: RedisProcess;
  test.before(async () => {
    redis = await RedisProcess.start(PORT, 8);
  });
  test.after(() => redis.stop());

  async function compare(seed: number): Promise<void> {
    for (const family of FAMILY_NAMES) {
      const replica = new Replica();
      await redis.call(['FLUSHALL']);
      for (const [i, words] of randomCommands(seed, COMMANDS, [family]).entries()) {
        // Redis 8.8 has further fields there, for commands that this store lacks.
        if (/^xinfo stream /.test(words.join(' '))) continue;
        const call = ['eval', SCRIPTS[i % SCRIPTS.length] ?? '', '0', ...words];
        const expected = comparable(words, await redis.call(call));
        assert.equal(comparable(words, replica.run(...call)), expected, `seed ${seed}: ${words.join(' ')}`);
      }
    }
  }

  test('commands in scripts answer as in Redis', () => compare(testSeed()));
} else {
  process.stdout.write('skipped: needs redis-server 8\n');
  test.skip('comparison with an installed redis-server 8: there is none', () => undefined);
}

test.run();
