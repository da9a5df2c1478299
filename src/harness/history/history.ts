/**
 * The format of histories: the calls of concurrent clients and the replies that they received, one operation per JSON line.
 *
 * @module
 */

import { didYouMean } from '../../base/text/closest.ts';
import { found } from '../../base/text/found.ts';
import { HistoryClock } from './history-clock.ts';
import { TextPool } from './text-pool.ts';

/**
 * `true`: the operation took effect, and `output` is its reply. `false`: the operation was certainly not executed. `'unknown'`: the operation may
 * take effect at any time after the call, or never.
 */
export type OperationOutcome = true | false | 'unknown';

/** Output of an operation: a string or null for `get`, a boolean for `cas`, a number for `incr`, a list for `range` and `members`. */
export type OperationOutput = string | number | boolean | null | readonly string[];

export interface Operation {
  readonly client: number;
  /** Name of the client in the history, if it is not a number. */
  readonly clientName?: string;
  readonly op: string;
  readonly key: string;
  /** Argument of the operation: absent for reads, `[expected, new]` for `cas`, otherwise the written value. */
  readonly value?: string | number | null | readonly (string | null)[];
  readonly output?: OperationOutput;
  readonly ok: OperationOutcome;
  /** Time of the call in nanoseconds, on one monotonic clock that all clients share. */
  readonly callNs: number;
  /** Time of the reply. Null if the outcome is unknown. */
  readonly returnNs: number | null;
  /** The node that got the call, if the history names it. */
  readonly node?: number;
}

/** The calls of probes are named `probe/SCENE/STEP`. They have checks of their own, and count in no figure. */
export const isProbeCall = (op: string): boolean => op.startsWith('probe/');

/** Returns the name of an operation for messages. For a call of a probe, that is its step. */
export const stepOf = ({ op }: Pick<Operation, 'op'>): string => op.slice(op.lastIndexOf('/') + 1);

/** Returns the number of a client for its name in a history. The same name always has the same number. */
export const clientNamed = (name: string): Pick<Operation, 'client' | 'clientName'> =>
  /^\d{1,15}$/.test(name) ? { client: Number(name) } : { client: TextPool.hashOf(name), clientName: name };

/** The numbers of the harness's clients grow by this step after an unknown outcome. It is larger than the client numbers of all phases. */
export const CLIENT_STEP = 1_000_000;

/** The writer of the markers takes no number from the load's clients, because their numbers decide their nodes and their calls. */
export const MARKER_CLIENT = CLIENT_STEP - 1;
export const WITNESS_CLIENT = CLIENT_STEP - 2;

/** Returns the name of the client for messages. */
export const clientText = ({ client, clientName }: Operation): string =>
  `client ${clientName === undefined ? client : found(clientName)}`;

/** Thrown for an invalid line of a history. `line` starts at 1. */
export class HistoryError extends Error {
  override readonly name = 'HistoryError';
  readonly code = 'bad-history';
  readonly line: number;
  /** The message without the line number. */
  readonly reason: string;
  constructor(line: number, reason: string) {
    super(`line ${line}: ${reason}`);
    this.line = line;
    this.reason = reason;
  }
}

type Json = Readonly<Record<string, unknown>>;

/** All field names. The checker ignores the last four, which are for reports. */
export const HISTORY_FIELDS: readonly string[] = [
  'client',
  'op',
  'key',
  'value',
  'output',
  'ok',
  'call_ns',
  'return_ns',
  'node',
  'phase',
  'error',
  'error_text',
  'waited_ms',
  'late_ms',
];

/** Operations that only read. */
export const READS: ReadonlySet<string> = new Set([
  'get',
  'read',
  'lrange',
  'smembers',
  'zrange',
  'queued',
  'xrange',
  'xpending',
  'balances',
]);
const CONDITIONAL: ReadonlySet<string> = new Set(['cas', 'open', 'transfer']);

/** Returns whether an acknowledged operation is meaningless without its output. */
export const needsOutput = (op: string): boolean => READS.has(op) || CONDITIONAL.has(op);

const isTextList = (value: unknown): value is readonly string[] =>
  Array.isArray(value) && value.every(item => item === null || typeof item === 'string');

function isArgument(value: unknown): value is Exclude<Operation['value'], undefined> {
  return value === null || typeof value === 'string' || typeof value === 'number' || isTextList(value);
}

const isOutput = (value: unknown): value is OperationOutput =>
  value === null ||
  typeof value === 'string' ||
  typeof value === 'number' ||
  typeof value === 'boolean' ||
  isTextList(value);

/** Matches numbers with more digits than a double can hold, outside of strings. */
const LONG_NUMBER = /"(?:[^"\\]|\\.)*"|(?<![\d.eE+-])-?\d{16,}(?:\.\d+)?(?![\d.]*[eE])/g;

