/**
 * Writes the page of a trace for `raftkv replay` and `raftkv run`.
 *
 * @module
 */

import { existsSync } from 'node:fs';
import { basename } from 'node:path';
import { OperationFailed, UnusableFile } from '../base/console/cli-error.ts';
import { print } from '../base/console/terminal.ts';
import { programPath } from '../base/system/entries.ts';
import { messageOf } from '../base/text/errors.ts';
import { type Readers, writeOutputFile } from '../base/text/output-file.ts';
import { nameOfFile } from '../base/text/read-text.ts';

export interface PageFile {
  readonly trace: string;
  /** Page to write. An existing file is replaced. */
  readonly html: string;
  /** File that the user named, from which the trace was created. */
  readonly source: string;
  readonly title?: string | undefined;
  readonly isQuiet?: boolean;
  /** Who may read the page, unless the trace has a verdict: scripts and tests judge a cluster of their own. */
  readonly readers?: Readers;
}

export const writePage = async ({
  trace,
  html,
  source,
  title,
  isQuiet,
  readers = 'umask',
}: PageFile): Promise<void> => {
  terminalProgram();
  const { pageOfTrace, titleOf } = await import('./trace-page/trace-page.ts');
  const name = basename(nameOfFile(source));
  const page = await unusableIfDamaged(pageOfTrace(trace, title ?? titleOf(name), name));
  try {
    writeOutputFile(html, page.html, page.hasVerdict ? 'umask' : readers);
  } catch (error) {
    throw new OperationFailed(`the page cannot be written: ${messageOf(error)}`);
  }
  if (isQuiet) return;
  print(`${html}: ${page.length}, ${Math.ceil(page.html.length / 1_000)} kB`);
  for (const said of page.leftOut) print(said);
};

const unusableIfDamaged = async <Result>(made: Promise<Result>): Promise<Result> => {
  try {
    return await made;
  } catch (error) {
    const { TraceError } = await import('./replay/trace-events.ts');
    throw error instanceof TraceError ? new UnusableFile(error.message) : error;
  }
};

/**
 * Finds the terminal program.
 *
 * @throws OperationFailed if it is missing, because `raftkv deploy` installs only the files that a server needs
 */
export function terminalProgram(): string {
  const program = programPath('raftkv-tui');
  if (existsSync(program)) return program;
  throw new OperationFailed('this installation has no terminal UI, which replays recordings');
}
