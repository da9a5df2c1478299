/**
 * The defaults of `test` and `concurrent-test`, for the command line and the terminal UI.
 *
 * @module
 */
import { type AnyWorkloadName, DEFAULT_WORKLOADS } from './workloads/workload-names.ts';

export interface TestKind {
  readonly command: 'test' | 'concurrent-test';
  readonly seconds: number;
  readonly clients: number;
  readonly workloads: readonly AnyWorkloadName[];
}

export const SEQUENTIAL: TestKind = { command: 'test', seconds: 20, clients: 1, workloads: ['register'] };
export const CONCURRENT: TestKind = {
  command: 'concurrent-test',
  seconds: 60,
  clients: 20,
  workloads: DEFAULT_WORKLOADS,
};

/** A series has many runs, so each is short and has one kind of load. */
export const SERIES = {
  staticSeconds: 3,
  /** The other experiments need time for their faults. */
  seconds: 6,
  /** A simulated run of `static` ends early after this many calls, because each call costs processor time. */
  simulatedCalls: 2_000,
  repeats: 3,
  /** Time limit of the warm-up before the first real cell. */
  warmUpSeconds: 30,
  workloads: ['register'],
} as const;

export const DEFAULT_NODES = 5;
export const MAX_CLIENTS = 1_000;
export const MAX_RATE = 1_000_000;
export const MAX_VALUE_BYTES = 8 * 1024 * 1024;
export const DEFAULT_RATIO = 0.65;
export const DEFAULT_TIMEOUT_MS = 600;
export const DEFAULT_VALUE_BYTES = 16;
export const DEFAULT_FAULT_INTERVAL_MS = 1_000;
