/**
 * Tests that repeats share a process only in the runners and plug-ins that the adapters know.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { inLongForm } from '../../../helpers/long-form.ts';
import { inProject } from './project.ts';

const PYTHON = '/usr/bin/python3';
const hasPytest = spawnSync(PYTHON, ['-c', 'import pytest, redis']).status === 0;

/** Each run of the test notes its process. Returns whether two runs had the same. */
async function sharesProcess(files: Readonly<Record<string, string>>, command: string): Promise<boolean> {
  let pids: readonly string[] = [];
  await inProject(files, async project => {
    const { coverage, suite } = await project.try('--nodes 1 --faults reply --runs 2', command);
    assert.equal([coverage?.faults, suite?.leftOut], [{ planned: 2, tried: 2, missed: 0 }, []]);
    pids = project.read('pids').trim().split(' ');
  });
  return new Set(pids).size < pids.length;
}

test('a newer version of a runner gets a new process for each repeat', async () => {
  const files = {
    'shop.js': "exports.read = async redis => { await redis.get('a');\nawait redis.get('b'); };",
    'shop.test.js': `const { test, after } = require('node:test');
const redis = new (require('ioredis'))(process.env.REDIS_URL).on('error', () => {});
after(() => redis.disconnect());
test('reads', () => { require('node:fs').appendFileSync('pids', process.pid + ' '); return require('./shop.js').read(redis); });`,
    'newer.js': "Object.defineProperty(process.versions, 'node', { value: '99.0.0' });",
  };
  // The version must be in place before the hook loads.
  const newer = `sh -c 'NODE_OPTIONS="--require ./newer.js $NODE_OPTIONS" "$NODE" shop.test.js'`;
  assert.equal(
    [await sharesProcess(files, '"$NODE" shop.test.js'), await sharesProcess(files, newer)],
    [true, false],
  );
});

inLongForm(hasPytest ? test : test.skip)(
  'an unknown plug-in of pytest gets a new process for each repeat',
  async () => {
    const files = {
      'shop.py': "def read(store):\n    store.get('a')\n    store.get('b')",
      'test_shop.py': `import os, redis, shop
def test_reads():
    open('pids', 'a').write(f'{os.getpid()} ')
    shop.read(redis.from_url(os.environ['REDIS_URL']))`,
      'own_timer.py': `import pytest
@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_protocol(item):
    yield`,
    };
    const shares = (options: string) => sharesProcess(files, `${PYTHON} -m pytest -q ${options}`);
    assert.equal([await shares(''), await shares('-p own_timer')], [true, false]);
  },
);

test.run();
