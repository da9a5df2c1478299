/**
 * Output of a running server. In a file every line has a time. On a terminal no time is needed, and system journals add their own.
 *
 * A file may be on a disk that hangs, and this thread also answers `/live`. So the lines go to a file through the thread pool.
 *
 * @module
 */
import { appendFile, appendFileSync, fstatSync } from 'node:fs';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { printError } from '../../base/console/terminal.ts';
import { textFor } from '../../base/text/printable.ts';

const STDOUT = 1;
const STDERR = 2;
/** Further lines are dropped and counted while the disk hangs. */
const MAX_WAITING_LINES = 10_000;

const now = (): string => new Date().toISOString();

const goesToFile = (descriptor: typeof STDOUT | typeof STDERR): boolean => {
  try {
    return fstatSync(descriptor).isFile();
  } catch {
    return false;
  }
};

const HAS_LOG_FILE = goesToFile(STDERR);
const waiting: string[] = [];
let droppedLines = 0;
let writing: Promise<void> | null = null;

function takeWaiting(): string {
  if (droppedLines > 0) waiting.push(`${now()} ${droppedLines} lines were dropped while the disk hung\n`);
  droppedLines = 0;
  return waiting.splice(0).join('');
}

/** Ignores errors, because there is no place to report them. */
async function writeWaiting(): Promise<void> {
  process.once('exit', writeAtExit);
  // If this turn ends in a crash, `writeAtExit` would overtake a line in the thread pool.
  await nextTurn();
  while (waiting.length > 0) await new Promise(resolve => appendFile(STDERR, takeWaiting(), resolve));
  process.removeListener('exit', writeAtExit);
  writing = null;
}

function writeAtExit(): void {
  try {
    appendFileSync(STDERR, takeWaiting());
  } catch {
    // The disk is full.
  }
}

export function log(text: string): void {
  if (!HAS_LOG_FILE) {
    printError(text);
    return;
  }
  if (waiting.length < MAX_WAITING_LINES) waiting.push(`${now()} ${textFor({}, text).trimEnd()}\n`);
  else droppedLines++;
  writing ??= writeWaiting();
}

/** Resolves when all lines are in the file, so that a last message follows them. */
export const untilLogged = (): Promise<void> => writing ?? Promise.resolve();

/** Returns the time for the end of a line, because programs recognise the line by its beginning. */
export const atTime = (): string => (goesToFile(STDOUT) ? `, at ${now()}` : '');
