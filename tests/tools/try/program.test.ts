/**
 * Tests programs that end in every possible way: how the end is reported, and that no process is left behind.
 *
 * @module
 */

import { chmodSync, existsSync, mkdtempDisposableSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { ProgramMissing, type ProgramOptions, runProgram } from '../../../tools/try/program.ts';
import { environmentOf } from '../../../tools/try/program-environment.ts';
import { exitText } from '../../../tools/try/verdict/exit-text.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { runOnPosix } from '../../helpers/needs-posix.ts';
import { isRunning } from '../../helpers/processes.ts';
import { hasPrograms } from '../../helpers/system-programs.ts';

const test = suite('the program under test');

const run = (words: readonly string[], more: Partial<ProgramOptions> = {}) =>
  runProgram({ words, environment: {}, output: 'kept', limitMs: HANG_MS, ...more });

const sh = (line: string, more: Partial<ProgramOptions> = {}) => run(['sh', '-c', line], more);

/** Returns a duration that no other process uses for `sleep`. */
const own = (seconds: number): string => `${seconds}.${process.pid}`;
const isSleeping = (seconds: string): boolean => isRunning(['sleep', seconds]);

const withSleep = hasPrograms('sleep', 'touch') ? test : test.skip;

test('the exit status and the signal are those a shell would tell', async () => {
  assert.is((await sh('exit 7')).exitCode, 7);
  assert.is((await sh('kill -KILL $$')).exitCode, 137);
  const { how, output, leftProcesses } = await sh('echo "$WHERE"; echo oops >&2', {
    environment: { WHERE: 'here' },
  });
  assert.equal([how, output.split('\n').sort(), leftProcesses], ['exited', ['', 'here', 'oops'], false]);
});

test('a program that is not there is told so, and a line of the shell how it can be run', async () => {
  const refusal = (words: readonly string[]): Promise<unknown> => run(words).catch(error => error);
  const missing = await refusal(['no-such-program']);
  assert.instance(missing, ProgramMissing);
  assert.match(String(missing), /no-such-program: no such program$/);
  assert.match(
    String(await refusal(['echo a && echo b'])),
    /for a line of the shell: sh -c 'echo a && echo b'$/,
  );
  assert.match(String(await refusal([import.meta.dirname])), /it may not be executed$/);
  using folder = mkdtempDisposableSync(join(tmpdir(), 'try-program-'));
  const file = join(folder.path, 'shop.py');
  writeFileSync(file, '#!/usr/bin/python3\r\nprint(1)\r\n');
  assert.match(String(await refusal([file])), /shop\.py: it may not be executed: chmod \+x it/);
  chmodSync(file, 0o755);
  assert.match(
    String(await refusal([file])),
    /shop\.py: what its first line names is not there; with line ends/,
  );
});

test('a program is told the password and the encryption of the store', () => {
  const nodes = [{ host: '127.0.0.1', port: 5001 }];
  const open = environmentOf(nodes, { CACHE: '{url}/3' });
  assert.is(environmentOf([{ host: '::1', port: 7 }], {}).REDIS_URL, 'redis://[::1]:7');
  assert.equal(
    [open.REDIS_URL, open.REDIS_PASSWORD, open.CACHE],
    ['redis://127.0.0.1:5001', '', 'redis://127.0.0.1:5001/3'],
  );
  const closed = environmentOf(nodes, {}, { password: 'a/b c', tls: {}, authorityFile: '/ca.pem' });
  assert.equal(
    [closed.REDIS_URL, closed.REDIS_PASSWORD, closed.NODE_EXTRA_CA_CERTS],
    ['rediss://default:a%2Fb%20c@127.0.0.1:5001', 'a/b c', '/ca.pem'],
  );
});

test('why a program ended is told in its own terms', async () => {
  const told = async (words: readonly string[]): Promise<string> => exitText(await run(words));
  const unheard = `const e = new (require('events'))(); e.emit('error', new Error('Socket closed'))`;
  assert.match(
    await told([process.execPath, '-e', unheard]),
    /^the program ended with exit status 1, because the program does not handle the event “error” of its client; .*: Error: Socket closed$/,
  );
  assert.match(
    await told([process.execPath, '-e', `Promise.reject(new TypeError('no reply'))`]),
    /^the program ended with exit status 1: TypeError: no reply$/,
  );
  assert.is(await told(['sh', '-c', 'echo all is well; exit 3']), 'the program ended with exit status 3');
});

withSleep(
  'one that never ends is ended at the limit, also when it does not want to, with all that it started',
  async () => {
    const seconds = own(71);
    const { how, exitCode } = await sh(`trap "" TERM; sleep ${seconds}; sleep ${seconds}`, { limitMs: 300 });
    assert.equal([how, exitCode], ['limit', 137]);
    assert.not(isSleeping(seconds));
  },
);

withSleep('a server is asked to end after its time, which is no failure', async () => {
  const { how } = await sh(`exec sleep ${own(72)}`, { endAfterMs: 100 });
  assert.is(how, 'ended');
});

withSleep('processes that outlive their program are ended, also those that left its group', async () => {
  for (const detached of [false, true]) {
    const seconds = own(73);
    const start = `child_process.spawn('sleep', ['${seconds}'], { detached: ${detached}, stdio: 'inherit' }).unref()`;
    const { how, exitCode, leftProcesses } = await run([process.execPath, '-e', start]);
    assert.equal([how, exitCode, leftProcesses], ['exited', 0, true]);
    assert.not(isSleeping(seconds));
  }
});

test('of much output the last whole lines are kept', async () => {
  const { output } = await sh('i=0; while [ $i -lt 40000 ]; do echo line $i; i=$((i+1)); done');
  assert.ok(output.length <= 32 * 1024);
  assert.match(output, /^line \d+\n(.*\n)*line 39999\n$/);
});

test('nobody is at its standard input', async () => {
  assert.is((await sh('read answer || echo "nobody"')).output, 'nobody\n');
});

withSleep('called off, it gets the signal that we got', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'raftkv-test-'));
  const ready = join(folder, 'ready');
  const calling = new AbortController();
  const running = sh(`trap 'echo stopped; exit 3' INT; touch ${ready}; while :; do sleep 0.05; done`, {
    signal: calling.signal,
  });
  while (!existsSync(ready)) await new Promise(resolve => setTimeout(resolve, 5));
  calling.abort('SIGINT');
  const { how, exitCode, output } = await running;
  rmSync(folder, { recursive: true });
  assert.equal([how, exitCode, output], ['called-off', 3, 'stopped\n']);
});

runOnPosix(test, 'try needs process groups and a POSIX shell');
