/**
 * Runs the draft of a recorded session with several seeds, and counts how often each line fails. A run continues after a failed line.
 *
 * @module
 */

import type { Draft, LineTrial, Trial } from '../../cluster/chaos/language/session-recording.ts';
import { runOnCluster } from '../../cluster/chaos/script/run-on-cluster.ts';
import { parseScript, ScriptError } from '../../cluster/chaos/script/script.ts';
import type { ScriptFile } from '../../cluster/chaos/script/script-files.ts';
import { scriptOfText } from '../../cluster/chaos/script/script-of-text.ts';
import type { CommandResult } from '../../cluster/control/handle.ts';
import { LOCAL_CONFIG } from '../../cluster/library/local-config.ts';
import { afterMicrotasks, type NextRound } from '../machine/virtual-time.ts';
import { scriptPlan } from './script-plan.ts';
import { type WorkloadOf, withSimulatedMachine } from './simulated-machine.ts';

const RUNS = 8;
const RUNS_WITH_CHANCE = 32;
/** After this real time, no further run begins. */
const TIME_LIMIT_MS = 30_000;
const MIN_RUNS = 3;

/** Leaves out the lines that the parser refuses. The other lines keep their numbers. */
function fileOf({ lines }: Draft, trials: readonly LineTrial[]): ScriptFile {
  const text = (): string =>
    lines.map((line, at) => (line.doubt === undefined && !trials[at]?.isInvalid ? line.text : '')).join('\n');
  const nodes = Number(/\d+/.exec(lines[0]?.text ?? '')?.[0]);
  for (;;) {
    try {
      parseScript(text(), { nodes });
      return scriptOfText('the session', text(), { config: LOCAL_CONFIG });
    } catch (error) {
      const refused =
        error instanceof ScriptError ? error.errors.flatMap(({ line }) => trials[line - 1] ?? []) : [];
      if (refused.every(({ isInvalid }) => isInvalid)) throw error;
      for (const trial of refused) trial.isInvalid = true;
    }
  }
}

function runOnce(
  file: ScriptFile,
  seed: number,
  trials: readonly LineTrial[],
  workloadOf: WorkloadOf,
  nextRound: NextRound,
): Promise<unknown> {
  const around = async (line: number, execute: () => Promise<CommandResult>): Promise<CommandResult> => {
    const result = await execute();
    const trial = trials[line - 1];
    if (result.kind === 'done' || trial === undefined) return result;
    trial[result.kind === 'failed' && result.isUndecided === true ? 'undecided' : 'failed']++;
    return { kind: 'done', text: '', hasFailed: true };
  };
  return withSimulatedMachine({ plan: scriptPlan(file, seed), nextRound }, workloadOf, ({ handle }) =>
    runOnCluster(handle, file, { seed, around }),
  );
}

/** All timers of this thread are virtual during a run. The first run has the script's own seed. */
export async function tryDraft(
  draft: Draft,
  workloadOf: WorkloadOf,
  nextRound = afterMicrotasks,
): Promise<Trial> {
  const lines = draft.lines.map((): LineTrial => ({ failed: 0, undecided: 0 }));
  const file = fileOf(draft, lines);
  const endMs = performance.now() + TIME_LIMIT_MS;
  const wanted = draft.hasChance ? RUNS_WITH_CHANCE : RUNS;
  let runs = 0;
  for (; runs < wanted && (runs < MIN_RUNS || performance.now() < endMs); runs++)
    await runOnce(file, (draft.seed + runs) >>> 0, lines, workloadOf, nextRound);
  return { runs, lines };
}
