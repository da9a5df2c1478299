/**
 * Access to a running cluster for code in other threads, such as the terminal UI, the headless server and library
 * users.
 *
 * @module
 */
import type { ClusterStatus } from '../../contract/status/status.js';

/**
 * Result of one line of the command language. `invalid`: the line had a wrong syntax or invalid values, and nothing was
 * changed.
 */
export type CommandResult =
  /** `hasFailed`: the command after `try` failed, and the script continues. */
  | { readonly kind: 'done'; readonly text: string; readonly data?: unknown; readonly hasFailed?: true }
  /** `isUndecided`: an expectation has too little evidence, and none against it. */
  | { readonly kind: 'failed'; readonly text: string; readonly code: string; readonly isUndecided?: true }
  /** `reason` is the text without its heading. */
  | { readonly kind: 'invalid'; readonly text: string; readonly reason?: string };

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
  execute(line: string, source?: 'tui' | 'script' | 'gateway' | 'api'): Promise<CommandResult>;
  status(): Promise<ClusterStatus>;
  /**
   * Calls the listener with the latest status, at most every `intervalMs` (minimum 50). Returns a function that ends
   * the subscription.
   */
  subscribe(listener: (status: ClusterStatus) => void, intervalMs: number): () => void;
  /** Stops every node cleanly and ends all threads. */
  stop(): Promise<void>;
}
