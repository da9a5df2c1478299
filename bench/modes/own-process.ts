/**
 * The modes that need a process of their own, for a flag of V8 or for a virtual clock.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import type { BenchFlags } from '../flags.ts';

const succeeds = (program: string, ...flags: string[]): boolean =>
  spawnSync(process.execPath, [...flags, join(import.meta.dirname, '..', program)], { stdio: 'inherit' })
    .status === 0;

export async function benchAssertions({ targets }: BenchFlags): Promise<void> {
  targets.check('cost of the assertions', succeeds('assertions/assertion-cost.ts', '--single-threaded'));
}

export async function benchDepartures({ targets }: BenchFlags): Promise<void> {
  targets.check('each departure is measured', succeeds('departure-gains.ts'));
}
