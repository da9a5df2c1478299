import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, sep } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withFreshOutputs } from '../../src/cli/fresh-outputs.ts';

const folder = mkdtempSync(join(tmpdir(), 'raftkv-fresh-'));
const at = (name: string): string => join(folder, name);
test.after(() => rmSync(folder, { recursive: true, force: true }));

test('the command that repeats a test writes to paths that do not exist, and reads the same files', () => {
  mkdirSync(at('v1.2'));
  for (const name of ['h.jsonl', 'h-2.jsonl', 'matrix']) writeFileSync(at(name), '');
  assert.equal(
    withFreshOutputs(['--history', at('h.jsonl'), `--report=${at('v1.2')}${sep}`, '--matrix', at('matrix')]),
    ['--history', at('h-3.jsonl'), `--report=${at('v1.2-2')}`, '--matrix', at('matrix')],
  );
});

test.run();
