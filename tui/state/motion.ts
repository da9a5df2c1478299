import type { State } from './state.js';

/** Returns the time between two ticks; null: nothing on the screen moves by itself. */
export const tickGapMs = ({ jobs }: State): number | null => (jobs.length > 0 ? 200 : null);
