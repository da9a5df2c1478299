/**
 * Output of commands. Results go to stdout, everything else to stderr. All text passes the filter `textFor`, except the data
 * that the user asked a store for.
 *
 * @module
 */
import { type Verdict, verdictAtStart, wrapResultLine } from '../display/result-lines.ts';
import { printBytes, textOfBytes } from '../stored-text.ts';
import { bugCount, untilRejectionsSeen } from '../text/bug-log.ts';
import { dataFor, jsonFor, printable, textFor } from '../text/printable.ts';

const line = (text: string): string => (text.endsWith('\n') ? text : `${text}\n`);

let isOutputReserved = false;

/** Leaves stdout to a data file. Results go to stderr from now on. */
export const reserveStandardOutput = (): void => {
  isOutputReserved = true;
};

/** The results since `holdVerdict`, and the number of bugs before them. */
let held: { readonly writes: (() => void)[]; readonly bugsBefore: number } | null = null;

function write(stream: NodeJS.WriteStream, text: string): void {
  if (held === null) stream.write(text);
  else held.writes.push(() => stream.write(text));
}

/** Holds back all further results until the command has finished. A bug in that time discards them. Errors are still printed at once. */
export function holdVerdict(): void {
  if (held !== null) return;
  held = { writes: [], bugsBefore: bugCount() };
  process.once('exit', printHeld);
}

function printHeld(): void {
  if (held?.bugsBefore === bugCount()) for (const each of held.writes) each();
  held = null;
  process.off('exit', printHeld);
}

/** Ends `holdVerdict`. */
export async function releaseVerdict(): Promise<void> {
  if (held === null) return;
  await untilRejectionsSeen();
  printHeld();
}

export const print = (text: string): void => {
  const stream = isOutputReserved ? process.stderr : process.stdout;
  write(stream, line(textFor(stream, text)));
};

const VERDICT_COLOURS: Readonly<Record<Verdict, number>> = { PASS: 32, FAIL: 31, UNDECIDED: 33 };

/** Prints the result of a test or script. A terminal gets a coloured verdict, and lines that break between words. */
export function printResult(text: string): void {
  const stream = isOutputReserved ? process.stderr : process.stdout;
  if (stream.isTTY !== true) {
    print(text);
    return;
  }
  const coloured = (row: string): string => {
    const verdict = stream.hasColors() ? verdictAtStart(row) : null;
    return verdict === null
      ? row
      : `\x1b[1;${VERDICT_COLOURS[verdict]}m${verdict}\x1b[0m${row.slice(verdict.length)}`;
  };
  const rows = textFor(stream, text)
    .split('\n')
    .flatMap(row => wrapResultLine(row, stream.columns || 80));
  // A break must not put a command for the CI server at the start of a line.
  write(stream, line(rows.map(row => coloured(textFor(stream, row))).join('\n')));
}

/** Prints data of a store, or a command for the CI server, which the filter must not change. */
export const printData = (text: string): void => write(process.stdout, line(dataFor(process.stdout, text)));

export const printError = (text: string): void => {
  process.stderr.write(line(textFor(process.stderr, text)));
};

/** Prints one JSON value per line, or over several lines with `indent`. Integers above 2^53 become strings. */
export const printJson = (value: unknown, indent = 0): void => {
  const stream = isOutputReserved ? process.stderr : process.stdout;
  write(stream, line(jsonFor(stream, value, indent)));
};

/**
 * Prints a stored value, in which each character is one byte. Plain text is printed unchanged; other bytes are escaped in quotes, as in
 * redis-cli.
 *
 * @param isRaw prints the unchanged bytes; default: true unless the output is a terminal
 */
export const printValue = (bytes: string, isRaw = !process.stdout.isTTY): void => {
  if (isRaw) {
    process.stdout.write(Buffer.from(line(bytes), 'latin1'));
    return;
  }
  const text = textOfBytes(bytes);
  const isPlain = text !== null && !text.startsWith('"') && !text.includes('\n') && printable(text) === text;
  process.stdout.write(line(isPlain ? text : `"${printBytes(bytes)}"`));
};
