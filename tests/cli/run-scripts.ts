/**
 * Runs scripts in this process, several of them with one cluster.
 *
 * @module
 */
import { runScript, type ScriptReport } from '../../src/cluster/chaos/script/run-script.ts';
import { parseScript } from '../../src/cluster/chaos/script/script.ts';
import type { Cluster } from '../../src/index.ts';

/** Runs the lines as a script with an existing cluster. */
export const runLines = (cluster: Cluster, nodes: number, lines: readonly string[]): Promise<ScriptReport> =>
  runScript(parseScript(lines.join('\n'), { nodes }), {
    execute: line => cluster.execute(line, 'script'),
    sleep: ms => new Promise(resolve => setTimeout(resolve, ms)),
    now: () => performance.now(),
  });
