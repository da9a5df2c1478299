/**
 * Finds the course's own tests beside a lab, and the part of the lab to which each belongs.
 *
 * @module
 */
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { InvalidOperation } from '../../../src/base/console/cli-error.ts';
import { codeOf } from '../course/go-source.ts';
import type { GoFile, Lab } from '../course/lab.ts';
import type { LabPart } from '../scenes/levels.ts';

export interface CourseTest {
  readonly name: string;
  readonly part: LabPart;
}

export interface TestSuite {
  /** The lab whose tests, tester and network are used. */
  readonly owner: Lab;
  readonly files: readonly GoFile[];
  readonly tests: readonly CourseTest[];
}

/** The file's name until 2024, and since. */
const COURSE_FILES = ['test_test.go', 'raft_test.go'];

/** The names have ended with the part since 2017. */
function partOf(name: string): LabPart {
  const letter = /\d([A-D])$/.exec(name)?.[1] as LabPart | undefined;
  if (letter !== undefined) return letter;
  if (name.includes('Snapshot')) return 'D';
  return name.includes('Election') ? 'A' : /Persist|Figure8|Unreliable|Churn/.test(name) ? 'C' : 'B';
}

/** Returns null if the folder has no tests, or no tester. */
export function findTests(owner: Lab): TestSuite | null {
  const all = readdirSync(owner.folder, { withFileTypes: true })
    .filter(entry => entry.isFile() && /^[^._].*_test\.go$/.test(entry.name))
    .map(({ name }) => join(owner.folder, name))
    .map(path => ({ path, text: readFileSync(path, 'utf8') }));
  const ofCourse = all.filter(({ path }) => COURSE_FILES.includes(basename(path)));
  const files = ofCourse.length > 0 ? ofCourse : all;
  const tests = files
    .flatMap(({ text }) => [...codeOf(text).matchAll(/^func\s+(Test\w+)\s*\(\s*\w+\s+\*testing\.T\s*\)/gm)])
    .map(([, name = '']) => ({ name, part: partOf(name) }));
  return tests.length === 0 ? null : { owner, files, tests };
}

/** Reads a pattern as `go test -run` does. The part after a slash would choose subtests, which the course does not have. */
function expressionOf(pattern: string): RegExp {
  const [ofTests = ''] = pattern.split('/');
  const ignoresCase = ofTests.startsWith('(?i)');
  try {
    return ignoresCase ? new RegExp(ofTests.slice('(?i)'.length), 'i') : new RegExp(ofTests);
  } catch {
    throw new InvalidOperation(
      `--test: expected a regular expression, as for go test -run, found ${pattern}`,
    );
  }
}

/**
 * Returns the tests that match one of the patterns. The whole name of a test means only that test.
 *
 * @throws InvalidOperation if a pattern matches no test
 */
export function testsMatching({ tests }: TestSuite, patterns: readonly string[]): readonly CourseTest[] {
  const chosen = patterns.flatMap(pattern => {
    const named = tests.filter(({ name }) => name === pattern);
    const expression = expressionOf(pattern);
    const matching = named.length > 0 ? named : tests.filter(({ name }) => expression.test(name));
    if (matching.length > 0) return matching;
    const names = tests.map(({ name }) => name).join(', ');
    throw new InvalidOperation(`--test: expected a pattern that matches some of ${names}, found ${pattern}`);
  });
  return tests.filter(test => chosen.includes(test));
}
