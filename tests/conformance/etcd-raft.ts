/**
 * Replays the text corpus of etcd-io/raft against `src/store/raft`.
 *
 * @module
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { differenceBesidesLogger, differenceExact } from './compare.ts';
import { type Case, parseCases } from './datadriven.ts';
import { ConfChangeFile } from './etcd/confchange.ts';
import { InteractionFile } from './etcd/interaction.ts';
import { runQuorumCase } from './etcd/quorum.ts';
import type { Report } from './report.ts';

/** A kind of trace file. Every file starts with a new environment. */
interface Kind {
  /** The folder in a clone, and in a plain collection of the traces. */
  readonly folders: readonly string[];
  start(): (test: Case) => string;
  difference(expected: string, actual: string): readonly string[];
}

const KINDS: readonly Kind[] = [
  {
    folders: ['testdata', 'interaction'],
    start: () => {
      const file = new InteractionFile();
      return test => file.run(test);
    },
    difference: differenceBesidesLogger,
  },
  { folders: ['quorum/testdata', 'quorum'], start: () => runQuorumCase, difference: differenceExact },
  {
    folders: ['confchange/testdata', 'confchange'],
    start: () => {
      const file = new ConfChangeFile();
      return test => file.run(test);
    },
    difference: differenceExact,
  },
];

function runFile(kind: Kind, path: string, report: Report): void {
  let cases: readonly Case[];
  try {
    cases = parseCases(readFileSync(path, 'utf8'));
  } catch (error) {
    report.fail(path, [`not readable as a test file: ${String(error)}`]);
    return;
  }
  const run = kind.start();
  for (const test of cases) {
    const where = `${path}:${test.line}: ${test.directive}`;
    let actual: string;
    try {
      actual = run(test);
    } catch (error) {
      report.fail(where, [`stopped: ${String(error)}`]);
      continue;
    }
    const difference = kind.difference(test.expected, actual);
    if (difference.length === 0) report.pass();
    else report.fail(where, difference);
  }
}

export const etcdRaft = {
  name: 'etcd-raft',
  subfolders: KINDS.flatMap(kind => kind.folders),
  run(folder: string, report: Report): void {
    for (const kind of KINDS) {
      const path = kind.folders.map(name => join(folder, name)).find(existsSync);
      if (path === undefined) continue;
      const files = readdirSync(path).filter(name => name.endsWith('.txt'));
      for (const file of files.sort()) runFile(kind, join(path, file), report);
    }
  },
};
