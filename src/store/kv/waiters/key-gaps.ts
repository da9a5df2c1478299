/**
 * The places in one key that belong to blocked clients: the gaps that their elements have left, and the items that their `BLMOVE` has added.
 *
 * A gap lies between two items, as if its elements were still there. Each edit of the list moves the places. The gaps of a sorted set, a stream or
 * a missing key are at position 0.
 *
 * Example, in which `_` is a gap. A *run* is the items that fill one gap.
 *
 * ```text
 * a b c d       the list
 * _ b c d       the BLPOP of client 1 takes a       gap 1 at position 0
 * x _ b c d     LPUSH x                             gap 1 at position 1
 * _ _ _ c d     the BLMPOP of client 2 takes x b    two runs, x and b, because gap 1 lies between them; three gaps at position 0
 * _ a _ c d     client 1 is gone, so a returns      the gap of x at position 0, the gap of b at position 1
 * x a b c d     client 2 is gone, so x and b return
 * ```
 *
 * The list ends as if neither client had taken anything. If each element returned to the head instead, the list would be `x b a c d`.
 *
 * @module
 */
import { assert } from '../assert.ts';
import { NO_DEADLINE } from '../store/entry.ts';
import type { Saveable } from '../store/rollback-log.ts';
import type { Store } from '../store/store.ts';
import type { ListEdit } from '../values/list-edit.ts';
import { type Positioned, Positions } from './positions.ts';

/** Deadline of a gap whose elements do not expire. */
export const NEVER = Number.POSITIVE_INFINITY;
/** Deadline of a gap whose key has lost or replaced its value. */
export const DELETED = Number.NEGATIVE_INFINITY;

/** An item that a `BLMOVE` has added. The value is the ordinal of that wait. */
export type MovedItem = Positioned<number>;

/** Items that were neighbours in their list when a command took them. */
export interface Run {
  /** Number of items in front of the run that the same command has taken. */
  readonly first: number;
  readonly count: number;
  /** The items that other waits had moved to this key, with their positions in the run. */
  readonly movedItems: readonly MovedItem[];
}

/** The run of a gap in a sorted set or a stream. */
export const NO_RUN: Run = { first: 0, count: 0, movedItems: [] };

export interface Gap {
  readonly owner: KeyGaps;
  /** Ordinal of the wait that has the elements. */
  readonly ordinal: number;
  /** Type of the value that has lost the elements. */
  readonly type: string;
  readonly run: Run;
  /** Log time from which the elements count as expired. */
  deadlineMs: number;
}

export class KeyGaps implements Saveable {
  readonly store: Store;
  readonly key: string;
  /** Deadline of the key at its last change. */
  deadlineMs = NO_DEADLINE;
  /** The gaps in front of the item at each position, in the order of the list. */
  gaps = new Positions<Gap[]>();
  /** Ordinals of the waits whose `BLMOVE` has this key as its destination. */
  readonly movers = new Set<number>();
  /** The items of these waits that are still in the list. */
  movedItems = new Positions<number>();

  constructor(store: Store, key: string) {
    this.store = store;
    this.key = key;
  }

  get isUnused(): boolean {
    return this.gaps.values.length === 0 && this.movers.size === 0;
  }

  save(): () => void {
    const { deadlineMs } = this;
    const gaps = this.gaps.entries().map(({ position, value }) => ({ position, value: [...value] }));
    const deadlines = this.gaps.values.flat().map(gap => ({ gap, deadlineMs: gap.deadlineMs }));
    const movedItems = this.movedItems.entries();
    return () => {
      this.deadlineMs = deadlineMs;
      this.gaps = new Positions(gaps);
      this.movedItems = new Positions(movedItems);
      for (const saved of deadlines) saved.gap.deadlineMs = saved.deadlineMs;
    };
  }

