/**
 * Counts the time of one entry, or of one pipeline of reads, so that every replica gets the same figure.
 *
 * Lua counts *steps*, and commands count *work*. A unit of work is about one element inserted or looked up.
 *
 * @module
 */
import { MAX_TOKENS } from '../../lua/parser.ts';
import { BoundedCache, TOKEN_BYTES } from '../scripts/bounded-cache.ts';

/** Steps of Lua in the time of one unit of work. */
const WORK_STEPS = 4;
/** Steps of Lua in the time that it takes to compile a token. */
const TOKEN_STEPS = 40;

interface Compilation {
  /** Null for a text with a syntax error, which no cache keeps. */
  readonly tokensCompiled: number | null;
  readonly wasCached: boolean;
}

export class WorkMeter {
  /** Work of commands, including those that scripts call. */
  work = 0;
  /** Steps of running and compiling Lua. */
  scriptSteps = 0;
  /** The part of `scriptSteps` that this replica's cache has saved. No result may depend on it. */
  savedSteps = 0;
  #compiled: BoundedCache<true> | null = null;

  /** All time so far, in steps. */
  get totalSteps(): number {
    return this.scriptSteps + WORK_STEPS * this.work;
  }

  /**
   * Each replica has other scripts in its cache. So a script counts whenever a cache that was empty at the start would have to compile it.
   */
  countCompiling(text: string, { tokensCompiled: tokens, wasCached }: Compilation): void {
    if (tokens === null) {
      this.scriptSteps += TOKEN_STEPS * Math.min(text.length >>> 1, MAX_TOKENS) + (text.length >>> 1);
      return;
    }
    this.#compiled ??= new BoundedCache();
    this.scriptSteps += text.length >>> 6;
    if (this.#compiled.get(text) !== undefined) return;
    this.#compiled.set(text, true, TOKEN_BYTES * tokens);
    const steps = TOKEN_STEPS * tokens + (text.length >>> 1);
    this.scriptSteps += steps;
    if (wasCached) this.savedSteps += steps;
  }
}
