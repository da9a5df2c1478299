/**
 * The seed of a run, and the command that repeats the run.
 *
 * @module
 */
import { shellCommand } from '../../base/text/shell.ts';
import type { ScriptFile } from '../../cluster/chaos/script/script-files.ts';
import type { InputFlags } from './read-inputs.ts';
import type { RunSettings } from './script-run.ts';

export const LAST_SEED = 4_294_967_295;

type ClusterFlags = InputFlags & Pick<RunSettings, 'simulated' | 'startTimeout' | 'threads'>;

/** Options that need real threads or other programs. */
export const REAL_OPTIONS = [
  ['node', '--node'],
  ['startTimeout', '--start-timeout'],
  ['threads', '--threads'],
] as const;

/** Returns the seed of a run for which the user has given none. */
export const defaultSeedOf = ({ script }: ScriptFile, simulated: boolean): number =>
  script.seed ?? (simulated ? 1 : Math.floor(Math.random() * (LAST_SEED + 1)));

/** Returns the command that repeats a run. */
export function commandOf(path: string, seed: number, flags: ClusterFlags): string {
  const options = (
    [...REAL_OPTIONS, ['nodes', '--nodes'], ['config', '--config'], ['matrix', '--matrix']] as const
  ).flatMap(([name, option]) => (flags[name] === undefined ? [] : [option, String(flags[name])]));
  return shellCommand([
    'raftkv',
    'run',
    path,
    '--seed',
    String(seed),
    ...options,
    ...(flags.set ?? []).flatMap(setting => ['--set', setting]),
    ...(flags.simulated ? ['--simulated'] : []),
  ]);
}