  /** Gives each gap a new deadline. Elements that have expired stay expired. */
  expire(deadlineOf: (gap: Gap) => number): void {
    for (const neighbours of this.gaps.values) {
      for (const gap of neighbours) if (gap.deadlineMs > this.store.nowMs) gap.deadlineMs = deadlineOf(gap);
    }
  }

  /** Returns the runs of the `count` items from `start` on. The gaps between these items separate the runs. */
  runsOf(start: number, count: number): readonly Run[] {
    const isOneRun = !this.gaps.hasBetween(start + 1, start + count);
    if (isOneRun && this.movers.size === 0) return [{ first: 0, count, movedItems: NO_RUN.movedItems }];
    const ends = [
      ...this.gaps.between(start + 1, start + count).map(({ position }) => position),
      start + count,
    ];
    return ends.map((end, at) => {
      const from = ends[at - 1] ?? start;
      const movedItems = this.movedItems
        .between(from, end)
        .map(({ position, value }) => ({ position: position - from, value }));
      return { first: from - start, count: end - from, movedItems };
    });
  }

  /** Adds the gap of the run that begins at `position`, before its items are removed. */
  open(gap: Gap, position: number): void {
    const inFront = this.gaps.get(position);
    const behind = this.gaps.get(position + gap.run.count);
    // Joining the present neighbours saves copying them when the items are removed.
    if (inFront !== undefined) inFront.push(gap);
    else if (behind !== undefined) behind.unshift(gap);
    else this.gaps.add(position, [gap]);
  }

  close(gap: Gap): void {
    const { position, value: neighbours } = this.#placeOf(gap);
    neighbours.splice(neighbours.indexOf(gap), 1);
    if (neighbours.length === 0) this.gaps.remove(position, position + 1);
  }

  positionOf(gap: Gap): number {
    return this.#placeOf(gap).position;
  }

  /** Follows the return of the items of a gap. */
  filled(gap: Gap): void {
    const { count, movedItems } = gap.run;
    if (count === 0) return;
    const { position, value: neighbours } = this.#placeOf(gap);
    const behind = neighbours.splice(neighbours.indexOf(gap) + 1);
    this.gaps.shift(position + 1, count);
    if (behind.length > 0) this.gaps.add(position + count, behind);
    this.movedItems.shift(position, count);
    for (const item of movedItems) {
      if (this.movers.has(item.value)) this.movedItems.add(position + item.position, item.value);
    }
  }

  follow(edit: ListEdit): void {
    const { position } = edit;
    switch (edit.kind) {
      case 'added':
        this.gaps.shift(edit.side === 'head' ? position : position + 1, edit.count);
        this.movedItems.shift(position, edit.count);
        break;
      case 'removed':
        this.#removed(position, edit.count);
        break;
      case 'replaced':
        this.movedItems.remove(position, position + 1);
        break;
    }
  }

  /** Follows the removal of the key. */
  emptied(): void {
    this.#joinGaps(0, Number.POSITIVE_INFINITY);
    this.movedItems = new Positions();
    this.deadlineMs = NO_DEADLINE;
  }

  #removed(start: number, count: number): void {
    const end = start + count;
    this.#joinGaps(start, end + 1);
    this.gaps.shift(end + 1, -count);
    this.movedItems.remove(start, end);
    this.movedItems.shift(end, -count);
  }

  /** Moves the gaps from `start` (included) to `end` (not included) to `start`. */
  #joinGaps(start: number, end: number): void {
    if (!this.gaps.hasBetween(start + 1, end)) return;
    const [first, ...others] = this.gaps.between(start, end);
    if (first === undefined) return;
    this.gaps.remove(start, end);
    for (const { value } of others) for (const gap of value) first.value.push(gap);
    this.gaps.add(start, first.value);
  }

  #placeOf(gap: Gap): Positioned<Gap[]> {
    const place = this.gaps.find(neighbours => neighbours.includes(gap));
    assert(place !== undefined, 'an open gap has a position');
    return place;
  }
}
