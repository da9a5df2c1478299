/**
 * Measures 100 rounds of the tests of MIT's course on a Raft lab: `npm run bench -- course DIR`.
 * The repository contains no solution of the course, so `DIR` names one.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { BenchFlags } from '../flags.ts';
import { keepResult, say } from '../results.ts';

const CLI = fileURLToPath(new URL('../../dist/src/cli/main.js', import.meta.url));
const ROUNDS = 100;
/** The target for an efficient lab on two cores is five minutes for 100 rounds. */
const MAX_SECONDS_PER_ROUND = 3;

/** Returns whether all runs passed. The command prints its progress on standard error. */
function passes(folder: string, options: readonly string[]): boolean {
  const args = [CLI, 'challenge', 'raft', '--node', folder, '--tests-only', ...options];
  const { status, stdout } = spawnSync(process.execPath, args, {
    stdio: ['ignore', 'pipe', 'inherit'],
    encoding: 'utf8',
    maxBuffer: 2 ** 26,
  });
  if (status !== 0) say(stdout);
  return status === 0;
}

export async function benchCourse(flags: BenchFlags): Promise<void> {
  const [name] = flags.names;
  if (name === undefined) {
    say('expected the folder of a lab: npm run bench -- course DIR');
    process.exitCode = 2;
    return;
  }
  const folder = resolve(name);
  // The first run fills Go's cache.
  if (!passes(folder, ['--parts', 'A'])) {
    flags.targets.check('the lab passes part A', false);
    return;
  }
  const rounds = flags.roundsGiven ? flags.rounds : ROUNDS;
  const startedAtMs = performance.now();
  const hasPassed = passes(folder, ['--parts', 'A,B,C,D', '--rounds', String(rounds)]);
  const seconds = (performance.now() - startedAtMs) / 1_000;
  const result = { rounds, seconds, hasPassed };
  say(`kept in ${keepResult('course', result)}`);

  const maxSeconds = rounds * MAX_SECONDS_PER_ROUND;
  const isInTime = seconds <= maxSeconds;
  const remark = hasPassed ? '' : ', with the search for the cause of a failure';
  const text = `${isInTime ? '✓' : '✗'} ${rounds} rounds took ${Math.round(seconds)} s${remark} (target: ${maxSeconds} s)`;
  process.stdout.write(`${flags.json ? JSON.stringify(result) : text}\n`);
  flags.targets.check('time of the rounds', isInTime);
}
