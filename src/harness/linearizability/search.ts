/**
 * Searches for a linearization with the algorithm of Wing & Gong in Lowe's form. Four optimisations keep the search nearly linear on histories of
 * real stores:
 *
 * - A pure read that fits the current state is taken immediately and never reconsidered, because taking it later cannot help.
 * - A step is skipped if it overwrites a value that a pending operation still needs and that no other operation can produce again.
 * - If several pending operations have the same effect and output, only the one that returns first is tried, because they are interchangeable.
 * - The search alternates between two orders of trying (by call and by return), with a growing limit of steps.
 *
 * @module
 */
import { TooManyValues } from './interner.ts';
import { Memo } from './memo.ts';
import { PendingList } from './pending-list.ts';
import { ANY, ILLEGAL, NEVER, type Problem } from './problem.ts';
import { contradictionOf } from './register.ts';

export type Verdict = 'linearizable' | 'not-linearizable' | 'undecided';

export interface SearchResult {
  readonly verdict: Verdict;
  /** Operation numbers in an order that explains the history. If the search failed, this is the longest prefix found. */
  readonly order: readonly number[];
  /** Operations that alone prove the violation, if they are known. Only for `not-linearizable`. */
  readonly proof: readonly number[] | null;
  readonly steps: number;
}

export interface SearchLimits {
  /** Maximum number of steps of all attempts together. After that, the verdict is `undecided`. */
  readonly maxSteps: number;
  /** Maximum number of remembered configurations per attempt (8 bytes each, in tables that are at most half full). */
  readonly maxMemo: number;
}

export const DEFAULT_LIMITS: SearchLimits = { maxSteps: 200_000_000, maxMemo: 20_000_000 };

/** Step limit of the first attempt: the larger of a fixed number and a number per operation. Enough for nearly all histories of real stores. */
const FIRST_BUDGET = 20_000;
const FIRST_BUDGET_EACH = 10;
/** Number of steps between two checks for cancellation. This takes a few milliseconds, even if each step creates a long value. */
const STEPS_UNASKED = 1 << 11;

type TryOrder = 'by-call' | 'by-return';
type Attempt = 'found' | 'exhausted' | 'out-of-budget' | 'out-of-memory';

/** splitmix32. The numbers only have to be well distributed, and the same on every machine. */
function randomNumbers(seed: number, length: number): Int32Array {
  const numbers = new Int32Array(length);
  let state = seed | 0;
  for (let i = 0; i < length; i += 1) {
    state = (state + 0x9e3779b9) | 0;
    let z = Math.imul(state ^ (state >>> 16), 0x21f0aaad);
    z = Math.imul(z ^ (z >>> 15), 0x735a2d97);
    numbers[i] = z ^ (z >>> 15);
  }
  return numbers;
}

class Search {
  readonly #problem: Problem;
  readonly #order: TryOrder;
  readonly #pending: PendingList;
  readonly #memo: Memo;
  readonly #low: Int32Array;
  readonly #high: Int32Array;
  /** Per value: number of pending operations that must take effect and need this value. */
  readonly #needed: Int32Array;
  /** Per value: number of pending operations that can produce it. */
  readonly #producers: Int32Array;
  /** Number of pending operations that can produce any value. */
  #wild = 0;
  #required = 0;
  #state: number;
  #setLow = 0;
  #setHigh = 0;
  /** The linearized operations, in order. */
  readonly #trail: number[] = [];
  #best: number[] = [];
  /** Length of the common prefix of `#best` and `#trail`. */
  #inBest = 0;
  steps = 0;

  /** One frame per branching step: the trail length and state before the step, and the frame's part of `#candidates`. */
  readonly #frameTrail: number[] = [];
  readonly #frameState: number[] = [];
  readonly #frameCursor: number[] = [];
  readonly #frameStart: number[] = [];
  readonly #candidates: number[] = [];

  constructor(problem: Problem, order: TryOrder, seed: number) {
    this.#problem = problem;
    this.#order = order;
    this.#memo = new Memo(problem.size);
    this.#pending = new PendingList(problem);
    this.#low = randomNumbers(seed, problem.size);
    this.#high = randomNumbers(seed ^ 0x5bd1e995, problem.size);
    this.#needed = new Int32Array(problem.valueCount);
    this.#producers = new Int32Array(problem.valueCount);
    this.#state = problem.initialState;
    for (let index = 0; index < problem.size; index += 1) {
      this.#count(index, 1);
      if (problem.returnRank[index] !== NEVER) this.#required += 1;
    }
  }

  get best(): readonly number[] {
    return this.#best;
  }

