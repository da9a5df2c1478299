/**
 * Remembers where keys have lost elements to blocked clients, until those clients have received them. An element that reaches no client returns
 * to its gap.
 *
 * A gap belongs to the value of its key. That value lives on while the key is missing only because its elements were taken, and a push continues
 * it (`Store.create`). It ends when the key is deleted, gets any other value, or expires. The gap is then never filled.
 *
 * @module
 */
import { assert } from '../assert.ts';
import type { Context } from '../execution/command.ts';
import { NO_DEADLINE } from '../store/entry.ts';
import type { Store } from '../store/store.ts';
import type { NumberedDatabase } from '../store/waited-keys.ts';
import { ListEdits, type ListEnd } from '../values/list-edit.ts';
import type { CollectionValue, Value } from '../values/value-types.ts';
import { verifyKeyGaps } from './invariants.ts';
import { DELETED, type Gap, KeyGaps, NEVER, NO_RUN, type Run } from './key-gaps.ts';

const lengthOf = (value: Value | undefined): number =>
  typeof value === 'object' && value.type === 'list' ? value.size : 0;

const gapDeadlineOf = (deadlineMs: number): number => (deadlineMs === NO_DEADLINE ? NEVER : deadlineMs);

const byName = (one: KeyGaps, other: KeyGaps): number =>
  one.store.database - other.store.database || Number(one.key > other.key) - Number(one.key < other.key);

export class Gaps {
  readonly #context: Context;
  readonly #byStore = new Map<NumberedDatabase, Map<string, KeyGaps>>();
  /** The gaps of each wait by its ordinal, in the order of their keys' names, and then of their positions. */
  readonly #byWait = new Map<number, Gap[]>();
  /** The destination of each served `BLMOVE`, by the ordinal of its wait. */
  readonly #destinations = new Map<number, KeyGaps>();
  /** The wait whose command `take` is running. */
  #taking: { readonly ordinal: number; readonly keys: readonly string[] } | null = null;
  /** The key that `fill` is changing. */
  #filling: KeyGaps | null = null;

  constructor(context: Context) {
    this.#context = context;
  }

  get isEmpty(): boolean {
    return this.#byStore.size === 0 && this.#taking === null;
  }

