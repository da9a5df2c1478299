/**
 * Decides which test gets the faults of a site that several tests reach. The choice must be the same in every search, because another
 * test may show other findings than those that the user has accepted. So times count only in coarse steps.
 *
 * @module
 */
import type { RecordedEvent } from '../../../src/contract/calls/recorded-call.ts';
import { callsIn, hasSeveralActors, type ProgramCall } from '../search/calls.ts';
import { scriptOf } from '../search/sites.ts';
import { expiringKeysIn } from '../verdict/findings/expiry.ts';
import type { SurveyedTest } from './survey.ts';

/** Tests count as equally fast between two of these times. A busy machine only adds time, so a test with a round pause stays in its step. */
const STEPS_MS = [1_000, 4_000, 15_000, 60_000];

/** Returns the scripts and lines of the calls. A client may send a script as its text at first, and then as its hash, from another line. */
const placesOf = (calls: readonly ProgramCall[]): ReadonlySet<string> =>
  new Set(calls.map(call => scriptOf(call) || `${call.event.source} ${call.main.name}`));

/** Whether a run lacks calls of an earlier one. A call that the hook has not noted in that run is a late one of the test before. */
export function lacksCalls(calls: readonly ProgramCall[], earlier: readonly ProgramCall[]): boolean {
  const noted = earlier.filter(({ event }) => event.origin !== undefined);
  const places = placesOf(calls);
  return [...placesOf(noted.length > 0 ? noted : earlier)].some(place => !places.has(place));
}

export const compareTexts = (one: string, other: string): number => Number(one > other) - Number(one < other);

/** Shorter pauses cost too little to skip them. */
const MIN_PAUSE_MS = 500;

/** Whether the test sleeps, although nothing can happen in the store meanwhile: no other process calls it, and no key has a TTL. */
export function hasIdlePauses({ pausedMs, events }: Pick<SurveyedTest, 'pausedMs' | 'events'>): boolean {
  if (pausedMs < MIN_PAUSE_MS) return false;
  const processes = new Set(callsIn(events).map(({ event }) => event.origin?.process));
  return processes.size === 1 && expiringKeysIn(events).size === 0;
}

/** Fixtures do not count, because the test that happens to run first also gets the shared ones. */
function costOf(elapsedMs: number, events: readonly RecordedEvent[]) {
  const calls = callsIn(events).filter(({ event }) => event.isFixture !== true);
  return {
    step: STEPS_MS.filter(ms => elapsedMs >= ms).length,
    // The timing of concurrent calls decides which of them a fault strikes.
    isConcurrent: Number(hasSeveralActors(calls)),
    places: placesOf(calls).size,
  };
}

/** Returns the tests with the cheapest first. */
export function inOrderOfCost<Test extends Pick<SurveyedTest, 'name' | 'elapsedMs' | 'events'>>(
  tests: readonly Test[],
): readonly Test[] {
  return tests
    .map(test => ({ test, ...costOf(test.elapsedMs, test.events) }))
    .sort(
      (a, b) =>
        a.step - b.step ||
        a.isConcurrent - b.isConcurrent ||
        a.places - b.places ||
        compareTexts(a.test.name, b.test.name),
    )
    .map(({ test }) => test);
}