  run(budget: number, maxMemo: number, stop: () => boolean): Attempt {
    this.#absorbReads();
    this.#openFrame();
    let askAt = STEPS_UNASKED;
    while (this.#required > 0) {
      if (this.#memo.size >= maxMemo) return this.#give('out-of-memory');
      if (this.steps >= budget) return this.#give('out-of-budget');
      if (this.steps >= askAt) {
        if (stop()) return this.#give('out-of-budget');
        askAt = this.steps + STEPS_UNASKED;
      }
      if (!this.#tryNext() && !this.#backtrack()) return this.#give('exhausted');
    }
    return this.#give('found');
  }

  #give(attempt: Attempt): Attempt {
    this.#keepBest();
    return attempt;
  }

  /** Copies only the part that differs. Otherwise a search that backtracks often would copy the whole trail each time. */
  #keepBest(): void {
    const length = this.#trail.length;
    if (length <= this.#best.length) return;
    this.#best.length = this.#inBest;
    for (let at = this.#inBest; at < length; at += 1) this.#best.push(this.#trail[at] as number);
    this.#inBest = length;
  }

  /** Tries the next candidate of the top frame. Returns false if none is left. */
  #tryNext(): boolean {
    const top = this.#frameCursor.length - 1;
    let cursor = this.#frameCursor[top] as number;
    const end = this.#candidates.length;
    while (cursor < end) {
      const index = this.#candidates[cursor] as number;
      cursor += 1;
      this.steps += 1;
      const next = this.#problem.step(this.#state, index);
      if (next === ILLEGAL || this.#losesNeededValue(index, next)) continue;
      if (
        !this.#memo.add(
          this.#setLow ^ (this.#low[index] as number),
          this.#setHigh ^ (this.#high[index] as number),
          next,
        )
      ) {
        continue;
      }
      this.#frameCursor[top] = cursor;
      this.#take(index, next);
      this.#absorbReads();
      this.#openFrame();
      return true;
    }
    return false;
  }

  #openFrame(): void {
    this.#frameTrail.push(this.#trail.length);
    this.#frameState.push(this.#state);
    this.#frameStart.push(this.#candidates.length);
    this.#frameCursor.push(this.#candidates.length);
    this.#collectCandidates();
  }

