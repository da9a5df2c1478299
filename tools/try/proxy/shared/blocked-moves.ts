/**
 * Tells which lists may have received an element unseen. MONITOR shows BLMOVE and BRPOPLPUSH when the client sends them, but not when the
 * server later moves the element.
 *
 * @module
 */

import type { CommandArguments } from '../../../../src/store/engine/engine.ts';
import { isCommandWith } from '../../../../src/store/kv/command-facts.ts';
import { commandNamed } from '../../../../src/store/kv/commands/all-commands.ts';

/** Above this number of sources, a move may be waiting anywhere. */
const MAX_SOURCES = 10_000;

/** A generic command that only deletes keys or changes their TTL never adds data. */
function mayFillList(name: string): boolean {
  const { access, family, growth } = commandNamed(name) ?? {};
  const mayAdd = growth !== 'never' || isCommandWith(name, 'crosses-databases');
  return access === 'write' && mayAdd && (family === 'list' || family === 'generic');
}

export class BlockedMoves {
  /** Databases in which a move with unknown keys may be waiting. Null: all of them. */
  #unknownIn: ReadonlySet<number> | null = new Set();
  /** The destinations of the moves that MONITOR has shown, by database and source. */
  readonly #destinations = new Map<string, Set<string>>();

  /** @param unknownIn databases in which a client already waits when MONITOR begins */
  begin(unknownIn: ReadonlySet<number> | null): void {
    this.#unknownIn = unknownIn;
  }

  /** Must be called with each write of another client. */
  note(args: CommandArguments, database: number): void {
    const [name = '', source = '', destination = ''] = args;
    if (commandNamed(name)?.waiting?.destination === undefined) return;
    const id = `${database}:${source}`;
    if (this.#destinations.size >= MAX_SOURCES) this.#unknownIn = null;
    else this.#destinations.getOrInsert(id, new Set()).add(destination);
  }

  /** Returns the lists into which a waiting move may pass on what the command writes to `key`. Null: any list of the database. */
  reachedBy(command: string, database: number, key: string): readonly string[] | null {
    if (!mayFillList(command)) return [];
    if (this.#unknownIn?.has(database) !== false) return null;
    const reached = new Set([key]);
    for (const source of reached)
      for (const destination of this.#destinations.get(`${database}:${source}`) ?? [])
        reached.add(destination);
    return [...reached].slice(1);
  }
}
