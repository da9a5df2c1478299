/**
 * The words with which every program reports a bug of raftkv.
 *
 * @module
 */
import type { Bug } from './bug.ts';

const OWN_FRAME = /^[ \t]+at (?:.* \()?((?:src|tools|tui|workers)\/[^\s:]+:\d+):\d+\)?$/gm;
/** The caller of these functions has the bug. */
const ASSERTION_FILE = /\/assert\.ts:/;

function placeOf({ stack }: Bug): string | undefined {
  return [...stack.matchAll(OWN_FRAME)]
    .map(([, place = '']) => place)
    .find(each => !ASSERTION_FILE.test(each));
}

/** Returns one line with the error and its place in the source. */
export function bugText(bug: Bug): string {
  const [line] = bug.message.split('\n', 1);
  const place = placeOf(bug);
  const where = [
    bug.node === undefined ? [] : `in node ${bug.node}`,
    place === undefined ? [] : `at ${place}`,
  ].flat();
  return `raftkv has a bug: ${line}${where.length === 0 ? '' : ` (${where.join(', ')})`}`;
}

/** Returns that line and the frames of the stack trace. */
export const bugTextWithStack = (bug: Bug): string =>
  [bugText(bug), ...(bug.stack.match(/^[ \t]+at .*/gm) ?? [])].join('\n');

/** Returns the report of a command. Users see the whole stack trace only if they ask for it. */
export function bugReport(program: string, bug: Bug): string {
  const text = process.argv.includes('--verbose')
    ? bugTextWithStack(bug)
    : `${bugText(bug)}; --verbose prints the stack trace`;
  return `${program}: internal error: ${text}`;
}

/** Removes the frames of stack traces from a report, unless the command line has `--verbose`. */
export const withoutStackTrace = (text: string, argv: readonly string[] = process.argv): string =>
  argv.includes('--verbose') ? text : text.replace(/\n[ \t]+at .*(?::\d+:\d+|<anonymous>)\)?$/gm, '');
