/**
 * Tests that a sequential test gets a race: a second copy of it comes between a read and its write.
 *
 * @module
 */
import { existsSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { programFile } from '../../helpers/packed-project.js';
import { inProject } from './project.js';

const CLIENT = `const redis = new (require('ioredis').Redis)(process.env.REDIS_URL).on('error', () => {});
const assert = require('node:assert'), { use } = require('./quota.js');
const counts = async () => assert.equal([await use(redis), await use(redis)].join(), '1,2');`;

/** The package, the rest of the test file, and the command. */
const RUNNERS = {
  node: [
    null,
    "const { test, after } = require('node:test'); test('counts', counts); after(close);",
    'a.test.js',
  ],
  vitest: [
    'vitest',
    "test('counts', counts); afterAll(close);",
    'node_modules/vitest/vitest.mjs run --globals',
  ],
  ava: [
    'ava',
    "const test = require('ava'); test('counts', async t => { await counts(); t.pass(); }); test.after.always(close);",
    'node_modules/ava/entrypoints/cli.mjs',
  ],
} as const;

const counting = (read: string, write: string): string => `const count = async redis => {
  const used = Number(await redis.${read}) + 1;
  await redis.${write};
  return used;
};`;

const STRING = counting("get('used')", "set('used', used)");
const HASH = counting("hgetall('ann').then(user => user.used ?? 0)", "hset('ann', { plan: 'free', used })");
const UNGUARDED = 'exports.use = count;';

const QUOTAS = [
  ['an unguarded count loses an update', 'node', STRING + UNGUARDED, ['lost-update']],
  [
    'a count behind a mutex is not accused, although its test fails when it runs twice',
    'node',
    `${STRING} let last = Promise.resolve(); exports.use = redis => (last = last.then(() => count(redis)));`,
    [],
  ],
  ['an unguarded count in a hash loses an update', 'node', HASH + UNGUARDED, ['lost-update']],
  ['Vitest runs the second request', 'vitest', STRING + UNGUARDED, ['lost-update']],
  ['AVA runs the second request', 'ava', STRING + UNGUARDED, ['lost-update']],
] as const;

for (const [name, runner, quota, kinds] of QUOTAS) {
  const [needed, tests, command] = RUNNERS[runner];
  const files = {
    'quota.js': quota,
    'a.test.js': `${CLIENT}\nconst close = () => redis.disconnect();\n${tests}`,
  };
  (needed === null || existsSync(programFile(needed)) ? test : test.skip)(name, () =>
    inProject(files, async project => {
      const { findings, coverage } = await project.try('--nodes 1 --faults order', `"$NODE" ${command}`);
      assert.equal(
        findings.map(({ kind }) => kind),
        kinds,
      );
      assert.equal([coverage?.orders.tried, coverage?.untestedRaces.length], [1, 1 - kinds.length]);
    }),
  );
}

test.run();
