/**
 * Counts the steps of one entry, or of one pipeline of reads.
 *
 * @module
 */
import { MAX_TOKENS } from '../../lua/parser.js';
import { DEFAULT_SCRIPT_LIMITS } from '../limits.js';
import { BoundedCache, TOKEN_BYTES } from '../scripts/bounded-cache.js';

/** Number of scripts of the greatest length that fit into one entry. */
const SCRIPTS_AT_ONCE = 32;
/** A step of a command, such as inserting an element, takes several times as long as a step of Lua. */
const COMMAND_WEIGHT = 4;
/** Steps of Lua in the time that it takes to compile a token. */
const TOKEN_STEPS = 40;

export class StepMeter {
  /** Steps of commands, including those that scripts call. */
  steps = 0;
  /** Steps of running and compiling Lua. */
  scriptSteps = 0;
  readonly #maxSteps: number;
  #compiled: BoundedCache<true> | null = null;

  /** @param scriptSteps limit of one script */
  constructor(scriptSteps = 0) {
    this.#maxSteps = SCRIPTS_AT_ONCE * Math.max(scriptSteps, DEFAULT_SCRIPT_LIMITS.steps);
  }

  /** Whether the steps have reached `times` the limit. */
  isSpent(times: number): boolean {
    return this.scriptSteps + COMMAND_WEIGHT * this.steps >= times * this.#maxSteps;
  }

  /**
   * Each replica has other scripts in its cache. So a script counts whenever a cache that was empty at the start would have to compile it.
   *
   * @param tokens null for a text with a syntax error, which no cache keeps
   */
  countCompiling(text: string, tokens: number | null): void {
    if (tokens === null) {
      this.scriptSteps += TOKEN_STEPS * Math.min(text.length >>> 1, MAX_TOKENS) + (text.length >>> 1);
      return;
    }
    this.#compiled ??= new BoundedCache();
    this.scriptSteps += text.length >>> 6;
    if (this.#compiled.get(text) !== undefined) return;
    this.#compiled.set(text, true, TOKEN_BYTES * tokens);
    this.scriptSteps += TOKEN_STEPS * tokens + (text.length >>> 1);
  }
}
