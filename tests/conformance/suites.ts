/**
 * The suites of recorded cases, and the folders that belong to them.
 *
 * To add a suite, create a `Suite` in a separate file and add it to `SUITES`.
 *
 * @module
 */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { etcdRaft } from './etcd-raft.ts';
import { histories } from './porcupine.ts';
import type { Report } from './report.ts';

export interface Suite {
  readonly name: string;
  /** Subfolders that identify a folder of this suite. Any one of them is sufficient. */
  readonly subfolders: readonly string[];
  /** Runs all cases below `folder`. */
  run(folder: string, report: Report): void;
}

const SUITES: readonly Suite[] = [etcdRaft, histories];

const suiteOf = (folder: string): Suite | undefined =>
  SUITES.find(suite => suite.subfolders.some(name => existsSync(join(folder, name))));

/** Returns the suite of `folder` itself, or else the suites of its subfolders. */
export function suitesIn(folder: string): readonly (readonly [Suite, string])[] {
  const folders = suiteOf(folder) ? [folder] : readdirSync(folder).map(name => join(folder, name));
  return folders.flatMap(one => {
    const suite = suiteOf(one);
    return suite === undefined ? [] : [[suite, one] as const];
  });
}
