/**
 * Decides whether a program that has exited with status 0 stopped before its end. Fewer calls do not show that: a cache hit saves calls,
 * and so does an error that the program handles.
 *
 * @module
 */
import type { FailedRun } from './failed-calls.ts';
import type { ProgramOperation } from './findings/operation.ts';
import { formOf } from './findings/text-form.ts';
import { outcomeOf } from './outcome.ts';
import type { ObservedRun } from './run.ts';

const countIn = (items: readonly string[], item: string | undefined): number =>
  items.filter(each => each === item).length;

/** Returns the item with which all lists end. Returns undefined if a list is empty, or ends with another item. */
function commonLast(lists: readonly (readonly string[])[]): string | undefined {
  const last = lists[0]?.at(-1);
  return lists.every(list => list.at(-1) === last) ? last : undefined;
}

/** Compares the output with the last line of the runs without faults. Its numbers may differ, as in `saved 2` and `saved 3`. */
function lastLineIn({ run, baselines }: FailedRun): 'printed' | 'missing' | 'unknown' {
  const formsOf = (each: ObservedRun): readonly string[] => outcomeOf(each).lines.map(formOf);
  const usual = baselines.map(formsOf);
  const last = commonLast(usual);
  if (last === undefined) return 'unknown';
  const usualCount = Math.min(...usual.map(forms => countIn(forms, last)));
  return countIn(formsOf(run), last) >= usualCount ? 'printed' : 'missing';
}

/** Whether the program has skipped the line that ends it without faults, such as its `process.exit` or the `quit` of its client. */
function hasSkippedEnding({ run, baselines }: FailedRun): boolean {
  const ending = commonLast(baselines.map(({ hookReport }) => hookReport?.endings ?? []));
  return ending !== undefined && run.hookReport?.endings?.includes(ending) === false;
}

const placeOf = ({ call, shape }: ProgramOperation): string => call.source ?? shape;

const placesOf = (requests: readonly ProgramOperation[]): readonly string[] =>
  requests.filter(({ call }) => call.isFixture !== true).map(placeOf);

/** Whether these requests include the last call of the run without faults, as often as that run has made it. */
export function includesLastCall(requests: readonly ProgramOperation[], { usual }: FailedRun): boolean {
  const places = placesOf(usual.at(-1) ?? []);
  return countIn(placesOf(requests), places.at(-1)) >= countIn(places, places.at(-1));
}

/** Returns the places of all calls that the program has made. Only the hook knows those that the client never sent. */
function madePlacesOf({ run, requests }: FailedRun): readonly string[] {
  const sent = new Set(requests.map(({ call }) => call.origin?.id));
  const { rejected = [], unsettled = [] } = run.hookReport ?? {};
  const unsent = [...rejected, ...unsettled].filter(({ id }) => !sent.has(id));
  return [...placesOf(requests), ...unsent.flatMap(({ source }) => source ?? [])];
}

const hasStrandedCall = ({ hookReport }: ObservedRun): boolean => hookReport?.hasStrandedCall === true;

export function hasStoppedBeforeEnd(failed: FailedRun): boolean {
  const { run, baselines, usual, givenUp } = failed;
  const lastLine = lastLineIn(failed);
  if (run.end.hasReturned === true || lastLine === 'printed') return false;

  const [made, usualPlaces] = [madePlacesOf(failed), placesOf(usual.at(-1) ?? [])];
  const isAsUsual = (place: string | undefined): boolean =>
    countIn(made, place) >= countIn(usualPlaces, place);
  const hasMadeLastCall = isAsUsual(usualPlaces.at(-1));
  // The program has skipped its usual `quit` or `process.exit`. That alone proves no early end, because a program may close its client only
  // while the client is still open. So its last line of output or its last call must be missing too.
  if (hasSkippedEnding(failed)) return lastLine === 'missing' || !hasMadeLastCall;
  if (hasMadeLastCall) return false;
  if (hasStrandedCall(run) && !baselines.some(hasStrandedCall)) return true;

  // Any other sign counts only if the failed call is the last one that the program has made.
  if (givenUp === undefined) return false;
  const place = placeOf(givenUp);
  if (made.at(-1) !== place || failed.after(givenUp).length > 0) return false;
  const hasExitedDuringCall = run.hookReport?.unsettled.some(({ id }) => id === givenUp.call.origin?.id);
  // A missing last line proves nothing if the failed call was the last one of a loop. A program that handles the error and skips this item
  // also makes no further call.
  const isLastOfLoop = countIn(usualPlaces, place) > 1 && isAsUsual(place);
  return hasExitedDuringCall === true || (lastLine === 'missing' && !isLastOfLoop);
}