  /** Removes the top frame and undoes the step that created it. Returns false at the root. */
  #backtrack(): boolean {
    this.#keepBest();
    this.#candidates.length = this.#frameStart.pop() as number;
    this.#frameCursor.pop();
    this.#frameTrail.pop();
    this.#frameState.pop();
    const top = this.#frameTrail.length - 1;
    if (top < 0) return false;
    const length = this.#frameTrail[top] as number;
    while (this.#trail.length > length) this.#undo(this.#trail.pop() as number);
    if (this.#inBest > length) this.#inBest = length;
    this.#state = this.#frameState[top] as number;
    return true;
  }

  /** Collects the operations that can come next: all operations called before the first pending return. */
  #collectCandidates(): void {
    const start = this.#candidates.length;
    const pending = this.#pending;
    const { signature, returnRank } = this.#problem;
    let tried: Map<number, number> | null = null;
    for (let node = pending.next(pending.head); pending.isCall(node); node = pending.next(node)) {
      const kind = signature[node] as number;
      if (kind === 0) {
        this.#candidates.push(node);
        continue;
      }
      tried ??= new Map();
      const place = tried.get(kind);
      if (place === undefined) {
        tried.set(kind, this.#candidates.length);
        this.#candidates.push(node);
      } else if ((returnRank[node] as number) < (returnRank[this.#candidates[place] as number] as number)) {
        this.#candidates[place] = node;
      }
    }
    if (this.#order === 'by-return' && this.#candidates.length - start > 1) {
      const slice = this.#candidates.splice(start);
      slice.sort((a, b) => (returnRank[a] as number) - (returnRank[b] as number));
      this.#candidates.push(...slice);
    }
  }

  #absorbReads(): void {
    const pending = this.#pending;
    const { pure } = this.#problem;
    let node = pending.next(pending.head);
    while (pending.isCall(node)) {
      const next = pending.next(node);
      if (pure[node] === 1 && this.#problem.step(this.#state, node) === this.#state) {
        this.#take(node, this.#state);
        // The return of the read may come directly after its call, and is removed from the list too.
        node = next === node + this.#problem.size ? this.#after(node) : next;
      } else {
        node = next;
      }
    }
  }

  /** Returns the first remaining node after the removed call `index`. */
  #after(index: number): number {
    return this.#pending.next(index + this.#problem.size);
  }

  #losesNeededValue(index: number, next: number): boolean {
    const present = this.#state;
    const { seenBefore } = this.#problem;
    if (seenBefore !== null) {
      for (let value = seenBefore(present), end = seenBefore(next); value < end; value += 1) {
        if ((this.#needed[value] as number) > 0) return true;
      }
      return false;
    }
    if (next === present || present >= this.#needed.length || this.#wild > 0) return false;
    const own = this.#problem.needs[index] === present && this.#problem.returnRank[index] !== NEVER ? 1 : 0;
    return (this.#needed[present] as number) - own > 0 && this.#producers[present] === 0;
  }

  #take(index: number, next: number): void {
    this.#pending.lift(index);
    this.#trail.push(index);
    this.#setLow ^= this.#low[index] as number;
    this.#setHigh ^= this.#high[index] as number;
    this.#state = next;
    this.#count(index, -1);
    if (this.#problem.returnRank[index] !== NEVER) this.#required -= 1;
  }

  #undo(index: number): void {
    this.#pending.unlift(index);
    this.#setLow ^= this.#low[index] as number;
    this.#setHigh ^= this.#high[index] as number;
    this.#count(index, 1);
    if (this.#problem.returnRank[index] !== NEVER) this.#required += 1;
  }

  #count(index: number, by: number): void {
    const { needs, produces, pure, returnRank } = this.#problem;
    const need = needs[index] as number;
    if (need !== ANY && returnRank[index] !== NEVER) this.#needed[need] = (this.#needed[need] as number) + by;
    if (pure[index] === 1) return;
    const value = produces[index] as number;
    if (value === ANY) this.#wild += by;
    else this.#producers[value] = (this.#producers[value] as number) + by;
  }
}

/**
 * Decides one partition in rounds. Each round has a higher step limit than the last, so a hard partition does not delay the others. The caller may
 * rebuild the problem for each round, because the problem takes most of the memory.
 */
export class Decision {
  readonly #limits: SearchLimits;
  #budget = 0;
  #seed = 1;
  #refuted = 0;
  #best: readonly number[] = [];
  #steps = 0;
  #isOver = false;

  constructor(limits: SearchLimits) {
    this.#limits = limits;
  }

  /** Whether a limit was reached, so that further rounds cannot decide the partition. */
  get isOver(): boolean {
    return this.#isOver || this.#steps >= this.#limits.maxSteps;
  }

  /** Makes one attempt in each order of trying. If the result is `undecided` and `isOver` is false, another round may decide it. */
  round(problem: Problem, stop: () => boolean): SearchResult {
    const proof = contradictionOf(problem);
    if (proof !== null && proof !== 'undecided') return this.#result('not-linearizable', proof);
    this.#budget = Math.max(this.#budget, FIRST_BUDGET, FIRST_BUDGET_EACH * problem.size);
    let full = 0;
    for (const order of ['by-call', 'by-return'] as const) {
      const outcome = this.#attempt(problem, order, stop);
      if (outcome === 'out-of-memory') full += 1;
      if (outcome === 'found') return this.#result('linearizable');
      if (outcome !== 'exhausted') continue;
      // A negative verdict is confirmed with other hash numbers.
      this.#refuted += 1;
      if (this.#refuted === 2) return this.#result('not-linearizable');
    }
    if (proof === null) return this.#result('linearizable');
    if (this.#refuted === 0) this.#budget *= 4;
    // Both attempts ran out of memory, so more steps would not help.
    this.#isOver = full === 2;
    return this.#result('undecided');
  }

  #attempt(problem: Problem, order: TryOrder, stop: () => boolean): Attempt {
    const { maxSteps, maxMemo } = this.#limits;
    const attempt = new Search(problem, order, this.#seed);
    this.#seed += 1;
    let outcome: Attempt;
    try {
      outcome = attempt.run(Math.min(this.#budget, maxSteps - this.#steps), maxMemo, stop);
    } catch (error) {
      if (!(error instanceof TooManyValues)) throw error;
      outcome = 'out-of-memory';
    }
    this.#steps += attempt.steps;
    if (attempt.best.length >= this.#best.length) this.#best = attempt.best;
    return outcome;
  }

  #result(verdict: Verdict, proof: readonly number[] | null = null): SearchResult {
    return { verdict, order: this.#best, proof, steps: this.#steps };
  }
}

/** Runs rounds until the partition is decided or a limit is reached. */
export function search(problem: Problem, limits: SearchLimits, stop: () => boolean): SearchResult {
  const decision = new Decision(limits);
  for (;;) {
    const result = decision.round(problem, stop);
    if (result.verdict !== 'undecided' || decision.isOver || stop()) return result;
  }
}
