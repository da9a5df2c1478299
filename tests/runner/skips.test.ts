/**
 * Tests which skipped tests fail a run of CI.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { judge } from './result.ts';
import { forbidSkips } from './skips.ts';

const test = suite('skipped tests in CI');
const LISTED = 'tools/try/proxy/same-findings.test.ts';

function fails(file: string, ...reasons: readonly string[]): boolean {
  const output = `${reasons.map(reason => `skipped: ${reason}\n`).join('')}  Total: 1\n  Passed: 1\n  Skipped: 1\n`;
  return forbidSkips(judge(file, output, '', 0)).failed > 0;
}

test('a listed file may skip for its listed reason', () => {
  assert.is(fails(LISTED, 'needs walrus 0.9.7'), false);
});

test('another reason, no reason, or another file fails the run', () => {
  assert.is(fails(LISTED, 'needs walrus 0.9.7', 'needs huey 2.6.0'), true);
  assert.is(fails(LISTED), true);
  assert.is(fails('other.test.ts', 'needs walrus 0.9.7'), true);
});

test.run();
