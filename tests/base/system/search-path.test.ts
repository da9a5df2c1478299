/**
 * Tests the search for programs in a `PATH` that has unusable entries.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { chmodSync, copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { runOnPosix } from '../../helpers/needs-posix.ts';

const test = suite('the search path');
const MODULE = new URL('../../../src/base/system/search-path.ts', import.meta.url);

/** Root may enter every folder, so the program becomes the user nobody first. */
const PROGRAM = `
  import { spawnSync } from 'node:child_process';
  import { inSearchPath, isMissingProgram } from './search-path.mts';
  if (process.getuid() === 0) process.setuid(65534);
  const isMissing = name => isMissingProgram(name, spawnSync(name).error ?? null);
  console.log(JSON.stringify([inSearchPath('tool', process.env.PATH), ...['absent', 'tool', 'text', './text'].map(isMissing)]));`;

test('a closed folder or a file in PATH hides no program, and a missing program stays missing', () => {
  const folder = mkdtempSync(join(tmpdir(), 'raftkv-path-'));
  const closed = join(folder, 'closed');
  try {
    chmodSync(folder, 0o755);
    mkdirSync(closed, { mode: 0 });
    writeFileSync(join(folder, 'tool'), '#!/bin/sh\n', { mode: 0o755 });
    writeFileSync(join(folder, 'text'), '');
    copyFileSync(MODULE, join(folder, 'search-path.mts'));
    const PATH = [join(closed, 'bin'), join(folder, 'text'), folder].join(delimiter);
    const { stdout, stderr } = spawnSync(process.execPath, ['--input-type=module', '-e', PROGRAM], {
      cwd: folder,
      env: { PATH },
      encoding: 'utf8',
    });
    assert.is(stderr, '');
    assert.equal(JSON.parse(stdout), [join(folder, 'tool'), true, false, false, false]);
  } finally {
    chmodSync(closed, 0o700);
    rmSync(folder, { recursive: true });
  }
});

runOnPosix(test, 'Windows has no modes for folders');
