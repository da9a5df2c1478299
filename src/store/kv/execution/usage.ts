/**
 * The part of a command's row that says what programs use the command for. `raftkv try` reads it to judge recorded calls. The gateway reads
 * it to notice a push. It has no effect on the result of a command.
 *
 * @module
 */

/**
 * - `looks-up`: replies with nil or 0 if one key, field or member is missing.
 * - `reads-string`: returns whole strings and keeps them.
 * - `replaces-string`: stores whole strings, whatever the keys held before.
 * - `deletes-key`: removes keys and returns nothing of their content.
 * - `sets-expiry`: only changes when a key expires.
 * - `adds-elements`: adds elements to a collection.
 * - `returns-elements`: gives the client elements of a collection.
 * - `finds-element`: returns the position of an element.
 * - `moves-element`: moves an element from its first key to its second key.
 * - `delivers-entries`: makes stream entries pending for a consumer.
 */
export type Trait =
  | 'looks-up'
  | 'reads-string'
  | 'replaces-string'
  | 'deletes-key'
  | 'sets-expiry'
  | 'adds-elements'
  | 'returns-elements'
  | 'finds-element'
  | 'moves-element'
  | 'delivers-entries';

/** What a call stores in one key, field or member. */
export interface Stored {
  /** Null for a member of a set, which has no value. */
  readonly value: string | null;
  /** `if-missing`: NX. `other`: any other condition. */
  readonly condition?: 'if-missing' | 'other';
  /** Set if the reply is the previous value. */
  readonly returnsOld?: true;
}

/** In all functions, `args` excludes the command name. */
export interface Usage {
  readonly traits?: readonly Trait[];
  /** Set if the reply is the only copy of the elements that the command removed. */
  readonly takes?: true;
  /** Returns what a call stores. Null if its arguments are invalid. */
  readonly stores?: (args: readonly string[]) => Stored | null;
  /** For a counter: returns the amount that a call adds. */
  readonly increment?: (args: readonly string[]) => number;
  /** Returns the TTL that a call gives to its key. Null if the call names no duration. */
  readonly ttlMs?: (args: readonly string[]) => number | null;
  /** Whether a call reads the pending entries of a consumer group. */
  readonly readsPending?: (args: readonly string[]) => boolean;
}

export const hasTrait = ({ traits }: Usage, trait: Trait): boolean => traits?.includes(trait) === true;
