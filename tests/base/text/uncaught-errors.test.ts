/** Tests that an error which nothing catches gets one line, and a stack trace only with `--verbose`. */
import { spawnSync } from 'node:child_process';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { withoutStackTrace } from '../../../src/base/text/bug-text.ts';
import { RAFTKV } from '../../helpers/serve.ts';

const test = suite('uncaught errors');

/** Runs a command, and lets a fault happen when it prints its first output. */
function runWith(fault: string, ...words: readonly string[]) {
  const hook = `process.stdout.write = () => { setImmediate(() => { ${fault} }); return true; };`;
  const args = ['--import', `data:text/javascript,${encodeURIComponent(hook)}`, RAFTKV, ...words];
  return spawnSync(process.execPath, args, { encoding: 'utf8', env: { ...process.env, RAFTKV_BUG_LOG: '' } });
}

test('an exception and a rejected promise end the command with one line', () => {
  for (const fault of ['throw new Error("planted")', 'Promise.reject(new Error("planted"))']) {
    const { status, stderr } = runWith(fault, '--version');
    assert.equal(
      [status, stderr],
      [1, 'raftkv: internal error: raftkv has a bug: Error: planted; --verbose prints the stack trace\n'],
    );
  }
});

test('--verbose adds the stack trace', () => {
  assert.match(runWith('throw new Error("planted")', '--version', '--verbose').stderr, /planted\n\s+at /);
});

test('a report that quotes an error loses its frames without --verbose', () => {
  const text = 'seed 7\n  n1: Error: planted\n      at step (file:///raft.js:1:2)\n  at 30 ms: crash n1';
  assert.is(withoutStackTrace(text, []), 'seed 7\n  n1: Error: planted\n  at 30 ms: crash n1');
  assert.is(withoutStackTrace(text, ['--verbose']), text);
});

test.run();
