/**
 * Tests when `raftkv try` gives a test a new process, and which waits of a suite it leaves out.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { TryResult } from '../../../../tools/try/session/try-result.ts';
import { casesOf, inLongForm } from '../../../helpers/long-form.ts';
import { inProject } from './project.ts';

const test = suite('processes and waits of a suite');
const REPLIES = '--nodes 1 --faults reply';
const COMMAND = '"$NODE" shop.test.js';
const PYTHON = '/usr/bin/python3';
const hasPytest = spawnSync(PYTHON, ['-c', 'import pytest, redis']).status === 0;

const projectWith = (tests: string): Readonly<Record<string, string>> => ({
  'shop.js': `exports.read = async redis => {\n${[...'abcd'].map(key => `await redis.get('${key}');\n`).join('')}};`,
  'shop.test.js': `const assert = require('node:assert/strict');
const { once } = require('node:events');
const { test, after } = require('node:test');
const { setTimeout: sleep } = require('node:timers/promises');
const shop = require('./shop.js');
const note = text => require('node:fs').appendFileSync('notes', text);
const clients = [];
const connect = () => clients[clients.push(new (require('ioredis'))(process.env.REDIS_URL).on('error', () => {})) - 1];
const redis = connect();
after(() => clients.forEach(client => client.disconnect()));
${tests}`,
});

function assertAllTried({ verdict, coverage, suite: about }: TryResult, planned: number): void {
  assert.equal(
    [verdict, coverage?.faults, about?.leftOut],
    ['pass', { planned, tried: planned, missed: 0 }, []],
  );
}

test('a test that leaves its clients open gets a new process before they pile up', () => {
  const tests = `test('reads', async () => {
  note(clients.length + '\\n');
  await Promise.all(Array.from({ length: 16 }, () => once(connect(), 'ready')));
  await shop.read(redis);
});`;
  return inProject(projectWith(tests), async project => {
    assertAllTried(await project.try(`${REPLIES} --runs 4`, COMMAND), 4);
    assert.ok(Math.max(...project.read('notes').split('\n').map(Number)) < 60, project.read('notes'));
  });
});

test('no run begins in a process in which fake timers keep the client from reconnecting', () => {
  const tests = `let isClosed = false;
const closed = once(redis, 'close').then(() => { isClosed = true; throw new Error('closed'); });
closed.catch(() => {});
test('reads', async () => {
  note(isClosed ? 'x' : '.');
  if (redis.status !== 'ready' && !isClosed) await once(redis, 'ready');
  globalThis.setTimeout = () => {};
  await Promise.race([closed, shop.read(redis)]);
});`;
  return inProject(projectWith(tests), async project => {
    const result = await project.try(`${REPLIES} --runs 4`, COMMAND);
    // The client never reconnects, so each struck call gets neither a reply nor an error.
    assertAllTried(result, 4);
    assert.equal(
      result.findings.map(({ status, kind, calls }) => `${status} ${kind} ${calls[0]?.command}`).sort(),
      [...'abcd'].map(key => `risk hang GET ${key}`),
    );
    assert.match(project.read('notes'), /^\.+$/);
  });
});

const AFTER_SLOW_TEST = `let isPrepared = false;
test('prepares', async () => { note('p'); await sleep(1100); isPrepared = true; });`;

test('a slow test does not run again for a later one that does not need it', () =>
  inProject(projectWith(`${AFTER_SLOW_TEST}\ntest('reads', () => shop.read(redis));`), async project => {
    assertAllTried(await project.try(`${REPLIES} --runs 4`, COMMAND), 4);
    assert.is(project.read('notes'), 'p');
  }));

const NEEDS = [
  ['fails', 'assert.ok(isPrepared); await shop.read(redis);'],
  ['makes fewer calls', 'if (isPrepared) await shop.read(redis);'],
] as const;

for (const [how, body] of casesOf(NEEDS, 1))
  test(`a slow test runs again for a later one that ${how} without it`, () =>
    inProject(projectWith(`${AFTER_SLOW_TEST}\ntest('reads', async () => { ${body} });`), async project => {
      assertAllTried(await project.try(`${REPLIES} --runs 4`, COMMAND), 4);
    }));

inLongForm(test)('the timeout of a whole file in node:test does not end the repeats of its tests', () => {
  const files = {
    ...projectWith(
      "test('reads', { timeout: 60000 }, async () => { await sleep(100); await shop.read(redis); });",
    ),
    'node_modules/tool/run.js': `require('node:test').run({ files: ['shop.test.js'], timeout: 50 })
  .on('test:fail', () => { process.exitCode = 1; }).resume();`,
  };
  return inProject(files, async project => {
    assertAllTried(await project.try(`${REPLIES} --runs 4`, '"$NODE" node_modules/tool/run.js'), 4);
  });
});

inLongForm(test)('random combinations wait until each test has had its faults', () => {
  const files = projectWith(
    "test('reads', () => shop.read(redis)); test('counts', () => shop.count(redis));",
  );
  const library = `${files['shop.js']}\nexports.count = redis => redis.llen('jobs');`;
  return inProject({ ...files, 'shop.js': library }, async project => {
    assertAllTried(await project.try(`${REPLIES} --runs 5`, COMMAND), 5);
  });
});

/** The test notes `s` if it has slept, and `-` otherwise. */
const pytestWith = (before: string, after: string): Readonly<Record<string, string>> => ({
  'shop.py': `def read(store):
    store.get('a')
    store.get('b')`,
  'test_shop.py': `import os, time, redis, shop
store = redis.from_url(os.environ['REDIS_URL'])
def test_reads():
    ${before}
    began = time.monotonic()
    time.sleep(0.8)
    has_slept = time.monotonic() - began >= 0.8
    open('notes', 'a').write('s' if has_slept else '-')
    ${after}`,
});

const PAUSES = [
  ['skips the pauses of a test', 'pass', 'shop.read(store)', /^s.*-/],
  [
    'can still name and pickle time.sleep, as a job queue does',
    "import pickle; assert time.sleep.__name__ == 'sleep' and pickle.loads(pickle.dumps(time.sleep)) is time.sleep",
    'shop.read(store)',
    /^s.*-/,
  ],
  [
    'keeps the pauses of a test that fails without them',
    'pass',
    'assert has_slept; shop.read(store)',
    /ssss$/,
  ],
  [
    'keeps the pauses of a test that makes fewer calls without them',
    'pass',
    'has_slept and shop.read(store)',
    /ssss$/,
  ],
  ['keeps the pauses after a call of the program', 'shop.read(store)', 'pass', /^s+$/],
  ['keeps the pauses while a key has a TTL', "store.set('a', 1, ex=600)", 'shop.read(store)', /^s+$/],
] as const;

for (const [name, before, after, notes] of casesOf(PAUSES, 1))
  (hasPytest ? test : test.skip)(`pytest ${name}`, () =>
    inProject(pytestWith(before, after), async project => {
      assertAllTried(await project.try(`${REPLIES} --runs 2`, `${PYTHON} -m pytest -q`), 2);
      assert.match(project.read('notes'), notes);
    }),
  );

test.run();
