/**
 * Checks the parts of a lab that are due: first with the course's own tests, then in the scenes.
 *
 * @module
 */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Watchdog } from '../../../src/base/system/watchdog.ts';
import { type Lab, partsOf } from '../course/lab.ts';
import { type LabOptions, type LabRun, obstaclesOf, playLab } from '../course-hosts/play-lab.ts';
import { OwnNodeError } from '../own-node-error.ts';
import { challengeResultOf, type SceneResult } from '../scenes/challenge-result.ts';
import type { RuleId } from '../scenes/diagnosis/rules.ts';
import { LAB_PARTS, type LabPart, PART_LEVELS } from '../scenes/levels.ts';
import type { ScenesRun } from '../scenes/scenes-report.ts';
import { checkRaces, RACE_CHECK } from './race-check.ts';
import { CourseTests } from './run-tests.ts';
import { FailureLogs } from './test-output.ts';
import { failureOf } from './test-recording.ts';
import { checkResult, ONE_FAILURE, type TestsRun } from './test-results.ts';
import { GoTestRunner, type TestRunner } from './test-runner.ts';
import { type TestSuite, testsMatching } from './test-suite.ts';

export interface LabChoice {
  /** The parts that are due. Null: those that the lab has begun. */
  readonly parts: readonly LabPart[] | null;
  /** Names or patterns of the only tests to run, or null. */
  readonly only: readonly string[] | null;
  /** Whether only the course's tests run and count. */
  readonly testsOnly: boolean;
  readonly rounds: number;
  /** Whether the user has chosen scenes. A PASS then speaks only of those. */
  readonly hasChosenScenes: boolean;
}

interface CheckOptions extends Omit<LabOptions, 'checksElections'>, LabChoice {
  readonly suite: TestSuite | null;
  /** The folder for the output of failed tests. Null: a temporary one. */
  readonly logFolder: string | null;
}

type LabCheck = Omit<ScenesRun, 'program' | 'commandOf'>;

const SCENE_PARTS = { network: 'B', restart: 'C', snapshot: 'D', duplicates: 'B' } as const;
/** A scene needs the log, but these mistakes are in the code of part A. */
const OF_ELECTIONS: readonly (RuleId | null | undefined)[] = [
  'one-vote',
  'vote-again',
  'majority-of-votes',
  'heartbeats',
];
const TESTS = 'the course’s tests';
const SCENES = 'the scenes';
const NOTHING: TestsRun = { results: [], notes: [], notRun: [] };

const failed = (name: string, part: LabPart, text: string): SceneResult => ({
  ...checkResult(name, part),
  status: 'failed',
  reason: text,
  failure: failureOf({ text }),
  runs: ONE_FAILURE,
});

const obstacleOf = (lab: Lab, part: LabPart): string | null =>
  part === 'A' ? null : obstaclesOf(lab)[PART_LEVELS[part]];

/** Gives a failure without a known cause in a part that the lab has not begun that cause. */
function withObstacle(lab: Lab, result: SceneResult): SceneResult {
  const { part, failure } = result;
  if (part === undefined || failure === null) return result;
  const { diagnosis } = failure;
  const notBegun = diagnosis.rule === null && diagnosis.exit === null ? obstacleOf(lab, part) : null;
  return notBegun === null
    ? result
    : { ...result, failure: { ...failure, diagnosis: { ...diagnosis, notBegun } } };
}

/** @throws OwnNodeError if the lab cannot be built or does not start */
export async function checkLab(lab: Lab, options: CheckOptions): Promise<LabCheck> {
  const { suite, only, rounds } = options;
  if (suite === null) return addScenes(lab, options, withoutTests(''));
  const scratch = mkdtempSync(join(tmpdir(), 'raftkv-tests-'));
  const watchdog = new Watchdog(scratch);
  const ended = new AbortController();
  const signal = AbortSignal.any([options.signal, ended.signal]);
  const logs = new FailureLogs(options.logFolder);
  const runner = new GoTestRunner(lab, { ...options, suite, scratch, logs, watchdog, signal });
  let races: Promise<TestsRun> | undefined;
  try {
    const tested = await runTests(lab, runner, suite, options);
    for (const result of tested.results) options.onResult?.(result);
    // The tests with -race mostly sleep, so they run beside the scenes. Scenes in real time need the processor for themselves.
    races = tested.checkRaces(signal);
    if (tested.needsRealTime) await races;
    const [checked, raced] = await Promise.all([addScenes(lab, options, tested), races]);
    for (const result of raced.results) options.onResult?.(result);
    const results = [...checked.results, ...raced.results];
    return {
      ...checked,
      // Some tests are no verdict on a part.
      results: only === null ? results : results.map(({ part: _, ...result }) => result),
      notes: [...new Set([...(checked.notes ?? []), ...raced.notes])],
      notRun: [...raced.notRun, ...(checked.notRun ?? [])],
      rounds,
    };
  } finally {
    ended.abort();
    await Promise.allSettled([races]);
    await watchdog.end();
  }
}

