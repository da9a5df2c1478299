/**
 * Access to a running cluster for code in other threads, such as the terminal UI, the headless server and library
 * users.
 *
 * @module
 */
import type { RecordedReply } from '../../contract/calls/recorded-reply.ts';
import type { ClusterStatus } from '../../contract/status/status.ts';
import type { WriteFate } from '../common/actions/write-fate.ts';

/**
 * Result of one line of the command language. `invalid`: the line had a wrong syntax or invalid values, and nothing was
 * changed. Only the terminal UI gets the `fate` of its writes.
 */
export type CommandResult =
  /** `hasFailed`: the command after `try` failed, and the script continues. `note`: what limits the result; the text ends with it. */
  | {
      readonly kind: 'done';
      readonly text: string;
      readonly data?: unknown;
      readonly hasFailed?: true;
      readonly note?: string;
      readonly call?: EndedCall;
      readonly fate?: WriteFate;
    }
  /** `isUndecided`: an expectation has too little evidence, and none against it. */
  | {
      readonly kind: 'failed';
      readonly text: string;
      readonly code: string;
      readonly isUndecided?: true;
      /** The checker's proof, if `expect linearizable` has failed. */
      readonly proof?: unknown;
      /** The line was sent, but its result has not arrived. */
      readonly isUnanswered?: true;
      readonly call?: EndedCall;
      readonly fate?: WriteFate;
    }
  /** `reason` is the text without its heading. */
  | { readonly kind: 'invalid'; readonly text: string; readonly reason?: string };

/** The key command of a line with its outcome. Only the terminal UI gets it, for the live check. */
export interface EndedCall {
  /** The command name first, as latin1 strings. */
  readonly args: readonly string[];
  /** Null if the cluster has not said which node it chose. */
  readonly node: number | null;
  /** False inside a transaction and after SELECT. */
  readonly isPlain: boolean;
  /** Whether the client has asked for stale reads with READONLY. */
  readonly mayBeStale: boolean;
  /** Null if the outcome is unknown. */
  readonly outcome: { readonly ok: boolean; readonly reply: RecordedReply | null } | null;
}

export type CommandSource = 'tui' | 'script' | 'gateway' | 'api';

/** A source with named clients of its own, such as one run of a script. */
export interface OwnedSource {
  readonly source: Exclude<CommandSource, 'gateway'>;
  /** Letters, digits, `_`, `-` and `/`. */
  readonly owner: string;
}

/** Who sends a line. Without an owner, named clients belong to the program that has the handle. */
export type Sender = CommandSource | OwnedSource;

/** The `data` of a fault that may choose its nodes itself, such as `kill leader` or `partition random`. */
export interface FaultTargets {
  /** Line that repeats the fault on the same nodes. */
  readonly line: string;
  /** The nodes that were chosen; for a partition, one list for each side. */
  readonly groups: readonly (readonly number[])[];
  /** What has happened to the nodes, such as `killed`. */
  readonly done?: string;
}

export interface ClusterHandle {
  /** Runs one line of the command language. Never rejects because of the user's input. */
  execute(line: string, source?: Sender): Promise<CommandResult>;
  status(): Promise<ClusterStatus>;
  /**
   * Calls the listener with the latest status, at most every `intervalMs` (minimum 50). Returns a function that ends
   * the subscription.
   */
  subscribe(listener: (status: ClusterStatus) => void, intervalMs: number): () => void;
  /** Only for a cluster in this process. Resolves when its threads have ended: with null after `stop`, otherwise with an error. */
  readonly ended?: Promise<Error | null>;
  /** Stops every node cleanly and ends all threads. */
  stop(): Promise<void>;
}
