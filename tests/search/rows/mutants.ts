/** Each case is one mutant of `raftkv sim --mutants`, with or without `--hosts`. The seeds are fixed, because new ones could miss it by chance. */
import { spawnSync } from 'node:child_process';
import { HOST_MUTANTS } from '../../../src/sim/hosts/host-mutants.ts';
import type { Mutant } from '../../../src/sim/mutants/mutant.ts';
import { MUTANTS } from '../../../src/sim/mutants/mutants.ts';
import { RAFTKV } from '../../helpers/serve.ts';
import { sweepOf } from '../search.ts';

const partsOf = (mutants: readonly Mutant[], ...flags: string[]) =>
  mutants.map(({ name }, at) => ({ name, flags: [...flags, '--part', `${at + 1}/${mutants.length}`] }));

export const { cases, run } = sweepOf(
  [
    ...partsOf(MUTANTS.filter(({ needsExactTiming }) => !needsExactTiming)),
    ...partsOf(HOST_MUTANTS, '--hosts'),
  ],
  ({ name }) => name,
  ({ name, flags }) => {
    const args = [RAFTKV, 'sim', '--mutants', '--threads', '1', ...flags];
    const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' });
    if (status !== 0 || !stdout.includes(name)) throw new Error(stdout + stderr);
  },
);
