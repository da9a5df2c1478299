/**
 * Prepares the standard streams of a program, and passes on those of its children.
 *
 * @module
 */

import { writeSync } from 'node:fs';
import type { Readable, Writable } from 'node:stream';
import { onceEach, reportBugsTo, reportIfBug } from './bug-log.ts';
import { bugReport } from './bug-text.ts';
import { messageOf } from './errors.ts';
import { textFor } from './printable.ts';
import { addSecretsOfArguments, addSecretsOfVariables, hideSecrets, StreamFilter } from './secrets.ts';

/** The exit code that a shell reports for a program that SIGPIPE has ended. */
const EXIT_CLOSED = 141;
const EXIT_FAILED = 1;

const REASONS: Readonly<Record<string, string>> = {
  ENOSPC: 'no space left on the device',
  EDQUOT: 'the disk quota is used up',
  EFBIG: 'the file would become too large',
  EIO: 'the device has an error',
};

/**
 * Tells the output filter the secrets of the command line and of the program's variables. Prints each bug as soon as it is known.
 *
 * Ends the program if its output cannot be written. If the reader has closed the pipe (`| head`), the program ends silently. After other errors, such
 * as a full disk, it prints one line first. Errors of standard error are ignored, because there is no place to report them.
 *
 * @param program name of the program, for this line
 * @param goesOn set for servers, which must continue when the reader of their log ends
 * @param crashStatus exit status after an internal error, or if the output cannot be written
 */
export function guardOutput(program: string, goesOn = false, crashStatus = EXIT_FAILED): void {
  addSecretsOfArguments(process.argv.slice(2));
  addSecretsOfVariables(Object.entries(process.env).filter(([name]) => name.startsWith('RAFTKV_')));
  reportBugsTo(onceEach(bug => writeError(textFor(process.stderr, `${bugReport(program, bug)}\n`))));
  process.on('uncaughtExceptionMonitor', error => reportCrash(program, error, crashStatus));
  process.stderr.on('error', () => undefined);
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (goesOn) return;
    const code = error.code ?? 'unknown error';
    if (code === 'EPIPE' || code === 'ERR_STREAM_DESTROYED') process.exit(EXIT_CLOSED);
    writeError(`${program}: standard output: ${REASONS[code] ?? `it cannot be written (${code})`}\n`);
    process.exit(crashStatus);
  });
}

/**
 * Node.js would print a line of bundled source code, a stack trace, and any secret that the error quotes. A program with a handler of its
 * own prints the error itself.
 */
function reportCrash(program: string, error: unknown, status: number): void {
  if (process.listenerCount('uncaughtException') > 0) return;
  if (!reportIfBug(error, 'uncaught')) writeError(hideSecrets(`${program}: ${messageOf(error)}\n`));
  process.exit(status);
}

/** Shows the output of another program without the secrets of this process. All other bytes stay as they are. */
export function relayOutput(from: Readable, to: Writable): void {
  const filter = new StreamFilter();
  const write = (text: string): void => {
    if (text !== '') to.write(Buffer.from(text, 'latin1'));
  };
  from.on('data', (chunk: Buffer | string) => write(filter.push(Buffer.from(chunk).toString('latin1'))));
  for (const event of ['end', 'close']) from.once(event, () => write(filter.end()));
}

/** Writes directly to the file descriptor, because the stream would write only after the process has ended. */
function writeError(text: string): void {
  try {
    writeSync(2, text);
  } catch {
    // Standard error is closed or full too.
  }
}
