/**
 * Tests that an unhandled rejection is the program's crash only if the program has dropped the promise.
 *
 * @module
 */

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { casesOf, inLongForm } from '../../../helpers/long-form.ts';
import { hasRunners } from '../../../helpers/packed-project.ts';
import { inProject } from './project.ts';

const withRunners = hasRunners() ? test : test.skip;

/** Each row has a name, a function of the program, and what a test does with it. No test waits for the call. */
const FORMS = [
  ['drops', 'exports.drops = redis => {\n  redis.set("drops", 1);\n};', 'shop.drops(redis)'],
  [
    'timer',
    'exports.timer = redis => void setTimeout(async () => redis.set("timer", 1));',
    'shop.timer(redis)',
  ],
  [
    'keeps',
    'exports.keeps = async redis => {\n  exports.last = redis.set("keeps", 1);\n};',
    'await shop.keeps(redis)',
  ],
  [
    'catches',
    'exports.catches = redis => {\n  redis.set("catches", 1).catch(() => {});\n};',
    'shop.catches(redis)',
  ],
  ['returns', 'exports.returns = redis =>\n  redis.set("returns", 1);', 'shop.returns(redis)'],
  [
    'awaits',
    'exports.awaits = async redis => {\n  await redis.set("awaits", 1);\n};',
    'shop.awaits(redis).then(String)',
  ],
] as const;

const HEAD = `const assert = require('node:assert');
const { test, after } = require('node:test'), shop = require('./shop.js');
const redis = new (require('ioredis'))(process.env.REDIS_URL, { maxRetriesPerRequest: 0 }).on('error', () => {});
after(() => redis.disconnect());
const pause = () => new Promise(done => setTimeout(done, 5));
// PING settles after the earlier calls, and adds no handler to their promises.
const callsSettled = () => pause().then(() => redis.ping()).then(pause, pause);`;

async function crashesWith(prelude: string, count: number = FORMS.length): Promise<readonly string[]> {
  const forms = FORMS.slice(0, count);
  const library = `${forms.map(([, code]) => code).join('\n')}\n${prelude}`;
  const tests = `${HEAD}
${forms.map(([name, , call]) => `test('${name}', async () => { ${call}; await callsSettled(); });`).join('\n')}`;
  let lines: readonly string[] = [];
  await inProject({ 'shop.js': library, 'shop.test.js': tests }, async project => {
    const { findings, coverage } = await project.try(
      `--nodes 1 --faults reply --runs ${count}`,
      '"$NODE" shop.test.js',
    );
    assert.equal(coverage?.faults, { planned: count, tried: count, missed: 0 });
    lines = findings.flatMap(({ kind, status, aim }) =>
      kind === 'process-died' ? `${status} ${aim?.source}` : [],
    );
  });
  return lines;
}

withRunners(
  'the line that drops the promise of a call is a crash, and a promise that a test may have dropped is only listed',
  async () => {
    assert.equal(await crashesWith(''), [
      'fail shop.js:2',
      'fail shop.js:4',
      'fail shop.js:6',
      'risk shop.js:12',
    ]);
  },
);

inLongForm(withRunners)(
  'the helper of a compiled async function is not the line that drops its promise',
  () => {
    const library = `function __awaiter(body) {
  return new Promise((resolve, reject) => {
    const steps = body(), step = value => { const next = steps.next(value); next.done ? resolve() : Promise.resolve(next.value).then(step, reject); };
    step();
  });
}
exports.save = redis => __awaiter(function* () {
  yield null;
  ['a'].map(key => __awaiter(function* () { yield redis.set(key, 1); }));
});`;
    const tests = `${HEAD}\ntest('saves', async () => { await shop.save(redis); await callsSettled(); });`;
    return inProject({ 'shop.js': library, 'shop.test.js': tests }, async project => {
      const { findings } = await project.try('--nodes 1 --faults reply --runs 1', '"$NODE" shop.test.js');
      assert.equal(
        findings.flatMap(({ kind, aim }) => (kind === 'process-died' ? aim?.source : [])),
        ['shop.js:9'],
      );
    });
  },
);

withRunners('a program that handles all rejections does not crash', async () => {
  assert.equal(await crashesWith("process.on('unhandledRejection', () => {});", 2), []);
});

const CHECKS = [
  ['a helper that throws', "require('./test/helper.js').check(err)"],
  ['a helper that throws, and a comment', "require('./test/helper.js').check(err) /* may throw error */"],
  ['assert.ifError', 'assert.ifError(err)'],
  ['throw', 'if (err) throw err'],
] as const;

for (const [name, check] of casesOf(CHECKS, 2))
  withRunners(
    `a callback of a test that rejects a promise of the program with ${name} shows no crash`,
    () => {
      const files = {
        'shop.js': "exports.save = (redis, done) => {\n  redis.set('a', 1).then(() => done(), done);\n};",
        'test/helper.js': 'exports.check = err => { if (err) throw err; };',
        'shop.test.js': `${HEAD}\ntest('saves', (t, done) => shop.save(redis, err => { ${check}; done(); }));`,
      };
      return inProject(files, async project => {
        const { findings } = await project.try('--nodes 1 --faults reply --runs 1', '"$NODE" shop.test.js');
        assert.equal(
          findings.filter(({ kind }) => kind === 'process-died'),
          [],
        );
      });
    },
  );

test.run();
