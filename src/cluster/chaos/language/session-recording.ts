/**
 * A session on its way to a script. The recorder makes a draft, the simulator tries that draft, and both together give the recording.
 *
 * @module
 */
import { count } from '../../../base/text/count.ts';
import type { WriteFate } from '../../common/actions/write-fate.ts';

export interface DraftLine {
  readonly text: string;
  /**
   * `command`: gets `try` if it can fail. `reply`: expects a reply of the session. `check`: an `expect` of the user. `history`: checks
   * that the history is linearizable, or has lost no write. `comment`: has no effect.
   */
  readonly role: 'command' | 'reply' | 'check' | 'history' | 'comment';
  /** Why the expectation cannot stay, if the session already shows that. */
  readonly doubt?: string;
  /** Set if the session has contradicted this check. */
  readonly hasFailed?: true;
  /** Set if the line may read keys that no line of the draft writes. */
  readonly readsOtherKeys?: true;
  /**
   * Set if the recorder has read what the line expects, so that the user has not seen it. A script gets the line only if the simulator
   * reproduces it. Otherwise a comment has these words, such as `the value of city`.
   */
  readonly unseen?: string;
  /** Set for a read, or for a comment on it, that only the `unseen` lines after it need. */
  readonly isFinalRead?: true;
  /** Set for a weaker form of the line before. A script needs it only if that line does not hold in every run. */
  readonly isFallback?: true;
  /** The keys on whose values the line depends. */
  readonly keys?: readonly string[];
  /** Set for a command that only checks a condition, such as `wait until`. */
  readonly isCondition?: true;
  /** Set for a check that the recorder adds, and that may go without a comment. */
  readonly isAdded?: true;
  /** Set if the line may go, provided that every other line then has the same result. */
  readonly isOptional?: true;
}

export interface WrittenKey {
  readonly key: string;
  /** The last command that has written the key. */
  readonly args: readonly string[];
  /** Set if a command has removed random elements. */
  readonly isDrawn?: true;
  /** Set if a command has given the key a TTL. */
  readonly hadTtl?: true;
  /** The time since the last such command, or else since the first write. Null: that command has named a point in time. */
  readonly timedForMs: number | null;
}

/** A write whose outcome was unknown when its call ended. */
export interface OpenWrite {
  /** The name of its client in the script. Null: that client has written again, so no condition can name this write. */
  readonly client: string | null;
  readonly keys: readonly string[];
  readonly fate: WriteFate;
}

/** What clients outside the session have written. */
export interface OtherWrites {
  readonly keys: readonly string[];
  /** Whether they may have written further keys, for example in a Lua script. */
  readonly hasMore: boolean;
}

export interface Draft {
  readonly seed: number;
  readonly lines: readonly DraftLine[];
  /** The same session at full speed. Absent unless the user has stopped or slowed the time. */
  readonly atFullSpeed?: readonly DraftLine[];
  /** The keys of database 0 that the session has written, in the order of their last writes. */
  readonly written: readonly WrittenKey[];
  readonly openWrites: readonly OpenWrite[];
  /** Sentences on the writes that no final value covers. */
  readonly unchecked: readonly string[];
  /** The keys that other users of the command language have written. The lines lack their commands. */
  readonly sharedKeys: ReadonlySet<string>;
  /** Whether the store had keys before the session. */
  readonly hadKeys: boolean;
  /** The end of the session that is missing, because the record has a limit. */
  readonly missing: 'beginning' | 'end' | null;
  /** Whether faults, stale reads or random replies leave more to chance than usual. */
  readonly hasChance: boolean;
}

/** What became of one line in the simulated runs. */
export interface LineTrial {
  failed: number;
  undecided: number;
  /** Set if a script cannot have the line, for example because it uses a name from before the recording. */
  isInvalid?: true;
  /** Set for an optional line that the runs have not needed. */
  isIdle?: true;
}

export interface Trial {
  readonly runs: number;
  /** Set if the runs had the lines `atFullSpeed`. */
  readonly isAtFullSpeed?: true;
  /** One entry for each line. */
  readonly lines: readonly LineTrial[];
}

/** A simulation that takes longer is given up, and the script is written without its check. */
export const TRIAL_LIMIT_MS = 120_000;

/** @throws any error that says why the draft cannot be simulated */
export type TryDraft = (draft: Draft) => Promise<Trial>;

export interface Recording {
  /** Path of the file. The client that has asked for the script writes it. */
  readonly path: string;
  readonly script: string;
  readonly lines: number;
  /** Counts the expectations, the comments and the seeds, and says what limits the script. */
  readonly summary: string;
}

/** Says what has been written to a file. */
export const writtenText = ({ lines, summary }: Recording, file: string): string =>
  `${count(lines, 'line')} written to ${file}: ${summary}`;
