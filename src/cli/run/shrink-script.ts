/**
 * Reduces a script that fails in virtual time to a small one whose last line fails in the same way. It uses the delta debugging of the simulator's
 * shrinker.
 *
 * Almost any `expect` fails if the repair or the wait before it is missing. So the search first finds the faults that matter, while all repairs
 * and waits stay. Only then does it remove those.
 *
 * @module
 */
import { minimize } from '../../base/minimize.js';
import { isOfHistory } from '../../cluster/chaos/language/condition.js';
import { quoteText } from '../../cluster/chaos/language/quote.js';
import type { ScriptStep } from '../../cluster/chaos/script/run-script.js';
import { parseScript, ScriptError } from '../../cluster/chaos/script/script.js';
import type { ScriptFile } from '../../cluster/chaos/script/script-files.js';
import { linesBeforeLast, type ReplayedLine, textsOf, withJoinedWaits } from './replayed-lines.js';
import { runOnNewCluster } from './script-run.js';

export interface ShrunkScript {
  readonly lines: readonly string[];
  readonly runs: number;
  /** False if a limit has ended the search. */
  readonly isMinimal: boolean;
}

const MAX_RUNS = 1_000;
const TIME_LIMIT_MS = 120_000;
const MIN_WAIT_MS = 100;

/**
 * @param steps the steps of the run, of which the last one has failed
 * @returns null if the failure does not repeat with plain lines
 */
export async function shrinkScript(
  file: ScriptFile,
  seed: number,
  steps: readonly ScriptStep[],
): Promise<ShrunkScript | null> {
  const failure = steps.at(-1);
  if (failure === undefined) return null;
  const shrinker = new ScriptShrinker(file, seed, failure);
  const withoutSeed = file.script.seed === null ? steps : steps.slice(1);
  for (const chance of ['resolved', 'kept'] as const)
    if (await shrinker.adopt(linesBeforeLast(withoutSeed, file.path, chance))) return shrinker.shrink();
  return null;
}

/** Returns what must stay the same in a failure. Terms, indexes and the proof of the checker may change, but a value may not. */
function symptomOf({ action, result }: ScriptStep): string {
  const condition = action.kind === 'expect' || action.kind === 'wait-until' ? action.condition : null;
  if (condition !== null && isOfHistory(condition))
    return result.kind === 'failed' ? result.code : result.kind;
  const isExact =
    condition?.kind === 'value' ||
    (condition?.kind === 'compare' && ['up', 'keys'].includes(condition.measure));
  return isExact ? result.text : result.text.replace(/\d+/g, 'N');
}

class ScriptShrinker {
  readonly #file: ScriptFile;
  readonly #seed: number;
  readonly #failure: ScriptStep;
  readonly #endMs = performance.now() + TIME_LIMIT_MS;
  /** The fewest lines so far that lead to the failure. */
  #lines: readonly ReplayedLine[] = [];
  #runs = 0;

  constructor(file: ScriptFile, seed: number, failure: ScriptStep) {
    this.#file = file;
    this.#seed = seed;
    this.#failure = failure;
  }

  async shrink(): Promise<ShrunkScript> {
    // A repair or a condition may fail once its fault is gone.
    const mayFail = (line: ReplayedLine): ReplayedLine =>
      line.kind === 'repair' || line.kind === 'condition'
        ? { ...line, text: line.text.replace(/^(try )?/, 'try ') }
        : line;
    await this.adopt(this.#lines.map(mayFail));
    await this.#remove(({ kind }) => kind === 'action');
    await this.#remove(({ kind }) => kind !== 'action');
    await this.#remove(({ kind }) => kind === 'action');
    await this.adopt(withJoinedWaits(this.#lines));
    for (const place of this.#lines.keys()) await this.#simplify(place);
    return { lines: this.#scriptOf(this.#lines), runs: this.#runs, isMinimal: !this.#isOver };
  }

  /** Runs the lines, and keeps them if they lead to the same failure. */
  async adopt(lines: readonly ReplayedLine[]): Promise<boolean> {
    if (this.#isOver) return false;
    const texts = this.#scriptOf(lines);
    const file = this.#fileOf(texts.join('\n'));
    if (file === null) return false;
    this.#runs++;
    const { verdict, failure } = (await runOnNewCluster(file, { seed: this.#seed, simulated: true })).outcome;
    if (
      verdict !== 'FAIL' ||
      failure?.line !== texts.length ||
      symptomOf(failure) !== symptomOf(this.#failure)
    )
      return false;
    this.#lines = lines;
    return true;
  }

  get #isOver(): boolean {
    return this.#runs >= MAX_RUNS || performance.now() > this.#endMs;
  }

  #scriptOf(lines: readonly ReplayedLine[]): readonly string[] {
    const { nodes, script } = this.#file;
    const settings = script.settings.map(({ key, value }) => `config ${key} ${quoteText(value)}`);
    return [`nodes ${nodes}`, `seed ${this.#seed}`, ...settings, ...textsOf(lines), this.#failure.command];
  }

  /** Returns null if a line needs a `let` or an `add` that is gone. */
  #fileOf(text: string): ScriptFile | null {
    try {
      return { ...this.#file, text, script: parseScript(text) };
    } catch (error) {
      if (error instanceof ScriptError) return null;
      throw error;
    }
  }

  async #remove(mayGo: (line: ReplayedLine) => boolean): Promise<void> {
    const all = this.#lines;
    const search = minimize(all.filter(mayGo));
    let step = search.next();
    while (!step.done && !this.#isOver) {
      const kept = new Set(step.value);
      step = search.next(await this.adopt(all.filter(line => !mayGo(line) || kept.has(line))));
    }
  }

  /** Shortens a wait, or removes a `try` that is not needed. */
  async #simplify(place: number): Promise<void> {
    const line = this.#lines[place];
    if (line?.kind === 'wait') {
      const ms = Math.round(line.ms / 2);
      if (ms >= MIN_WAIT_MS && (await this.adopt(this.#lines.with(place, { kind: 'wait', ms }))))
        await this.#simplify(place);
    } else if (line?.text.startsWith('try ')) {
      await this.adopt(this.#lines.with(place, { ...line, text: line.text.slice('try '.length) }));
    }
  }
}
