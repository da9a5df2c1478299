/**
 * Measures `raftkv try` on large suites: a whole search of 100 tests, and the planning and Ctrl-C with 30,000 calls.
 *
 * @module
 */

import { type ChildProcess, type ChildProcessByStdio, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { stepsLeft } from '../../tools/try/search/coverage.ts';
import { say } from '../results.ts';
import { scratchFolder } from '../scratch.ts';
import type { Targets } from '../targets.ts';
import { RAFTKV, tryCommand } from './run-try.ts';

const SUITE = fileURLToPath(new URL('../../bench/try/programs/large-suite.mjs', import.meta.url));
const COMMAND = [process.execPath, '--test', SUITE];
const FEW_CALLS = { TESTS: '100', ROUNDS: '1' };
const MANY_CALLS = { TESTS: '100', ROUNDS: '100' };
const INTERRUPTS = 5;

function start(folder: string): ChildProcessByStdio<null, Readable, null> {
  const env = { ...process.env, ...MANY_CALLS };
  return spawn(process.execPath, [RAFTKV, 'try', '--', ...COMMAND], {
    cwd: folder,
    env,
    stdio: ['ignore', 'pipe', 'ignore'],
  });
}

/** Returns when the suite has written the file `ended`. */
async function endOfSuite(folder: string, child: ChildProcess): Promise<void> {
  const path = join(folder, 'ended');
  rmSync(path, { force: true });
  while (!existsSync(path)) {
    if ((child.exitCode ?? child.signalCode) !== null) throw new Error('raftkv try ended before the suite');
    await sleep(10);
  }
}

/** Returns the time from the end of the suite to the first output, which is the plan. */
async function planningMs(folder: string): Promise<number> {
  const child = start(folder);
  await endOfSuite(folder, child);
  const startedAt = performance.now();
  await once(child.stdout, 'data');
  const ms = performance.now() - startedAt;
  child.kill('SIGINT');
  await once(child, 'exit');
  return ms;
}

/** Returns the time from Ctrl-C to the end of the process. @param afterMs counts from the end of the suite */
async function answerMs(folder: string, afterMs: number): Promise<number> {
  const child = start(folder);
  await endOfSuite(folder, child);
  await sleep(afterMs);
  const startedAt = performance.now();
  child.kill('SIGINT');
  await once(child, 'exit');
  return performance.now() - startedAt;
}

export async function measureLargeSuites(targets: Targets): Promise<void> {
  const { path: folder, remove } = scratchFolder('try');
  const add = (measure: string, ms: number, goal: number): void =>
    targets.add({
      measure,
      value: ms / 1000,
      shown: (ms / 1000).toFixed(1),
      better: 'lower',
      floor: null,
      goal,
    });

  const whole = await tryCommand(COMMAND, [], { folder, env: FEW_CALLS });
  const { coverage, suite, runs } = whole.result;
  if (coverage === null || stepsLeft(coverage) > 0) throw new Error('the search of 100 tests is incomplete');
  say(`${suite?.tests} tests, ${coverage.sites.length} call sites, ${runs} runs`);
  add('whole search of 100 tests, s', whole.ms, 180);

  const planMs = await planningMs(folder);
  add('30,000 calls: planning, s', planMs, 10);

  // The signals are spread over the planning, and the last one comes after it.
  const answers: number[] = [];
  for (let at = 0; at < INTERRUPTS; at++)
    answers.push(await answerMs(folder, (planMs * at) / (INTERRUPTS - 2)));
  say(`Ctrl-C: ${answers.map(each => each.toFixed(0)).join(', ')} ms`);
  add(`30,000 calls: slowest of ${INTERRUPTS} answers to Ctrl-C, s`, Math.max(...answers), 1);
  remove();
}
