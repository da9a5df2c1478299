/**
 * Tests which files count as test code.
 *
 * @module
 */
import { resolve } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { HookNote } from '../../../tools/try/hook-notes.ts';
import { SourceFiles } from '../../../tools/try/source-files.ts';
import { runOnPosix } from '../../helpers/needs-posix.ts';

const test = suite('source files');

const lineOf = (file: string, line = 1) => ({ file: resolve(file), line });

function testsAmong(paths: readonly string[], files: SourceFiles): readonly string[] {
  return paths.filter(path => files.isTest(resolve(path)));
}

test('the runner says which files are tests, and the name of another file does not count', () => {
  const files = new SourceFiles();
  files.learn([{ testFile: resolve('checks/shop.js') }, { testFile: resolve('app/__tests__/a.js') }]);
  const tests = ['checks/shop.js', 'app/__tests__/helper.js', 'test/helper.js', 'app/conftest.py'];
  const program = ['lib/ab-test.js', 'lib/api.spec.js', 'lib/test_mode.py', 'lib/spec/parse.js'];
  assert.equal(testsAmong([...tests, ...program], files), tests);
});

test('a plain program has no test code, whatever its files are called', () => {
  const files = new SourceFiles();
  files.learn([callFrom('shop.js', 'a.test.js'), callFrom('test/load.js')]);
  assert.equal(testsAmong(['a.test.js', 'test/load.js', 'test.js', 'test_a.py'], files), []);
});

test('a file that calls explore is a test, unless it makes all calls itself', () => {
  for (const name of ['check.js', 'a.test.js']) {
    const testsWith = (...calls: readonly HookNote[]): readonly string[] => {
      const files = new SourceFiles();
      files.learn([{ exploringFile: resolve(name) }, ...calls]);
      return testsAmong([name, 'api.spec.js', 'test/helper.js'], files);
    };
    assert.equal(testsWith(callFrom(name), callFrom('api.spec.js')), [name, 'test/helper.js']);
    assert.equal(testsWith(callFrom(name), callFrom('test/helper.js', name)), []);
  }
});

function underTape(): SourceFiles {
  const files = new SourceFiles();
  files.learn([{ testLibrary: 'tape' }]);
  return files;
}

test('under a library that reports no files, the main file is the test if no name shows another', () => {
  const testsWith = (call: HookNote): readonly string[] => {
    const files = new SourceFiles();
    files.learn([{ testLibrary: 'uvu', mainFile: resolve('check.js') }, call]);
    return testsAmong(['check.js', 'shop.js', 'a.test.js'], files);
  };
  assert.equal(testsWith(callFrom('shop.js', 'check.js')), ['check.js', 'a.test.js']);
  assert.equal(testsWith(callFrom('shop.js', 'a.test.js')), ['a.test.js']);
});

test('without a known runner, only the default names of runners count', () => {
  const tests = ['a.test.js', 'src/a.spec.ts', 'test_a.py', 'test/helper.js'];
  const program = ['main.js', 'lib/ab-test.js', 'lib/contest.js', '/home/test/lib/a.js'];
  assert.equal(testsAmong([...tests, ...program], underTape()), tests);
});

/** @param stack the innermost file first */
function callFrom(...stack: readonly string[]): HookNote {
  const [own, ...callers] = stack.map(file => lineOf(file));
  const about = { process: '1', id: '1.1', after: [], joinsBatch: false, isFixture: false };
  return { ...about, ...own, callers, words: ['get', 'a'] };
}

test('without a known runner, a file that is only called is program code, whatever its name', () => {
  for (const caller of ['main.js', 'a.test.js'])
    for (const name of [
      'lib/shop.js',
      'lib/api.spec.js',
      'lib/test.js',
      'lib/spec/parse.js',
      'test_mode.py',
    ]) {
      const files = underTape();
      files.learn([callFrom(name, caller), callFrom(caller)]);
      assert.equal(testsAmong([name], files), [], `${name} from ${caller}`);
      // A retry in a timer has no caller.
      files.learn([callFrom(name)]);
      assert.equal(testsAmong([name], files), []);
    }
});

test('without a known runner, tests and their helpers stay test code, also if a script or the program calls them', () => {
  const files = underTape();
  files.learn([
    callFrom('shop.js', 'src/a.test.js', 'run-tests.js'),
    callFrom('src/a.test.js', 'shop.js'),
    callFrom('test/helper.js', 'src/a.test.js', 'run-tests.js'),
    callFrom('app/__tests__/helper.js', 'app/__tests__/b.js'),
  ]);
  const tests = ['src/a.test.js', 'test/helper.js', 'app/__tests__/helper.js', 'without-calls.test.js'];
  assert.equal(testsAmong([...tests, 'shop.js', 'run-tests.js'], files), tests);
});

test('the source of a compiled test is a test, and each line remembers its compiled line', () => {
  const files = new SourceFiles();
  files.learn([
    { testFile: resolve('out/check.js') },
    { compiled: lineOf('out/check.js'), original: lineOf('src/check.ts') },
    { compiled: lineOf('out/shop.js', 4), original: lineOf('src/shop.ts', 24) },
  ]);
  assert.equal(testsAmong(['src/check.ts', 'src/shop.ts'], files), ['src/check.ts']);
  assert.is(files.compiledLineOf('src/shop.ts:24'), 'out/shop.js:4');
});

runOnPosix(test, 'try needs POSIX paths');
