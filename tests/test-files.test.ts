/**
 * Tests the test files themselves for mistakes that uvu does not report.
 *
 * @module
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { shippedFile } from '../src/base/config/load-config.js';
import { readProjectText } from './helpers/project-text.js';
import { testFilesIn } from './runner/tiers.js';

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

test('CONTRIBUTING shows its test in virtual time as it runs', () => {
  assert.match(
    readProjectText(shippedFile('CONTRIBUTING.md')),
    readProjectText(shippedFile('tests/cluster/expiry-after-failover.test.ts')),
  );
});

test.run();
