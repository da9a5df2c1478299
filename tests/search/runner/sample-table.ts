/**
 * Rows for the tests of the runner.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { need, type Row, type Search, sweepOf } from '../search.ts';
import { testFile } from '../test-file.ts';

const row = (name: string, run: Search['run']): Row => ({ name, load: async () => ({ run }) });
const say = (line: string) => writeSync(1, `${line}\n`);

function blockForEver(): void {
  const { pid } = spawn('sleep', ['600'], { detached: true, stdio: 'ignore' });
  say(`blocks ${pid} ${tmpdir()}`);
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
}

/** Runs a test file that starts a server. Like Redis, the server has none of its parent's environment. */
async function blockInTestFile(seed: number): Promise<void> {
  const path = join(tmpdir(), 'server');
  const pidFile = `${path}.pid`;
  writeFileSync(
    `${path}.test.ts`,
    `const { pid } = require('node:child_process').spawn('sleep', ['600'], { env: { PATH: process.env.PATH } });
     require('node:fs').writeFileSync(${JSON.stringify(pidFile)}, String(pid));
     Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);`,
  );
  const search = await testFile(relative(join(import.meta.dirname, '../..'), path))();
  const run = search.run(seed, 0);
  const serverPid = (): string => (existsSync(pidFile) ? readFileSync(pidFile, 'utf8') : '');
  while (serverPid() === '') await Promise.race([run, sleep(10)]);
  say(`blocks ${serverPid()} ${tmpdir()}`);
  await run;
}

export const ROWS: readonly Row[] = [
  row('passes', seed => say(`seed ${seed}`)),
  row('throws', seed => assert.fail(`bug at ${seed}.`)),
  row('exits', () => process.exit(0)),
  row('rejects', () => void Promise.reject(new Error('unhandled'))),
  row('lacks', () => need(false, 'a program')),
  row('blocks', blockForEver),
  row('blocks-in-file', blockInTestFile),
  { name: 'broken', load: () => Promise.reject(new Error('does not load')) },
  { name: 'missing-file', load: testFile('no/such-file') },
  {
    name: 'sweep',
    load: async () =>
      sweepOf(['a', 'a b', 'c d', 'e'], String, name => (name === 'c d' ? blockForEver() : say(name))),
  },
];
