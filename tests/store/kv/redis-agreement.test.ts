/**
 * Tests that the replies at format level 14 equal those of Redis 7 wherever both should agree. They are compared with recorded replies and, if a redis-server
 * is installed, with its own replies.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { freePorts } from '../../helpers/free-ports.ts';
import { triesOf } from '../../helpers/long-form.ts';
import { AGREED_COMMANDS } from './agreed-commands.ts';
import { type Comparable, comparable } from './comparable.ts';
import { firstDisagreement, levelFor, REDIS_7_LEVEL } from './disagreement.ts';
import { FAMILY_NAMES, type FamilyName, randomCommands } from './random/random-commands.ts';
import { readRecording, record } from './recorded-replies.ts';
import { isRedisInstalled, RedisProcess } from './redis-process.ts';
import { Replica, type Words } from './replica.ts';

const PORT = await freePorts(10);
const RANDOM_COMMANDS = triesOf(10_000);
const RANDOM_COMMANDS_OF_FAMILY = triesOf(3_000);
const RANDOM_SEED = 20_240_229;

function expectReplies(commands: readonly Words[], expected: readonly Comparable[]): void {
  assert.is(expected.length, commands.length, 'replies recorded for other commands');
  const replica = new Replica(undefined, REDIS_7_LEVEL);
  for (const [i, words] of commands.entries()) {
    const reply = comparable(words, replica.run(...words));
    // The gateway rejects an unknown command before any format level counts.
    if (words.join() !== 'nosuchcommand') assert.equal(reply, expected[i], words.join(' '));
  }
}

for (const [topic, commands] of Object.entries(AGREED_COMMANDS)) {
  test(`${topic}: as Redis 7 was recorded`, () => {
    expectReplies(commands, readRecording()[topic] ?? []);
  });
}

if (isRedisInstalled()) {
  let redis: RedisProcess;
  test.before(async () => {
    redis = await RedisProcess.start(PORT);
  });
  test.after(() => redis.stop());

  test('the recording is what the installed redis-server answers', async () => {
    const startMs = performance.now();
    const live = await record(redis);
    const passedSeconds = Math.ceil((performance.now() - startMs) / 1000) + 1;
    const recorded = readRecording();
    assert.equal(Object.keys(live), Object.keys(recorded));
    for (const [topic, commands] of Object.entries(AGREED_COMMANDS)) {
      for (const [at, words] of commands.entries()) {
        const [now, then, line] = [live[topic]?.[at], recorded[topic]?.[at], words.join(' ')];
        // The clock of the real Redis runs while it answers.
        const isTime = /^(ttl|object idletime) /i.test(line) && typeof then === 'number' && then >= 0;
        if (isTime && typeof now === 'number') assert.ok(Math.abs(now - then) <= passedSeconds, line);
        else assert.equal(now, then, line);
      }
    }
  });

  const expectAgreement = async (count: number, families: readonly FamilyName[]) => {
    const commands = randomCommands(RANDOM_SEED, count, families);
    for (const protocol of [2, 3] as const) {
      const found = await firstDisagreement(redis, commands, protocol, levelFor(families));
      assert.is(
        found,
        null,
        found === null ? '' : `${found.command}\nredis: ${found.redis}\nhere:  ${found.here}`,
      );
    }
  };

  for (const family of FAMILY_NAMES) {
    test(`random commands about ${family}: every byte as the installed redis-server answers`, () =>
      expectAgreement(RANDOM_COMMANDS_OF_FAMILY, [family]));
  }

  test('random commands of all families: every byte as the installed redis-server answers', () =>
    expectAgreement(RANDOM_COMMANDS, FAMILY_NAMES));

  test('one reply that is wrong in its last digit is found', async () => {
    const commands = randomCommands(RANDOM_SEED, 2000, ['sorted sets']);
    const replica = new Replica(undefined, REDIS_7_LEVEL);
    const planted = commands.findLastIndex(([name]) => name === 'zcard');
    let at = 0;
    const found = await firstDisagreement(redis, commands, 3, REDIS_7_LEVEL, words => {
      const reply = replica.run(...words);
      return at++ === planted && typeof reply === 'number' ? reply + 1 : reply;
    });
    assert.is(found?.at, planted);
  });
} else {
  test.skip('comparison with an installed redis-server 7: there is none', () => undefined);
}

test.run();
