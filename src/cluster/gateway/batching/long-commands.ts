/**
 * Predicts which commands will take long. The prediction uses the arguments and the current values of the keys, and for scripts the result
 * of earlier runs. Delays long scripts.
 *
 * @module
 */

import type { CommandArguments, Engine } from '../../../store/engine/engine.ts';
import { type Command, keysOf } from '../../../store/kv/execution/command.ts';
import { ONE_KEY } from '../../../store/kv/execution/key-places.ts';
import type { KeySizes } from '../../../store/kv/execution/reach.ts';
import { LONG_ELEMENTS } from '../../../store/kv/pausing.ts';
import { limitOf } from '../../../store/kv/replies/limit-errors.ts';
import type { Reply } from '../../../store/kv/replies/reply.ts';
import type { Segment } from './segment.ts';

/** Maximum number of remembered scripts that exceeded their step limit. The oldest ones are forgotten first. */
const REMEMBERED_SCRIPTS = 64;

export class LongCommands {
  readonly #engine: Engine;
  /** Source texts of the scripts, or the names by which clients call them. */
  readonly #scripts = new Set<string>();

  constructor(engine: Engine) {
    this.#engine = engine;
  }

  has({ commands, args, grouped, database }: Segment): boolean {
    for (let at = 0; at < commands.length; at++) {
      const command = commands[at];
      if (command != null && this.#isLong(command, args[at] ?? [], database)) return true;
    }
    return grouped.some(each => this.#isLong(each.command, each.args, database));
  }

  /** @param first index of the segment's first reply in `replies` */
  learn({ commands, args }: Segment, replies: readonly Reply[], first: number): void {
    for (let at = 0; at < commands.length; at++) {
      if (commands[at]?.family !== 'scripting') continue;
      if (limitOf(replies[first + at] ?? null) !== 'time') continue;
      this.#scripts.add(args[at]?.[1] ?? '');
      const [oldest] = this.#scripts;
      if (this.#scripts.size > REMEMBERED_SCRIPTS && oldest !== undefined) this.#scripts.delete(oldest);
    }
  }

  #isLong(command: Command, words: CommandArguments, database: number): boolean {
    if (command.family === 'scripting') return this.#scripts.size > 0 && this.#scripts.has(words[1] ?? '');
    const { reach } = command.cost;
    if (reach === null) return words.length > LONG_ELEMENTS;
    const args = words.slice(1);
    return reach(args, this.#sizesOf(command, args, database)) > LONG_ELEMENTS;
  }

  #sizesOf(command: Command, args: CommandArguments, database: number): KeySizes {
    const engine = this.#engine;
    // A read in the middle of a transaction would force the replica to execute the rest of the transaction at once.
    const look: KeySizes['look'] = words =>
      engine.place?.() != null ? null : (engine.look?.(words, database) ?? null);
    const sum = (sizeOf: (key: string) => Reply | undefined): number => {
      let total = 0;
      for (const key of command.keys === ONE_KEY ? args.slice(0, 1) : keysOf(command, args)) {
        const size = sizeOf(key);
        if (typeof size === 'number') total += size;
      }
      return total;
    };
    return {
      elements: () => sum(key => engine.supply?.(key, database)?.count),
      bytes: () => sum(key => look(['STRLEN', key])),
      look,
    };
  }
}

/**
 * Delay of a script, as a multiple of the time since the previous script and for each earlier script in a row. The first script has no
 * delay.
 */
const REST = 2;
const REST_MAX_MS = 500;
/** After this time without such a script, the next script counts as the first one. */
const APART_MS = 2000;

/**
 * Delays scripts that have exceeded their step limit before, so that other commands can use the log in between. The delay grows with the
 * number of such scripts in a row.
 */
export class ScriptBackoff {
  #count = 0;
  #leftMs = Number.NEGATIVE_INFINITY;

  /** Returns the delay of the next script in milliseconds. The script counts as sent after that delay. */
  next(nowMs: number): number {
    const sinceMs = nowMs - this.#leftMs;
    this.#count = sinceMs > APART_MS ? 0 : this.#count + 1;
    const restMs = this.#count === 0 ? 0 : Math.min(REST * this.#count * sinceMs, REST_MAX_MS);
    this.#leftMs = nowMs + restMs;
    return restMs;
  }
}
