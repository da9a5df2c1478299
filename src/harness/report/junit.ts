/**
 * Writes results as a JUnit file, which CI servers show in their list of tests.
 *
 * @module
 */
import { join } from 'node:path';
import { hasContent, outputFile, type Readers, writeOutputFile } from '../../base/text/output-file.ts';
import { startOf } from '../../base/text/output-kinds.ts';
import { escapeHtml } from './html.ts';

export interface JunitCase {
  readonly name: string;
  readonly elapsedMs: number;
  /** Null if the test has passed. */
  readonly failure: string | null;
  readonly details: string;
  readonly place?: { readonly file: string; readonly line: number | string } | undefined;
}

const timeOf = (ms: number): string => `time="${(ms / 1000).toFixed(3)}"`;

function caseXml(suite: string, { name, elapsedMs, failure, details, place }: JunitCase): string {
  const where = place === undefined ? '' : ` file="${escapeHtml(place.file)}" line="${place.line}"`;
  const outcome =
    failure === null
      ? `<system-out>${escapeHtml(details)}</system-out>`
      : `<failure message="${escapeHtml(failure)}">${escapeHtml(details)}</failure>`;
  return `<testcase classname="${suite}" name="${escapeHtml(name)}" ${timeOf(elapsedMs)}${where}>
${outcome}
</testcase>`;
}

type Suite = 'raftkv try' | 'raftkv run';

function junitXml(suite: Suite, cases: readonly JunitCase[]): string {
  const failures = cases.filter(({ failure }) => failure !== null).length;
  const totalMs = cases.reduce((sum, { elapsedMs }) => sum + elapsedMs, 0);
  const counts = `tests="${cases.length}" failures="${failures}" ${timeOf(totalMs)}`;
  return `<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="${suite}" ${counts}>
<testsuite name="${suite}" ${counts}>
${cases.map(each => caseXml(suite, each)).join('\n')}
</testsuite>
</testsuites>
`;
}

/** Leaves the `junit.xml` of the other command alone, because a CI server would miss its failures. Returns the path. */
export function writeJunit(
  directory: string,
  suite: Suite,
  cases: readonly JunitCase[],
  readers: Readers,
): string {
  const usual = join(directory, 'junit.xml');
  const isTaken = hasContent(usual) && !startOf(usual).includes(`<testsuites name="${suite}"`);
  const path = isTaken ? outputFile(join(directory, `junit-${suite.split(' ')[1]}.xml`), 'junit') : usual;
  writeOutputFile(path, junitXml(suite, cases), readers);
  return path;
}
