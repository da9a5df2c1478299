/**
 * A session on its way to a script. The recorder makes a draft, the simulator tries that draft, and both together give the recording.
 *
 * @module
 */
import { count } from '../../../base/text/count.ts';

export interface DraftLine {
  readonly text: string;
  /**
   * `command`: gets `try` if it can fail. `reply`: expects a reply of the session. `check`: an `expect` of the user. `history`: checks
   * that the history is linearizable, or has lost no write.
   */
  readonly role: 'command' | 'reply' | 'check' | 'history';
  /** Why the expectation cannot stay, if the session already shows that. */
  readonly doubt?: string;
  /** Set if the session has contradicted this check. */
  readonly hasFailed?: true;
  /** Set if the line may read keys that no line of the draft writes. */
  readonly readsOtherKeys?: true;
  /** Set for the check that the recorder adds at the end. */
  readonly isAdded?: true;
}

export interface Draft {
  readonly seed: number;
  readonly lines: readonly DraftLine[];
  /** The end of the session that is missing, because the record has a limit. */
  readonly missing: 'beginning' | 'end' | null;
  /** Whether lost messages, or a write with an unknown outcome, leave more to chance than usual. */
  readonly hasChance: boolean;
}

/** What became of one line in the simulated runs. */
export interface LineTrial {
  failed: number;
  undecided: number;
  /** Set if a script cannot have the line, for example because it uses a name from before the recording. */
  isInvalid?: true;
}

export interface Trial {
  readonly runs: number;
  /** One entry for each line of the draft. */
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
  /** Counts the expectations and the comments, and says what limits the script. */
  readonly summary: string;
}

/** Says what has been written to a file. */
export const writtenText = ({ lines, summary }: Recording, file: string): string =>
  `${count(lines, 'line')} written to ${file}: ${summary}`;
