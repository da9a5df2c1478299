/**
 * Writes changed copies of a small lab with only part A, and runs `raftkv` on them.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import * as assert from 'uvu/assert';
import type { ScenesSummary } from '../../../../tools/challenge/scenes/scenes-report.ts';
import { RAFTKV } from '../../../helpers/serve.ts';
import type { Edit } from './lab-folder.ts';

const fixture = (name: string): string =>
  fileURLToPath(new URL(`../../../../tests/tools/challenge/course/${name}`, import.meta.url));

export const hasGo = spawnSync('go', ['version']).status === 0;

const SMALL_RAFT = readFileSync(fixture('small-lab/raft/raft.go'), 'utf8');

const edited = (source: string, edits: readonly Edit[]): string =>
  edits.reduce((text, [from, to]) => {
    assert.match(text, from);
    return text.replace(from, () => to);
  }, source);

function writeLab(parent: string, name: string, raftFile: string, source: string): string {
  const folder = mkdtempSync(join(parent, 'lab-'));
  cpSync(fixture(name), join(folder, 'src'), { recursive: true });
  writeFileSync(join(folder, 'src/go.mod'), 'module 6.5840\n\ngo 1.15\n');
  writeFileSync(join(folder, raftFile), source);
  return folder;
}

/** Writes the lab in the layout of 2024. */
export const smallLab = (parent: string, edits: readonly Edit[] = []): string =>
  writeLab(parent, 'small-lab', 'src/raft/raft.go', edited(SMALL_RAFT, edits));

const TO_2026: readonly Edit[] = [
  ['"6.5840/labrpc"', '"6.5840/labrpc"; tester "6.5840/tester1"'],
  ['*Persister', '*tester.Persister'],
];

/** Writes the same Raft in the layout of 2026, whose tester starts processes. */
export const processLab = (parent: string, edits: readonly Edit[] = []): string =>
  writeLab(parent, 'process-lab', 'src/raft1/raft.go', edited(SMALL_RAFT, [...TO_2026, ...edits]));

/** The files of failed tests go to the working directory, so that they are removed with it. */
export const raftkvIn = (cwd: string, line: string) =>
  spawnSync(process.execPath, [RAFTKV, ...line.split(' ')], {
    cwd,
    encoding: 'utf8',
    maxBuffer: 2 ** 26,
    env: { ...process.env, TMPDIR: cwd },
  });

export function jsonOf<Result = ScenesSummary>(cwd: string, line: string): Result {
  const { stdout, stderr } = raftkvIn(cwd, `${line} --json`);
  assert.ok(stdout.startsWith('{'), stderr);
  return JSON.parse(stdout) as Result;
}