  /** Returns all keys, in an order that is the same on every replica. */
  keys(): readonly KeyGaps[] {
    return [...this.#byStore.values()].flatMap(keys => [...keys.values()]).sort(byName);
  }

  /** Adds the keys of a snapshot, in the order of `keys`. */
  load(keys: readonly KeyGaps[]): void {
    for (const owner of keys) {
      this.#keysOf(owner.store).set(owner.key, owner);
      for (const ordinal of owner.movers) this.#destinations.set(ordinal, owner);
      for (const gap of owner.gaps.values.flat()) this.#addToWait(gap);
    }
  }

  /** @param hasResult tells whether the wait with an ordinal exists and has a result */
  verify(hasResult: (ordinal: number) => boolean): void {
    assert(this.#taking === null && this.#filling === null, 'no key changes between two entries');
    let gaps = 0;
    let movers = 0;
    for (const [store, keys] of this.#byStore) {
      assert(keys.size > 0, 'a database without gaps is forgotten');
      for (const [key, owner] of keys) {
        assert(owner.store === store && owner.key === key, 'gaps are stored under their key');
        verifyKeyGaps(owner);
        for (const gap of owner.gaps.values.flat()) {
          assert(hasResult(gap.ordinal) && this.of(gap.ordinal).includes(gap), 'a gap belongs to a result');
          gaps++;
        }
        for (const mover of owner.movers)
          assert(hasResult(mover) && this.#destinations.get(mover) === owner, 'a mover belongs to a result');
        movers += owner.movers.size;
      }
    }
    assert([...this.#byWait.values()].flat().length === gaps, 'each gap of a wait has one place in its key');
    assert(this.#destinations.size === movers, 'each destination knows its mover');
  }

  // ── results of waits ────────────────────────────────────────────────────────────────────────────────────────

  of(ordinal: number): readonly Gap[] {
    return this.#byWait.get(ordinal) ?? [];
  }

  /** Runs the command of a wait. The elements that it takes from `keys` leave gaps. */
  take<Result>(ordinal: number, keys: readonly string[], execute: () => Result): Result {
    assert(this.#taking === null && !this.#byWait.has(ordinal), 'a wait takes once, and one wait at a time');
    this.#taking = { ordinal, keys };
    const result = execute();
    this.#taking = null;
    if (keys.length > 1) this.#byWait.get(ordinal)?.sort((one, other) => byName(one.owner, other.owner));
    return result;
  }

  /** Follows the item that a wait has just added to one end of a list. */
  moved(ordinal: number, key: string, end: ListEnd): void {
    const { store } = this.#context;
    const owner = this.#ownerOf(store, key);
    owner.movers.add(ordinal);
    owner.movedItems.add(end === 'head' ? 0 : lengthOf(store.peek(key)?.value) - 1, ordinal);
    this.#destinations.set(ordinal, owner);
  }

  /** Returns the position of the item that a wait has moved, or null if the item has left the destination. */
  positionOfMoved(ordinal: number): number | null {
    const owner = this.#destinations.get(ordinal);
    if (owner === undefined || owner.store.headForWrite(owner.key) === undefined) return null;
    return owner.movedItems.find(each => each === ordinal)?.position ?? null;
  }

  /** Whether the value that has lost the elements is neither deleted nor expired. */
  canFill(gap: Gap): boolean {
    // A key that is due must go first, because its removal moves the gaps.
    gap.owner.store.headForWrite(gap.owner.key);
    return gap.deadlineMs > this.#context.nowMs;
  }

  /** Runs `restore`, which inserts the elements at a position, if `canFill` holds. Returns whether the elements have returned. */
  fill(gap: Gap, restore: (position: number) => boolean): boolean {
    if (!this.canFill(gap)) return false;
    const { owner, deadlineMs } = gap;
    const { store, key } = owner;
    const wasMissing = store.peek(key) === undefined;
    this.#filling = owner;
    const isFilled = restore(owner.positionOf(gap));
    // A key without a deadline that another client has created again must not get one.
    const created = wasMissing && deadlineMs !== NEVER ? store.head(key) : undefined;
    if (created !== undefined) store.setDeadline(created, deadlineMs);
    this.#filling = null;
    if (isFilled) owner.filled(gap);
    return isFilled;
  }

  /** Forgets the gaps and the moved item of a wait. */
  close(ordinal: number): void {
    for (const gap of this.of(ordinal)) {
      gap.owner.close(gap);
      this.#forgetIfUnused(gap.owner);
    }
    this.#byWait.delete(ordinal);
    const destination = this.#destinations.get(ordinal);
    if (destination === undefined) return;
    const item = destination.movedItems.find(each => each === ordinal);
    if (item !== undefined) destination.movedItems.remove(item.position, item.position + 1);
    destination.movers.delete(ordinal);
    this.#destinations.delete(ordinal);
    this.#forgetIfUnused(destination);
  }

  // ── changes of keys, as in `WaitedKeys`. The result says whether the key has gaps or moved items. ───────────

  willChange(store: NumberedDatabase, key: string, value: CollectionValue): void {
    if (value.type !== 'list') return;
    if (this.#takerOf(key) !== null || this.#byStore.get(store)?.has(key) === true)
      value.edits = new ListEdits();
  }

  changed(store: NumberedDatabase, key: string, value: CollectionValue, deadlineMs: number): boolean {
    const taker = this.#takerOf(key);
    const owner = taker === null ? this.#saved(store, key) : this.#ownerOf(this.#context.store, key);
    if (owner === undefined) return false;
    const edits = value.type === 'list' ? value.takeEdits() : [];
    const hasNewDeadline = deadlineMs !== owner.deadlineMs;
    owner.deadlineMs = value.size === 0 ? NO_DEADLINE : deadlineMs;
    if (owner === this.#filling) return true;
    // A key that is created again has no deadline, but its earlier elements keep theirs.
    if (hasNewDeadline) owner.expire(() => gapDeadlineOf(deadlineMs));
    const open = (ordinal: number, run: Run, position: number): void => {
      const gap = { owner, ordinal, type: value.type, run, deadlineMs: gapDeadlineOf(deadlineMs) };
      owner.open(gap, position);
      this.#addToWait(gap);
    };
    for (const edit of edits) {
      if (taker !== null && edit.kind === 'removed')
        for (const run of owner.runsOf(edit.position, edit.count))
          open(taker, run, edit.position + run.first);
      owner.follow(edit);
    }
    const isFirstChange = taker !== null && !this.of(taker).some(gap => gap.owner === owner);
    if (isFirstChange && value.type !== 'list') open(taker, NO_RUN, 0);
    return true;
  }

  /** Returns the ordinal of the wait that is taking elements from a key, or null. */
  #takerOf(key: string): number | null {
    return this.#taking?.keys.includes(key) === true ? this.#taking.ordinal : null;
  }

  continued(store: NumberedDatabase, key: string, value: CollectionValue, side: ListEnd): boolean {
    const owner = this.#saved(store, key);
    if (owner === undefined) return false;
    owner.expire(gap => (gap.type === value.type ? gap.deadlineMs : DELETED));
    if (owner !== this.#filling) owner.follow({ kind: 'added', position: 0, count: lengthOf(value), side });
    return true;
  }

  vacated(store: NumberedDatabase, key: string): boolean {
    const owner = this.#saved(store, key);
    owner?.emptied();
    return owner !== undefined;
  }

  deleted(store: NumberedDatabase, key: string): boolean {
    this.#saved(store, key)?.expire(() => DELETED);
    return this.vacated(store, key);
  }

  expires(store: NumberedDatabase, key: string, change: (deadlineMs: number) => number): boolean {
    const owner = this.#saved(store, key);
    owner?.expire(gap => gapDeadlineOf(change(gap.deadlineMs === NEVER ? NO_DEADLINE : gap.deadlineMs)));
    return owner !== undefined;
  }

  cleared(store: NumberedDatabase): void {
    for (const key of this.#byStore.get(store)?.keys() ?? []) this.deleted(store, key);
  }

  #saved(store: NumberedDatabase, key: string): KeyGaps | undefined {
    const owner = this.#byStore.get(store)?.get(key);
    if (owner !== undefined) this.#context.save(owner);
    return owner;
  }

  #keysOf(store: Store): Map<string, KeyGaps> {
    const keys = this.#byStore.get(store) ?? new Map<string, KeyGaps>();
    this.#byStore.set(store, keys);
    return keys;
  }

  #ownerOf(store: Store, key: string): KeyGaps {
    const keys = this.#keysOf(store);
    const owner = keys.get(key) ?? new KeyGaps(store, key);
    keys.set(key, owner);
    return owner;
  }

  #addToWait(gap: Gap): void {
    const gaps = this.#byWait.get(gap.ordinal);
    if (gaps === undefined) this.#byWait.set(gap.ordinal, [gap]);
    else gaps.push(gap);
  }

  #forgetIfUnused(owner: KeyGaps): void {
    if (!owner.isUnused) return;
    const keys = this.#keysOf(owner.store);
    keys.delete(owner.key);
    if (keys.size === 0) this.#byStore.delete(owner.store);
  }
}
