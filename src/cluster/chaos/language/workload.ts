/**
 * The interface between the command language and workloads: clients that call the store in the background, and a verdict on the replies that they
 * received.
 *
 * The harness implements this interface. The program that hosts the interpreter connects the two.
 *
 * @module
 */
import type { HistoryGaps, HistoryQuestion, ScriptCalls } from '../../../contract/calls/script-call.ts';

/** The kinds of workload. `docs/reference/harness.md` describes each. */
export const WORKLOAD_WORDS = [
  'register',
  'counter',
  'list-append',
  'set-add',
  'stream-add',
  'priority-queue',
  'job-queue',
  'bank',
] as const;

export interface WorkloadSettings {
  /** Names from `WORKLOAD_WORDS`, or a workload that a third-party node program is judged by. */
  readonly workloads: readonly string[];
  readonly clients: number;
  /** Calls per second of all clients together. Null: each client sends the next call as soon as it receives a reply. */
  readonly rate: number | null;
  /** Share of reads, 0–1. */
  readonly readShare: number;
  /** Set if each client reads from its own node without contacting the leader. Such reads may be stale. */
  readonly stale?: true;
  /** The nodes at which the clients stay. Default: all members. */
  readonly via?: readonly number[];
}

export const DEFAULT_CLIENTS = 8;
export const DEFAULT_READ_SHARE = 0.5;

export interface WorkloadCounts {
  readonly ok: number;
  readonly failed: number;
  readonly unknown: number;
  /** The verdict, for workloads that are judged when their clients have stopped. */
  readonly verdict?: HistoryFinding;
}

/** Whether a history meets an expectation, and what was found in it. */
export interface HistoryFinding {
  /** The checker's proof that the history is not linearizable. */
  readonly proof?: unknown;
  readonly holds: boolean;
  /** Set if the history is proven to break the expectation. Absent if it could not be decided. */
  readonly isRefuted?: boolean;
  readonly seen: string;
  readonly gaps?: HistoryGaps;
}

/** The workloads of one cluster. Calls before and after a pause belong to the same history. */
export interface WorkloadRunner {
  readonly isRunning: boolean;
  /**
   * File to which the history is written, and the reading of the machine's monotonic clock at time 0 of the history. Null if no history is written.
   */
  readonly history: { readonly path: string; readonly zeroMs: number } | null;
  /** Resolves when the clients have started to call. */
  start(settings: WorkloadSettings): Promise<void>;
  /** Resolves when all calls have ended. */
  stop(): Promise<WorkloadCounts>;
  /** Stops all calls, checks the history so far, and restarts the clients if they were running. A proof calls the present time `nowMs`. */
  checkLinearizable(nowMs?: number): Promise<HistoryFinding>;
  /** Like `checkLinearizable`, but first reads every key that was written. */
  checkNothingLost(): Promise<HistoryFinding>;
  /**
   * Returns a percentile of the latencies, after the open calls have ended. A failed call takes infinitely long.
   *
   * @param window only the calls from now until its end count; null: all calls so far
   */
  latency?(
    percent: number,
    window: (() => Promise<void>) | null,
  ): Promise<{ readonly ms: number; readonly calls: number; readonly failed: number }>;
  /** Returns the number of acknowledged calls so far. */
  acknowledged?(): number;
  /** Checks the key commands of the session itself. */
  checkCalls?(calls: ScriptCalls, question: HistoryQuestion): Promise<HistoryFinding>;
  /** Stops the clients and deletes the history. */
  close(): Promise<void>;
}

/** An address to which clients can connect. */
export interface WorkloadAddress {
  readonly node: number;
  readonly host: string;
  readonly port: number;
}

/** @param members returns the addresses of the current members */
export type OpenWorkload = (
  members: () => readonly WorkloadAddress[],
  seed: number,
) => Promise<WorkloadRunner>;
