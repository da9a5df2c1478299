/**
 * The key commands of a script, as the command language hands them to the checker.
 *
 * @module
 */
import type { RecordedReply } from './recorded-reply.ts';

export interface ScriptCall {
  readonly client: string;
  /** Null if the cluster has not said which node it chose. */
  readonly node: number | null;
  /** The command name first, as latin1 strings. */
  readonly args: readonly string[];
  /** False inside a transaction and after SELECT, where the words alone do not tell what the command does. */
  readonly isPlain: boolean;
  readonly callNs: number;
  /** Null while the call is open, and if its outcome is unknown. */
  readonly end: { readonly atNs: number; readonly ok: boolean; readonly reply: RecordedReply | null } | null;
}

export interface ScriptCalls {
  /** In the order in which they began. */
  readonly calls: readonly ScriptCall[];
  /** Whether the store had no keys before the first call. */
  readonly startsEmpty: boolean;
  /** The time that a proof calls 0. Default: 0. */
  readonly zeroNs?: number;
  /** The keys that other clients have written too. Their calls prove nothing. */
  readonly sharedKeys?: readonly string[];
  /** The calls that no longer fitted into the record. */
  readonly dropped: { readonly sinceNs: number; readonly count: number } | null;
  /** Makes a linearizable read that no client fault can hit. */
  readonly read: (args: readonly string[]) => Promise<ScriptCall>;
}

/** What limits a check of the history that has passed. */
export interface HistoryGaps {
  /** Number of the script's own calls that the checker has no model for. */
  readonly uncheckedCalls?: number;
  /** The number of acknowledged calls of a workload, if a wrong store could have passed with so few. */
  readonly onlyCalls?: number;
  /** Set if no read of the workload was answered. */
  readonly lacksReads?: true;
}

export type HistoryQuestion = 'linearizable' | 'nothing-lost';
