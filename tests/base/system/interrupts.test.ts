/** Tests what SIGHUP does to a command, with and without `nohup`. */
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

if (isWindows() || hasPrograms('bash', 'nohup')) runOnPosix(test, 'it needs bash and SIGHUP');
else skipFile('interrupts');
