/**
 * Prints the result of `test` and `concurrent-test`, and writes its report.
 *
 * @module
 */

import { join } from 'node:path';
import { EXIT_FAILED } from '../base/console/cli-error.ts';
import { printJson, printResult } from '../base/console/terminal.ts';
import { writeOutputFile, writeSummary } from '../base/text/output-file.ts';
import { shortestFirst } from '../harness/guarantees/findings.ts';
import { namedProofs } from '../harness/guarantees/verdict-text.ts';
import { reportPage } from '../harness/report/page.ts';
import { resultScreen } from '../harness/screen/result-screen.ts';
import { testStepPlots } from '../harness/series/step-plot.ts';
import { summaryJson, summaryText, type TestDescription, verdictLine } from '../harness/summary.ts';
import type { TestResult } from '../harness/test-run.ts';
import { type TestFlags, wantsScreen } from './test-flags.ts';
import { violationText } from './violation-text.ts';

/** The report and the JSON have more. */
const MAX_VIOLATIONS = 2;
const MAX_LOST = 5;
/** The typed command and the next prompt. */
const SHELL_ROWS = 2;

/** @param noteRows the rows that the test has printed before its load */
export function showResult(
  description: TestDescription,
  result: TestResult,
  flags: TestFlags,
  noteRows: number,
): void {
  if (flags.report !== undefined) {
    const { config, connect, port, target, data } = flags;
    const readers = (config ?? connect ?? port ?? target ?? data) === undefined ? 'umask' : 'owner';
    writeSummary(flags.report, summaryJson(description, result), readers);
    const page = reportPage(description, result, result.table === null ? [] : testStepPlots(result.table));
    writeOutputFile(join(flags.report, 'report.html'), page, readers);
  }
  if (flags.json) printJson(summaryJson(description, result));
  else {
    const lines = wantsScreen(flags)
      ? screenOf(description, result, flags, noteRows)
      : tablesOf(description, result, flags);
    // All proofs come first, so that the verdict stays on the screen.
    printResult([...proofsOf(result), ...lines].join('\n'));
  }
  if (!result.ok) process.exitCode = EXIT_FAILED;
}

const proofsOf = ({ check, guarantees, lost }: TestResult): readonly string[] => [
  ...shortestFirst(check.violations)
    .slice(0, MAX_VIOLATIONS)
    .map(violation => `${violationText(violation)}\n`),
  ...namedProofs(guarantees).map(({ explanation }) => `${explanation}\n`),
  ...lost.slice(0, MAX_LOST).map(({ text }) => `lost: ${text}`),
];

const tablesOf = (
  description: TestDescription,
  result: TestResult,
  { report }: TestFlags,
): readonly string[] => [
  summaryText(description, result),
  ...(report === undefined ? [] : [`Report          ${join(report, 'report.html')}`]),
  ...(result.ok ? [] : [`again with: ${description.command}`]),
  verdictLine(result),
];

function screenOf(
  description: TestDescription,
  result: TestResult,
  { report, history = '' }: TestFlags,
  noteRows: number,
): readonly string[] {
  const files = [
    ['History', history],
    ['Report', report === undefined ? '' : join(report, 'report.html')],
  ] as const;
  // A terminal without a size reports 0.
  const [columns, rows] = [process.stdout.columns || 80, process.stdout.rows || 24];
  return resultScreen(description, result, files, { columns, rows: rows - SHELL_ROWS - noteRows });
}
