/**
 * Tests that `raftkv try` repeats single tests inside each test runner. The same two files run in parallel workers of each runner.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { TryResult } from '../../../../tools/try/session/try-result.ts';
import { casesOf, inLongForm } from '../../../helpers/long-form.ts';
import { hasRunners, programFile } from '../../../helpers/packed-project.ts';
import { inProject } from './project.ts';

const test = suite('tests as units');
const PYTHON = '/usr/bin/python3';
const hasPython = (modules: string): boolean => spawnSync(PYTHON, ['-c', `import ${modules}`]).status === 0;

const LIBRARY = `exports.add = (redis, job) => redis.rpush('jobs', job);
exports.stock = redis => redis.get('stock');`;

/** Each load of a file leaves a character in `loads`. `before` and `after` run once for a file. */
function filesFor(ending: string, head: string): Readonly<Record<string, string>> {
  const file = (body: string): string => `${head}
const assert = require('node:assert/strict');
const { Redis } = require('ioredis');
const shop = require('../lib/shop.js');
require('node:fs').appendFileSync('loads', '.');
describe('shop', () => {
  let redis;
  before(async () => { redis = new Redis(process.env.REDIS_URL).on('error', () => {}); await redis.set('stock', 5); });
  after(() => redis.disconnect());
  ${body}
});`;
  return {
    'lib/shop.js': LIBRARY,
    [`test/jobs.test.${ending}`]: file(`
  beforeEach(() => redis.rpush('jobs', 'fixture'));
  it('adds a job', async () => { await shop.add(redis, 'a'); assert.equal(await redis.llen('jobs'), 2); });
  it('adds slowly', async () => { await new Promise(done => setTimeout(done, 1000)); await shop.add(redis, 'b'); await redis.llen('jobs'); });
  it('is broken', () => { throw new Error('on purpose'); });`),
    [`test/stock.test.${ending}`]: file(
      `it('reads the stock', async () => assert.equal(await shop.stock(redis), '5'));`,
    ),
  };
}

function check(result: TryResult, loads: string, expected: { sites: string[]; test: RegExp }): void {
  const { coverage, findings, suite: tests } = result;
  assert.ok(coverage && tests, JSON.stringify(result));
  assert.equal(coverage.sites.map(({ site, source }) => `${site} ${source}`).sort(), expected.sites);
  assert.equal(coverage.faults, { planned: 2, tried: 2, missed: 0 });
  const failures = findings.filter(({ status }) => status === 'fail' || status === 'undecided');
  assert.equal(
    failures.map(({ status, kind }) => `${status} ${kind}`),
    ['fail sent-twice'],
  );
  assert.match(failures[0]?.test ?? '', expected.test, 'the cheapest test gets the fault');
  assert.equal([tests.tests, tests.struck], [4, 2]);
  assert.match(
    JSON.stringify(tests.leftOut),
    /^\[\{"test":"[^"]*is.broken","reason":"fails without faults[^"]*on purpose"\}\]$/,
  );
  assert.ok(
    loads.length <= 4,
    `each file is loaded for the first run and for the search, but there were ${loads.length} loads`,
  );
}

const GLOBALS = 'const [before, after] = [beforeAll, afterAll];';
const NODE_TEST = filesFor('js', "const { describe, it, before, after, beforeEach } = require('node:test');");
const AVA = filesFor(
  'js',
  `const ava = require('ava').default, { before, after: { always: after }, beforeEach } = ava;
const it = (name, body) => ava('shop > ' + name, async t => { await body(); t.pass(); });
const describe = (_name, body) => body();`,
);

type Runner = readonly [
  name: string,
  isInstalled: boolean,
  files: Readonly<Record<string, string>>,
  command: string,
];

const RUNNERS: readonly Runner[] = [
  ['node:test', true, NODE_TEST, '"$NODE" --test --test-concurrency=2 test/*.js'],
  [
    'mocha',
    hasRunners(),
    filesFor('js', ''),
    `"$NODE" ${programFile('mocha/bin/mocha.js')} --parallel --jobs 2 --timeout 20000`,
  ],
  [
    'jest',
    hasRunners(),
    filesFor('js', GLOBALS),
    `"$NODE" ${programFile('jest/bin/jest.js')} --maxWorkers 2 --no-cache --transform {} --testTimeout 20000`,
  ],
  [
    'vitest',
    hasRunners(),
    filesFor('js', GLOBALS),
    `"$NODE" ${programFile('vitest/vitest.mjs')} run --globals --maxWorkers 2 --testTimeout 20000`,
  ],
  [
    'AVA',
    hasRunners(),
    AVA,
    `"$NODE" ${programFile('ava/entrypoints/cli.js')} --concurrency 2 --timeout 60s`,
  ],
];

