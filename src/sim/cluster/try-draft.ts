/**
 * Runs the draft of a recorded session with several seeds, counts how often each line fails, and finds the optional lines that no result
 * needs. A run continues after a failed line.
 *
 * @module
 */

import { minimize } from '../../base/minimize.ts';
import type { Draft, DraftLine, LineTrial, Trial } from '../../cluster/chaos/language/session-recording.ts';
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
/** After this real time, no further seed begins. */
const TIME_LIMIT_MS = 20_000;
/** After this real time, the search for idle lines ends with what it has proved. */
const SEARCH_LIMIT_MS = 40_000;
const MIN_RUNS = 3;

/** By the place of a line that has not succeeded in one run, what has become of it. */
type Failures = ReadonlyMap<number, 'failed' | 'undecided'>;
type Run = (file: ScriptFile, seed: number) => Promise<Failures>;

/** The other lines keep their numbers. @throws ScriptError */
function fileOf(lines: readonly DraftLine[], omitted: ReadonlySet<number>): ScriptFile {
  const isLeftOut = ({ doubt, role }: DraftLine, at: number) =>
    doubt !== undefined || role === 'comment' || omitted.has(at);
  const text = lines.map((line, at) => (isLeftOut(line, at) ? '' : line.text)).join('\n');
  parseScript(text, { nodes: Number(/\d+/.exec(lines[0]?.text ?? '')?.[0]) });
  return scriptOfText('the session', text, { config: LOCAL_CONFIG });
}

/** Returns the places of the lines that the parser refuses. */
function invalidLines(lines: readonly DraftLine[], known = new Set<number>()): ReadonlySet<number> {
  try {
    fileOf(lines, known);
    return known;
  } catch (error) {
    const refused = new Set(error instanceof ScriptError ? error.errors.map(({ line }) => line - 1) : []);
    if (refused.isSubsetOf(known)) throw error;
    return invalidLines(lines, known.union(refused));
  }
}

const runner =
  (workloadOf: WorkloadOf, nextRound: NextRound): Run =>
  async (file, seed) => {
    const failures = new Map<number, 'failed' | 'undecided'>();
    const around = async (line: number, execute: () => Promise<CommandResult>): Promise<CommandResult> => {
      const result = await execute();
      if (result.kind === 'done') return result;
      failures.set(
        line - 1,
        result.kind === 'failed' && result.isUndecided === true ? 'undecided' : 'failed',
      );
      return { kind: 'done', text: '', hasFailed: true };
    };
    await withSimulatedMachine({ plan: scriptPlan(file, seed), nextRound }, workloadOf, ({ handle }) =>
      runOnCluster(handle, file, { seed, around }),
    );
    return failures;
  };

/** The runs of a draft without its `idle` lines. */
interface Runs {
  readonly lines: readonly DraftLine[];
  readonly invalid: ReadonlySet<number>;
  readonly idle: ReadonlySet<number>;
  readonly bySeed: ReadonlyMap<number, Failures>;
}

async function runAll(lines: readonly DraftLine[], { seed, hasChance }: Draft, run: Run): Promise<Runs> {
  const invalid = invalidLines(lines);
  const file = fileOf(lines, invalid);
  const endMs = performance.now() + TIME_LIMIT_MS;
  const bySeed = new Map<number, Failures>();
  while (
    bySeed.size < (hasChance ? RUNS_WITH_CHANCE : RUNS) &&
    (bySeed.size < MIN_RUNS || performance.now() < endMs)
  ) {
    const next = (seed + bySeed.size) >>> 0;
    bySeed.set(next, await run(file, next));
  }
  return { lines, invalid, idle: new Set(), bySeed };
}

const timesOf = ({ bySeed }: Runs, at: number, result: 'failed' | 'undecided' | undefined): number =>
  [...bySeed.values()].filter(failures => failures.get(at) === result).length;

/** Counts the lines for which a run has had another result than the session. */
const differencesIn = (runs: Runs): number =>
  runs.lines.filter(
    ({ hasFailed, isAdded }, at) =>
      (hasFailed || !isAdded) && timesOf(runs, at, hasFailed && 'failed') < runs.bySeed.size,
  ).length;

/** Leaves out optional lines, as long as each line that has always held still holds, and each violation still shows. */
async function withoutIdleLines(whole: Runs, run: Run): Promise<Runs> {
  const { lines, invalid, bySeed } = whole;
  const optional = lines.flatMap(({ isOptional }, at) => (isOptional ? at : []));
  const isKept = (failures: Failures, seed: number): boolean =>
    lines.every(({ role, hasFailed }, at) => {
      const isViolation = (role === 'history' || hasFailed) && bySeed.get(seed)?.get(at) === 'failed';
      return isViolation
        ? failures.get(at) === 'failed'
        : !failures.has(at) || timesOf(whole, at, undefined) < bySeed.size;
    });
  const seeds = [...bySeed.keys()];
  const endMs = performance.now() + SEARCH_LIMIT_MS;
  let best = whole;
  const tryWith = async (kept: readonly number[]): Promise<boolean> => {
    const idle = new Set(optional).difference(new Set(kept));
    const file = fileOf(lines, invalid.union(idle));
    const results = new Map<number, Failures>();
    for (const [at, seed] of [...seeds].entries()) {
      const failures = await run(file, seed);
      if (!isKept(failures, seed) || performance.now() > endMs) {
        // The same seed is the most likely one to refute the next attempt.
        seeds.unshift(...seeds.splice(at, 1));
        return false;
      }
      results.set(seed, failures);
    }
    best = { ...whole, idle, bySeed: results };
    return true;
  };
  const search = minimize(optional);
  for (let step = search.next(); !step.done && performance.now() < endMs;)
    step = search.next(await tryWith(step.value));
  return best;
}

/** All timers of this thread are virtual during a run. The first run has the script's own seed. */
export async function tryDraft(
  draft: Draft,
  workloadOf: WorkloadOf,
  nextRound = afterMicrotasks,
): Promise<Trial> {
  const run = runner(workloadOf, nextRound);
  const fast = draft.atFullSpeed && (await runAll(draft.atFullSpeed, draft, run));
  const exact =
    fast !== undefined && differencesIn(fast) === 0 ? fast : await runAll(draft.lines, draft, run);
  const chosen = fast !== undefined && differencesIn(fast) <= differencesIn(exact) ? fast : exact;
  const runs = await withoutIdleLines(chosen, run);
  const lines = runs.lines.map(
    (_, at): LineTrial => ({
      failed: timesOf(runs, at, 'failed'),
      undecided: timesOf(runs, at, 'undecided'),
      ...(runs.invalid.has(at) && { isInvalid: true }),
      ...(runs.idle.has(at) && { isIdle: true }),
    }),
  );
  return { runs: runs.bySeed.size, lines, ...(chosen === fast && { isAtFullSpeed: true }) };
}
