/**
 * Removes from a failed script the faults that its failure does not need, by delta debugging in virtual time.
 *
 * Almost any check fails once the write, the wait or the repair before it is missing, so the same symptom proves little. Only faults are
 * removed, and only while these rules hold:
 *
 * - The last line holds in a run without faults. Otherwise, removing the cause would leave a failure too.
 * - Every key command gets the same reply, and every earlier check still holds.
 * - The same kinds of outage are active when the last line fails, and it sees the same thing.
 *
 * @module
 */

import { minimize } from '../../base/minimize.ts';
import { rowOf } from '../../cluster/chaos/language/command-table.ts';
import { type Condition, isOfHistory } from '../../cluster/chaos/language/conditions/condition-table.ts';
import { quoteText } from '../../cluster/chaos/language/quote.ts';
import type { ScriptStep } from '../../cluster/chaos/script/run-script.ts';
import { parseScript } from '../../cluster/chaos/script/script.ts';
import type { ScriptFile } from '../../cluster/chaos/script/script-files.ts';
import { type ActiveFault, activeFaultsOf } from '../../contract/faults/active-faults.ts';
import type { ClusterStatus } from '../../contract/status/status.ts';
import {
  linesBeforeLast,
  type ReplayedLine,
  textOf,
  withJoinedWaits,
  withRepeats,
} from './replayed-lines.ts';
import { type RunSettings, runOnNewCluster, type ScriptRun } from './script-run.ts';

export interface ShrunkScript {
  readonly lines: readonly string[];
  readonly runs: number;
  /** False if a limit has ended the search. */
  readonly isMinimal: boolean;
  /** Whether the last line holds in a run without faults. */
  readonly holdsWhenCalm: boolean;
}

const MAX_RUNS = 1_000;
const TIME_LIMIT_MS = 120_000;
const MIN_WAIT_MS = 100;

/**
 * @param run a run that has kept its steps
 * @returns null if the failure does not repeat with plain lines
 */
export async function shrinkScript(
  file: ScriptFile,
  seed: number,
  run: ScriptRun,
): Promise<ShrunkScript | null> {
  const { steps, outcome } = run;
  if (outcome.failure === null) return null;
  const shrinker = new ScriptShrinker(file, seed, outcome.failure, storyOf(run));
  const withoutSeed = file.script.seed === null ? steps : steps.slice(1);
  for (const chance of ['resolved', 'kept'] as const)
    if (await shrinker.adopt(linesBeforeLast(withoutSeed, file.path, chance))) return shrinker.shrink();
  return null;
}

const conditionOf = ({ action }: ScriptStep): Condition | null =>
  'condition' in action ? action.condition : null;

const isAboutData = (step: ScriptStep): boolean =>
  ['value', 'reply', 'messages', 'variable'].includes(conditionOf(step)?.kind ?? '');

/** Terms, indexes and the proof of the checker may change, but a value may not. */
function symptomOf(step: ScriptStep): string {
  const { result } = step;
  const condition = conditionOf(step);
  if (condition !== null && isOfHistory(condition))
    return result.kind === 'failed' ? result.code : result.kind;
  const isExact =
    isAboutData(step) || (condition?.kind === 'compare' && ['up', 'keys'].includes(condition.measure));
  return isExact ? result.text : result.text.replace(/\d+/g, 'N');
}

/** The other faults leave every node and every message in place. */
const isOutage = ({ name, value }: ActiveFault): boolean =>
  !['delay', 'duplicate', 'reorder', 'bandwidth', 'clock'].includes(name) && !value.startsWith('slow');

/** Returns what must stay the same in a failed run. */
function storyOf({ steps, outcome: { verdict, failure, status } }: ScriptRun): string {
  const replies = steps
    .filter(({ action }) => rowOf(action).group === 'KV')
    .map(({ result }) => (result.kind === 'done' && result.hasFailed !== true ? result.text : null));
  const active = [...activeFaultsOf(status).values()]
    .filter(isOutage)
    .map(({ name, value }) => `${name} ${value}`);
  return JSON.stringify([verdict, replies, active.sort(), failure && symptomOf(failure)]);
}

const withTry = (line: ReplayedLine): ReplayedLine =>
  line.kind === 'wait' ? line : { ...line, text: line.text.replace(/^(try )?/, 'try ') };

class ScriptShrinker {
  readonly #file: ScriptFile;
  readonly #seed: number;
  readonly #header: readonly string[];
  readonly #failure: ScriptStep;
  readonly #story: string;
  readonly #endMs = performance.now() + TIME_LIMIT_MS;
  /** The fewest lines so far that lead to the failure. */
  #lines: readonly ReplayedLine[] = [];
  #runs = 0;

