/**
 * Tests that an error which has reached a test is not taken for a hang, a failed check or a lost script.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { shellCommand } from '../../../../src/base/text/shell.ts';
import { SourceLines } from '../../../../tools/try/source-lines.ts';
import { inLongForm } from '../../../helpers/long-form.ts';
import { programFile } from '../../../helpers/packed-project.ts';
import { freePort } from '../proxy/redis-setup.ts';
import { inProject } from './project.ts';

const PYTHON = '/usr/bin/python3';
const withPytest = spawnSync(PYTHON, ['-c', 'import pytest, redis']).status === 0 ? test : test.skip;

async function kindsOf(files: Readonly<Record<string, string>>, flags: string, command: string) {
  let kinds: readonly string[] = [];
  await inProject(files, async project => {
    const { findings, failedSites } = await project.try(`--nodes 1 ${flags}`, command);
    kinds = [
      ...findings.flatMap(({ rule, kind }) => (rule === 'harmless' ? [] : kind)),
      ...failedSites.flatMap(({ symptom }) => (symptom === 'error' ? 'error-passed-on' : [])),
    ];
  });
  return kinds;
}

const pytestOf = (library: string): Readonly<Record<string, string>> => ({
  'shop.py': `import os, redis\nclient = redis.from_url(os.environ['REDIS_URL'])\n${library}`,
  'test_shop.py': `import shop\ndef test_price():\n    assert shop.price()\n`,
});

inLongForm(withPytest)(
  'a pipeline of redis-py loads its script with its next use, and a plain EVALSHA never does',
  async () => {
    const pipeline = `script = client.register_script('return 7')
def price():
    pipe = client.pipeline()
    script(client=pipe)
    return pipe.execute()`;
    const plain = "sha = client.script_load('return 7')\ndef price():\n    return client.evalsha(sha, 0)";
    const retries =
      "client = redis.from_url(os.environ['REDIS_URL'], retry_on_error=[redis.ConnectionError], retry=redis.retry.Retry(redis.backoff.NoBackoff(), 3))\n";
    const kindsWith = (library: string) =>
      kindsOf(pytestOf(retries + library), '--faults noscript --runs 1', `${PYTHON} -m pytest -q`);
    assert.equal(await Promise.all([pipeline, plain].map(kindsWith)), [
      ['error-passed-on'],
      ['never-reloaded'],
    ]);
  },
);

inLongForm(withPytest)('an error of Python may hold that of its call in a list', async () => {
  const library = (held: string): string => `class NoQuorum(Exception):
    def __init__(self, errors): self.errors = ${held}
    def __str__(self): return 'no quorum'
def price():
    errors = []
    try: return client.get('price') is None
    except redis.RedisError as error: errors.append(error)
    raise NoQuorum(errors=errors)`;
  const kindsWith = (held: string) =>
    kindsOf(pytestOf(library(held)), '--faults reply --runs 1', `${PYTHON} -m pytest -q`);
  assert.equal(await Promise.all(['errors', '[]'].map(kindsWith)), [
    ['error-passed-on'],
    ['error-swallowed'],
  ]);
});

withPytest(
  'an error that a test of pytest catches has been passed on, and one that the program catches has not',
  async () => {
    const kindsWith = (library: string) =>
      kindsOf(
        {
          ...pytestOf(library),
          'test_shop.py': `import shop
def test_price():
    try: price = shop.price()
    except Exception: price = 0
    assert price is None`,
        },
        '--faults reply --runs 1',
        `${PYTHON} -m pytest -q`,
      );
    const passesOn = "def price():\n    return client.get('price')";
    const hides = "def price():\n    try: return client.get('price')\n    except redis.RedisError: return 0";
    assert.equal(await Promise.all([passesOn, hides].map(kindsWith)), [
      ['error-passed-on'],
      ['error-swallowed'],
    ]);
  },
);

inLongForm(withPytest)(
  'a program that looks for its script only at its start never loads it again',
  async () => {
    const library = `client = redis.from_url(os.environ['REDIS_URL'], retry_on_error=[redis.ConnectionError], retry=redis.retry.Retry(redis.backoff.NoBackoff(), 3))
sha = client.script_load('return 7')
assert client.script_exists(sha)
print(client.evalsha(sha, 0))`;
    assert.equal(await kindsOf(pytestOf(library), '--faults noscript --runs 1', `${PYTHON} shop.py`), [
      'never-reloaded',
    ]);
  },
);

withPytest(
  'pytest as a whole command notes a call only if the errors of calls explain all failed tests',
  async () => {
    const closed = `redis://127.0.0.1:${await freePort()}`;
    const failedWith = async (library: string, more = {}) => {
      const sources = new SourceLines();
      const variables = Object.entries(sources.preloadedIn({ REDIS_URL: closed }));
      const words = ['env', ...variables.map(pair => pair.join('=')), PYTHON, '-m', 'pytest', '-q'];
      await inProject({ ...pytestOf(library), ...more }, async project =>
        assert.match(await project.shell(shellCommand(words)), ' failed'),
      );
      const { hookReport } = sources.annotate([]);
      sources.close();
      return hookReport?.failedWith?.words;
    };
    assert.equal(await failedWith("def price():\n    return client.get('price')"), ['GET', 'price']);
    const later = { 'test_total.py': 'def test_total():\n    assert 1 == 2' };
    assert.is(await failedWith("def price():\n    return client.get('price')", later), undefined);
    const hides = "def price():\n    try: return client.get('price')\n    except redis.RedisError: pass";
    assert.is(await failedWith(hides), undefined);
  },
);

(existsSync(programFile('jest')) ? test : test.skip)(
  'a test that waits on after an uncaught error of its call has not hung',
  async () => {
    const files = {
      'shop.js':
        "exports.price = (redis, done) => redis.get('price').then(done, error => setTimeout(() => { throw error; }));",
      'shop.test.js': `const redis = new (require('ioredis'))(process.env.REDIS_URL, { maxRetriesPerRequest: 0 }).on('error', () => {});
afterAll(() => redis.disconnect());
test('reads', () => new Promise(done => require('./shop.js').price(redis, done)), 1500);`,
    };
    const jest = `"$NODE" ${programFile('jest/bin/jest.js')}`;
    assert.equal(await kindsOf(files, '--faults reply --runs 1', jest), ['error-passed-on']);
  },
);

test.run();
