/**
 * Reads histories of other tools: Jepsen (EDN, JSON or its log) and porcupine.
 *
 * @module
 */
import { HistoryError, type Operation } from '../history.ts';
import { type Edn, EdnError, EdnReader, Keyword } from './edn.ts';
import { type EventType, type EventValue, type HistoryEvent, isCall, operationsOf } from './events.ts';
import { jsonObjects } from './json-objects.ts';

/** The supported formats, detected from the beginning of the file. */
export type ForeignForm = 'edn' | 'json-events' | 'log';

/**
 * Matches process, type, function and value. Depending on the version of Jepsen, a time, a thread and a logger come before them. The first
 * match counts, because a value or an error can contain the same words.
 */
const LOG_LINE = /(?:^|\s)(\S+)\s+:(invoke|ok|fail|info)\s+:(\S+)(?:\s+(.*))?$/s;
/** Quick test. Most lines of a log are not operations, and this test skips them cheaply. */
const MAY_BE_LOG_LINE = /\s:(?:invoke|ok|fail|info)\s/;
/** Recognises a Jepsen log from its first lines, which only describe the setup. */
const LOG_START = /^(INFO|WARN)\s.*\sjepsen\.|\t(INFO|WARN)\t\[.*\] jepsen\./m;

/** Detects the format. Returns null if it is none of these. @param start the first lines of the file */
export function foreignFormOf(start: string): ForeignForm | null {
  const text = start.trimStart();
  if (/^[[({]?\s*(#[\w.]+)?\s*\{\s*:/.test(text) || /^;/.test(text)) return 'edn';
  if (/^\[?\s*\{/.test(text)) {
    return /"type"\s*:\s*":?(invoke|ok|fail|info)"/.test(text) && /"process"\s*:/.test(text)
      ? 'json-events'
      : null;
  }
  return LOG_START.test(start) || start.split('\n').some(line => LOG_LINE.test(line)) ? 'log' : null;
}

/**
 * Yields each operation as soon as it has ended.
 *
 * @param pieces pieces of the text in order; they can be cut anywhere
 * @param lines receives the line of each event, by its time
 * @throws HistoryError naming the invalid line
 */
export function foreignOperations(
  pieces: Iterable<string>,
  form: ForeignForm,
  lines?: Map<number, number>,
): Generator<Operation> {
  if (form === 'log') return operationsOf(logEvents(pieces), lines);
  return operationsOf(form === 'edn' ? ednEvents(pieces) : jsonEvents(pieces), lines);
}

const TYPES: readonly string[] = ['invoke', 'ok', 'fail', 'info'];
const isType = (text: string): text is EventType => TYPES.includes(text);

function* ednEvents(pieces: Iterable<string>): Generator<HistoryEvent> {
  const reader = new EdnReader(pieces);
  try {
    // The whole history may be enclosed in one vector or list.
    const closing = reader.takes('[') ? ']' : reader.takes('(') ? ')' : null;
    for (;;) {
      if (closing !== null && reader.takes(closing)) {
        if (reader.isAtEnd) return;
        throw new HistoryError(reader.line, 'expected the end of the file after the vector of the history');
      }
      const { line } = reader;
      if (reader.isAtEnd) {
        if (closing === null) return;
        throw new HistoryError(line, `the file is incomplete: expected ${closing} at the end of the history`);
      }
      const value = reader.value();
      if (!(value instanceof Map)) throw new HistoryError(line, 'expected a map {:type … :f … :process …}');
      const event = eventOf(name => plain(value.get(name) ?? null), line, value.has('key'));
      if (event !== null) yield event;
    }
  } catch (error) {
    throw error instanceof EdnError ? new HistoryError(error.line, error.message) : error;
  }
}

function* jsonEvents(pieces: Iterable<string>): Generator<HistoryEvent> {
  for (const { text, line } of jsonObjects(pieces)) {
    const fields = parseJson(text, line);
    const event = eventOf(name => fields[name] ?? null, line, 'key' in fields);
    if (event !== null) yield event;
  }
}

const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

/** Puts integers above 2^53 in quotes, because `JSON.parse` would round different ones to the same number. The EDN reader also makes them text. */
const withExactIntegers = (text: string): string =>
  /\d{16}/.test(text)
    ? text.replace(STRING_OR_NUMBER, token =>
        /^-?\d+$/.test(token) && !Number.isSafeInteger(Number(token)) ? `"${token}"` : token,
      )
    : text;

const parseJson = (text: string, line: number): Readonly<Record<string, EventValue>> => {
  try {
    return JSON.parse(withExactIntegers(text)) as Readonly<Record<string, EventValue>>;
  } catch {
    throw new HistoryError(line, 'expected one JSON object');
  }
};

/** Returns the name of a keyword. JSON may have it with its colon, as in `":invoke"`. */
const nameOf = (keyword: EventValue): string => String(keyword).replace(/^:/, '');

/** The process that injects the faults. It is not a client. */
const NEMESIS = /^:?nemesis$/;

/** Converts one record to an event. Returns null for events of the nemesis, which is not a client. */
function eventOf(field: (name: string) => EventValue, line: number, hasKey: boolean): HistoryEvent | null {
  const type = nameOf(field('type'));
  const process = field('process');
  if (!isType(type)) throw new HistoryError(line, `expected :type invoke, ok, fail or info, found ${type}`);
  if (process === null) throw new HistoryError(line, 'expected the :process of the call');
  if (NEMESIS.test(String(process))) return null;
  const time = field('time');
  return {
    line,
    type,
    process: nameOf(process),
    f: nameOf(field('f')),
    value: field('value'),
    key: hasKey ? String(field('key')) : null,
    time: typeof time === 'number' || typeof time === 'string' ? time : null,
  };
}

/** Yields the operations in a log. Other lines are skipped. */
function* logEvents(pieces: Iterable<string>): Generator<HistoryEvent> {
  let line = 0;
  for (const rows of rowsOf(pieces)) {
    for (const row of rows) {
      line += 1;
      const event = MAY_BE_LOG_LINE.test(row) ? logEvent(row, line) : null;
      if (event !== null) yield event;
    }
  }
}

/** Yields the lines of the text, as many complete lines at a time as a piece contains. */
function* rowsOf(pieces: Iterable<string>): Generator<readonly string[]> {
  let open: string[] = [];
  for (const piece of pieces) {
    const end = piece.lastIndexOf('\n');
    if (end === -1) {
      open.push(piece);
      continue;
    }
    yield (open.join('') + piece.slice(0, end)).split('\n');
    open = [piece.slice(end + 1)];
  }
  yield [open.join('')];
}

function logEvent(row: string, line: number): HistoryEvent | null {
  const [, process, type, f, argument = ''] = LOG_LINE.exec(row.trim()) ?? [];
  if (process === undefined || type === undefined || !isType(type) || f === undefined) return null;
  // Other log lines can have the same form. If the process is not a number, only lines with a known operation name belong to clients.
  if (!/^\d+$/.test(process) && (NEMESIS.test(process) || !isCall(f))) return null;
  const [found, rest] = argument === '' ? [null, ''] : logValue(argument, line);
  return { line, type, process, f, value: plain(found), key: null, time: null, lacksError: rest === '' };
}

/** Returns the value and the text after it. */
function logValue(text: string, line: number): readonly [Edn, string] {
  try {
    const reader = EdnReader.of(text);
    const value = reader.value();
    return [value, reader.rest];
  } catch (error) {
    throw error instanceof EdnError ? new HistoryError(line, error.message) : error;
  }
}

function plain(value: Edn): EventValue {
  if (value instanceof Keyword) return value.name;
  if (typeof value === 'bigint') return String(value);
  if (Array.isArray(value)) return value.map(plain);
  if (value instanceof Map) return Object.fromEntries([...value].map(([key, item]) => [key, plain(item)]));
  return value as EventValue;
}
