/**
 * The interface of all values that are not strings. To add a type, write one file in this folder and add one row to `value-types.ts`.
 *
 * @module
 */
import type { PackedContent } from './packed-texts.ts';

/** The changes of a collection since `Collection.track`. Call one of the two methods, once. */
export interface Tracked<Value> {
  /** Keeps the changes. */
  end(): void;
  /** Returns the value as it was, including the order of its elements. The tracked value must not be used any more, unless it is the result. */
  undo(): Value;
}

/** Returns 1 for a text that takes no memory of its own: V8 has one copy of each text of at most one character. */
export const sharedCountOf = (text: string): number => (text.length <= 1 ? 1 : 0);

export interface Collection {
  /** Name of the type, as TYPE replies. */
  readonly type: string;
  /** Number of list items, fields, members or stream entries. */
  readonly size: number;
  /** Size of the content in bytes, without overhead. */
  readonly byteSize: number;
  /** Number of items or values that are shared texts (`sharedCountOf`). Absent if the elements of the type cannot repeat. */
  readonly sharedCount?: number;
  /** 32-bit hash that depends only on the content, not on how the content was written. Every change updates it. */
  readonly contentHash: number;
  /** The encoding that OBJECT ENCODING reports: the one that Redis 7.0 would choose with its default thresholds. */
  readonly encoding: string;
  /** Returns an independent copy. Copying costs almost nothing, because both values share all parts that neither has changed. */
  copy(): Collection;
  /** Starts to track changes, so that they can be undone. Unlike `copy`, this takes no time in the number of elements. */
  track(): Tracked<Collection>;
  /** Returns the whole value as texts, from which `addTexts` restores an equal value. */
  texts(): Generator<string, undefined>;
  /**
   * Like `texts`, but returns the value as it is at the time of the call, even if the value changes during the iteration. Without this method, a
   * snapshot writes the whole value before its first change, and that change has to wait.
   */
  frozenTexts?(): Generator<string, undefined>;
  /** Number of texts that `texts` returns. */
  readonly textCount: number;
  /** Adds texts that `texts` returned. The texts may be split over any number of calls, but never within an element. */
  addTexts(texts: readonly string[]): void;
}

/** How a type is stored, and which commands read it from another Redis store. */
export interface CollectionType<V extends Collection> {
  readonly name: V['type'];
  /** Number of the type in snapshots. Never change it or reuse it for another type. */
  readonly snapshotNumber: number;
  /** Letter of the type in etcd. Never change it or reuse it for another type. */
  readonly etcdLetter: string;
  /** Number of texts that stay together, for example 2 for the field and value of a hash. */
  readonly textsPerElement: number;
  /** Returns an empty collection, or a packed one of a type that can be packed. */
  readonly create: (packed?: PackedContent) => V;
  readonly commands: CollectionCommands;
}

/** Commands that copy a value from one store to another. Any Redis server supports them. */
export interface CollectionCommands {
  /** Command that returns the whole value, as elements of `textsPerElement` texts each. */
  readonly read: (key: string) => readonly string[];
  /** Command that adds such elements. */
  readonly add: (key: string, texts: readonly string[]) => readonly string[];
  /** Whether `read` returns equal values in the same order. */
  readonly isOrdered: boolean;
}
