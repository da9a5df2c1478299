/**
 * Writes a history in each format that `raftkv check` reads, as other programs would write it. No code of the checker takes part.
 *
 * @module
 */
import type { Operation } from '../../../src/harness/check.ts';

/** Writes the time of a tick. A tick is the resolution of the recording clock, so calls with the same tick are simultaneous. */
export type Clock = (tick: number) => string;

const MS_SINCE_1970 = 1_798_850_000_000;

export const CLOCKS: Readonly<Record<string, Clock>> = {
  'ns since the start': tick => String(tick),
  's since 1970': tick => String((MS_SINCE_1970 + tick) / 1000),
  'ms since 1970': tick => String(MS_SINCE_1970 + tick),
  'quarters of a µs since 1970': tick => (MS_SINCE_1970 * 1000 + tick / 4).toFixed(2),
  'ns since 1970': tick => String(BigInt(MS_SINCE_1970) * 1_000_000n + BigInt(tick)),
  'Date.now() * 1e6': tick => String((MS_SINCE_1970 + tick) * 1e6),
  'ns with an exponent': tick => ((MS_SINCE_1970 + tick) * 1e6).toExponential(),
  'ns as text': tick => `"${(MS_SINCE_1970 + tick) * 1e6}"`,
};

/** What programs that write every field record as the output of a call without a reply. */
const EMPTY_OUTPUTS = [undefined, '', 0, false, null, []] as const;

/** Only the lines of odd clients have an escape, so each file needs both of the checker's parsers. */
function objectOf({ callNs, returnNs, ...operation }: Operation, clock: Clock): string {
  const { client, op, ok } = operation;
  const isConditional = ['cas', 'open', 'transfer'].includes(op);
  const acknowledged = 'output' in operation || !isConditional ? operation.output : true;
  const output = ok === true ? acknowledged : EMPTY_OUTPUTS[(client + callNs) % EMPTY_OUTPUTS.length];
  const fields = JSON.stringify({ ...operation, output, phase: client % 2 === 0 ? 'plain' : '"quoted"' });
  return `${fields.slice(0, -1)},"call_ns":${clock(callNs)},"return_ns":${returnNs === null ? null : clock(returnNs)}}`;
}

export type Format = (history: readonly Operation[], clock: Clock) => string | Buffer;

const jsonLines = (history: readonly Operation[], clock: Clock): string =>
  history.map(operation => `${objectOf(operation, clock)}\n`).join('');

export const OWN_FORMATS: Readonly<Record<string, Format>> = {
  'JSON lines': jsonLines,
  'JSON list': (history, clock) => `[\n${history.map(each => objectOf(each, clock)).join(',\n')}\n]`,
  'UTF-16 with CRLF': (history, clock) =>
    Buffer.from(`\uFEFF${jsonLines(history, clock).replaceAll('\n', '\r\n')}`, 'utf16le'),
};

type Value = Exclude<Operation['output'] | Operation['value'], undefined> | readonly Value[];

interface Event {
  readonly tick: number;
  readonly process: number;
  readonly type: 'invoke' | 'ok' | 'fail' | 'info';
  readonly f: string;
  readonly key?: string;
  readonly value: Value;
  readonly error?: string;
}

/** How a tool names its operations, and where it puts the key. */
interface Dialect {
  readonly names: Readonly<Record<string, string>>;
  readonly place: (key: string, value: Value) => Pick<Event, 'key' | 'value'>;
}

const JEPSEN_NAMES = { get: 'read', put: 'write' };
const ONE_REGISTER: Dialect = { names: JEPSEN_NAMES, place: (_, value) => ({ value }) };
const INDEPENDENT_KEYS: Dialect = { names: JEPSEN_NAMES, place: (key, value) => ({ value: [key, value] }) };
const PORCUPINE: Dialect = { names: {}, place: (key, value) => ({ key, value }) };

function eventsOf(operation: Operation, { names, place }: Dialect): readonly Event[] {
  const { client, op, key, ok, callNs, returnNs, value = null, output = null } = operation;
  const call = { process: client, f: names[op] ?? op, ...place(key, value) };
  const invoke: Event = { ...call, tick: callNs, type: 'invoke' };
  const tick = returnNs ?? callNs + 1;
  const isOdd = client % 2 === 1;
  if (ok === 'unknown') return isOdd ? [invoke] : [invoke, { ...call, tick, type: 'info', error: 'timeout' }];
  // Without an error, a failed swap in a log has found another value.
  const error = isOdd || op === 'cas' ? { error: 'not-leader' } : {};
  if (ok === false) return [invoke, { ...call, tick, type: 'fail', ...error }];
  return [invoke, { ...call, ...place(key, op === 'get' ? output : value), tick, type: 'ok' }];
}

/** The order of the lines is the clock, so simultaneous events have their calls first. */
const inOrder = (history: readonly Operation[], dialect: Dialect): readonly Event[] =>
  history
    .flatMap(operation => eventsOf(operation, dialect))
    .sort((a, b) => a.tick - b.tick || Number(b.type === 'invoke') - Number(a.type === 'invoke'));

function edn(value: Value): string {
  if (Array.isArray(value)) return `[${value.map(edn).join(' ')}]`;
  return value === null ? 'nil' : JSON.stringify(value);
}

type EventWriter = (event: Event, clock: Clock) => string;

const ednMap: EventWriter = ({ tick, process, type, f, key, value, error }, clock) =>
  `{:process ${process}, :type :${type}, :f :${f}, ${key === undefined ? '' : `:key ${edn(key)}, `}:value ${edn(value)}, ${error === undefined ? '' : `:error :${error}, `}:time ${clock(tick)}}`;

const jsonObject: EventWriter = ({ tick, ...event }, clock) =>
  `${JSON.stringify(event).slice(0, -1)},"time":${clock(tick)}}`;

const logLine: EventWriter = ({ process, type, f, value, error }) =>
  `INFO  jepsen.util - ${process}\t:${type}\t:${f}\t${edn(value)}${error === undefined ? '' : `\t:${error}`}`;

const eventFormat =
  (write: EventWriter, dialect: Dialect): Format =>
  (history, clock) =>
    inOrder(history, dialect)
      .map(event => `${write(event, clock)}\n`)
      .join('');

/** These formats have `get`, `put`, `cas` and `append`. */
export const KEYED_FORMATS: Readonly<Record<string, Format>> = {
  'EDN with independent keys': eventFormat(ednMap, INDEPENDENT_KEYS),
  'JSON events with independent keys': eventFormat(jsonObject, INDEPENDENT_KEYS),
  'log with independent keys': eventFormat(logLine, INDEPENDENT_KEYS),
  'EDN of porcupine': eventFormat(ednMap, PORCUPINE),
  'JSON events with a key': eventFormat(jsonObject, PORCUPINE),
};

/** These formats have one key, and no `append`. */
export const REGISTER_FORMATS: Readonly<Record<string, Format>> = {
  EDN: eventFormat(ednMap, ONE_REGISTER),
  'vector of EDN': (history, clock) => `[${eventFormat(ednMap, ONE_REGISTER)(history, clock)}]`,
  'JSON events': eventFormat(jsonObject, ONE_REGISTER),
  log: eventFormat(logLine, ONE_REGISTER),
};
