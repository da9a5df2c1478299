/**
 * Writes the reports of scripts. One script gets one page and a summary. Several scripts get a folder each, and a page with links.
 * One JUnit file has all scripts.
 *
 * @module
 */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { hasContent, reportFolder, writeJsonFile, writeOutputFile } from '../../base/text/output-file.ts';
import { type JunitCase, writeJunit } from '../../harness/report/junit.ts';
import {
  type ScriptResult,
  scriptPage,
  scriptSummary,
  scriptsPage,
} from '../../harness/report/script-page.ts';
import { makeDirectory } from '../../store/storage/disk/make-directory.ts';

const PAGE = 'report.html';
const SUMMARY = 'summary.json';

const write = (directory: string, page: string, summary: unknown): void => {
  makeDirectory(reportFolder(directory));
  writeOutputFile(join(directory, PAGE), page, 'umask');
  writeJsonFile(join(directory, SUMMARY), summary, 'umask');
};

/** Returns folder names based on the scripts' names. A number is added to repeated names. */
const folderNames = (results: readonly ScriptResult[]): readonly string[] => {
  const seen = new Map<string, number>();
  return results.map(({ script }) => {
    const name = script.replace(/\.chaos$/, '');
    const count = (seen.get(name) ?? 0) + 1;
    seen.set(name, count);
    return count === 1 ? name : `${name}-${count}`;
  });
};

/** Removes the page and the summary of an earlier run. `reportFolder` refuses files that raftkv has not written. */
export function removeReport(directory: string): void {
  const paths = [PAGE, SUMMARY].map(name => join(reportFolder(directory), name));
  for (const path of paths.filter(hasContent)) rmSync(path);
}

export function writeRunJunit(directory: string, cases: readonly JunitCase[]): string {
  makeDirectory(directory);
  return writeJunit(directory, 'raftkv run', cases, 'umask');
}

/** @returns the page to open first */
export const writeReports = (directory: string, results: readonly ScriptResult[]): string => {
  const [only] = results;
  if (results.length === 1 && only !== undefined) {
    write(directory, scriptPage(only), scriptSummary(only));
    return join(directory, PAGE);
  }
  const names = folderNames(results);
  const links = results.map((result, index) => {
    const name = names[index] ?? result.script;
    write(join(directory, name), scriptPage(result), scriptSummary(result));
    return { result, href: `${name}/${PAGE}` };
  });
  const summary = links.map(({ result, href }) => {
    const { script, ok, verdict, seed, expectations, steps, elapsedMs } = result;
    return { script, ok, verdict, seed, expectations, steps: steps.length, elapsedMs, report: href };
  });
  write(directory, scriptsPage(links), { ok: results.every(({ ok }) => ok), scripts: summary });
  return join(directory, PAGE);
};
