/**
 * Connects the runner of scripts to a series.
 *
 * @module
 */
import type { ScriptHooks, ScriptRunner } from '../../../contract/faults/script-runner.ts';
import type { CommandResult } from '../../control/handle.ts';
import { circumstanceLines, noteText } from './outcome-text.ts';
import { runOnCluster, type ScriptCluster } from './run-on-cluster.ts';
import { parseScript } from './script.ts';
import { untilAbort } from './until-abort.ts';

async function withHooks(
  { before, after, signal }: ScriptHooks,
  line: number,
  execute: () => Promise<CommandResult>,
): Promise<CommandResult> {
  if (!(await before(line))) return { kind: 'done', text: '' };
  const result = await untilAbort(execute, signal);
  await after(line, result.kind === 'done' && result.hasFailed !== true);
  return result;
}

export const seriesRunnerOf =
  (cluster: ScriptCluster): ScriptRunner =>
  async ({ path, text }, hooks) => {
    const outcome = await runOnCluster(
      cluster,
      { path, script: parseScript(text) },
      { sleep: hooks.sleep, around: (line, execute) => withHooks(hooks, line, execute) },
    );
    const { failure, verdict, notes } = outcome;
    return {
      failure: failure && {
        reason: `line ${failure.line}, ${failure.command}: ${failure.result.text}`,
        isUndecided: verdict === 'UNDECIDED',
        explanation: circumstanceLines(outcome),
      },
      // A series checks every history itself.
      notes: notes.filter(({ kind }) => kind !== 'unchecked-history' && kind !== 'blind-check').map(noteText),
    };
  };
