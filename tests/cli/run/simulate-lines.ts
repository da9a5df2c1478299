/**
 * Runs lines as a script on three simulated nodes, of which node 0 leads.
 *
 * @module
 */
import { runOnNewCluster, type ScriptRun } from '../../../src/cli/run/script-run.ts';
import { parseScript } from '../../../src/cluster/chaos/script/script.ts';
import type { ScriptFile } from '../../../src/cluster/chaos/script/script-files.ts';
import { LOCAL_CONFIG } from '../../../src/cluster/library/local-config.ts';

export const SEED = 1;

/** The given lines begin at line 4. */
export function fileOf(lines: readonly string[]): ScriptFile {
  const text = ['nodes 3', 'try transfer 0', 'wait until converged', ...lines].join('\n');
  return { path: 'test.chaos', text, script: parseScript(text), nodes: 3, config: LOCAL_CONFIG };
}

export const simulateLines = (lines: readonly string[]): Promise<ScriptRun> =>
  runOnNewCluster(fileOf(lines), { seed: SEED, simulated: true, keeps: 'steps' });
