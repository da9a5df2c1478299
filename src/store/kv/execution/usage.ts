/**
 * The part of a command's row that says what every call does. Other code asks the row, and keeps no list of command names. A fact that depends
 * on the arguments or the data comes from `dry-run.ts`.
 *
 * @module
 */

/**
 * - `looks-up`: replies with nil or 0 if one key, field or member is missing.
 * - `reads-string`: returns whole strings and keeps them.
 * - `reads-values`: returns the values of fields, the scores of members or the items of a list, and keeps them.
 * - `replaces-string`: stores whole strings, whatever the keys held before.
 * - `deletes-key`: removes keys and returns nothing of their content.
 * - `deletes-if-equal`: can remove a key only if it has a given value.
 * - `renames-key`: gives a whole value another name.
 * - `sets-expiry`: only changes when a key expires.
 * - `adds-elements`: adds elements to a collection.
 * - `replaces-element`: overwrites an item of a list.
 * - `removes-named-elements`: removes the elements that its arguments name, and replies with their number.
 * - `seeks-element`: changes a list or set only at an element that its arguments name, whatever the other elements are.
 * - `counts-elements`: returns a number of elements.
 * - `returns-elements`: gives the client elements of a collection.
 * - `finds-element`: returns the position of an element.
 * - `moves-element`: moves an element from its first key to its second key.
 * - `delivers-entries`: makes stream entries pending for a consumer.
 * - `changes-databases`: changes all keys of a database.
 * - `crosses-databases`: can reach another database than the selected one.
 * - `looks-up-keys`: can read keys that it does not name.
 * - `draws`: chooses at random.
 * - `shows-time`: can return the time, a remaining time or an idle time.
 * - `shows-deadline`: returns the time at which a key or field expires.
 */
export type Trait =
  | 'looks-up'
  | 'reads-string'
  | 'reads-values'
  | 'replaces-string'
  | 'deletes-key'
  | 'deletes-if-equal'
  | 'renames-key'
  | 'sets-expiry'
  | 'adds-elements'
  | 'replaces-element'
  | 'removes-named-elements'
  | 'seeks-element'
  | 'counts-elements'
  | 'returns-elements'
  | 'finds-element'
  | 'moves-element'
  | 'delivers-entries'
  | 'changes-databases'
  | 'crosses-databases'
  | 'looks-up-keys'
  | 'draws'
  | 'shows-time'
  | 'shows-deadline';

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
  /** Set if the command runs a script: what its first argument is. */
  readonly script?: 'text' | 'hash' | 'function';
  /** The subcommands that change nothing, although their command goes through the log. */
  readonly readingSubcommands?: readonly string[];
  /** Returns the pattern of the keys that a call lists. */
  readonly pattern?: (args: readonly string[]) => string;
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

/** Whether a call can compare a value with one of its arguments before it deletes the key, as the safe release of a lock does. */
export const mayCompare = (usage: Usage): boolean =>
  usage.script !== undefined || hasTrait(usage, 'deletes-if-equal');