for (const [name, isInstalled, files, command] of RUNNERS) {
  (isInstalled ? test : test.skip)(`${name} repeats the cheapest test of each site on its first data`, () =>
    inProject(files, async project => {
      const result = await project.try('--nodes 1 --faults reply', command);
      const sites = ['GET stock lib/shop.js:2', 'RPUSH jobs lib/shop.js:1'];
      check(result, project.read('loads'), { sites, test: /^test\/jobs.test.js > shop > adds a job$/ });
    }),
  );
}

const PYTEST = {
  'shop.py': `import redis
def add(store, job):
    try: store.rpush('jobs', job)
    except redis.ConnectionError: add(store, job)
def stock(store): return store.get('stock')`,
  'conftest.py': `import os, pytest, redis
open('loads', 'a').write('.')
@pytest.fixture(scope='module')
def store():
    client = redis.from_url(os.environ['REDIS_URL'])
    client.set('stock', 5)
    return client`,
  'test_jobs.py': `import time, pytest, shop
@pytest.fixture(autouse=True)
def first_job(store):
    store.delete('jobs')
    shop.add(store, 'fixture')
def test_adds_a_job(store):
    shop.add(store, 'a')
    assert store.llen('jobs') == 2
def test_adds_slowly(store):
    time.sleep(1)
    shop.add(store, 'b')
    store.llen('jobs')
def test_is_broken(): raise ValueError('on purpose')`,
  'test_stock.py': `import os, unittest, redis, shop
class Stock(unittest.TestCase):
    def setUp(self):
        self.store = redis.from_url(os.environ['REDIS_URL'])
        self.store.set('stock', 5)
        shop.add(self.store, 'fixture')
    def test_reads(self): self.assertEqual(shop.stock(self.store), b'5')`,
};

const PYTHON_RUNNERS = [
  ['pytest', 'pytest, redis', ''],
  ['pytest-xdist', 'xdist, redis', '-n 2'],
] as const;

for (const [name, modules, options] of casesOf(PYTHON_RUNNERS, 1)) {
  (hasPython(modules) ? test : test.skip)(
    `${name} repeats the cheapest test of each site, and spares fixtures`,
    () =>
      inProject(PYTEST, async project => {
        const result = await project.try('--nodes 1 --faults reply', `${PYTHON} -m pytest -q ${options}`);
        // With xdist, three processes load the file.
        const loads = project.read('loads').slice(options === '' ? 0 : 4);
        check(result, loads, {
          sites: ['GET stock shop.py:5', 'RPUSH jobs shop.py:3'],
          test: /^test_jobs.py > test_adds_a_job$/,
        });
      }),
  );
}

const THREADS = {
  'shop.py': `import threading
def read(store, key, done):
    store.get(key)
    done.set()
def read_later(store, done):
    def work():
        store.exists('stock')
        done.set()
    threading.Thread(target=work).start()`,
  'test_shop.py': `import os, threading, redis, shop
store = redis.from_url(os.environ['REDIS_URL'])
def test_own_thread():
    done = threading.Event()
    threading.Thread(target=lambda: shop.read(store, 'stock', done)).start()
    done.wait()
def test_thread_of_program():
    done = threading.Event()
    shop.read_later(store, done)
    done.wait()`,
};

inLongForm(hasPython('pytest, redis') ? test : test.skip)(
  'pytest: an error that ends a thread of the test was passed on, and one that ends a thread of the program is listed as a hang',
  () =>
    inProject(THREADS, async project => {
      const { failedSites, findings } = await project.try(
        '--nodes 1 --faults reply',
        `${PYTHON} -m pytest -q`,
      );
      assert.equal(
        failedSites.map(({ site, symptom }) => `${site} ${symptom}`),
        ['GET stock error'],
      );
      assert.equal(
        findings.map(({ rule, kind, site }) => `${rule} ${kind} ${site}`),
        ['test-failed hang EXISTS stock'],
      );
    }),
);

test.run();
