/** Tests what a repeated signal does to a command, and what SIGHUP does with and without `nohup`. */
import { spawnSync } from 'node:child_process';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { hasProc } from '../../../src/base/system/proc-files.ts';
import { isWindows } from '../../../src/base/system/windows.ts';
import { runOnPosix } from '../../helpers/needs-posix.ts';
import { skipFile } from '../../helpers/skip-file.ts';
import { hasPrograms } from '../../helpers/system-programs.ts';

const test = suite('interrupts');

const MODULE = JSON.stringify(new URL('../../../src/base/system/interrupts.ts', import.meta.url).href);

/** Sends itself SIGHUP twice, and prints how often it was asked to stop. SIGUSR2 arrives after them. */
const PROGRAM = `const { honourNohup, onInterrupt } = await import(${MODULE});
  honourNohup();
  let stops = 0;
  onInterrupt(() => stops++);
  setInterval(() => {}, 1000);
  process.on('SIGUSR2', () => { console.log(stops > 0 ? 'stops' : 'goes on'); process.exit(0); });
  for (const signal of ['SIGHUP', 'SIGHUP', 'SIGUSR2']) process.kill(process.pid, signal);`;

function outputOf(line: string): string {
  const command = [process.execPath, '--input-type=module', '-e', PROGRAM];
  return String(spawnSync('bash', ['-c', `${line}; true`, 'bash', ...command]).stdout).trim();
}

test('SIGHUP asks a command to stop, also if its output is no terminal', () => {
  assert.is(outputOf('"$@"'), 'stops');
});

test('under nohup it does not, also in a script', () => {
  assert.is(outputOf('nohup "$@"'), 'goes on');
  // This is what a program inherits from a `nohup` that was typed in a terminal.
  if (hasProc()) assert.is(outputOf('"$@" 0>/dev/null'), 'goes on');
});

/** Runs `body` in a program that can signal itself. Returns its output, and the signal that has ended it. */
function endOf(body: string): readonly [output: string, signal: string | null] {
  const program = `const { onEachInterrupt, onInterrupt, untilStopSignal } = await import(${MODULE});
    const { setTimeout: sleep } = await import('node:timers/promises');
    const interrupt = async () => { process.kill(process.pid, 'SIGINT'); await sleep(1); await sleep(1); };
    ${body}`;
  const { stdout, signal } = spawnSync(process.execPath, ['--input-type=module', '-e', program]);
  return [String(stdout).trim(), signal];
}

const WAYS_TO_LISTEN = [
  "onInterrupt(() => console.log('stop'));",
  "void untilStopSignal().then(() => console.log('stop'));",
  "const release = onInterrupt(() => { console.log('stop'); release(); });",
];

test('a quick repeat is the same signal, also after the release of the handlers, and a later one ends the program', () => {
  for (const listen of WAYS_TO_LISTEN) {
    const body = `${listen} await interrupt(); await interrupt(); console.log('alive');
      await sleep(600); await sleep(1); await interrupt(); console.log('still alive');`;
    assert.equal(endOf(body), ['stop\nalive', 'SIGINT'], listen);
  }
});

test('a copy that waits behind a long turn begins no further stage', () => {
  const body = `onEachInterrupt(() => { console.log('stage'); return true; });
    await interrupt();
    process.kill(process.pid, 'SIGINT');
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 600);
    await sleep(1); await sleep(1); console.log('later'); await interrupt();`;
  assert.equal(endOf(body), ['stage\nlater\nstage', null]);
});

if (isWindows() || hasPrograms('bash', 'nohup')) runOnPosix(test, 'it needs bash and SIGHUP');
else skipFile('interrupts');
