/**
 * Tests the test files themselves for mistakes that uvu does not report.
 *
 * @module
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { shippedFile } from '../src/base/config/load-config.ts';
import { readProjectText } from './helpers/project-text.ts';
import { placementOf, readTiers, testFilesIn, unusedPaths } from './runner/tiers.ts';

const test = suite('the test files');

function suitesThatNeverRun(code: string): readonly string[] {
  const names = Array.from(code.matchAll(/^const (\w+) = suite\b/gm), ([, name = '']) => name);
  return names.filter(name => !new RegExp(`\\b${name}\\.run\\(|runOnPosix\\(${name}\\b`).test(code));
}

test('every suite is run', () => {
  assert.equal(suitesThatNeverRun('const a = suite("a");\nconst b = suite("b");\na.run();'), ['b']);
  const forgotten = testFilesIn(import.meta.dirname).flatMap(file =>
    suitesThatNeverRun(readFileSync(join(import.meta.dirname, file), 'utf8')).map(name => `${file}: ${name}`),
  );
  assert.equal(forgotten, []);
});

test('every file belongs to a tier, and every line of the list has a file', () => {
  const [list, files] = [readTiers(shippedFile('.')), testFilesIn(import.meta.dirname)];
  assert.equal(
    files.filter(file => placementOf(list, file) === undefined),
    [],
  );
  assert.equal(unusedPaths(list, files), []);
});

/** Two cores need about half of the listed time, so `.ci/run` stays well below its limit of 30 minutes. */
const SLOW_TIER_BUDGET_SECONDS = 2_450;

test('the slow tier fits the budget of CI', () => {
  const list = readTiers(shippedFile('.'));
  const seconds = testFilesIn(import.meta.dirname)
    .map(file => placementOf(list, file))
    .reduce((sum, placement) => sum + (placement?.tier === 'slow' ? placement.seconds : 0), 0);
  assert.ok(
    seconds <= SLOW_TIER_BUDGET_SECONDS,
    `the slow tier lists ${seconds} s: move its longest cases to the long form or the nightly tier`,
  );
});

test('the quick tier imports no library of tests/package.json, which `npm cit` does not install', () => {
  const list = readTiers(shippedFile('.'));
  const { dependencies, devDependencies } = JSON.parse(readProjectText(shippedFile('tests/package.json')));
  const libraries = Object.keys({ ...dependencies, ...devDependencies });
  assert.ok(libraries.includes('bullmq'));
  const imports = testFilesIn(import.meta.dirname)
    .filter(file => placementOf(list, file)?.tier === 'quick')
    .flatMap(file => {
      const code = readProjectText(shippedFile(`tests/${file}`));
      const names = Array.from(code.matchAll(/^import (?!type ).* from '(.*)';$/gm), ([, name = '']) => name);
      return names.filter(name => libraries.includes(name)).map(name => `${file}: ${name}`);
    });
  assert.equal(imports, []);
});

test('each line of the slow tier has a duration', () => {
  assert.equal(readProjectText(shippedFile('tests/tiers.txt')).match(/^\S+ +slow *(#.*)?$/gm), null);
});

/** Returns the lines of the tests in real time that match. */
function realTimeLines(pattern: RegExp): readonly string[] {
  return testFilesIn(import.meta.dirname).flatMap(file => {
    const code = readProjectText(shippedFile(`tests/${file.replace(/js$/, 'ts')}`));
    if (/virtual\/|src\/sim\/|simulated-hosts|long-links/.test(code)) return [];
    return code.split('\n').flatMap((line, at) => (pattern.test(line) ? [`${file}:${at + 1}`] : []));
  });
}

test('a real timeout of 20 s or more is HANG_MS', () => {
  assert.equal(realTimeLines(/\b(timeout|timeoutMs|deadlineMs): ([2-9]\d|\d{3})_000/), []);
});

test('a test uses --port auto only with a config that has reserved ports', () => {
  assert.equal(
    realTimeLines(/^(?!.*(\.config|\.\.\.serve)\b).*('--port', 'auto'|\} .*--port auto)/).filter(
      place => !place.startsWith('test-files'),
    ),
    [],
  );
});

test('tests/README.md shows its test in virtual time as it runs', () => {
  assert.match(
    readProjectText(shippedFile('tests/README.md')),
    readProjectText(shippedFile('tests/cluster/expiry-after-failover.test.ts')),
  );
});

test.run();