/** Parses JSON. Numbers that would lose digits become text. */
function parseJson(text: string, line: number): Json {
  const exact = /\d{16}/.test(text)
    ? text.replace(LONG_NUMBER, part =>
        part.startsWith('"') || String(Number(part)) === part ? part : `"${part}"`,
      )
    : text;
  try {
    const raw = JSON.parse(exact) as Json;
    if (typeof raw === 'object' && raw !== null && !Array.isArray(raw)) return raw;
  } catch {
    // Reported below.
  }
  throw new HistoryError(line, `expected one JSON object, found ${found(text)}`);
}

/** Checks for unknown fields and for a missing output. */
function checkFields(raw: Json, line: number): void {
  const unknown = Object.keys(raw).filter(name => !HISTORY_FIELDS.includes(name));
  const problems = unknown.map(name => `unknown field "${found(name)}"${didYouMean(name, HISTORY_FIELDS)}`);
  if (raw.ok === true && raw.output === undefined && typeof raw.op === 'string' && needsOutput(raw.op)) {
    const nothing = READS.has(raw.op) ? ' (null where it found nothing)' : '';
    problems.unshift(`an acknowledged ${raw.op} needs "output"${nothing}`);
  }
  if (problems.length === 0) return;
  const fields = unknown.length === 0 ? '' : `; known are ${HISTORY_FIELDS.join(', ')}`;
  throw new HistoryError(line, `${problems.slice(0, 3).join(', ')}${fields}`);
}

/**
 * Parses one line of a history file.
 *
 * @param clock clock shared by all lines of a file. Without it, times since 1970 are rejected, because they would not be exact. Read such
 *   a file with `parseHistory`.
 * @throws HistoryError naming the problem
 */
export function parseOperation(
  text: string,
  line: number,
  clock: HistoryClock = new HistoryClock(0n),
): Operation {
  const raw = parseJson(text, line);
  const { client, op, key, value, output, ok, call_ns: called, return_ns: returned } = raw;
  if (typeof client !== 'number' && typeof client !== 'string')
    throw new HistoryError(line, '"client" must be a number, or a name');
  if (typeof op !== 'string') throw new HistoryError(line, '"op" must be a string');
  if (typeof key !== 'string') throw new HistoryError(line, '"key" must be a string');
  if (ok !== true && ok !== false && ok !== 'unknown') {
    throw new HistoryError(line, '"ok" must be true, false or "unknown"');
  }
  const timeOf = (name: string, time: unknown): number => {
    const isNumber = typeof time === 'number' || (typeof time === 'string' && /^\d/.test(time));
    const ns = isNumber ? clock.read(time) : null;
    if (ns !== null) return ns;
    const isFar = isNumber && Number(time) >= 0;
    const problem = isFar
      ? 'has too many digits: it is more than 104 days away from the first time'
      : 'must be a number, 0 or more';
    throw new HistoryError(line, `"${name}" ${problem}`);
  };
  const callNs = timeOf('call_ns', called);
  const isOpen = ok === 'unknown' && (returned === null || returned === undefined);
  const returnNs = isOpen ? null : timeOf('return_ns', returned);
  if (returnNs !== null && returnNs < callNs) throw new HistoryError(line, '"return_ns" is before "call_ns"');
  if (value !== undefined && !isArgument(value)) throw new HistoryError(line, '"value" is of no known kind');
  if (output !== undefined && !isOutput(output)) {
    throw new HistoryError(line, '"output" is of no known kind');
  }
  checkFields(raw, line);
  return {
    client: Number(client),
    ...(typeof client === 'string' && clientNamed(client)),
    op,
    key,
    ...(value === undefined ? {} : { value }),
    ...(output === undefined ? {} : { output }),
    ok,
    callNs,
    returnNs: ok === 'unknown' ? null : returnNs,
    ...(typeof raw.node === 'number' ? { node: raw.node } : {}),
  };
}

/** Parses a whole file. Blank lines are skipped. @throws HistoryError for the first invalid line */
export function parseHistory(text: string): Operation[] {
  const operations: Operation[] = [];
  const clock = new HistoryClock();
  let line = 0;
  for (const row of text.split('\n')) {
    line += 1;
    if (row.trim() !== '') operations.push(parseOperation(row, line, clock));
  }
  return operations;
}

/** Formats an operation as a line of a file, without the line ending. Optimised for speed: a history has millions of operations. */
export function formatOperation(operation: Operation): string {
  const line: Record<string, unknown> = {};
  for (const name in operation) {
    if (name === 'client') line.client = operation.clientName ?? operation.client;
    else if (name !== 'clientName' && name !== 'callNs' && name !== 'returnNs')
      line[name] = operation[name as keyof Operation];
  }
  const { op, ok, output, callNs, returnNs } = operation;
  // A program may omit the output if it can only be one value. In a file, the output is required.
  if (ok === true && output === undefined && needsOutput(op)) line.output = CONDITIONAL.has(op) ? true : null;
  line.call_ns = callNs;
  line.return_ns = returnNs;
  return JSON.stringify(line);
}
