/**
 * Recognises the files that this program writes, also those of earlier releases. A command replaces or deletes only such a file.
 *
 * @module
 */

import { createHash } from 'node:crypto';
import { closeSync, openSync, readFileSync, readSync, statSync } from 'node:fs';

const START_BYTES = 16 * 1024;
/** A larger script, or a larger summary without the mark, counts as the file of another program. */
const MAX_WHOLE_BYTES = 64 * 1024 * 1024;

/** Returns the beginning of a file, or an empty text if the file is not readable. It may still be writable. */
export function startOf(path: string): string {
  try {
    const file = openSync(path, 'r');
    try {
      const start = Buffer.alloc(START_BYTES);
      return start.toString('latin1', 0, readSync(file, start, 0, START_BYTES, 0));
    } finally {
      closeSync(file);
    }
  } catch {
    return '';
  }
}

const wholeOf = (path: string): string =>
  statSync(path).size > MAX_WHOLE_BYTES ? '' : readFileSync(path, 'utf8');

const CHECKSUM = '# checksum: ';

/** Users edit the script of a failure, so it ends with a checksum. */
export const sealed = (text: string): string =>
  `${text}${CHECKSUM}${createHash('sha256').update(text).digest('hex').slice(0, 8)}\n`;

export const isSealed = (text: string): boolean => text === sealed(text.slice(0, text.lastIndexOf(CHECKSUM)));

/** @param header the first lines, as releases without the checksum have written them */
const isScript = (command: string, header: RegExp) => (path: string) => {
  if (!startOf(path).startsWith(`# raftkv ${command} `)) return false;
  // Git may have changed the line ends.
  const text = wholeOf(path).replaceAll('\r\n', '\n');
  return text.includes(CHECKSUM) ? isSealed(text) : header.test(text);
};

/** The first field of each `summary.json`. */
export const SUMMARY_MARK = { writtenBy: 'raftkv' } as const;

/** Releases before 0.18.0 wrote no mark. These are the first field of their summaries, and some of the others. */
const SUMMARY_FIELDS = [
  'title command store nodes clients seed history',
  'script ok nodes seed elapsedMs expectations steps',
  'ok verdict reason isComplete repeats load parameters',
  'ok program workload nodes seed broken undecided',
  'ok outcome program findings levelResults',
  'ok failure command nodes calledOff unsteady',
].map(names => names.split(' '));

const hasFields = (value: unknown, names: readonly string[]): boolean =>
  typeof value === 'object' &&
  value !== null &&
  Object.keys(value)[0] === names[0] &&
  names.every(name => name in value);

/** Returns the fields of a JSON file, or none. */
export function fieldsOf(path: string): Readonly<Record<string, unknown>> {
  try {
    return { ...JSON.parse(wholeOf(path)) };
  } catch (error) {
    if (error instanceof SyntaxError) return {};
    throw error;
  }
}

function isSummary(path: string): boolean {
  const start = startOf(path);
  if (/^\{\s*"writtenBy": "raftkv",/.test(start)) return true;
  const summary = start.startsWith('{') ? fieldsOf(path) : {};
  const ofScripts = hasFields(summary, ['ok', 'scripts']) && Array.isArray(summary.scripts);
  return ofScripts
    ? hasFields((summary.scripts as unknown[])[0], ['script', 'ok', 'seed', 'expectations', 'report'])
    : SUMMARY_FIELDS.some(names => hasFields(summary, names));
}

const beginsWith = (beginning: RegExp) => (path: string) => beginning.test(startOf(path));

export const OUTPUT_KINDS = {
  page: {
    name: 'a page of raftkv',
    is: beginsWith(
      /^<!doctype html>.*<link rel="icon" href="data:,".*--paper: #f4f6f9; --card: #ffffff; --ink: #17202b;/s,
    ),
  },
  trace: { name: 'a trace', is: beginsWith(/^\{"t":\d+,"node":-?\d+,"ev":"/) },
  history: {
    name: 'a history',
    is: beginsWith(/^\{"client":\d+,"(?:op|key|node)":"(?:.*"(?:call_ns|callNs)":|.{16000})/),
  },
  calls: {
    name: 'a list of calls of `raftkv try`',
    is: beginsWith(/^\{"kind":"(?:opened|closed|call)",(?=.*"atMs":\d)(?=.*"connection":\d)/),
  },
  plan: { name: 'a plan', is: beginsWith(/^\{\s*"version":\s*\d+,\s*"mutant":[^,]+,\s*"seed":/) },
  schedule: {
    name: 'an unedited script of `raftkv try`',
    is: isScript('try', /^.* --script .*\n(?:#.*\n)+nodes \d+\nseed \d+\n/),
  },
  failure: {
    name: 'an unedited script of --shrink',
    is: isScript(
      'run',
      /^(?:.* --seed \d+ .*--simulated\n|.* --node .*\n#.*\nnodes \d+\nseed \d+\n[\s\S]*\nworkload stop\n$)/,
    ),
  },
  summary: { name: 'a summary of raftkv', is: isSummary },
  junit: {
    name: 'a JUnit file of raftkv',
    is: beginsWith(/^<\?xml[^>]*>\s*<testsuites name="raftkv (try|run)"/),
  },
  recording: { name: 'a recorded script', is: beginsWith(/^nodes \d+\s+(?:config|seed) /) },
  ready: {
    name: 'a `ready` line',
    is: beginsWith(/^ready: .*(?:nodes? on ports? \d|no nodes|gateway on port \d).*\n$/),
  },
  screen: {
    name: 'a recorded screen of raftkv-tui',
    is: beginsWith(/^\{"version":2,.*"title":"raftkv-tui"\}/),
  },
} as const;

export type OutputKind = keyof typeof OUTPUT_KINDS;
