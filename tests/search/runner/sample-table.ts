/**
 * Rows for the tests of the runner.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { need, type Row, type Search, sweepOf } from '../search.js';
import { testFile } from '../test-file.js';

const row = (name: string, run: Search['run']): Row => ({ name, load: async () => ({ run }) });
const say = (line: string) => writeSync(1, `${line}\n`);

function blockForEver(): void {
  const { pid } = spawn('sleep', ['600'], { detached: true, stdio: 'ignore' });
  say(`blocks ${pid} ${tmpdir()}`);
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
}

export const ROWS: readonly Row[] = [
  row('passes', seed => say(`seed ${seed}`)),
  row('throws', seed => assert.fail(`bug at ${seed}.`)),
  row('exits', () => process.exit(0)),
  row('rejects', () => void Promise.reject(new Error('unhandled'))),
  row('lacks', () => need(false, 'a program')),
  row('blocks', blockForEver),
  { name: 'broken', load: () => Promise.reject(new Error('does not load')) },
  { name: 'missing-file', load: testFile('no/such-file') },
  {
    name: 'sweep',
    load: async () =>
      sweepOf(['a', 'a b', 'c d', 'e'], String, name => (name === 'c d' ? blockForEver() : say(name))),
  },
];
