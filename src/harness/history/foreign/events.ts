/**
 * Converts the events of Jepsen and porcupine histories to operations. In these histories, a call and its reply are separate events.
 *
 * The order of the events is the clock: an earlier event happened before a later one. Jepsen guarantees that a failed call had no effect.
 *
 * @module
 */
import { found } from '../../../base/text/found.ts';
import { clientNamed, HistoryError, type Operation } from '../history.ts';
import { HistoryClock } from '../history-clock.ts';

export type EventType = 'invoke' | 'ok' | 'fail' | 'info';

/** Value of an event as JSON data. Sets are lists, and other values of EDN are texts. */
export type EventValue =
  null | boolean | number | string | readonly EventValue[] | { readonly [name: string]: EventValue };

export interface HistoryEvent {
  readonly line: number;
  readonly type: EventType;
  readonly process: string;
  readonly f: string;
  readonly value: EventValue;
  /** Key, if the event has a separate field for it. */
  readonly key: string | null;
  /** The time as recorded: a number, or its digits. Null: only the order of the events is known. */
  readonly time: number | string | null;
  /** Set for a line of a log that ends after its value. */
  readonly lacksError?: boolean;
}

const NAMES: ReadonlyMap<string, 'get' | 'put' | 'cas' | 'append'> = new Map([
  ...(['read', 'get', 'r'] as const).map(name => [name, 'get'] as const),
  ...(['write', 'put', 'set', 'w'] as const).map(name => [name, 'put'] as const),
  ['cas', 'cas'],
  ['append', 'append'],
]);
const KNOWN = 'read, write, cas and append';

/** Returns whether this is the name of a client call. Logs also contain other events. */
export const isCall = (f: string): boolean => NAMES.has(f) || f === 'txn';

type Pair = readonly [EventValue, EventValue];
const isPair = (value: EventValue): value is Pair => Array.isArray(value) && value.length === 2;

/** Returns whether the value is one operation of a transaction, such as `[:r 1 nil]`. */
const isMicroOperation = (value: EventValue): boolean =>
  Array.isArray(value) && value.length === 3 && /^:?(r|w|append)$/.test(String(value[0]));

const isTransaction = (value: EventValue): boolean =>
  Array.isArray(value) && value.length > 0 && value.every(isMicroOperation);

/** Converts the form `[key old new]`, which porcupine and others use, to `[key [old new]]`. */
const keyedSwap = ({ key, value }: HistoryEvent): EventValue =>
  key === null && Array.isArray(value) && value.length === 3
    ? [value[0] as EventValue, value.slice(1) as readonly EventValue[]]
    : value;

/** Describes which data the values of a history contain in addition to the value of the register. */
interface Form {
  /** Set for Jepsen's independent keys: every value is `[key value]`, even that of a read without a reply. */
  readonly isKeyed: boolean;
  /**
   * Set for Jepsen's etcd test: every value is `[version value]`. The version is unknown at the time of the call: `[nil 3]`. Such a register is
   * checked by its values only.
   */
  readonly isVersioned: boolean;
}

/** Number of calls that are examined to detect the form of the values. */
const CALLS_LOOKED_AT = 10_000;

function formOf(events: readonly HistoryEvent[]): Form {
  const calls = events.filter(({ type, key }) => type === 'invoke' && key === null);
  const isKeyed =
    calls.length > 0 && calls.every(({ f, value }) => isPair(value) && (f !== 'cas' || isPair(value[1])));
  return { isKeyed, isVersioned: isKeyed && calls.every(hasVersion) };
}

/** A swap with a version is `[key [nil [old new]]]`. In contrast, `[key [nil 3]]` swaps a missing value for 3. */
function hasVersion({ f, value }: HistoryEvent): boolean {
  const [, content] = value as Pair;
  return isPair(content) && content[0] === null && (f !== 'cas' || isPair(content[1]));
}

/** Detects the form of the history from its first events, then yields all events with this form. */
function* withForm(events: Iterable<HistoryEvent>): Generator<readonly [HistoryEvent, Form]> {
  let first: HistoryEvent[] | null = [];
  let form: Form | null = null;
  for (const recorded of events) {
    const event = recorded.f === 'cas' ? { ...recorded, value: keyedSwap(recorded) } : recorded;
    if (form !== null) {
      yield [event, form];
      continue;
    }
    first?.push(event);
    // A single call without a key settles the form at once.
    const isPlain = event.type === 'invoke' && event.key === null && !isPair(event.value);
    if (!isPlain && (first?.length ?? 0) < 2 * CALLS_LOOKED_AT) continue;
    form = formOf(first ?? []);
    for (const waiting of first ?? []) yield [waiting, form];
    first = null;
  }
  if (form === null) {
    const known = formOf(first ?? []);
    for (const event of first ?? []) yield [event, known];
  }
}

/**
 * Yields the operations in the order in which they ended, followed by those that never ended.
 *
 * @param lines receives the line of each event, by its time
 * @throws HistoryError if no model supports an operation, or if calls are missing
 */
