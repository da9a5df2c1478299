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
import {
  isSameReply,
  leavesOf,
  type RecordedReply,
  recordedReply,
} from '../../../../check/calls/recorded-reply.js';
import { groupBy } from '../../../search/grouping.js';
import { commandText } from '../describe.js';
import { isExecuted, isSingle, type ProgramOperation, storedBy } from '../operation.js';
import type { ProgramRecord } from '../record.js';

/** A read, and the write that the same client based on it. */
interface Step {
  /** The key, and for a hash the field. */
  readonly place: string;
  readonly read: ProgramOperation;
  readonly write: ProgramOperation;
  /** Value at the time of the read. Null: the key did not exist. Undefined: the value is unknown. */
  readonly before: string | null | undefined;
  readonly after: string;
}

const MIN_STEPS = 3;

/** Returns the texts that the operation writes without a condition, by their field or member. The field of a string is null. */
function textsWritten(operation: ProgramOperation): readonly (readonly [string | null, string])[] {
  const [name = '', , ...words] = isExecuted(operation) ? operation.call.args : [];
  if (/^zadd$/i.test(name) && words.length === 2) return [[words[1] ?? '', String(Number(words[0]))]];
  if (/^hm?set$/i.test(name))
    return words.flatMap((field, at) => (at % 2 === 0 ? [[field, words[at + 1] ?? ''] as const] : []));
  const stored = name !== '' && isSingle(operation, 'replaces-string') ? storedBy(operation) : null;
  return stored?.value == null || stored.condition !== undefined ? [] : [[null, stored.value]];
}

/** Returns the part of the reply that has this field. Undefined if the operation does not read it. */
function replyFor(read: ProgramOperation, field: string | null): RecordedReply | undefined {
  const [[name = '', , ...fields], items] = [read.call.args, leavesOf(read.call.reply)];
  if (field === null) return isSingle(read, 'reads-string') ? items[0] : undefined;
  if (/^(hm?get|zscore)$/i.test(name)) return items[fields.indexOf(field)];
  const at = items.findIndex((item, place) => place % 2 === 0 && isSameReply(item, recordedReply(field)));
  return /^hgetall$/i.test(name) && at !== -1 ? items[at + 1] : undefined;
}

/** A text that the record has cut is completed from the text that was last written to its place. */
function textRead(reply: RecordedReply, last: string | undefined): Step['before'] {
  if (reply.type !== 'string' && reply.type !== 'double') return reply.type === 'nil' ? null : undefined;
  if (reply.isCut !== true) return reply.value;
  return last !== undefined && isSameReply(reply, recordedReply(last)) ? last : undefined;
}

function stepsIn(operations: readonly ProgramOperation[]): readonly Step[] {
  /** The last operation of each client on each key, and the last text of the key at that time. */
  const previous = new Map<string, readonly [ProgramOperation, string | undefined]>();
  const lastTexts = new Map<string, string | undefined>();
  return operations.flatMap(write => {
    const [[key = ''], texts] = [write.keys, textsWritten(write)];
    const [read, last] = previous.get(`${actorOf(write.call)} ${key}`) ?? [];
    for (const each of write.keys)
      previous.set(`${actorOf(write.call)} ${each}`, [write, lastTexts.get(each)]);
    if (write.isWrite) lastTexts.set(key, texts[0]?.[1]);
    return texts.flatMap(([field, after]) => {
      const reply = read && replyFor(read, field);
      return reply ? { place: `${key} ${field}`, read, write, before: textRead(reply, last), after } : [];
    });
  });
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

/** Whether the other client has written between the read and the write of this step. */
const isBetween = ({ write }: Step, step: Step, record: ProgramRecord): boolean =>
  actorOf(write.call) !== actorOf(step.write.call) &&
  write.call.atMs >= (step.read.call.toldAtMs ?? Number.POSITIVE_INFINITY) &&
  isBefore(write, step.write, record);

/** True if no later write contains what the other client had added. */
function isGone(
  other: Step,
  { before, write }: Step,
  steps: readonly Step[],
  record: ProgramRecord,
): boolean {
  const later = steps.filter(step => step.write === write || isBefore(write, step.write, record));
  const kept = [before ?? '', ...later.map(({ after }) => after)].map(wordsOf);
  return [...wordsOf(other.after)].some(word => kept.every(words => !words.has(word)));
}

/** Returns one finding for each key or field, about its first lost update. */
export const lostUpdates = (record: ProgramRecord): readonly Finding[] =>
  [...groupBy(stepsIn(record.operations), ({ place }) => place).values()].flatMap(steps => {
    const counts = isCounted(steps);
    const lost = (counts || isCollected(steps) ? steps : []).flatMap(step => {
      const other = steps.find(each => isBetween(each, step, record));
      return other && (counts || isGone(other, step, steps, record)) ? { ...step, other: other.write } : [];
    });
    if (lost[0] === undefined) return [];
    const { read, write, other } = lost[0];
    const more = lost.length === 1 ? '' : `. This happened ${lost.length} times`;
    const text =
      `${commandText(write)} ${record.momentOf(write.call)} was based on the reply to ${commandText(read)}, ` +
      `but another client had sent ${commandText(other)} in between: its change is lost${more}`;
    const remedy = counts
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
