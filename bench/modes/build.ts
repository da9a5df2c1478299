/**
 * Measures how long contributors wait in a fresh clone of the last commit: for the installation, a build, a build after one changed line,
 * and `npm test`. `--quick` skips the tests, and `--readme` writes the table into bench/README.md.
 *
 * @module
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { coresInUse } from '../busy-machine.ts';
import type { BenchFlags } from '../flags.ts';
import { describeMachine } from '../machine.ts';
import { writeIntoReadme } from '../readme.ts';
import { keepResult, say } from '../results.ts';
import { scratchFolder } from '../scratch.ts';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));

interface Step {
  readonly step: string;
  readonly seconds: number;
  readonly goal: number;
}

async function run(folder: string, command: string, ...args: readonly string[]): Promise<number> {
  const startedAt = performance.now();
  // The output of the command matters only if it fails, and errors go to standard error.
  const child = spawn(command, args, { cwd: folder, stdio: ['ignore', 'ignore', 'inherit'] });
  const [code] = await once(child, 'exit');
  if (code !== 0) throw new Error(`${command} ${args.join(' ')} ended with ${code}`);
  return (performance.now() - startedAt) / 1000;
}

export async function benchBuild(flags: BenchFlags): Promise<void> {
  const { path, remove } = scratchFolder('build');
  const steps: Step[] = [];
  // The process of esbuild outlives the build, so its time would count as that of another program. This mode samples the load between the steps.
  let othersCores = 0;
  const add = async (step: string, seconds: number, goal: number): Promise<void> => {
    steps.push({ step, seconds, goal });
    flags.targets.check(step, seconds <= goal);
    say(`${step}: ${seconds.toFixed(1)} s`);
    if (flags.readme) othersCores = Math.max(othersCores, await coresInUse());
  };
  const build = join('scripts', 'build.js');
  try {
    await run(path, 'git', 'clone', '-q', ROOT, '.');
    await add('`npm ci`, with a warm cache', await run(path, 'npm', 'ci', '--prefer-offline'), 30);
    rmSync(join(path, 'dist'), { recursive: true });
    await add('build', await run(path, process.execPath, build), 8);
    appendFileSync(join(path, 'src', 'store', 'raft', 'raft.ts'), '// One more line.\n');
    await add('build after one changed line', await run(path, process.execPath, build), 3);
    if (!flags.quick) await add('`npm test`', await run(path, 'npm', 'test'), 120);
  } finally {
    remove();
  }
  const rows = steps.map(
    ({ step, seconds, goal }) =>
      `| ${step} | ${seconds.toFixed(1)} s | ≤ ${goal} s ${seconds <= goal ? '✓' : '✗'} |`,
  );
  const lines = ['| what | time | goal |', '|---|---|---|', ...rows];
  process.stdout.write(flags.json ? `${JSON.stringify(steps)}\n` : `${lines.join('\n')}\n`);
  if (flags.readme) writeIntoReadme('build', [describeMachine(), '', ...lines].join('\n'), othersCores);
  say(`kept in ${keepResult('build', steps)}`);
}
