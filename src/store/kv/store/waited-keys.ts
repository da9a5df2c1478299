/**
 * What the store tells the blocked clients in the replicated state. Unlike an observer, this listener exists on every replica, so it may change
 * the state. It hears of no change of a string, so strings cost almost nothing.
 *
 * @module
 */
import type { ListEnd } from '../values/list-edit.ts';
import type { CollectionValue } from '../values/value-types.ts';

/** One database. The object stays the same when SWAPDB changes its number. */
export interface NumberedDatabase {
  readonly database: number;
}

export interface WaitedKeys {
  /** Whether an element may still return to a key. A missing key may then have a value that a command can delete or replace. */
  readonly hasGaps: boolean;
  /** `value`, which is the collection of the key or its copy, is about to change. `changed` follows. */
  willChange(store: NumberedDatabase, key: string, value: CollectionValue): void;
  /** A collection was stored or changed, or has got another deadline. */
  changed(store: NumberedDatabase, key: string, value: CollectionValue, deadlineMs: number): void;
  /** A missing key gets elements, on one side of those that may still return to it. */
  continued(store: NumberedDatabase, key: string, value: CollectionValue, side: ListEnd): void;
  /** All elements of a key were consumed, or have moved to another key. */
  vacated(store: NumberedDatabase, key: string): void;
  /** A key was deleted or overwritten, or has expired. The key may have been missing. */
  deleted(store: NumberedDatabase, key: string): void;
  /** A client has tried to change the deadline of a missing key. `change` returns the new deadline for an old one. */
  expires(store: NumberedDatabase, key: string, change: (deadlineMs: number) => number): void;
  /** A database was flushed. */
  cleared(store: NumberedDatabase): void;
  /** Databases were swapped, or deadlines have moved. */
  rearranged(): void;
}
