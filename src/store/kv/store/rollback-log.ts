/**
 * Undoes a transaction or a script that a limit has stopped. Afterwards the state equals the state before it, including versions and the order of
 * SCAN, and the observer has heard of none of its changes.
 *
 * Each part of the state saves what it needs at its first change, so a record pays only for what it touches.
 *
 * @module
 */
import { assert } from '../assert.ts';
import type { ChangeObserver } from './change-observer.ts';
import { HeldEvents } from './held-events.ts';

/** A part of the state that is not a key. A small part saves itself whole, and a large one records its changes. */
export interface Saveable {
  /** Returns a function that restores the current content. */
  save(): () => void;
  /** Ends the recording that `save` has begun. This comes before the restore. */
  endSave?(): void;
}

/** The changed keys of one database. */
export interface ChangedKeys {
  /** Removes the changed entries. A collection may have moved between databases, so all databases do this before any of them restores. */
  remove(keepAlive: () => void): void;
  restore(keepAlive: () => void): void;
  /** Keeps the changes. */
  end(): void;
}

/** The part of `Shared` that an undo restores or replaces. */
interface UndoneState {
  observer: ChangeObserver | null;
  changeCount: number;
  undo: RollbackLog | null;
  readonly tally: { expired: number };
}

export class RollbackLog {
  readonly #shared: UndoneState;
  readonly #changeCount: number;
  readonly #expired: number;
  readonly #keys: ChangedKeys[] = [];
  #saved: Map<Saveable, () => void> | null = null;
  #held: HeldEvents | null = null;

  /** Starts to track changes, and sets `shared.undo`. Its `commit` or `rollBack` ends this. */
  static begin(shared: UndoneState): void {
    assert(shared.undo === null, 'one record is tracked at a time');
    shared.undo = new RollbackLog(shared);
  }

  private constructor(shared: UndoneState) {
    this.#shared = shared;
    this.#changeCount = shared.changeCount;
    this.#expired = shared.tally.expired;
    this.observe(shared.observer);
  }

  get hasChanges(): boolean {
    return this.#keys.length > 0 || this.#saved !== null;
  }

  /** The observer that receives the events after the commit. */
  get observer(): ChangeObserver | null {
    return this.#held?.observer ?? null;
  }

  /** Replaces the observer. Clients come and go in the pauses of a record. */
  observe(observer: ChangeObserver | null): void {
    if (observer === null) this.#held = null;
    else if (this.#held === null) this.#held = new HeldEvents(observer);
    else this.#held.observer = observer;
    this.#shared.observer = this.#held;
  }

  addKeys(keys: ChangedKeys): void {
    this.#keys.push(keys);
  }

  /** Call this before `part` changes. */
  save(part: Saveable): void {
    this.#saved ??= new Map();
    if (!this.#saved.has(part)) this.#saved.set(part, part.save());
  }

  /** @param keepAlive called regularly during long work */
  commit(keepAlive: () => void): void {
    this.#end();
    for (const keys of this.#keys) keys.end();
    this.#held?.release(keepAlive);
  }

  /** @param keepAlive called regularly during long work */
  rollBack(keepAlive: () => void): void {
    this.#end();
    for (const keys of this.#keys) keys.remove(keepAlive);
    for (const keys of this.#keys) keys.restore(keepAlive);
    for (const restore of this.#saved?.values() ?? []) restore();
    this.#shared.changeCount = this.#changeCount;
    this.#shared.tally.expired = this.#expired;
    this.observer?.undone?.();
  }

  #end(): void {
    assert(this.#shared.undo === this, 'an undo ends once');
    for (const part of this.#saved?.keys() ?? []) part.endSave?.();
    this.#shared.undo = null;
    this.#shared.observer = this.observer;
  }
}
