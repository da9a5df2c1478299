/**
 * Finds lost updates: a program reads a value, changes it and writes it back, and thereby overwrites a concurrent write
 * of another client.
 *
 * A program can also read and rewrite a cache entry, a session or a timestamp, and loses nothing. So a value only
 * counts if the program always adds the same amount to its numbers, or if it always keeps all words and adds some.
 *
 * @module
 */

import type { Finding } from '../../../../check/calls/finding.js';
import { actorOf } from '../../../../check/calls/recorded-call.js';
import { isSameReply, recordedReply } from '../../../../check/calls/recorded-reply.js';
import { commandText } from '../describe.js';
import { isSingle, type ProgramOperation, storedBy } from '../operation.js';
import type { ProgramRecord } from '../record.js';

/** A read, and the write that the same client based on it. */
interface Step {
  readonly read: ProgramOperation;
  readonly write: ProgramOperation;
  /** Value at the time of the read. Null: the key did not exist. Undefined: the value is unknown. */
  readonly before: string | null | undefined;
  readonly after: string;
}

/** A step, and the write of another client between the step's read and write. */
interface Loss extends Step {
  readonly other: ProgramOperation;
}

const MIN_STEPS = 3;

/** Returns the text that the operation writes. Null if it does not write a text, or only under a condition. */
function textWritten(operation: ProgramOperation): string | null {
  const stored = isSingle(operation, 'replaces-string') ? storedBy(operation) : null;
  return operation.call.outcome === 'done' && stored?.condition === undefined
    ? (stored?.value ?? null)
    : null;
}

const isRead = (operation: ProgramOperation): boolean =>
  isSingle(operation, 'reads-string') && operation.call.reply !== null;

/**
 * Returns the value that a read found. Null: the key did not exist. Undefined: the value is unknown. `last` is the
 * latest write to the key before the read. It is used to complete a truncated reply.
 */
function textRead(
  { call: { reply, atMs } }: ProgramOperation,
  last: ProgramOperation | undefined,
): string | null | undefined {
  if (reply === null || reply.type === 'nil') return null;
  if (reply.type !== 'string') return undefined;
  if (reply.isCut !== true) return reply.value;
  const text = last === undefined ? null : textWritten(last);
  const isOver = (last?.call.toldAtMs ?? Number.POSITIVE_INFINITY) <= atMs;
  return text !== null && isOver && isSameReply(reply, recordedReply(text)) ? text : undefined;
}

/** Collects the steps of each key. */
function stepsIn(operations: readonly ProgramOperation[]): ReadonlyMap<string, readonly Step[]> {
  const steps = new Map<string, Step[]>();
  const reads = new Map<string, Pick<Step, 'read' | 'before'>>();
  const lastWrites = new Map<string, ProgramOperation>();
  for (const operation of operations) {
    const after = textWritten(operation);
    for (const key of operation.keys) {
      const place = `${actorOf(operation.call)} ${key}`;
      const read = reads.get(place);
      reads.delete(place);
      if (isRead(operation)) {
        reads.set(place, { read: operation, before: textRead(operation, lastWrites.get(key)) });
      }
      if (operation.isWrite) lastWrites.set(key, operation);
      if (after === null || read === undefined) continue;
      const known = steps.get(key) ?? [];
      steps.set(key, known);
      known.push({ ...read, write: operation, after });
    }
  }
  return steps;
}

/** True if the program always adds the same amount. If the key does not exist, the program starts from 0. */
function isCounted(steps: readonly Step[]): boolean {
  const growths = steps.flatMap(({ before, after, write }) =>
    before === undefined || (before === null && !/^-?\d+$/.test(after))
      ? []
      : [growthOf(before ?? '0', after, write.call.atMs)],
  );
  const [first] = growths;
  if (growths.length < MIN_STEPS || first === undefined || first === null) return false;
  return (
    first.some(added => added !== 0) &&
    growths.every(growth => growth !== null && String(growth) === String(first))
  );
}

