/**
 * Tests that the copies of `raftkv try --target` outlive its process, and that a private server does not.
 *
 * @module
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connect } from '../../../../src/base/client/index.ts';
import { readCopyFile } from '../../../../tools/try/proxy/shared/copy-file.ts';
import { HANG_MS } from '../../../helpers/hang-limit.ts';
import { RAFTKV } from '../../../helpers/serve.ts';
import { tryOut } from '../../../helpers/try-out.ts';
import { isRedisInstalled, RedisProcess } from '../../../store/kv/redis-process.ts';
import { keepCopiesApart } from './copies-folder.ts';
import { freePort } from './redis-setup.ts';

const test = suite('try ends early');
const withRedis = isRedisInstalled() ? test : test.skip;
keepCopiesApart(test);

const copyFiles = (): readonly string[] => {
  const folder = process.env.RAFTKV_COPIES_DIR ?? '';
  return readdirSync(folder).map(name => join(folder, name));
};

async function until(what: string, isMet: () => boolean | Promise<boolean>): Promise<void> {
  for (const endMs = Date.now() + HANG_MS; !(await isMet()); await new Promise(go => setTimeout(go, 20))) {
    assert.ok(Date.now() < endMs, what);
  }
}

/** Runs `try` with a program that sends the commands and then waits as long as `try` lives. Kills `try` when `isTime` says so. */
async function killTry(flags: readonly string[], commands: string, isTime: () => boolean): Promise<void> {
  const program = `redis-cli() { command redis-cli -p $REDIS_PORT "$@"; }; ${commands}; while kill -0 $PPID; do sleep 0.1; done`;
  const words = [RAFTKV, 'try', '--port', String(await freePort()), ...flags, '--', 'bash', '-c', program];
  const child = spawn(process.execPath, words, { stdio: 'ignore' });
  const exited = once(child, 'exit');
  try {
    await until('the moment for the kill', isTime);
  } finally {
    child.kill('SIGKILL');
    await exited;
  }
}

const hasFingerprints = (keys: number) => (): boolean =>
  copyFiles().some(path => {
    if (!readFileSync(path, 'latin1').includes('\n')) return false;
    const { ledger } = readCopyFile(path);
    return ledger.entries().filter(({ left }) => left !== null).length === keys;
  });

withRedis(
  'after kill -9, restore-keys and the next start restore what nobody has changed since',
  async () => {
    const port = await freePort();
    await using redis = await RedisProcess.start(port);
    const target = ['--target', `redis://127.0.0.1:${port}`];
    const restoreKeys = (...words: readonly string[]) =>
      spawnSync(process.execPath, [RAFTKV, 'restore-keys', ...words], { encoding: 'utf8' });
    const values = (): Promise<unknown> => redis.call(['mget', 'a', 'b', 'new']);
    await redis.call(['mset', 'a', 'old', 'b', 'old']);
    await killTry(target, 'redis-cli mset a test b test new test', hasFingerprints(3));
    await redis.call(['set', 'b', 'later']);
    const [file = ''] = copyFiles();
    const careful = restoreKeys(file);
    assert.match(careful.stdout, /restored 2 keys.*\n.*another client also wrote there: "b"\n.*--force/);
    assert.is(careful.status, 1);
    assert.equal(await values(), ['old', 'later', null]);
    assert.is(restoreKeys('--force', file).status, 0);
    assert.equal(await values(), ['old', 'old', null]);

    await killTry(target, 'redis-cli del a', hasFingerprints(1));
    const { stderr } = tryOut(
      ...target,
      '--runs',
      '1',
      '--faults',
      'delay',
      '--',
      'sh',
      '-c',
      'redis-cli -p $REDIS_PORT get a',
    );
    assert.match(
      stderr,
      /restored 1 key .*database 0 has 2 keys; keys that the program writes are copied and restored/s,
    );
    assert.equal(await values(), ['old', 'old', null]);
    assert.equal(copyFiles(), []);
  },
);

withRedis('after kill -9, the private server and its folder go away', async () => {
  const note = join(process.env.RAFTKV_COPIES_DIR ?? '', 'server');
  const ask = `{ redis-cli config get dir; redis-cli config get port; } >${note}.new; mv ${note}.new ${note}`;
  await killTry(['--spawn', 'redis-server'], ask, () => existsSync(note));
  const [, folder = '', , port] = readFileSync(note, 'utf8').split('\n');
  assert.match(folder, /raftkv-redis-/);
  const isGone = (): Promise<boolean> =>
    connect({ host: '127.0.0.1', port: Number(port), timeoutMs: 1000 }).then(
      connection => Boolean(connection.close()),
      () => true,
    );
  await until('the end of the server', isGone);
  await until('the removal of the folder', async () => !existsSync(folder));
});

withRedis('startRedis says what the server has, and restores it without a call of stop', async () => {
  const port = await freePort();
  await using redis = await RedisProcess.start(port);
  await redis.call(['mset', 'a', 'old', 'b', 'old']);
  const program = `require('raftkv-tui/test').startRedis({ target: 'redis://127.0.0.1:${port}' }).then(server => server.execute('put a new'))`;
  const cwd = new URL('../../../../', import.meta.url);
  const { stderr } = spawnSync(process.execPath, ['-e', program], { cwd, encoding: 'utf8' });
  assert.is(stderr, 'raftkv: database 0 has 2 keys; keys that the program writes are copied and restored\n');
  assert.is(await redis.call(['get', 'a']), 'old');
});

test.run();
