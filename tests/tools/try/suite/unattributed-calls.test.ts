/**
 * Tests that the calls which no test of a suite can repeat get their faults with the whole command.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { casesOf } from '../../../helpers/long-form.ts';
import { inProject } from './project.ts';

const CLIENT = `const redis = new (require('ioredis').Redis)(process.env.REDIS_URL).on('error', () => {});
const shop = require('./shop.js');`;

const suiteOf = (title: string, call: string): string => `${CLIENT}
const { test, after } = require('node:test');
after(() => redis.disconnect());
test('counts', async () => { await shop.count(redis); });
test(${title}, async () => { await shop.${call}(redis); });`;

const SHOP = `exports.count = redis => redis.llen('jobs');
exports.mail = redis => redis.lpush('mails', 'order 1');`;

const COMMANDS = {
  'a script after the tests': ["'counts again'", 'count', "sh -c 'node a.test.js && node send.js'"],
  'a test with a random name': ['String(Math.random())', 'mail', 'node a.test.js'],
} as const;

for (const [name, [title, call, command]] of casesOf(Object.entries(COMMANDS), 1)) {
  test(`the calls of ${name} get faults`, () =>
    inProject(
      {
        'shop.js': SHOP,
        'a.test.js': suiteOf(title, call),
        'send.js': `${CLIENT} shop.mail(redis).then(() => redis.disconnect());`,
      },
      async project => {
        const { findings, coverage } = await project.try('--nodes 1 --faults reply --runs 3 --bail', command);
        assert.equal(
          findings.map(({ kind, calls }) => [kind, calls[0]?.source]),
          [['sent-twice', 'shop.js:2']],
        );
        assert.is(coverage?.calls.struck, coverage && Object.values(coverage.calls).reduce((a, b) => a + b));
      },
    ));
}

test('a suite that passes only without the hook gets its faults with the whole command', () => {
  const files = {
    'shop.js': "exports.add = redis => redis.rpush('jobs', 'a');",
    'shop.test.js': `const redis = new (require('ioredis'))(process.env.REDIS_URL).on('error', () => {});
require('node:test')('adds', () => require('./shop.js').add(redis).finally(() => redis.disconnect()));
process.on('exit', () => { if (/hook/.test(process.env.NODE_OPTIONS)) process.exitCode = 1; });`,
  };
  return inProject(files, async project => {
    const { suite, findings } = await project.try(
      '--nodes 1 --faults reply --runs 1',
      '"$NODE" shop.test.js',
    );
    assert.equal([suite, findings[0]?.kind], [null, 'sent-twice']);
  });
});

test.run();
