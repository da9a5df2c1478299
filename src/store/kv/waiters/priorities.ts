/**
 * Keeps the order of a command's keys although reserved elements can return. `BRPOP high low` must not deliver from `low` while an element of
 * `high` may still come back. So its result is postponed while an earlier client has an unclaimed element of `high`.
 *
 * Only earlier clients count. So two results never wait for each other, and later clients cannot prolong the wait.
 *
 * @module
 */
import { assert } from '../assert.ts';
import { ArrivalOrder } from './arrival-order.ts';
import type { Wait } from './wait.ts';

/** The unclaimed results that concern one key. */
interface Line {
  readonly database: number;
  readonly key: string;
  /** The waits that have taken from this key. */
  readonly holders: ArrivalOrder;
  /** The postponed waits that have taken from a later key of their command. */
  readonly postponed: ArrivalOrder;
}

interface Holding {
  readonly line: Line;
  /** The lines of the earlier keys. Empty unless the result is postponed. */
  higher: readonly Line[];
}

export class Priorities {
  readonly #databases: (Map<string, Line> | undefined)[] = [];
  readonly #holdings = new Map<Wait, Holding>();
  /** Lines whose first postponed wait may be free now. Empty between two records. */
  readonly #changed = new Set<Line>();

  get hasChanged(): boolean {
    return this.#changed.size > 0;
  }

  /** Returns the key from which a wait holds an unclaimed result, or null. */
  keyOf(wait: Wait): string | null {
    return this.#holdings.get(wait)?.line.key ?? null;
  }

  /** @param waits all waits of the state */
  verify(waits: readonly Wait[]): void {
    assert(!this.hasChanged, 'each postponement that can end has ended');
    let places = 0;
    for (const wait of waits) {
      const { line, higher = [] } = this.#holdings.get(wait) ?? {};
      assert(
        higher.length > 0 === (wait.result?.state === 'postponed'),
        'exactly the postponed results wait for a key',
      );
      if (line === undefined) continue;
      assert(line.holders.has(wait), 'the key of a result knows its holder');
      assert(
        higher.every(({ postponed }) => postponed.has(wait)),
        'each higher key knows a postponed wait',
      );
      places += 1 + higher.length;
    }
    for (const lines of this.#databases) {
      for (const { holders, postponed } of lines?.values() ?? []) {
        assert(holders.size + postponed.size > 0, 'a key without unclaimed results is forgotten');
        places -= holders.size + postponed.size;
      }
    }
    assert(places === 0, 'the keys know only present results');
  }

  /** Whether a result from `key` must be postponed. */
  mustPostpone({ keys, database, ordinal }: Wait, key: string): boolean {
    for (const higher of keys) {
      if (higher === key) break;
      const holder = this.#databases[database]?.get(higher)?.holders.first;
      if (holder !== undefined && holder.ordinal < ordinal) return true;
    }
    return false;
  }

  /** Adds a wait with an unclaimed result from `key`. */
  add(wait: Wait, key: string): void {
    const { keys, database, result } = wait;
    const line = this.#lineOf(database, key);
    const higherKeys = result?.state === 'postponed' ? keys.slice(0, keys.indexOf(key)) : [];
    const higher = higherKeys.map(each => this.#lineOf(database, each));
    line.holders.add(wait);
    for (const { postponed } of higher) postponed.add(wait);
    this.#holdings.set(wait, { line, higher });
  }

  remove(wait: Wait): void {
    const holding = this.#holdings.get(wait);
    if (holding === undefined) return;
    this.#holdings.delete(wait);
    this.#endPostponement(wait, holding);
    holding.line.holders.delete(wait);
    this.#afterRemoval(holding.line);
  }

  /** Returns the keys that a postponed wait would prefer to the key of its result. */
  higherKeys(wait: Wait): readonly string[] {
    return this.#holdings.get(wait)?.higher.map(({ key }) => key) ?? [];
  }

  /** Returns the first postponed wait after `ordinal` that would prefer an element of this key. */
  nextPostponed(database: number, key: string, ordinal: number): Wait | undefined {
    return this.#databases[database]?.get(key)?.postponed.after(ordinal);
  }

  /** Ends the postponements that are no longer necessary, and yields their waits. The waits of one line keep their order. */
  *admit(): Generator<Wait> {
    for (const line of this.#changed) {
      this.#changed.delete(line);
      const wait = line.postponed.first;
      const holding = wait === undefined ? undefined : this.#holdings.get(wait);
      if (wait === undefined || holding === undefined || this.mustPostpone(wait, holding.line.key)) continue;
      this.#endPostponement(wait, holding);
      yield wait;
    }
  }

  #endPostponement(wait: Wait, holding: Holding): void {
    for (const line of holding.higher) {
      line.postponed.delete(wait);
      this.#afterRemoval(line);
    }
    holding.higher = [];
  }

  #afterRemoval(line: Line): void {
    if (line.postponed.first !== undefined) this.#changed.add(line);
    else if (line.holders.first === undefined) this.#databases[line.database]?.delete(line.key);
  }

  #lineOf(database: number, key: string): Line {
    const lines = this.#databases[database] ?? new Map<string, Line>();
    this.#databases[database] = lines;
    const line = lines.get(key) ?? {
      database,
      key,
      holders: new ArrivalOrder(),
      postponed: new ArrivalOrder(),
    };
    lines.set(key, line);
    return line;
  }
}
