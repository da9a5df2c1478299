/**
 * Finds the moment at which a replay opens.
 *
 * @module
 */
import type { TracedEvent } from './trace-events.ts';

/** Returns the time of the first leader, or 0 if the trace has none. */
export const openingMs = (events: readonly TracedEvent[]): number =>
  events.find(({ kind }) => kind === 'leader')?.atMs ?? 0;
