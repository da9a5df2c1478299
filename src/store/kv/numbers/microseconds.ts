/**
 * Converts between milliseconds with a fraction and whole microseconds. A double holds both exactly enough until the year 2248.
 *
 * @module
 */

export const MICROS_PER_MS = 1000;

/** Returns the microseconds within the millisecond, from 0 to 999. */
export const microsWithin = (timeMs: number): number =>
  Math.min(Math.round((timeMs - Math.floor(timeMs)) * MICROS_PER_MS), MICROS_PER_MS - 1);

export const toMicros = (timeMs: number): number => Math.floor(timeMs) * MICROS_PER_MS + microsWithin(timeMs);