/** True if the program always keeps the words that it has read, and adds some. */
function isCollected(steps: readonly Step[]): boolean {
  const grown = steps.flatMap(({ before, after }) => (typeof before === 'string' ? [{ before, after }] : []));
  return (
    grown.length >= MIN_STEPS &&
    grown.every(({ before, after }) => {
      const words = wordsOf(after);
      const kept = wordsOf(before);
      return words.size > kept.size && [...kept].every(word => words.has(word));
    })
  );
}

/**
 * True if one operation was executed before the other, according to their log indexes. If an index is unknown, the
 * first reply must have arrived before the second command was sent. The commands of one connection, or of one log entry,
 * run in the order of their arrival.
 */
function isBefore(first: ProgramOperation, second: ProgramOperation, record: ProgramRecord): boolean {
  const [one, other] = [first.call, second.call];
  const isKnown = one.index !== undefined && other.index !== undefined;
  if (one.connection === other.connection || (isKnown && one.index === other.index))
    return record.placeOf(first) < record.placeOf(second);
  return isKnown
    ? (one.index ?? 0) < (other.index ?? 0)
    : (one.toldAtMs ?? Number.POSITIVE_INFINITY) <= other.atMs;
}

function lossesIn(steps: readonly Step[], record: ProgramRecord): readonly Loss[] {
  return steps.flatMap(step => {
    const other = steps.find(
      ({ write }) =>
        actorOf(write.call) !== actorOf(step.write.call) &&
        write.call.atMs >= (step.read.call.toldAtMs ?? Number.POSITIVE_INFINITY) &&
        isBefore(write, step.write, record),
    )?.write;
    return other === undefined ? [] : [{ ...step, other }];
  });
}

/** True if no later write contains what the other client had added. */
function isGone({ before, write, other }: Loss, steps: readonly Step[], record: ProgramRecord): boolean {
  const known = wordsOf(before ?? '');
  const added = [...wordsOf(textWritten(other) ?? '')].filter(word => !known.has(word));
  const later = steps.filter(step => step.write === write || isBefore(write, step.write, record));
  const kept = later.map(({ after }) => wordsOf(after));
  return added.some(word => kept.every(words => !words.has(word)));
}

/** Returns one finding per key, about the first lost update. */
export const lostUpdates = (record: ProgramRecord): readonly Finding[] =>
  [...stepsIn(record.operations).values()].flatMap(steps => {
    const lost = isCounted(steps)
      ? lossesIn(steps, record)
      : isCollected(steps)
        ? lossesIn(steps, record).filter(loss => isGone(loss, steps, record))
        : [];
    const [first] = lost;
    if (first === undefined) return [];
    const { read, write, other } = first;
    const more = lost.length === 1 ? '' : `. This happened ${lost.length} times`;
    const text =
      `${commandText(write)} ${record.momentOf(write.call)} was based on the reply to ${commandText(read)}, ` +
      `but another client had sent ${commandText(other)} in between: its change is lost${more}`;
    const remedy = isCounted(steps)
      ? 'Count with INCRBY or a script, or write in a transaction that watches the key'
      : 'Use a list, set or hash instead of a text, or write in a transaction that watches the key';
    return [record.finding({ kind: 'lost-update', level: 'wrong', text, remedy }, [read, other, write])];
  });

const WORD = /[^\s,;:{}[\]"']+/g;
const NUMBER = /-?\d+/g;
const DAY_MS = 86_400_000;

/**
 * Compares values that a program reads, changes slightly and writes back as a whole: numbers, and texts such as JSON
 * that contain numbers or words.
 */
const wordsOf = (text: string): ReadonlySet<string> => new Set(text.match(WORD) ?? []);

/**
 * Returns how much each number in a text has increased. Null if anything else has changed too, or if a changed number
 * is a timestamp.
 */
function growthOf(before: string, after: string, atMs: number): readonly number[] | null {
  if (formOf(before) !== formOf(after)) return null;
  const was = numbersIn(before);
  const is = numbersIn(after);
  const isTimed = is.some(
    (number, place) =>
      number !== was[place] && [1, 1000].some(unit => Math.abs(number * unit - atMs) < DAY_MS),
  );
  return isTimed ? null : is.map((number, place) => number - (was[place] ?? 0));
}

const formOf = (text: string): string => text.replace(NUMBER, '#');
const numbersIn = (text: string): readonly number[] => (text.match(NUMBER) ?? []).map(Number);
