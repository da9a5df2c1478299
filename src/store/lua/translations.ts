/**
 * Decides which functions run as translated JavaScript, and limits the memory of that code. Replicas may decide differently, because both forms of a
 * function have the same results and charges.
 *
 * @module
 */
import { shrinkable } from '../thresholds.ts';
import type { RunFunction } from './closures.ts';
import type { Translation } from './translate-function.ts';

/** Number of calls that the closures run before a function is translated. */
let HOT_CALLS = 100;
/** Limit on the source of all translated functions, in characters. The scripts of BullMQ need about a tenth of it. */
let MAX_TOTAL_SOURCE = 1_000_000;
/** V8 would not optimize a much longer function, so its closures are faster. */
const MAX_SOURCE = 50_000;
/** What the engine needs for each function besides its code, counted as source. */
const FUNCTION_OVERHEAD = 300;

shrinkable(size => {
  HOT_CALLS = size(HOT_CALLS, 0);
  MAX_TOTAL_SOURCE = size(MAX_TOTAL_SOURCE, 2 * MAX_SOURCE);
});

/** The form in which a function runs now. */
export interface FunctionForm {
  run: RunFunction;
}

export class Translations {
  /** Each of these functions returns one translated function to its closures. */
  #undo: (() => void)[] = [];
  #totalSource = 0;
  /** False once the engine has refused code, as it does under a page's security policy. */
  #mayGenerate = true;

  /** Number of functions that are translated now. */
  get size(): number {
    return this.#undo.length;
  }

  /** Returns a form that runs `closures` until the function is hot. `translate` returns null if the function must keep its closures. */
  formOf(closures: RunFunction, translate: () => Translation | null): FunctionForm {
    let calls = 0;
    let hotCalls = HOT_CALLS;
    const counting: RunFunction = (args, boxes) => {
      if (calls++ < hotCalls) return closures(args, boxes);
      // If more functions are hot than the limit allows, they must not take turns all the time.
      hotCalls = 4 * calls;
      form.run = this.#compile(translate, () => (form.run = counting)) ?? closures;
      return form.run(args, boxes);
    };
    const form = { run: counting };
    return form;
  }

  /** Returns all functions to their closures. A function that stays hot is translated again. */
  clear(): void {
    for (const undo of this.#undo) undo();
    this.#undo = [];
    this.#totalSource = 0;
  }

  #compile(translate: () => Translation | null, undo: () => void): RunFunction | null {
    const translation = this.#mayGenerate ? translate() : null;
    if (translation === null || translation.source.length > MAX_SOURCE) return null;
    const run = this.#generate(translation);
    if (run === null) return null;
    const size = translation.source.length + FUNCTION_OVERHEAD;
    if (this.#totalSource + size > MAX_TOTAL_SOURCE) this.clear();
    this.#totalSource += size;
    this.#undo.push(undo);
    return run;
  }

  #generate({ source, constants }: Translation): RunFunction | null {
    try {
      return new Function('k', source)(constants) as RunFunction;
    } catch (error) {
      if (!(error instanceof EvalError)) throw error;
      this.#mayGenerate = false;
      return null;
    }
  }
}
