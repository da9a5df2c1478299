/**
 * Judges a program that is no test suite, and that has ended with exit status 0 before its work was done. Node.js ends like this whenever
 * the program waits for something that can no longer happen.
 *
 * @module
 */
import { plainCount } from '../../../src/base/text/count.ts';
import { BASELINE_RUNS, type CheckRuns } from './check-runs.ts';
import { neverReturned } from './diagnosis.ts';
import { FailedRun } from './failed-calls.ts';
import type { Finding } from './finding.ts';
import type { FaultRun } from './finding-list.ts';
import { commandText } from './findings/describe.ts';
import { isCache } from './findings/designs/cache.ts';
import { isExecuted, operationsIn, type ProgramOperation } from './findings/operation.ts';
import { settleUnknown } from './findings/unknown-outcomes.ts';
import { withDifference } from './first-difference.ts';
import { differencesOf, hasUsualLines, outcomeOf } from './outcome.ts';
import { hasStoppedBeforeEnd, includesLastCall } from './program-end.ts';
import { inconclusive, isProof, type Ruling } from './rules.ts';
import { hasFailed, type ObservedRun, type Runs, recordOf } from './run.ts';

const REMEDY =
  'Retry the call, or end with its error. If the program waits for an event of its client, make sure that the event can still come';

const LEFT_TO_LIBRARY =
  'only writes that a library makes by itself are missing, and the program may not need them';

const MAY_HAVE_FINISHED =
  'the program may have run to its end, and may need fewer writes after an error or a cache hit';

type WriteFilter = (write: ProgramOperation) => boolean;

/** A write whose outcome is unknown may have been executed. */
function countWrites(run: ObservedRun, counts: WriteFilter): number {
  const isMade = (write: ProgramOperation): boolean =>
    isExecuted(write) || (write.isWrite && write.call.outcome === 'unknown');
  return operationsIn(settleUnknown(run.events)).filter(isMade).filter(counts).length;
}

const countUsualWrites = (baselines: readonly ObservedRun[], counts: WriteFilter): number =>
  Math.min(...baselines.map(each => countWrites(each, counts)));

/** A cache can do without its writes. */
function neededWritesOf(baseline: ObservedRun): WriteFilter {
  const record = recordOf(baseline);
  const keys = new Set(record.operations.flatMap(each => (each.isWrite ? each.keys : [])));
  const cacheKeys = new Set([...keys].filter(key => isCache(record, key)));
  return write => !write.keys.every(key => cacheKeys.has(key));
}

/** Whether every missing write is one that a library makes by itself: its stack has a line of the library, and none of the program. */
function lacksOnlyLibraryWrites({ run, baselines }: FailedRun, isNeeded: WriteFilter): boolean {
  const isAskedFor: WriteFilter = write => isNeeded(write) && write.call.libraryLine === undefined;
  return countWrites(run, isAskedFor) >= countUsualWrites(baselines, isAskedFor);
}

/** Whether the program has sent an HTTP error, or has printed a line that it never prints without faults. The words do not matter. */
export function hasReportedError({ run, baselines }: FailedRun): boolean {
  if (run.events.some(event => event.kind === 'call' && event.precedesHttpError === true)) return true;
  // An `error` listener logs each broken connection, also one from which the program recovers.
  const logged = new Set(run.hookReport?.loggedByListeners?.flatMap(text => text.split(/\r?\n/)));
  const outcome = outcomeOf(run);
  const lines = outcome.lines.filter(line => !logged.has(line));
  return !hasUsualLines({ ...outcome, lines }, baselines.map(outcomeOf));
}

function unfinishedWork(failed: FailedRun, isNeeded: WriteFilter): Finding | null {
  const { run, baselines, record, served, lost, broken } = failed;
  const hasFailedCall = lost.length > 0 || broken.size > 0;
  if (!hasFailedCall || !run.isRecordComplete) return null;
  // A function that has sent its last call and returned has come to its end. A process may wait in vain after that call has failed.
  if (includesLastCall(run.end.hasReturned === true ? failed.requests : served, failed)) return null;
  // Another reply is a reason to do less, for example if another client has the lock.
  if (served.some(each => failed.counterpartOf(each) !== undefined && failed.isUnusual(each))) return null;
  const writes = countWrites(run, isNeeded);
  const usualWrites = countUsualWrites(baselines, isNeeded);
  if (writes >= usualWrites || hasReportedError(failed)) return null;
  const last = failed.givenUp ?? failed.requests.at(-1);
  const harm = `the program ended without an error after ${writes} of its ${plainCount(usualWrites, 'write')}`;
  const after =
    last === undefined ? 'A connection broke' : `After ${commandText(last)}${record.faultOf(last.call)}`;
  const finding = record.finding(
    { kind: 'ended-early', text: `${after}, ${harm}`, remedy: REMEDY },
    last === undefined ? [] : [last],
  );
  return { ...withDifference(finding, failed), harm };
}

/** Returns null if the program has done its work, or has reported an error. */
export function ruleOnEarlyEnd(run: ObservedRun, baselines: readonly ObservedRun[]): Ruling | null {
  const [baseline] = baselines;
  if (hasFailed(run) || run.end.how !== 'exited' || baseline === undefined) return null;
  const failed = new FailedRun(run, baselines);
  const { givenUp } = failed;
  const waitsForCall = run.hookReport?.unsettled.some(({ id }) => id === givenUp?.call.origin?.id) === true;
  const usuallyWaits = baselines.some(({ hookReport }) => hookReport?.unsettled.length !== 0);
  const isStranded = waitsForCall && !usuallyWaits && run.hookReport?.hasStrandedCall === true;
  if (isStranded && differencesOf(outcomeOf(run), baselines.map(outcomeOf)).length > 0) {
    const finding = neverReturned(failed, givenUp)?.finding;
    if (finding !== undefined) return { rule: 'call-never-settled', finding };
  }
  const isNeeded = neededWritesOf(baseline);
  const finding = unfinishedWork(failed, isNeeded);
  if (finding === null) return null;
  // A program may exit as soon as it has its result, while a library still has calls to make.
  if (run.hookReport?.hasCalledExit === true && lacksOnlyLibraryWrites(failed, isNeeded))
    return { rule: 'tolerable-state', finding: { ...finding, doubt: LEFT_TO_LIBRARY } };
  if (hasStoppedBeforeEnd(failed)) return { rule: 'ended-early', finding };
  return { rule: 'tolerable-state', finding: { ...finding, doubt: MAY_HAVE_FINISHED } };
}

/** Returns whether the program has ended early. That is a proof if it happens again. */
export function* judgeEarlyEnd(runs: CheckRuns, faultRun: FaultRun): Runs<boolean> {
  const { run, schedule } = faultRun;
  if (ruleOnEarlyEnd(run, runs.known(faultRun)) === null) return false;
  const baselines = yield* runs.baselines(faultRun, BASELINE_RUNS);
  const ruling = ruleOnEarlyEnd(run, baselines);
  if (ruling === null || runs.isFlaky(faultRun)) return false;
  if (!isProof(ruling) || !runs.isNew(faultRun, ruling)) {
    runs.add(faultRun, ruling);
    return true;
  }
  const release = runs.list.hold({ ...faultRun, ...inconclusive(ruling.finding, 'unchecked'), again: null });
  const isRepeated = ruleOnEarlyEnd(yield* runs.run(faultRun, schedule), baselines) !== null;
  release();
  if (isRepeated) runs.add(faultRun, ruling, { failed: 1, runs: 1 });
  else runs.add(faultRun, inconclusive(ruling.finding, 'failed-once'));
  return true;
}