const withoutTests = (reason: string): TestsRun => ({
  results: [],
  notRun: [TESTS, '-race'],
  notes: [
    `The course’s tests did not run, and nothing looked for data races${reason}. Run go test -race too.`,
  ],
});

interface Tested extends TestsRun {
  readonly needsRealTime: boolean;
  checkRaces(signal: AbortSignal): Promise<TestsRun>;
}

async function runTests(
  lab: Lab,
  runner: TestRunner,
  suite: TestSuite,
  options: CheckOptions,
): Promise<Tested> {
  const { only, testsOnly } = options;
  // The tests of a part that is due run even if the lab has not begun it, as in the course's grading.
  const parts = options.parts ?? LAB_PARTS.filter(part => obstacleOf(lab, part) === null);
  const due = suite.tests.filter(({ part }) => parts.includes(part));
  const patterns = only?.filter(pattern => pattern !== RACE_CHECK);
  const tests = patterns === undefined ? due : testsMatching(suite, patterns);
  const wantsRaces = only === null ? !testsOnly : only.includes(RACE_CHECK);
  try {
    const run = await new CourseTests(runner, { ...options, tests }).run();
    const lacking = parts.filter(part => only === null && !due.some(test => test.part === part));
    // A test that fails or hangs would only take time with -race.
    const notPassed = run.results.filter(({ status }) => status !== 'passed').map(({ name }) => name);
    const raceTests = due.filter(({ name }) => !notPassed.includes(name));
    return {
      ...run,
      results: run.results.map(result => withObstacle(lab, result)),
      notRun: lacking.map(part => `${TESTS} of part ${part}`),
      checkRaces: async signal => (wantsRaces ? checkRaces(runner, raceTests, signal) : NOTHING),
    };
  } catch (error) {
    // If the Raft itself does not compile, the scenes say so.
    if (!(error instanceof OwnNodeError) || only !== null || testsOnly) throw error;
    const result: SceneResult = {
      ...checkResult('go-test', parts[0] ?? 'A'),
      status: 'not reached',
      reason: error.message,
    };
    await assertCompiles(lab, options);
    return {
      ...withoutTests(', because they do not compile with this Raft'),
      results: [result],
      needsRealTime: false,
      checkRaces: async () => NOTHING,
    };
  }
}

/** @throws OwnNodeError if the Raft does not compile with the adapter either */
async function assertCompiles(lab: Lab, options: CheckOptions): Promise<void> {
  await playLab(lab, { ...options, scenes: [], checksElections: false });
}

/** Returns a result for each part that did not run because the lab has not begun it. */
const partsNotBegun = (lab: Lab): readonly SceneResult[] =>
  LAB_PARTS.flatMap((part): SceneResult[] => {
    const reason = obstacleOf(lab, part);
    if (reason === null) return [];
    return [{ ...checkResult(`part-${part}`, part), status: 'not reached', isApplicable: false, reason }];
  });

