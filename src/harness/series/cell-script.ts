/**
 * A chaos script as the experiment of one cell, after its variables were set. Plain data, because it may be sent to a thread.
 *
 * @module
 */
import type { AnyWorkloadName } from '../workloads/workload-names.ts';

interface CellCommand {
  /** `fault` begins the measured time. `wait` waits for a condition. */
  readonly kind: 'fault' | 'wait' | 'other';
  /** The command without `try`. */
  readonly command: string;
  readonly mayFail: boolean;
  readonly changesLinks: boolean;
}

/** `load` starts the clients of the series. */
type CellAction =
  CellCommand | { readonly kind: 'sleep'; readonly durationMs: number } | { readonly kind: 'load' };

/** A step begins `atMs` after the beginning of its block, or later. `line` is its line in the file, starting at 1. */
export type CellStep = CellAction & { readonly line: number; readonly atMs: number };

export type CellStatement =
  CellStep | { readonly kind: 'repeat'; readonly times: number; readonly body: readonly CellStatement[] };

export interface CellScript {
  readonly path: string;
  readonly text: string;
  /** What each line means for the measurement. */
  readonly statements: readonly CellStatement[];
  /** Null: the workloads of the series. */
  readonly workloads: readonly AnyWorkloadName[] | null;
}
