/**
 * Tests that a test library which reports no tests still makes a suite.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { inProject } from './project.ts';

const COUNTER = "exports.count = redis => redis.incr('views').catch(() => {});";
const BODY = `async () => {
  const redis = new Redis(process.env.REDIS_URL).on('error', () => {});
  await count(redis);
  assert.equal(await redis.get('views').finally(() => redis.disconnect()), '1');
}`;
const IMPORTS =
  "import { Redis } from 'ioredis'; import 'uvu/assert'; import assert from 'node:assert'; import { count } from './views.cjs';";

const FILES = {
  'views.cjs': COUNTER,
  'suite.mjs': `${IMPORTS} import { test } from 'uvu';\ntest('counts', ${BODY});\ntest.run();`,
  'plain.mjs': `${IMPORTS}\nawait (${BODY})();`,
  'refusal.chaos': 'clients error READONLY of next incr',
};

test('a skipped count is an observation under uvu as an ES module, and a proof in a program that only imports its assertions', () =>
  inProject(FILES, async project => {
    const rulesOf = async (file: string): Promise<readonly string[]> => {
      const { findings } = await project.try('--nodes 1 --script refusal.chaos --quiet', `"$NODE" ${file}`);
      return findings.map(({ rule }) => rule);
    };
    assert.equal(
      [await rulesOf('suite.mjs'), await rulesOf('plain.mjs')],
      [['test-failed'], ['program-failed']],
    );
  }));

test.run();
