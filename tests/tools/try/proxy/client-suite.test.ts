/**
 * Runs the own tests of a client library in front of a real Redis, with and without the gateway in between. Every test must end alike. The
 * library is redigo, because Debian installs its tests with it.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { chmodSync, existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { HANG_MS } from '../../../helpers/hang-limit.ts';
import { isRedisInstalled } from '../../../store/kv/redis-process.ts';
import { freePort } from './redis-setup.ts';

const GO_LIBRARIES = '/usr/share/gocode';
const REDIGO = 'github.com/gomodule/redigo/redis';
/** Tests of the whole library. Fewer would pass if the server did not start. */
const MIN_TESTS = 60;

const test = suite('tests of a client library');
const hasGo = spawnSync('go', ['version']).status === 0;
const isInstalled = isRedisInstalled() && hasGo && existsSync(join(GO_LIBRARIES, 'src', REDIGO));
const folder = mkdtempSync(join(tmpdir(), 'raftkv-redigo-'));
test.after(() => rmSync(folder, { recursive: true, force: true }));

/** Returns the name and the result of each test, in order. */
async function resultsWith(program: string, server: string): Promise<readonly string[]> {
  const { stdout, stderr } = spawnSync(
    program,
    ['-test.v', '-redis-server', server, '-redis-port', String(await freePort())],
    { cwd: folder, encoding: 'utf8', timeout: HANG_MS },
  );
  const results = [...stdout.matchAll(/^ *--- (\w+: \S+)/gm)].map(([, result = '']) => result);
  assert.ok(results.length > MIN_TESTS, stdout + stderr);
  return results;
}

if (isInstalled) {
  test('redigo: the same results with and without the gateway', async () => {
    const program = join(folder, 'redigo.test');
    const env = {
      ...process.env,
      GO111MODULE: 'off',
      GOPATH: GO_LIBRARIES,
      GOFLAGS: '',
      GOCACHE: process.env.GOCACHE ?? join(tmpdir(), 'raftkv-go-build'),
    };
    const built = spawnSync('go', ['test', '-c', '-o', program, REDIGO], { env, encoding: 'utf8' });
    assert.is(built.status, 0, built.stderr);
    const gateway = join(folder, 'redis-server');
    const words = [process.execPath, join(import.meta.dirname, 'server-behind-gateway.ts')];
    writeFileSync(gateway, `#!/bin/sh\nexec ${words.map(word => `'${word}'`).join(' ')} "$@"\n`);
    chmodSync(gateway, 0o755);
    const expected = await resultsWith(program, 'redis-server');
    assert.equal(await resultsWith(program, gateway), expected);
  });
} else {
  test.skip('go, redigo or redis-server is not installed', () => undefined);
}
test.run();
