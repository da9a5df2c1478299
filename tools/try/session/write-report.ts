/**
 * Writes the report of a program that ran under faults.
 *
 * @module
 */

import { join } from 'node:path';
import {
  type Readers,
  writeExactFile,
  writeOutputFile,
  writeSummary,
} from '../../../src/base/text/output-file.ts';
import { jsonWithoutSecrets } from '../../../src/base/text/secrets.ts';
import { runMetadataOf } from '../../../src/harness/report/collect-metadata.ts';
import { type JunitCase, writeJunit } from '../../../src/harness/report/junit.ts';
import { type CoverageGrid, tryPage } from '../../../src/harness/report/try-page.ts';
import { makeDirectory } from '../../../src/store/storage/disk/make-directory.ts';
import { type Coverage, coverageText, type StepResult } from '../search/coverage.ts';
import { FAULT_KINDS } from '../search/fault-kinds.ts';
import type { ObservedRun } from '../verdict/run.ts';
import { KIND_TITLES } from '../verdict/titles.ts';
import { placeIn, sourceOf } from './annotations.ts';
import type { TryResult } from './try-result.ts';
import { passedOnSites } from './try-result.ts';
import { wholeText } from './verdict-text.ts';

/** @param runs the run that the page shows, followed by those of the second and later findings */
export function writeReport(
  directory: string,
  result: TryResult,
  runs: readonly ObservedRun[],
  readers: Readers,
): void {
  const [shown] = runs;
  const page = tryPage({
    ...result,
    findings: result.findings.map(finding => ({ ...finding, title: KIND_TITLES[finding.kind] })),
    passedOn: passedOnSites(result),
    grid: result.coverage === null ? null : gridOf(result.coverage),
    circumstances: runMetadataOf(new Date(shown?.beganAtMs ?? Date.now()), {
      nodes: String(result.nodes),
      program: result.command,
    }),
  });
  makeDirectory(directory);
  writeOutputFile(join(directory, 'report.html'), page, readers);
  for (const [at, { events }] of runs.slice(0, MAX_RECORDS).entries()) {
    const lines = events.map(event => `${jsonWithoutSecrets({ ...event, cachedScript: undefined })}\n`);
    const name = at === 0 ? 'calls.jsonl' : `calls-${at + 1}.jsonl`;
    writeExactFile(join(directory, name), lines.join(''), 'owner');
  }
  writeSummary(directory, result, readers);
  writeJunit(directory, 'raftkv try', [junitCaseOf(result)], readers);
}

const MAX_RECORDS = 10;

const MARKS: Readonly<Record<StepResult, string>> = { survived: '✓', failed: '✗', missed: '–', left: '?' };

function gridOf(coverage: Coverage): CoverageGrid {
  const kinds = FAULT_KINDS.filter(kind => !coverage.notTried.includes(kind));
  return {
    summary: `${coverageText(coverage)} Each mark is one run: ✓ survived, ✗ failed, – the fault did not strike, ? not tried yet.`,
    columns: ['call site', 'source', ...kinds],
    rows: coverage.sites.map(({ site, source, results }) => [
      site,
      source ?? '',
      ...kinds.map(kind => (results[kind] ?? []).map(result => MARKS[result]).join(' ')),
    ]),
  };
}

/** Returns one test, named after the program. Risks do not make this test fail; they are in its output. */
function junitCaseOf(result: TryResult): JunitCase {
  const { command: name, elapsedMs } = result;
  const failure = result.failure ?? result.doubt;
  const source = failure === null ? null : sourceOf(result);
  const place = source === null ? undefined : placeIn(source);
  return { name, elapsedMs, failure, details: wholeText(result), place };
}
