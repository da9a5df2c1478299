/**
 * Examines a run whose checks pass. The program may still have ignored an error, or have another result than without faults.
 *
 * @module
 */
import { BASELINE_RUNS, type CheckRuns, FIRST_ROUNDS } from './check-runs.ts';
import { hasPassedToTest } from './failed-calls.ts';
import type { FaultRun } from './finding-list.ts';
import { LostWrite } from './lost-replies.ts';
import { otherDataIn } from './other-data.ts';
import { outcomeOf, valueIn } from './outcome.ts';
import { hasFailed, type Runs } from './run.ts';
import { IgnoredError } from './swallowed-errors.ts';

/** If several clients race, the command at a position may come from a client that changed nothing this time. */
const MAX_MISSES = 4;

/** Examines a further run that has failed. Returns whether the program has failed in it. */
type Examine = (failure: FaultRun) => Runs<boolean>;

/** Returns whether the program has failed. */
export function* compareWithUsual(runs: CheckRuns, faultRun: FaultRun, examine: Examine): Runs<boolean> {
  const baselines = yield* runs.baselines(faultRun);
  // The test has gone on after the error, not the program.
  if (hasPassedToTest(faultRun.run, baselines)) return false;
  const write = LostWrite.in(faultRun.run, baselines);
  // A test that fails without the write would only be an observation, and `refuseEachLine` lists that one.
  if (write !== null && !runs.isTest(faultRun) && (yield* failsWithoutWrite(runs, faultRun, examine)))
    return true;
  if (write !== null && (yield* differsByLostReply(runs, faultRun, write, examine))) return true;
  yield* listOtherData(runs, faultRun, examine);
  return false;
}

/** The program has gone on after the error of a write. Returns whether it fails if that write is lost. */
function* failsWithoutWrite(runs: CheckRuns, faultRun: FaultRun, examine: Examine): Runs<boolean> {
  const error = IgnoredError.in(faultRun.run, runs.known(faultRun), runs.hasServer);
  const schedule = error?.request.call.outcome === 'done' ? error.scheduleLosing('command') : null;
  if (schedule === null || !runs.mayCompare(['lose', faultRun.unit, error?.request.shape])) return false;
  const run = yield* runs.run(faultRun, schedule);
  return hasFailed(run) && (yield* examine({ ...faultRun, run, schedule }));
}

function* differsByLostReply(
  runs: CheckRuns,
  faultRun: FaultRun,
  write: LostWrite,
  examine: Examine,
): Runs<boolean> {
  if (write.differencesFrom(runs.known(faultRun)).length === 0) return false;
  const usual = yield* runs.baselines(faultRun, BASELINE_RUNS);
  let facts = write.differencesFrom(usual);
  if (facts.length === 0) return false;
  const expected = write.rulingFor(facts, usual);
  if (!runs.isNew(faultRun, expected)) {
    runs.add(faultRun, expected);
    return true;
  }
  if (usual.length < BASELINE_RUNS || !runs.mayCompare([faultRun.unit, write.operation.shape])) return false;
  const { withIt, control } = write.schedules;
  const others = [...usual];
  let last = write;
  let run = faultRun.run;
  let misses = 0;
  // Control runs and repeats take turns. Only the facts count in which all control runs agree, and all repeats differ.
  for (let turn = 0; turn < 2 * FIRST_ROUNDS && facts.length > 0;) {
    const schedule = turn % 2 === 0 ? control : withIt;
    run = yield* runs.run(faultRun, schedule);
    if (hasFailed(run)) yield* examine({ ...faultRun, run, schedule });
    if (hasFailed(run) || misses > MAX_MISSES) return false;
    const again = LostWrite.in(run, usual);
    const outcome = outcomeOf(run);
    if (schedule === control) {
      others.push(run);
      facts = facts.filter(fact => valueIn(outcome, fact) === fact.value);
      turn++;
    } else if (again?.hasChangedData === write.hasChangedData) {
      const differences = again.differencesFrom(others);
      facts = facts.filter(fact => differences.includes(fact));
      last = again;
      turn++;
    } else misses++;
  }
  const repeats = { failed: FIRST_ROUNDS, runs: FIRST_ROUNDS };
  if (facts.length > 0)
    runs.add({ ...faultRun, run, schedule: withIt }, last.rulingFor(facts, others), repeats);
  return facts.length > 0;
}

/** Lists data that differs after a retry, if repeats and control runs agree. */
function* listOtherData(runs: CheckRuns, faultRun: FaultRun, examine: Examine): Runs<void> {
  if (otherDataIn(faultRun.run, runs.known(faultRun)) === null) return;
  const seen = otherDataIn(faultRun.run, yield* runs.baselines(faultRun, BASELINE_RUNS));
  if (seen === null || runs.isFlaky(faultRun)) return;
  const ruling = { rule: seen.rule, finding: seen.finding };
  if (!runs.isNew(faultRun, ruling)) return runs.add(faultRun, ruling);
  if (!runs.mayCompare(['data', faultRun.unit, seen.shape])) return;
  for (let round = 0; round < FIRST_ROUNDS; round++) {
    const run = yield* runs.run(faultRun, faultRun.schedule);
    if (hasFailed(run)) return void (yield* examine({ ...faultRun, run }));
    // The control run comes last, so that data which depends on the clock differs in it too.
    if (!(yield* runs.passesWithoutFaults(faultRun))) return;
    if (otherDataIn(run, runs.known(faultRun))?.shape !== seen.shape) return;
  }
  runs.add(faultRun, ruling, { failed: FIRST_ROUNDS, runs: FIRST_ROUNDS });
}