  constructor(file: ScriptFile, seed: number, failure: ScriptStep, story: string) {
    this.#file = file;
    this.#seed = seed;
    this.#failure = failure;
    this.#story = story;
    const settings = file.script.settings.map(({ key, value }) => `config ${key} ${quoteText(value)}`);
    this.#header = [`nodes ${file.nodes}`, `seed ${seed}`, ...settings];
  }

  async shrink(): Promise<ShrunkScript> {
    const calm = this.#lines.filter(({ kind }) => kind === 'other' || kind === 'wait');
    const holdsWhenCalm = (await this.#run(calm.map(withTry))).outcome.ok;
    if (holdsWhenCalm) {
      await this.#removeFaults(() => true);
      await this.#removeIdleRepairs();
    } else if (isAboutData(this.#failure)) {
      // The same replies lead to the same wrong value, so chance had no part in it.
      await this.#removeFaults(line => 'drawn' in line);
    }
    await this.adopt(withJoinedWaits(this.#lines));
    // A refuted history is a proof, however little time the cluster gets.
    const condition = conditionOf(this.#failure);
    if (holdsWhenCalm && (condition?.kind === 'linearizable' || condition?.kind === 'nothing-lost'))
      for (const place of this.#lines.keys()) await this.#shortenWait(place);
    const lines = [...this.#header, ...withRepeats(this.#lines.map(textOf)), this.#failure.command];
    return { lines, runs: this.#runs, isMinimal: !this.#isOver, holdsWhenCalm };
  }

  /** Runs the lines, and keeps them if they lead to the same failure. A repair may fail, because its fault may be gone. */
  async adopt(lines: readonly ReplayedLine[]): Promise<boolean> {
    if (this.#isOver) return false;
    const run = await this.#run(lines.map(line => (line.kind === 'repair' ? withTry(line) : line)));
    if (run.outcome.failure?.line !== this.#lineAt(lines.length) || storyOf(run) !== this.#story)
      return false;
    const failed = new Set(
      run.steps.flatMap(({ line, result }) => (result.kind === 'done' && result.hasFailed ? [line] : [])),
    );
    this.#lines = lines.map((line, place) => (failed.has(this.#lineAt(place)) ? withTry(line) : line));
    return true;
  }

  get #isOver(): boolean {
    return this.#runs >= MAX_RUNS || performance.now() > this.#endMs;
  }

  #lineAt(place: number): number {
    return this.#header.length + place + 1;
  }

  #run(lines: readonly ReplayedLine[], onFault?: RunSettings['onFault']): Promise<ScriptRun> {
    this.#runs++;
    const text = [...this.#header, ...lines.map(textOf), this.#failure.command].join('\n');
    const script = parseScript(text);
    return runOnNewCluster(
      { ...this.#file, text, script },
      { seed: this.#seed, simulated: true, keeps: 'steps', onFault },
    );
  }

  async #removeFaults(mayGo: (fault: ReplayedLine) => boolean): Promise<void> {
    const all = this.#lines;
    const unitOf = (line: ReplayedLine): object => ('drawn' in line ? line.drawn : line);
    const units = new Set(all.filter(line => line.kind === 'fault' && mayGo(line)).map(unitOf));
    const search = minimize([...units]);
    let step = search.next();
    while (!step.done && !this.#isOver) {
      const kept = new Set(step.value);
      step = search.next(
        await this.adopt(all.filter(line => !units.has(unitOf(line)) || kept.has(unitOf(line)))),
      );
    }
  }

  /** Removes the repairs that have nothing left to repair. */
  async #removeIdleRepairs(): Promise<void> {
    const idle = new Set<number>();
    const signatureOf = (status: ClusterStatus): string => JSON.stringify([...activeFaultsOf(status)]);
    let before = this.#file.matrix === undefined ? '[]' : null;
    await this.#run(this.#lines, ({ line }, status) => {
      if (signatureOf(status) === before) idle.add(line);
      before = signatureOf(status);
    });
    await this.adopt(
      this.#lines.filter(
        (line, place) => line.kind !== 'repair' || 'drawn' in line || !idle.has(this.#lineAt(place)),
      ),
    );
  }

  async #shortenWait(place: number): Promise<void> {
    const line = this.#lines[place];
    const ms = line?.kind === 'wait' ? Math.round(line.ms / 2) : 0;
    if (ms >= MIN_WAIT_MS && (await this.adopt(this.#lines.with(place, { kind: 'wait', ms }))))
      await this.#shortenWait(place);
  }
}
