/**
 * Refuses single calls with an error. A client that resends its calls hides a broken connection from the program, so no other usual fault
 * shows what the program does after a failed call.
 *
 * @module
 */

import type { RecordedEvent } from '../../../src/contract/calls/recorded-call.ts';
import { isEmptyReply } from '../../../src/contract/calls/recorded-reply.ts';
import { type FaultSchedule, scheduleOf } from '../schedule.ts';
import type { IsOwnCall } from '../search/own-calls.ts';
import { callerOf } from '../search/plan-callers.ts';
import { cause } from '../search/plan-faults.ts';
import { faultLine } from '../search/planned-fault.ts';
import { type CheckRuns, type Origin, patternsIn } from './check-runs.ts';
import { crashesIn } from './crashes.ts';
import { FailedRun } from './failed-calls.ts';
import { observationOf, ruleOnTest } from './failed-test.ts';
import type { Finding } from './finding.ts';
import { operationsIn, waits } from './findings/operation.ts';
import { renewalsIn, type SeparateWrites, writePairsIn } from './findings/patterns/write-pairs.ts';
import { faultAt, placesOf } from './lost-replies.ts';
import { isProof } from './rules.ts';
import { hasFailed, type Runs } from './run.ts';

const HALF_DONE: readonly Finding['kind'][] = ['never-expires', 'half-done'];
const WRITE_REFUSAL = 'error READONLY';
const READ_REFUSAL = 'error LOADING';

interface Refusal {
  /** Equal for the same two writes in all tests. */
  readonly id: string;
  readonly schedule: FaultSchedule;
}

/**
 * Returns the faults that refuse the second of two writes that belong together.
 *
 * @param events of a run without faults
 * @param mayExpire whether a key may be ended, so that a write which renews its TTL creates it anew
 */
export function secondWriteRefusals(
  events: readonly RecordedEvent[],
  mayExpire: boolean,
): readonly Refusal[] {
  const places = placesOf(operationsIn(events));
  const refusalOf = ({ first, second, source }: SeparateWrites, isRenewal: boolean): readonly Refusal[] => {
    const start = places.get(first);
    const end = places.get(second);
    if (start === undefined || end === undefined) return [];
    const address = { pattern: { name: start.command, key: null }, place: start.place };
    const expiry = isRenewal ? [faultLine(cause('expire'), address)] : [];
    const id = JSON.stringify(['second write', source ?? first.shape, end.command, isRenewal]);
    return [{ id, schedule: [...scheduleOf(expiry), ...faultAt(WRITE_REFUSAL, end)] }];
  };
  return [
    ...writePairsIn(events).flatMap(pair => refusalOf(pair, false)),
    ...(mayExpire ? renewalsIn(events) : []).flatMap(pair => refusalOf(pair, true)),
  ];
}

/** Runs `secondWriteRefusals`, once for each place. Returns the number of runs in which the store has refused a write. */
export function* refuseSecondWrites(
  runs: CheckRuns,
  origin: Origin,
  isOver: () => boolean,
  mayExpire: boolean,
): Runs<number> {
  if (!runs.mayCompare(['refusals', origin.unit], 1)) return 0;
  const { events = [] } = (yield* runs.baselines(origin)).at(-1) ?? {};
  let count = 0;
  for (const { id, schedule } of secondWriteRefusals(events, mayExpire)) {
    if (isOver() || !runs.mayCompare([id], 1)) continue;
    const run = yield* runs.run(origin, schedule);
    count += Number(run.missed.length === 0);
    const rulings = patternsIn(run, runs.known(origin)).filter(({ finding }) =>
      HALF_DONE.includes(finding.kind),
    );
    for (const ruling of rulings) runs.add({ ...origin, run, schedule, site: null }, ruling);
  }
  return count;
}

/**
 * Refuses one call of each line of the program, for each of its callers. That shows a rejection which nothing handles. A test can only
 * notice a hidden error if it reads the written key, or if the read finds something, so these calls get a run of their own.
 */
export function* refuseEachLine(
  runs: CheckRuns,
  origin: Origin,
  isOwn: IsOwnCall,
  isOver: () => boolean,
): Runs<void> {
  const { events = [] } = runs.known(origin).at(-1) ?? {};
  const operations = operationsIn(events);
  const places = placesOf(operations);
  const lastReads = new Map(
    operations.flatMap((each, at) => (each.isWrite ? [] : each.keys.map(key => [key, at]))),
  );
  for (const [at, operation] of operations.entries()) {
    const { call, isWrite, keys } = operation;
    const place = places.get(operation);
    if (call.source === undefined || !isOwn({ event: call }) || place === undefined || isOver()) continue;
    const hasResult = call.outcome === 'done' && !waits(operation) && (isWrite || !isEmptyReply(call.reply));
    const isReadLater = isWrite && keys.some(key => (lastReads.get(key) ?? 0) > at);
    if (!hasResult || !runs.mayCompare(['refusal', call.source, callerOf(call), isWrite, isReadLater], 1))
      continue;
    const schedule = faultAt(isWrite ? WRITE_REFUSAL : READ_REFUSAL, place);
    const run = yield* runs.run(origin, schedule);
    const faultRun = { ...origin, run, schedule, site: null };
    const crashes = crashesIn(run);
    for (const crash of crashes) runs.add(faultRun, crash);
    if (crashes.length > 0 || !hasFailed(run)) continue;
    const baselines = runs.known(origin);
    const seen = ruleOnTest(run, baselines);
    // Passing the error on is the right answer to a refusal. A proof would need a repeat, which the other faults get.
    if (seen.rule === 'call-failed') continue;
    const failed = new FailedRun(run, baselines);
    runs.add(faultRun, isProof(seen) ? observationOf(seen.finding, failed) : seen);
  }
}
