/**
 * Tests that a sequential test gets a race: a second copy of it comes between a read and its write.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { casesOf } from '../../../helpers/long-form.ts';
import { programFile } from '../../../helpers/packed-project.ts';
import { inProject } from './project.ts';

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
    "const test = require('ava').default; test('counts', async t => { await counts(); t.pass(); }); test.after.always(close);",
    'node_modules/ava/entrypoints/cli.js',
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
  [
    'XX does not guard a count',
    'node',
    counting("get('used')", "set('used', used, ...(used > 1 ? ['XX', 'KEEPTTL'] : []))") + UNGUARDED,
    ['lost-update'],
  ],
  ['an unguarded count in a hash loses an update', 'node', HASH + UNGUARDED, ['lost-update']],
  ['Vitest runs the second request', 'vitest', STRING + UNGUARDED, ['lost-update']],
  ['AVA runs the second request', 'ava', STRING + UNGUARDED, ['lost-update']],
] as const;

for (const [name, runner, quota, kinds] of casesOf(QUOTAS, 2)) {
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

const ONCE = `const redis = new (require('ioredis').Redis)(process.env.REDIS_URL).on('error', () => {});
it('uses', done => void require('./quota.js').use(redis).then(() => done()));
after(() => redis.disconnect());`;
const FLAG = "exports.use = async redis => (await redis.get('seen')) ?? redis.set('seen', 1);";

for (const [name, quota, kinds] of [
  ['a count that a test with a callback uses once loses an update', STRING + UNGUARDED, ['lost-update']],
  ['a flag that three requests set loses nothing', FLAG, []],
] as const)
  (existsSync(programFile('mocha')) ? test : test.skip)(name, () =>
    inProject({ 'quota.js': quota, 'a.test.js': ONCE }, async project => {
      const command = `"$NODE" ${programFile('mocha/bin/mocha.js')} a.test.js`;
      const { findings, coverage } = await project.try('--nodes 1 --faults order', command);
      assert.equal(
        [findings.map(({ kind }) => kind), coverage?.orders],
        [kinds, { planned: 1, tried: 1, missed: 0 }],
      );
    }),
  );

test('a read and a write that two lines of a test start are no race of the program', () => {
  const files = {
    'quota.js': "exports.read = redis => redis.get('used'); exports.write = redis => redis.set('used', 1);",
    'a.test.js': `${CLIENT}
const quota = require('./quota.js'), { test, after } = require('node:test');
after(() => redis.disconnect());
test('stores', async () => {
  await quota.write(redis);
  await quota.read(redis);
  await quota.write(redis);
});`,
  };
  return inProject(files, async project => {
    const { coverage } = await project.try('--nodes 1 --faults order,reply --runs 1', '"$NODE" a.test.js');
    assert.equal([coverage?.orders.planned, coverage?.untestedRaces], [0, []]);
  });
});

const PYTHON = '/usr/bin/python3';
const hasPytest = spawnSync(PYTHON, ['-c', 'import pytest, redis']).status === 0;
const tally = (guard: string): string => `import contextlib, os, pickle, threading, uuid, redis
class Tally:
    def __init__(self):
        self.redis, self.key, self.guard = redis.from_url(os.environ['REDIS_URL']), uuid.uuid4().hex, ${guard}
    def add(self, word, *, count=1):
        with self.guard:
            old = self.redis.hget(self.key, word)
            self.redis.hset(self.key, word, pickle.dumps((pickle.loads(old) if old else 0) + count))
`;

const GUARDS = [
  [
    'pytest repeats the call of the test, which has its random key',
    'contextlib.nullcontext()',
    ['lost-update'],
  ],
  ['a call behind a lock of threading is not accused', 'threading.Lock()', []],
] as const;

for (const [name, guard, kinds] of casesOf(GUARDS, 1))
  (hasPytest ? test : test.skip)(name, () => {
    const tests = "from tally import Tally\ndef test_add():\n    Tally().add('a', count=2)\n";
    return inProject({ 'tally.py': tally(guard), 'test_tally.py': tests }, async project => {
      const { findings, coverage } = await project.try('--nodes 1 --faults order', `${PYTHON} -m pytest`);
      assert.equal([findings.map(({ kind }) => kind), coverage?.orders.tried], [kinds, 1]);
    });
  });

test.run();
