/**
 * Keeps the standard error output of the nodes in one file per node, where Maelstrom's tutorial looks for it.
 *
 * @module
 */
import { cpSync, existsSync, lstatSync, readdirSync, rmSync, statSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { printError } from '../../../src/base/console/terminal.ts';
import { messageOf } from '../../../src/base/text/errors.ts';
import { hasContent, outputFile, reportFolder } from '../../../src/base/text/output-file.ts';

export const LOG_FOLDER = 'node-logs';
const STORE = 'store';

const isLogName = (name: string): boolean => /^n\d+\.log$/.test(name);

/** Like `reportFolder`, for a report with logs. Maelstrom gives its logs the same names, so only a report beside them shows whose they are. */
export function reportFolderWithLogs(report: string): string {
  const folder = join(reportFolder(report), LOG_FOLDER);
  const hasReport = ['summary.json', 'report.html'].some(name => hasContent(join(report, name)));
  if (!hasReport && existsSync(folder))
    for (const name of readdirSync(folder).filter(isLogName)) outputFile(join(folder, name), null);
  return report;
}

/** Copies the files into the folder of a report, and removes those of an earlier run. */
export function keepLogs(logs: string, report: string): void {
  const folder = join(report, LOG_FOLDER);
  cpSync(logs, folder, { recursive: true });
  const current = readdirSync(logs);
  for (const name of readdirSync(folder))
    if (isLogName(name) && !current.includes(name)) rmSync(join(folder, name));
}

/** Copies the files to `store/WORKLOAD/TIME`, and points the link `store/latest` there. Does nothing if the nodes logged nothing. */
export function storeLogs(logs: string, workload: string, startedAt: Date): void {
  if (readdirSync(logs).every(name => statSync(join(logs, name)).size === 0)) return;
  const run = join(workload, startedAt.toISOString().replace(/[-:]/g, ''));
  const latest = join(STORE, 'latest');
  try {
    keepLogs(logs, join(STORE, run));
    if (lstatSync(latest, { throwIfNoEntry: false })?.isSymbolicLink()) rmSync(latest);
    symlinkSync(run, latest);
  } catch (error) {
    printError(`cannot keep the logs of the nodes in ${latest}: ${messageOf(error)}`);
  }
}
