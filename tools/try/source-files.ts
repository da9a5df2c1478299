/**
 * What the hooks have reported about the files of a program: which are tests, and from which compiled line a source map has led to a line.
 *
 * @module
 */
import { dirname } from 'node:path';
import { type CallNote, type HookNote, type IsTestFile, nearPath, sourceTextOf } from './hook-notes.ts';

/** Matches the path of each folder in which projects keep tests together with their helpers. */
const TEST_FOLDER = /(?<=^|\/)(tests?|__tests__|specs?)(?=\/)/g;
const DEFAULT_TEST_NAME = /\.(test|spec)\.\w+$|(^|\/)(test_[^/]*|[^/]*_test|tests?)\.py$|(^|\/)tests?\.\w+$/;

/** Returns the folders with such a name that contain the file. The folders above the working directory say nothing about it. */
function testFoldersOf(path: string): readonly string[] {
  if (path.startsWith('/')) return [];
  return [...path.matchAll(TEST_FOLDER)].map(({ index, 0: name }) => path.slice(0, index + name.length));
}

/** The names are those that runners look for by default. */
const hasTestName: IsTestFile = file => {
  const path = nearPath(file);
  return DEFAULT_TEST_NAME.test(path) || isPytestPlugin(path) || testFoldersOf(path).length > 0;
};

const isPytestPlugin = (path: string): boolean => /(^|\/)conftest\.py$/.test(path);

/** Whether the file is one of these tests, or their helper. */
function isTestCode(path: string, tests: readonly string[]): boolean {
  const hasTests = (folder: string): boolean =>
    dirname(folder) === '.' || tests.some(test => test.startsWith(`${folder}/`));
  return tests.includes(path) || isPytestPlugin(path) || testFoldersOf(path).some(hasTests);
}

/** Returns the files on the stack of a call, the innermost first. */
const stackOf = ({ file, callers = [] }: CallNote): readonly string[] =>
  file === undefined ? [] : [file, ...callers.map(caller => caller.file)];

/** Returns the files that have acted as a test does: they have the name of a test, and begin a stack or call the program. */
function testsOnStack(stack: readonly string[]): readonly string[] {
  const program = stack.findIndex(file => !hasTestName(file));
  const callsProgram = (at: number): boolean => program !== -1 && program < at;
  return stack.filter((file, at) => hasTestName(file) && (at === stack.length - 1 || callsProgram(at)));
}

export class SourceFiles {
  /** The files whose tests a runner has run, relative to the working directory. */
  readonly #testFiles = new Set<string>();
  /** The files that have called `explore`. */
  readonly #exploringFiles = new Set<string>();
  #hasTestLibrary = false;
  /** The main files of the processes with a test library. */
  readonly #mainFiles = new Set<string>();
  /** The files that have made a call in the first run with calls. */
  readonly #callingFiles = new Set<string>();
  /** The files on the stacks of that run, and those of them that have acted as tests. They count if a test library reports no files. */
  readonly #stackFiles = new Set<string>();
  readonly #actingTests = new Set<string>();
  /** The source files of each compiled file. */
  readonly #sourcesOf = new Map<string, Set<string>>();
  /** The compiled line of each line of a source file, both as `file:line`. */
  readonly #compiledLines = new Map<string, string>();
  readonly #answers = new Map<string, boolean>();

  /** Whether the hook has seen a test library, also one that reports no tests. */
  get hasTestLibrary(): boolean {
    return this.#hasTestLibrary;
  }

  learn(notes: readonly HookNote[]): void {
    if (this.#stackFiles.size === 0) this.#learnStacks(notes.filter(note => 'words' in note));
    for (const note of notes) {
      if ('testFile' in note) this.#testFiles.add(nearPath(note.testFile));
      if ('exploringFile' in note) this.#exploringFiles.add(nearPath(note.exploringFile));
      if ('testLibrary' in note) this.#hasTestLibrary = true;
      if ('mainFile' in note && note.mainFile) this.#mainFiles.add(nearPath(note.mainFile));
      if (!('compiled' in note)) continue;
      const { compiled, original } = note;
      const sources = this.#sourcesOf.get(nearPath(compiled.file)) ?? new Set();
      this.#sourcesOf.set(nearPath(compiled.file), sources.add(nearPath(original.file)));
      this.#compiledLines.set(sourceTextOf(original), sourceTextOf(compiled));
    }
    this.#answers.clear();
  }

  #learnStacks(calls: readonly CallNote[]): void {
    const stacks = new Map(calls.map(stackOf).map(stack => [stack.join('\n'), stack]));
    for (const stack of stacks.values()) {
      for (const file of stack.slice(0, 1)) this.#callingFiles.add(nearPath(file));
      for (const file of stack) this.#stackFiles.add(nearPath(file));
      for (const file of testsOnStack(stack)) this.#actingTests.add(nearPath(file));
    }
  }

  /**
   * A file is test code if its runner has run tests from it, or if it has called `explore`. So are the helpers: the other files of a folder
   * such as `test`, if that folder has such a file or lies in the working directory. A plain program has no test code. The name of a file
   * counts only under a test library that reports no files, and only if the stacks of the calls do not contradict it.
   */
  readonly isTest: IsTestFile = file => {
    const answer = this.#answers.get(file) ?? this.#isTest(file);
    this.#answers.set(file, answer);
    return answer;
  };

  #isTest(file: string): boolean {
    const path = nearPath(file);
    if (this.#testFiles.size > 0)
      return isTestCode(
        path,
        [...this.#testFiles].flatMap(test => [test, ...this.#sourcesOfTest(test)]),
      );
    if (this.#exploringFiles.size > 0) {
      const tests = [...this.#exploringFiles];
      // A test that makes all calls itself is the program.
      const hasProgram = [...this.#callingFiles].some(each => !isTestCode(each, tests));
      return hasProgram && isTestCode(path, tests);
    }
    if (!this.#hasTestLibrary) return false;
    // A suite such as `node check.js` has its tests in the main file.
    if (this.#actingTests.size === 0 && this.#mainFiles.has(path)) return true;
    return this.#stackFiles.has(path) ? isTestCode(path, [...this.#actingTests]) : hasTestName(file);
  }

  /** A bundle has the tests and the program in one file, so only their names tell its sources apart. */
  #sourcesOfTest(test: string): readonly string[] {
    const sources = [...(this.#sourcesOf.get(test) ?? [])];
    return sources.length === 1 ? sources : sources.filter(hasTestName);
  }

  /** Returns the line that findings named before source maps were read. Entries of accepted findings may still name it. */
  readonly compiledLineOf = (source: string): string | undefined => this.#compiledLines.get(source);
}
