/**
 * Judges a test of a suite that has failed under a fault. The test was written for the path without faults, so its failure only shows that
 * something differs. It is an observation, unless the record or the hook shows a client that never recovers.
 *
 * @module
 */

import type { CheckRuns } from './check-runs.ts';
import { diagnose } from './diagnosis.ts';
import { FailedRun } from './failed-calls.ts';
import type { Finding } from './finding.ts';
import type { FaultRun } from './finding-list.ts';
import { withDifference } from './first-difference.ts';
import { hasErrorReachedCaller, hiddenError, unsettledCall } from './hidden-errors.ts';
import { isProof, type Ruling } from './rules.ts';
import { hasFailed, hasHung, hungIn, type ObservedRun, type RunFaults, type Runs } from './run.ts';

/** The timeout of a test is often 2 or 5 s, and clients poll or reconnect after up to 10 s. */
const RECOVERY_MS = 11_000;

/** The record shows these at a single reply. The other kinds rest on a call that never came, so the client must have had time for it. */
const NEED_NO_TIME: readonly Finding['kind'][] = ['never-reloaded', 'never-reconnected'];

const ADVICE =
  'A test is written for the path without faults, so this may be no bug. Repeat it with its script, and decide whether the difference matters';

/** Describes a failed test by its fault and the first call that differs. */
export function observationOf(seen: Finding, failed: FailedRun): Ruling {
  const { doubt: _, ...finding } = withDifference(seen, failed);
  return { rule: 'test-failed', finding: { ...finding, remedy: ADVICE } };
}

/** Returns what the failure is without further runs. */
export function ruleOnTest(run: ObservedRun, baselines: readonly ObservedRun[]): Ruling {
  const failed = new FailedRun(run, baselines);
  const seen = diagnose(run, baselines);
  if (seen.rule === 'call-failed') {
    if (hasErrorReachedCaller(failed)) return seen;
    return observationOf(unsettledCall(failed, seen.finding) ?? hiddenError(failed, seen.finding), failed);
  }
  const hasHadTime = hasHung(run) || NEED_NO_TIME.includes(seen.finding.kind);
  const restsOnTest = seen.rule === 'program-failed' || !isProof(seen) || !hasHadTime;
  return restsOnTest ? observationOf(seen.finding, failed) : seen;
}

/** @param schedule repeats the run */
export function* judgeFailedTest(runs: CheckRuns, faultRun: FaultRun, schedule: RunFaults): Runs<void> {
  const baselines = yield* runs.baselines(faultRun);
  if (runs.isFlaky(faultRun)) return;
  const repeatable = { ...faultRun, schedule };
  const seen = ruleOnTest(faultRun.run, baselines);
  if (!isProof(seen) || !runs.isNew(faultRun, seen) || runs.list.hasProvenDroppedCall(seen)) {
    runs.add(repeatable, seen);
    return;
  }
  const observation = observationOf(seen.finding, new FailedRun(faultRun.run, baselines));
  const release = runs.list.hold({ ...repeatable, ...observation, again: null });
  // A connected client that has dropped a call never sends it again. Any other client may only be slow.
  const needsTime = hasHung(faultRun.run) && seen.finding.isDroppedCall !== true;
  const repeat = yield* runs.run(faultRun, schedule, hungIn(faultRun.run), needsTime ? RECOVERY_MS : 0);
  release();
  const again = hasFailed(repeat) ? ruleOnTest(repeat, baselines) : null;
  const isRepeated = again?.rule === seen.rule && again.finding.kind === seen.finding.kind;
  runs.add(repeatable, isRepeated ? seen : observation, { failed: Number(hasFailed(repeat)), runs: 1 });
}
