/**
 * The two verdicts on a lab: whether it passes the course's own tests, and what raftkv has found beyond them.
 *
 * @module
 */
import { type Outcome, outcomeOf, type SceneResult, verdictOf } from './challenge-result.ts';
import { LAB_PARTS, type LabPart } from './levels.ts';

export interface TestsVerdict {
  readonly outcome: Outcome;
  /** The number of tests that passed in every round. */
  readonly passed: number;
  readonly total: number;
  readonly rounds: number;
}

export interface Verdict {
  readonly outcome: Outcome | 'NOT TESTED';
  readonly verdict: string;
}

/** `outcome` and `verdict` cover everything that ran. */
export interface PartResult extends Verdict {
  readonly part: LabPart;
  /** The course's own tests. Null if none ran. */
  readonly tests: TestsVerdict | null;
  /** The scenes and the race detector. Null if none ran. */
  readonly beyond: Verdict | null;
}

/** Returns null if none of the results is a test of the course. */
export function testsVerdictOf(results: readonly SceneResult[], rounds = 1): TestsVerdict | null {
  const tests = results.filter(({ isCourseTest }) => isCourseTest);
  if (tests.length === 0) return null;
  const passed = tests.filter(({ status }) => status === 'passed').length;
  return { outcome: outcomeOf(tests), passed, total: tests.length, rounds };
}

export const testsText = ({ outcome, passed, total, rounds }: TestsVerdict): string =>
  `${outcome}: ${passed} of ${total} passed in ${rounds} ${rounds === 1 ? 'round' : 'rounds'}`;

function verdictOn(results: readonly SceneResult[]): Verdict {
  return results.some(({ isApplicable }) => isApplicable)
    ? { outcome: outcomeOf(results), verdict: verdictOf(results) }
    : { outcome: 'NOT TESTED', verdict: `NOT TESTED: ${results[0]?.reason}` };
}

/** Returns a result for each part of a lab that has a scene or a test in the run. */
export const partResultsOf = (results: readonly SceneResult[], rounds = 1): readonly PartResult[] =>
  LAB_PARTS.flatMap((part): PartResult[] => {
    const own = results.filter(result => result.part === part);
    if (own.length === 0) return [];
    const others = own.filter(({ isCourseTest }) => !isCourseTest);
    const beyond = others.length === 0 ? null : verdictOn(others);
    return [{ part, ...verdictOn(own), tests: testsVerdictOf(own, rounds), beyond }];
  });

/** Returns the lines of a part. If the course's tests ran, each of the two verdicts gets a line. */
export function partLines({ part, verdict, tests, beyond }: PartResult): readonly string[] {
  if (tests === null) return [`part ${part}: ${verdict}`];
  return [
    `part ${part}: ${verdict}`,
    `  the course’s tests: ${testsText(tests)}`,
    ...(beyond === null ? [] : [`  beyond the tests: ${beyond.verdict}`]),
  ];
}
