/**
 * A key that the mistake has changed, with the other commands that have written to it since.
 *
 * @module
 */
import type { DatabaseKey } from '../../cluster/data/affected-keys.ts';
import type { LogPlace } from '../../cluster/data/log-place.ts';
import type { KeyState } from './key-state.ts';

/** A command of the log. It lacks `command` if it stands for the blocked clients that an entry has served. */
export interface Write extends LogPlace {
  readonly timeMs: number;
  readonly database: number;
}

export interface ChangedKey extends DatabaseKey {
  /** The state before the first selected command that has changed the key. */
  readonly before: KeyState;
  /** The other commands that have changed the key since, or that the mistake has misled. For a restored key, those that the undo has dropped. */
  later: Write[] | null;
  /** The last entry that a plan with `--overwrite` has shown. The later commands up to this entry may be dropped. */
  acceptedIndex: number;
  /** The marker of the undo that has brought `before` back, or null. What follows that undo is no conflict. */
  restoredBy: string | null;
  /** The states that an undo of the later writes brings back, each with the number of the later writes that it has. */
  milestones: { readonly state: KeyState; readonly laterCount: number }[] | null;
}

/** Whether the key has a later command that the user has not agreed to drop. */
export const hasConflict = ({ later, acceptedIndex }: ChangedKey): boolean =>
  (later?.at(-1)?.index ?? 0) > acceptedIndex;

export const hasLaterWrites = ({ later }: ChangedKey): boolean => later !== null && later.length > 0;
