/**
 * Predicts which commands will take long. The prediction uses the arguments and the current values of the keys, and for scripts the result
 * of earlier runs. Delays long scripts.
 *
 * @module
 */

import type { CommandArguments, Engine } from '../../../store/engine/engine.js';
import { type Command, keysOf } from '../../../store/kv/execution/command.js';
import { ONE_KEY } from '../../../store/kv/execution/key-places.js';
import { wordsReach } from '../../../store/kv/execution/reach.js';
import { LONG_BYTES, LONG_DUMP, LONG_ELEMENTS } from '../../../store/kv/pausing.js';
import { isErrorReply, type Reply } from '../../../store/kv/replies/reply.js';
import { OUT_OF_STEPS } from '../../../store/lua/machine.js';
import type { Segment } from './segment.js';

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
    const isLong = (command: Command | null, words: CommandArguments = []): boolean =>
      command !== null && this.#isLong(command, words, database);
    return (
      commands.some((command, at) => isLong(command, args[at])) ||
      grouped.some(each => isLong(each.command, each.args))
    );
  }

  /** @param first index of the segment's first reply in `replies` */
  learn({ commands, args }: Segment, replies: readonly Reply[], first: number): void {
    for (let at = 0; at < commands.length; at++) {
      if (commands[at]?.family !== 'scripting') continue;
      const reply = replies[first + at] ?? null;
      if (!isErrorReply(reply) || !reply.text.startsWith(`ERR ${OUT_OF_STEPS}`)) continue;
      this.#scripts.add(args[at]?.[1] ?? '');
      const [oldest] = this.#scripts;
      if (this.#scripts.size > REMEMBERED_SCRIPTS && oldest !== undefined) this.#scripts.delete(oldest);
    }
  }

  #look(database: number): (words: CommandArguments) => Reply {
    const engine = this.#engine;
    // A read in the middle of a transaction would force the replica to execute the rest of the transaction at once.
    return words => (engine.place?.() != null ? null : (engine.look?.(words, database) ?? null));
  }

  /** Total length of the strings at the keys of the command. */
  #bytes(command: Command, words: CommandArguments, database: number): number {
    const look = this.#look(database);
    const lengths = keysOf(command, words.slice(1)).map(key => look(['STRLEN', key]));
    return lengths.reduce<number>((sum, length) => sum + (typeof length === 'number' ? length : 0), 0);
  }

  #isLong(command: Command, words: CommandArguments, database: number): boolean {
    if (command.family === 'scripting') return this.#scripts.size > 0 && this.#scripts.has(words[1] ?? '');
    if (command.reach === wordsReach) return words.length > LONG_ELEMENTS;
    if (command.name === 'restore') return (words[3]?.length ?? 0) > LONG_DUMP;
    if (command.begin === undefined || this.#engine.supply === undefined) return false;
    if (command.family === 'string') return this.#bytes(command, words, database) > LONG_BYTES;
    const keys = command.keys === ONE_KEY ? [words[1] ?? ''] : keysOf(command, words.slice(1));
    let elements = 0;
    for (const key of keys) elements += this.#engine.supply(key, database)?.count ?? 0;
    if (command.name === 'dump' && this.#bytes(command, words, database) > LONG_BYTES) return true;
    if (elements <= LONG_ELEMENTS) return false;
    const { reach } = command;
    return reach === undefined || reach(words.slice(1), elements, this.#look(database)) > LONG_ELEMENTS;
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
