/**
 * Runs a few of the course's tests with Go's race detector. The detector needs cgo, so these tests run in real time.
 *
 * @module
 */
import { OwnNodeError } from '../own-node-error.ts';
import type { SceneResult } from '../scenes/challenge-result.ts';
import { INTERRUPTED } from '../scenes/scene-cluster.ts';
import { failureOf } from './test-recording.ts';
import { checkResult, failedBy, isFailed, isProof, ONE_FAILURE, type TestsRun } from './test-results.ts';
import type { TestRunner } from './test-runner.ts';
import type { CourseTest } from './test-suite.ts';

export const RACE_CHECK = 'race';

/** Short tests that elect, replicate, restart and take snapshots. */
const RACE_TESTS = /ReElection|ConcurrentStarts|FailAgree|Persist1|SnapshotBasic/;
/** These tests take about 10 s. The detector slows the Raft down, so a failure that timing can explain does not count. */
const TIMEOUT_S = 60;

const found = (result: SceneResult): TestsRun => ({ results: [result], notes: [], notRun: [] });

const skipped = (reason: string): TestsRun => ({
  results: [],
  notRun: ['-race'],
  notes: [`Nothing looked for data races: ${reason}.`],
});

/** @param tests the tests from which some are chosen */
export async function checkRaces(
  runner: TestRunner,
  tests: readonly CourseTest[],
  signal: AbortSignal,
): Promise<TestsRun> {
  const short = tests.filter(({ name }) => RACE_TESTS.test(name));
  const chosen = short.length > 0 ? short : tests.slice(0, 1);
  if (chosen[0] === undefined) return skipped('no test has passed yet');
  try {
    const runs = await Promise.all(
      chosen.map(async test => ({
        test,
        run: await runner.run(test, { build: 'race', timeoutS: TIMEOUT_S }),
      })),
    );
    for (const { test, run } of runs) {
      if (run.race === null) continue;
      const reason = `go test -race found a data race in ${test.name}, between ${run.race}`;
      return found({
        ...checkResult(RACE_CHECK, test.part),
        status: 'failed',
        reason,
        runs: ONE_FAILURE,
        failure: failureOf({ text: reason, rule: 'no-race' }),
        ...(isFailed(run) && run.logFile !== null && { logFile: run.logFile }),
      });
    }
    for (const { test, run } of runs)
      if (isProof(run))
        return found({
          ...failedBy(checkResult(test.name, test.part), run),
          name: RACE_CHECK,
          runs: ONE_FAILURE,
        });
    if (signal.aborted) return skipped(INTERRUPTED);
    if (!runs.some(({ run }) => run.seconds > 0)) return skipped('no test ran to its end with -race');
    return found(checkResult(RACE_CHECK, chosen[0].part));
  } catch (error) {
    if (!(error instanceof OwnNodeError)) throw error;
    return skipped(
      signal.aborted ? INTERRUPTED : 'Go cannot build with -race here, which needs a C compiler',
    );
  }
}
