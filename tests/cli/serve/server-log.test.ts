/** @module Lets a process crash while its log file still waits for lines. */
import { spawnSync } from 'node:child_process';
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';

const test = suite('server log');

const PROGRAM = `
  import { pbkdf2 } from 'node:crypto';
  import { log } from '${new URL('../../../src/cli/serve/server-log.ts', import.meta.url)}';
  // This keeps the only thread of the pool busy.
  pbkdf2('', '', 200_000, 32, 'sha256', () => {});
  log('first');
  log('last');
  process.exit(1);`;

test('the last lines before a crash reach the file in their order', () => {
  const folder = mkdtempSync(join(tmpdir(), 'raftkv-log-'));
  const descriptor = openSync(join(folder, 'log'), 'w');
  spawnSync(process.execPath, ['--input-type=module', '-e', PROGRAM], {
    stdio: ['ignore', 'ignore', descriptor],
    env: { ...process.env, UV_THREADPOOL_SIZE: '1' },
  });
  closeSync(descriptor);
  const text = readFileSync(join(folder, 'log'), 'utf8');
  rmSync(folder, { recursive: true });
  assert.match(text, /^\S+ first\n\S+ last\n$/);
});

test.run();