async function addScenes(lab: Lab, options: CheckOptions, tested: TestsRun): Promise<LabCheck> {
  const { parts, only, testsOnly, hasChosenScenes } = options;
  if (only !== null) return { ...tested, notRun: [...tested.notRun, SCENES, 'other tests'] };
  if (testsOnly) {
    const results = [...tested.results, ...(parts === null ? partsNotBegun(lab) : [])];
    return { ...tested, results, notRun: [...tested.notRun, SCENES, '-race'] };
  }
  const due = parts ?? LAB_PARTS;
  const scenes = options.scenes.filter(({ level }) => due.includes(SCENE_PARTS[level]));
  const needsElections = !partsOf(lab).log || !due.includes('B') || !hasChosenScenes || parts !== null;
  const hasTestsOfElections = tested.results.some(({ part }) => part === 'A');
  const checksElections = due.includes('A') && needsElections && !hasTestsOfElections;
  let played: LabRun;
  try {
    played = await playLab(lab, { ...options, scenes, checksElections });
  } catch (error) {
    // A Raft that works with the course's tests keeps that verdict, whatever the adapter thinks of it.
    if (!(error instanceof OwnNodeError) || !tested.results.some(({ isCourseTest }) => isCourseTest))
      throw error;
    const notes = [`The scenes did not run: ${error.message}`, ...tested.notes];
    if (options.signal.aborted) throw error;
    return { results: tested.results, notes, notRun: [...tested.notRun, SCENES] };
  }
  const canMiss = played.isVirtual && !options.signal.aborted;
  const missed = canMiss ? missedByTester(played.results, tested.results) : [];
  const results = [
    ...tested.results,
    ...resultsOfElections(played, due),
    ...played.results.map(scene => ({
      ...scene,
      part: SCENE_PARTS[scene.level],
      ...(missed.includes(scene.name) && { isApplicable: false }),
    })),
  ];
  for (const part of parts ?? []) {
    const obstacle = obstacleOf(lab, part);
    if (obstacle !== null)
      results.push(withObstacle(lab, failed(`part-${part}`, part, `part ${part} is due, but ${obstacle}`)));
  }
  return {
    results,
    isVirtual: played.isVirtual,
    notes: [...played.notes, ...tested.notes, ...notesOnSizes(played.results)],
    notRun: hasChosenScenes && options.suite === null ? [] : [...tested.notRun, ...missed],
  };
}

/** Returns what the scenes say about part A. */
function resultsOfElections({ elections, results }: LabRun, due: readonly LabPart[]): readonly SceneResult[] {
  const found: SceneResult[] = [];
  if (elections?.status === 'failed') found.push(failed('elections', 'A', elections.text.replace(/\.$/, '')));
  else if (elections !== null) {
    const reason = elections.status === 'passed' ? null : elections.text;
    found.push({ ...checkResult('elections', 'A'), status: elections.status, reason });
  }
  const scene = results.find(({ failure }) => OF_ELECTIONS.includes(failure?.diagnosis.rule));
  if (scene !== undefined && due.includes('A'))
    found.push({ ...failed(`the election in ${scene.name}`, 'A', scene.reason ?? ''), failure: null });
  return found;
}

/** More scenes of a part that no seed reaches point to the Raft. */
const MAX_MISSED = 2;

/**
 * Some correct Rafts never allow the situation of a scene, such as one that campaigns at once after each start. If the course's tests and
 * most scenes of its part have passed, the verdict names the scene instead of staying open.
 */
export function missedByTester(
  scenes: readonly SceneResult[],
  tests: readonly SceneResult[],
): readonly string[] {
  return LAB_PARTS.flatMap(part => {
    const ownTests = tests.filter(test => test.part === part);
    const own = scenes.filter(({ level, isApplicable }) => isApplicable && SCENE_PARTS[level] === part);
    const missed = own.filter(({ status, isPlayed }) => status === 'not reached' && isPlayed);
    const hasPassed = ownTests.length > 0 && ownTests.every(({ status }) => status === 'passed');
    const areFew = missed.length <= MAX_MISSED && 2 * missed.length < own.length;
    return hasPassed && areFew ? missed.map(({ name }) => name) : [];
  });
}

/** Tells the student why the course's tests miss a mistake that only scenes with an even number of nodes have shown. */
function notesOnSizes(results: readonly SceneResult[]): readonly string[] {
  const sizeOf = (scene: string): number =>
    results.find(({ name }) => name === scene)?.failure?.recording.nodes.length ?? 1;
  return challengeResultOf(results)
    .findings.filter(({ scenes }) => scenes.every(scene => sizeOf(scene) % 2 === 0))
    .map(
      ({ scenes: [scene = ''] }) =>
        `${scene} has ${sizeOf(scene)} nodes. The course’s tests use only 3, 5 and 7, so they cannot show a mistake that needs an even number.`,
    );
}
