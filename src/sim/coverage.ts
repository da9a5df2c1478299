/**
 * Counts what really happened in a run. If a planned fault never happens, the test has a gap, and the report shows it.
 *
 * @module
 */
import type { TraceEvent } from '../store/node/trace/trace.ts';

export const COVERED = [
  'fault-crash',
  'fault-pause',
  'fault-partition',
  'fault-one-way',
  'fault-clog',
  'fault-drop',
  'fault-slow-disk',
  'fault-disk-full',
  'fault-disk-error',
  'fault-bit-flip',
  'fault-clock',
  'fault-transfer',
  'fault-timeout',
  'fault-snapshot',
  'fault-add',
  'fault-remove',
  'message-cut',
  'message-clogged',
  'message-dropped',
  'message-reordered',
  'message-duplicated',
  'node-start',
  'node-restart',
  'node-refused-its-files',
  'node-removed',
  'node-faulted',
  'unsynced-write-lost',
  'unsynced-write-kept',
  'torn-tail-cut',
  'leader-elected',
  'leader-stepped-down',
  'entries-truncated',
  'snapshot-made',
  'snapshot-installed',
  'membership-applied',
  'batch-duplicate-skipped',
  'operation-ok',
  'operation-refused',
  'operation-unknown',
  'item-taken',
  'served-beside-faults',
  'follower-returned',
  'read-behind-new-leader',
] as const;

export type Covered = (typeof COVERED)[number];

const TRACED: Partial<Record<TraceEvent['ev'], Covered>> = {
  leader: 'leader-elected',
  'step-down': 'leader-stepped-down',
  truncate: 'entries-truncated',
  snapshot: 'snapshot-made',
  install: 'snapshot-installed',
};

export class SimulationCoverage {
  readonly #counts = new Map<Covered, number>();

  add(what: Covered, count = 1): void {
    this.#counts.set(what, (this.#counts.get(what) ?? 0) + count);
  }

  observe(event: TraceEvent): void {
    const what = TRACED[event.ev];
    if (what !== undefined) this.add(what);
    if (event.ev === 'apply' && event.client !== null && !event.effect) this.add('batch-duplicate-skipped');
  }

  count(what: Covered): number {
    return this.#counts.get(what) ?? 0;
  }

  /** The counts as plain data, for other threads. */
  counts(): Readonly<Record<string, number>> {
    return Object.fromEntries(this.#counts);
  }
}