export function* operationsOf(
  events: Iterable<HistoryEvent>,
  lines?: Map<number, number>,
): Generator<Operation> {
  const open = new Map<string, OpenCall>();
  /** Calls without a reply whose process has made another call since. Their outcome is unknown. */
  const left: OpenCall[] = [];
  let nowNs = -1;
  let before: HistoryEvent | null = null;
  const written = new Set<Shape>();
  const order = new TimeOrder();
  const clock = new HistoryClock();
  for (const [recorded, form] of withForm(events)) {
    const time = recorded.time === null ? null : clock.read(recorded.time);
    if (time !== null) order.add(time, recorded.line);
    // Events with the same time keep their order.
    nowNs = Math.max(nowNs + 1, Math.floor(time ?? 0));
    lines?.set(nowNs, recorded.line);
    const { type, process } = recorded;
    const content = contentOf(recorded, form);
    const call = open.get(process);
    if (type === 'invoke') {
      if (call !== undefined) left.push(call);
      const made = callOf(recorded, keyOf(recorded, form), content, nowNs);
      if (made.op !== 'get') for (const value of writtenBy(made)) written.add(shapeOf(value));
      open.set(process, made);
    } else if (call !== undefined) {
      checkAnswer(recorded, content, call);
      if (call.op === 'get' && type === 'ok') checkShape(recorded.line, content, written);
      open.delete(process);
      if (isSaid(call)) yield answered(call, recorded, content, nowNs);
    } else if (!isRepeated(recorded, before)) {
      const problem = `this reply does not belong to a call of process ${found(process)}`;
      throw new HistoryError(
        recorded.line,
        `${problem}: the beginning of the history, or a line, is missing`,
      );
    }
    before = recorded;
  }
  order.check();
  for (const call of [...left, ...open.values()]) if (isSaid(call)) yield operationOf(call, 'unknown', null);
}

type Shape = 'single value' | 'list' | 'map';

function shapeOf(value: EventValue): Shape {
  if (Array.isArray(value)) return 'list';
  return typeof value === 'object' && value !== null ? 'map' : 'single value';
}

const writtenBy = ({ op, content }: OpenCall): readonly EventValue[] =>
  op === 'cas' && isPair(content) ? content : [content];

/**
 * Other models also call their reads `read`: a bank returns a map of balances, and a set its elements. A register returns only the shapes that
 * clients have written.
 *
 * @throws HistoryError
 */
function checkShape(line: number, content: EventValue, written: ReadonlySet<Shape>): void {
  const shape = shapeOf(content);
  if (shape === 'single value' || written.has(shape)) return;
  const model = shape === 'map' ? 'a bank' : 'a set or a queue';
  const problem = `a read returned a ${shape} that no client wrote: this is not a history of registers, but perhaps of ${model}`;
  throw new HistoryError(line, `${problem}; known are ${KNOWN}`);
}

/** Returns whether the operation has any meaning. Appending an empty text changes nothing and proves nothing. */
const isSaid = ({ op, value }: OpenCall): boolean => op !== 'append' || value !== '';

/** Returns whether the event is an exact duplicate of the previous line. Duplicates are ignored. */
const isRepeated = (event: HistoryEvent, before: HistoryEvent | null): boolean =>
  before !== null && JSON.stringify({ ...before, line: 0 }) === JSON.stringify({ ...event, line: 0 });

/** Returns the value of the register, without key and version. @throws HistoryError */
function contentOf({ type, f, key, value, line }: HistoryEvent, { isKeyed, isVersioned }: Form): EventValue {
  if (f === 'txn' || isTransaction(value) || (isPair(value) && isTransaction(value[1])))
    throw new HistoryError(line, `transactions are not supported (use Elle); supported: ${KNOWN}`);
  if (!isKeyed || key !== null) return value;
  if (isPair(value)) return isVersioned && isPair(value[1]) ? value[1][1] : value[1];
  if (type !== 'invoke') return value;
  throw new HistoryError(line, 'expected [key value], as calls before this one have it');
}

const keyOf = ({ key, value }: HistoryEvent, { isKeyed }: Form): string | null =>
  key === null && isKeyed && isPair(value) ? textOf(value[0]) : key;

const textOf = (value: EventValue): string => {
  if (typeof value === 'string') return value;
  return typeof value === 'number' ? String(value) : JSON.stringify(value, withSortedNames);
};

/** Two objects are equal if they have the same fields in another order. */
const withSortedNames = (_name: string, item: unknown): unknown =>
  typeof item === 'object' && item !== null && !Array.isArray(item)
    ? Object.fromEntries(Object.entries(item).sort(([one], [other]) => (one < other ? -1 : 1)))
    : item;

/** Returns null for a missing value. In porcupine's histories, a key initially holds an empty text, which is a missing value here. */
const registerValue = (value: EventValue, key: string | null): string | null =>
  value === null || (value === '' && key !== null) ? null : textOf(value);

/** A call whose reply has not been read yet. */
interface OpenCall {
  readonly op: 'get' | 'put' | 'del' | 'cas' | 'append';
  readonly process: string;
  /** Key of the register. Null if the history has a single register without a name. */
  readonly key: string | null;
  readonly value: string | readonly (string | null)[] | null;
  /** The value as recorded. */
  readonly content: EventValue;
  readonly callNs: number;
}

