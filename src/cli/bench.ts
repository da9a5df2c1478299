/**
 * `raftkv bench`: measures this store, and others for comparison if they are installed. The benchmark programs are not in the installed
 * package, only in a clone.
 *
 * @module
 */
import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { Command } from 'commander';
import { OperationFailed } from '../base/console/cli-error.ts';

const PROGRAM = fileURLToPath(new URL('../../bench/main.ts', import.meta.url));

interface BenchCommandFlags {
  readonly against?: string;
}

export const benchCommand = (): Command =>
  new Command('bench')
    .description(
      'Measure throughput, latency, failover times and more. Works only in a clone of the project.\n' +
        'Without a mode, check all performance goals. bench/README.md lists all modes and options.',
    )
    .argument('[mode]', 'what to measure, such as peers, failover, idle, nodes, drops, growth')
    .argument('[reference]', 'with compare: commit to compare with')
    .option('--against <stores>', 'other stores to measure (default: replicated,redis,etcd)')
    .allowUnknownOption()
    .allowExcessArguments()
    .action(bench);

const bench = async (
  mode: string | undefined,
  _reference: string | undefined,
  { against }: BenchCommandFlags,
  command: Command,
): Promise<void> => {
  if (!existsSync(PROGRAM)) {
    throw new OperationFailed(
      'the benchmarks are not in the installed package: clone the project and build it',
    );
  }
  // With `--against` alone, run the benchmarks that compare stores.
  const modes = mode === undefined && against !== undefined ? ['peers'] : [];
  const others = against === undefined ? [] : ['--against', against];
  const exitCode = await run([...modes, ...command.args, ...others]);
  if (exitCode !== 0) process.exitCode = exitCode;
};

function run(args: readonly string[]): Promise<number> {
  const child = spawn(process.execPath, [PROGRAM, ...args], { stdio: 'inherit' });
  return new Promise((resolve, reject) => {
    child.on('error', reject);
    child.on('close', code => resolve(code ?? 1));
  });
}
