/**
 * Tests that `raftkv try` names the line of each call, for each client library and for loaders other than that of Node.js.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { shippedFile } from '../../../src/base/config/load-config.ts';
import { inLongForm } from '../../helpers/long-form.ts';
import { hasRunners, programFile } from '../../helpers/packed-project.ts';
import { tryResult } from '../../helpers/try-result.ts';

const test = suite('source lines');
const folder = realpathSync(mkdtempSync(join(tmpdir(), 'raftkv-test-')));
symlinkSync(shippedFile('node_modules'), join(folder, 'node_modules'));
test.after(() => rmSync(folder, { recursive: true }));

const PYTHON = '/usr/bin/python3';
const hasRedisPy = spawnSync(PYTHON, ['-c', 'import redis.asyncio']).status === 0;

/** Returns each call site with its line. No call of these programs can get the fault, so they run only once. */
async function sitesOf(
  runner: readonly string[],
  name: string,
  lines: readonly string[],
): Promise<readonly string[]> {
  const file = join(folder, name);
  writeFileSync(file, lines.join('\n'));
  const flags = ['--nodes', '1', '--faults', 'noscript'];
  const { coverage, output } = await tryResult({ program: [...runner, file], flags });
  assert.ok(coverage, output);
  return coverage.sites.map(({ site, source }) => `${site} ${source?.replace(file, '')}`);
}

test('ioredis with automatic pipelines and node-redis, in an ES module', async () => {
  const sites = await sitesOf([process.execPath], 'both.mjs', [
    "import { Redis } from 'ioredis'; import { createClient } from 'redis';",
    'const one = new Redis(process.env.REDIS_URL, { enableAutoPipelining: true });',
    "await one.set('a', 1);",
    'const two = await createClient({ url: process.env.REDIS_URL }).connect();',
    "await two.multi().incr('b').exec();",
    'process.exit(0);',
  ]);
  assert.equal(sites, ['SET a :3', 'MULTI INCR b … :5']);
});

test('a call that no line of the program has led to gets the line of its library', async () => {
  const library = join(folder, 'app/node_modules/limiter');
  mkdirSync(library, { recursive: true });
  const lines = [
    "const redis = new (require('ioredis'))(process.env.REDIS_URL).on('error', () => {});",
    "redis.once('ready', () => redis.lpush('jobs', 'a').then(() => redis.disconnect()));",
  ];
  writeFileSync(join(library, 'index.js'), lines.join('\n'));
  writeFileSync(join(folder, 'app/main.cjs'), "require('limiter');");
  const { findings } = await tryResult({
    program: [process.execPath, join(folder, 'app/main.cjs')],
    flags: ['--nodes', '1', '--faults', 'reply', '--runs', '1'],
  });
  const { source, libraryLine } = findings[0]?.calls[0] ?? {};
  assert.equal([source, libraryLine], [undefined, 'limiter/index.js:2']);
});

for (const [name, isInstalled, library] of [
  ['node-redis, which queues a transaction or a pipeline at once', true, 'redis'],
  ['node-redis 6.3, which queues their calls one by one', hasRunners(), 'redis-6.3'],
] as const)
  (isInstalled ? test : test.skip)(name, async () => {
    const sites = await sitesOf([process.execPath], 'batches.mjs', [
      `import library from ${JSON.stringify(programFile(`${library}/dist/index.js`))};`,
      'const redis = await library.createClient({ url: process.env.REDIS_URL }).connect();',
      "await redis.multi().incr('a').exec();",
      "await redis.multi().incr('b').execAsPipeline();",
      'process.exit(0);',
    ]);
    assert.equal(sites, ['MULTI INCR a … :3', 'INCR b :4']);
  });

inLongForm(hasRunners() ? test : test.skip)('a test in Jest, which loads modules itself', async () => {
  const jest = [
    process.execPath,
    programFile('jest/bin/jest.js'),
    '--config',
    JSON.stringify({ rootDir: folder, transform: {} }),
  ];
  const sites = await sitesOf(jest, 'one.test.js', [
    "test('set', async () => {",
    "  const redis = new (require('ioredis'))(process.env.REDIS_URL);",
    "  await redis.set('a', 1);",
    '  redis.disconnect();',
    '}, 100000);',
  ]);
  assert.equal(sites, ['SET a :3']);
});

(hasRedisPy ? test : test.skip)('redis-py with a transaction, and with a call in another task', async () => {
  const sites = await sitesOf([PYTHON], 'tasks.py', [
    'import asyncio, os, redis, redis.asyncio',
    "redis.from_url(os.environ['REDIS_URL']).pipeline().set('a', 1).execute()",
    'async def main():',
    "    await asyncio.gather(redis.asyncio.from_url(os.environ['REDIS_URL']).get('b'))",
    'asyncio.run(main())',
  ]);
  assert.equal(sites, ['MULTI SET a … :2', 'GET b :4']);
});

test.run();