function callOf(event: HistoryEvent, key: string | null, content: EventValue, callNs: number): OpenCall {
  const { f, process, line } = event;
  const op = NAMES.get(f);
  if (op === 'get') return { op, process, key, value: null, content, callNs };
  if (op === 'put') {
    const value = registerValue(content, key);
    return { op: value === null ? 'del' : op, process, key, value, content, callNs };
  }
  if (op === 'cas') {
    if (isPair(content))
      return { op, process, key, value: content.map(item => registerValue(item, key)), content, callNs };
    const expected = key === null ? '[old new], or [key [old new]]' : '[old new]';
    throw new HistoryError(line, `cas: expected ${expected}, found ${found(textOf(content))}`);
  }
  if (op === 'append' && key !== null && typeof content === 'string')
    return { op, process, key, value: content, content, callNs };
  const what =
    op === 'append' ? 'append needs a key and a text' : `operation ":f :${found(f)}" is not supported`;
  throw new HistoryError(line, `${what}; known in histories of Jepsen and porcupine: ${KNOWN}`);
}

/** Checks that a reply belongs to the last call of its process. If not, lines between the two are missing. */
function checkAnswer({ f, type, process, line }: HistoryEvent, content: EventValue, call: OpenCall): void {
  if (call.op === 'del' && call.content === null && type === 'ok' && content !== null && !isOk(content))
    throw new HistoryError(line, 'a write has its value only in its answer: record the value with the call');
  const isSame = NAMES.get(f) === (call.op === 'del' ? 'put' : call.op);
  const isOther = type === 'ok' && call.op !== 'get' && isOtherValue(call.content, content);
  if (isSame && !isOther) return;
  const problem = `process ${found(process)} had called ${call.op} ${found(textOf(call.content))}`;
  const answer = `and this answers ${found(`${f} ${textOf(content)}`)}`;
  throw new HistoryError(line, `${problem}, ${answer}: lines between them are missing`);
}

/**
 * Returns whether a reply contradicts the value of its call. Programs may reply to a write with a word or number of their own, so only values of the
 * same type are compared.
 */
function isOtherValue(called: EventValue, reported: EventValue): boolean {
  if (called === reported) return false;
  if (Array.isArray(called) && Array.isArray(reported) && called.length === reported.length)
    return called.some((item, index) => isOtherValue(item, reported[index] ?? null));
  if (shapeOf(called) === 'map' && shapeOf(reported) === 'map') return textOf(called) !== textOf(reported);
  if (typeof called !== typeof reported || typeof reported === 'object' || typeof reported === 'boolean')
    return false;
  return !isOk(reported);
}

const isOk = (reported: EventValue): boolean => /^:?ok$/i.test(String(reported));

/**
 * Notices events that are not in the order of their times, for example if the logs of several clients were joined. Small differences are normal,
 * because threads record their events side by side.
 */
class TimeOrder {
  #firstNs: number | null = null;
  #latestNs = 0;
  #backNs = 0;
  #line = 0;

  add(timeNs: number, line: number): void {
    this.#firstNs = Math.min(this.#firstNs ?? timeNs, timeNs);
    this.#latestNs = Math.max(this.#latestNs, timeNs);
    if (this.#latestNs - timeNs <= this.#backNs) return;
    this.#backNs = this.#latestNs - timeNs;
    this.#line = line;
  }

  /** @throws HistoryError if an event is earlier than one before it by more than a quarter of the whole time */
  check(): void {
    const spanNs = this.#latestNs - (this.#firstNs ?? 0);
    if (this.#backNs <= spanNs / 4) return;
    const problem = 'this event is much earlier than events before it';
    throw new HistoryError(this.#line, `${problem}: sort the history by time`);
  }
}

/** Creates the operation field by field. A history has millions of operations, and object spread is slow. */
function operationOf(
  { op, process, key, value, callNs }: OpenCall,
  ok: Operation['ok'],
  returnNs: number | null,
): Operation {
  const { client, clientName } = clientNamed(process);
  const called = { client, op, key: key ?? 'register', ok, callNs, returnNs };
  const named = clientName === undefined ? called : { ...called, clientName };
  return value === null ? named : { ...named, value };
}

function answered(
  call: OpenCall,
  { type, lacksError }: HistoryEvent,
  content: EventValue,
  returnNs: number,
): Operation {
  if (type === 'info') return operationOf(call, 'unknown', null);
  if (type === 'fail') {
    // In a log, a swap that fails with its two values and without an error has found another value in the register.
    const hasFoundOther = call.op === 'cas' && lacksError === true && isPair(content);
    if (hasFoundOther) return { ...operationOf(call, true, returnNs), output: false };
    return operationOf(call, false, returnNs);
  }
  const done = operationOf(call, true, returnNs);
  if (call.op === 'cas') return { ...done, output: true };
  if (call.op !== 'get') return done;
  return { ...done, output: registerValue(content, call.key) };
}
