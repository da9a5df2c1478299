/**
 * Writes the reports of scripts. One script gets one page and a summary. Several scripts get a folder each, and a page with links.
 * One JUnit file has all scripts.
 *
 * @module
 */

import { rmSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import {
  hasContent,
  isOwnFile,
  reportFolder,
  writeOutputFile,
  writeSummary,
} from '../../base/text/output-file.ts';
import { fieldsOf } from '../../base/text/output-kinds.ts';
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

const write = (directory: string, page: string, summary: object): void => {
  makeDirectory(reportFolder(directory));
  writeOutputFile(join(directory, PAGE), page, 'umask');
  writeSummary(directory, summary, 'umask');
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

function removeOwnFiles(directory: string): void {
  for (const [name, kind] of [
    [PAGE, 'page'],
    [SUMMARY, 'summary'],
  ] as const)
    if (isOwnFile(join(directory, name), kind)) rmSync(join(directory, name));
}

/** Removes the pages and the summaries of an earlier run, also those of its single scripts. @throws like `reportFolder` */
export function removeReport(directory: string): void {
  const summary = join(reportFolder(directory), SUMMARY);
  const { scripts } = hasContent(summary) ? fieldsOf(summary) : {};
  for (const { report } of Array.isArray(scripts) ? scripts : [])
    removeOwnFiles(join(directory, basename(dirname(String(report)))));
  removeOwnFiles(directory);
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
