/** Tests what the runs of a course's test prove. A scripted runner stands in for Go. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { CourseTests } from '../../../../tools/challenge/course-tests/run-tests.ts';
import type { TestRun } from '../../../../tools/challenge/course-tests/test-process.ts';
import type { RunRequest } from '../../../../tools/challenge/course-tests/test-runner.ts';
import {
  type CourseTest,
  type TestSuite,
  testsMatching,
} from '../../../../tools/challenge/course-tests/test-suite.ts';
import type { TestFailure } from '../../../../tools/challenge/course-tests/test-transcript.ts';

const test = suite('the verdict on a test of the course');

const BACKUP: CourseTest = { name: 'TestBackup3B', part: 'B' };
const REJOIN: CourseTest = { name: 'TestRejoin3B', part: 'B' };
const CHURN: CourseTest = { name: 'TestChurn3C', part: 'C' };

interface Script {
  readonly tests?: readonly CourseTest[];
  readonly rounds?: number;
  readonly seconds?: number;
  readonly isProof?: boolean;
  /** Replaces parts of a failure. */
  readonly failureOf?: (request: RunRequest, test: CourseTest) => Partial<TestFailure>;
  readonly fails: (request: RunRequest, test: CourseTest) => boolean;
}

async function judged({
  tests = [BACKUP],
  rounds = 1,
  seconds = 2,
  isProof = false,
  failureOf,
  fails,
}: Script) {
  const realRuns: string[] = [];
  /** The notices before the first run in real time. */
  const notices: string[] = [];
  const run = async (one: CourseTest, request: RunRequest): Promise<TestRun> => {
    if (request.build === 'real') realRuns.push(one.name);
    const facts = {
      seed: request.seed ?? 0,
      seconds,
      race: null,
      warnings: [],
      testerWarnings: [],
      hasCalled: true,
    };
    if (!fails(request, one)) return { ...facts, status: 'passed' };
    const failure = {
      kind: 'complaint',
      message: 'no agreement',
      isProof,
      ...failureOf?.(request, one),
    } as const;
    return {
      ...facts,
      hasCalled: failure.kind !== 'silence',
      status: 'failed',
      failure,
      lastLines: [],
      logFile: null,
      events: [],
    };
  };
  const options = {
    tests,
    rounds,
    seed: 1,
    isVirtual: true,
    signal: new AbortController().signal,
    onNotice: (text: string) => void (realRuns.length === 0 && notices.push(text)),
  };
  const { results } = await new CourseTests({ run, obstacleToVirtualTime: async () => null }, options).run();
  return { statuses: results.map(({ status }) => status), results, realRuns, notices };
}

const inSeeds =
  (...seeds: readonly number[]) =>
  ({ build, seed = 0 }: RunRequest): boolean =>
    build === 'virtual' && seeds.includes(seed);

test('a failure that no timing excuses counts without a run in real time', async () => {
  const { statuses, results, realRuns } = await judged({ rounds: 100, isProof: true, fails: inSeeds(37) });
  assert.equal(
    [statuses, results[0]?.runs, realRuns],
    [['failed'], { count: 100, failed: 1, seeds: [37] }, []],
  );
});

test('a failure only in virtual time passes after enough real runs to expect three failures', async () => {
  const { statuses, realRuns } = await judged({ rounds: 100, fails: inSeeds(1, 2, 3, 4, 5, 6, 7, 8, 9, 10) });
  assert.equal([statuses, realRuns.length], [['passed'], 30]);
});

test('a failure that is too rare for the real runs stays undecided, and does not pass', async () => {
  const { statuses, realRuns } = await judged({ rounds: 100, fails: inSeeds(37) });
  assert.equal([statuses, realRuns.length], [['not reached'], 64]);
});

test('one round does not wait minutes for a rare failure of a long test, and does not pass it either', async () => {
  const { statuses, realRuns } = await judged({ seconds: 45, fails: inSeeds(1) });
  assert.equal(statuses, ['not reached']);
  assert.ok(realRuns.length > 0 && realRuns.length <= 60);
});

test('a rare failure counts once it happens in real time', async () => {
  let realCount = 0;
  const fails = (request: RunRequest): boolean =>
    inSeeds(37)(request) || (request.build === 'real' && ++realCount === 50);
  assert.equal((await judged({ rounds: 100, fails })).statuses, ['failed']);
});

test('one failure in real time decides its own part, and no other', async () => {
  const { statuses, realRuns } = await judged({
    tests: [BACKUP, REJOIN, CHURN],
    fails: ({ build }, { part }) => build === 'virtual' || part === 'B',
  });
  assert.equal(statuses, ['failed', 'failed', 'passed']);
  assert.not.ok(realRuns.includes(REJOIN.name));
});

test('a failure is printed before the runs in real time, and their timeout confirms only a timeout', async () => {
  const failureOf = ({ build }: RunRequest) => ({ isTimeout: build === 'real' });
  const { statuses, results, notices } = await judged({ failureOf, fails: () => true });
  assert.ok(notices.includes('TestBackup3B failed in virtual time with seed 1 (no agreement).'));
  assert.equal(statuses, ['not reached']);
  assert.match(results[0]?.reason ?? '', 'ran into the time limit');
  assert.equal((await judged({ failureOf: () => ({ isTimeout: true }), fails: () => true })).statuses, [
    'failed',
  ]);
});

test('a run without RPCs is a proof only if no other test has seen one, before or after it', async () => {
  const failureOf = () => ({ kind: 'silence', isProof: true, complaint: 'no leader' }) as const;
  const fails: Script['fails'] = ({ build }, one) => build === 'virtual' && one === BACKUP;
  assert.equal((await judged({ failureOf, fails })).statuses, ['failed']);
  for (const tests of [
    [BACKUP, CHURN],
    [CHURN, BACKUP],
  ])
    assert.equal((await judged({ tests, failureOf, fails })).statuses, ['passed', 'passed']);
});

test('patterns choose tests as go test -run does, and a whole name means only that test', () => {
  const names = ['TestElection3A', 'TestFigure8', 'TestFigure8Unreliable', 'TestBackup3B'];
  const tests = { tests: names.map(name => ({ name, part: 'A' })) } as unknown as TestSuite;
  const chosen = (...patterns: string[]): string =>
    testsMatching(tests, patterns)
      .map(({ name }) => name)
      .join();
  assert.is(chosen('3A'), 'TestElection3A');
  assert.is(chosen('3[AB]$'), 'TestElection3A,TestBackup3B');
  assert.is(chosen('(?i)backup', 'Backup|Election'), 'TestElection3A,TestBackup3B');
  assert.is(chosen('Figure8'), 'TestFigure8,TestFigure8Unreliable');
  assert.is(chosen('TestFigure8'), 'TestFigure8');
  assert.throws(() => chosen('3D'), /matches some of TestElection3A/);
  assert.throws(() => chosen('3('), /expected a regular expression/);
});

test.run();
