/**
 * Finds lost updates: a program reads a value, changes it and writes it back, and thereby overwrites a concurrent write
 * of another client.
 *
 * A program can also read and rewrite a cache entry, a session or a timestamp, and loses nothing. So a value only
 * counts if the program always adds the same amount to its numbers, if it always keeps all words and adds some, or if
 * a repeat of the same request shows that each one changes the value further.
 *
 * @module
 */

import { actorOf } from '../../../../../src/contract/calls/recorded-call.ts';
import {
  isEmptyReply,
  isSameReply,
  leavesOf,
  type RecordedReply,
  recordedReply,
} from '../../../../../src/contract/calls/recorded-reply.ts';
import { isCommandWith } from '../../../../../src/store/kv/command-facts.ts';
import { groupBy } from '../../../search/grouping.ts';
import { itemsReadBy, replacedTexts, type TextPlace } from '../../../search/probed-texts.ts';
import type { Ruling } from '../../rules.ts';
import { commandText } from '../describe.ts';
import { isExecuted, type ProgramOperation } from '../operation.ts';
import type { ProgramRecord } from '../record.ts';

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
/** A program may read several fields, one by one, before it writes them. */
const MAX_READS = 16;

/** Returns the texts that the operation writes without a condition. */
function textsWritten(operation: ProgramOperation) {
  const own = isExecuted(operation) && operation.call.reply?.type !== 'nil' ? operation.commands : [];
  return own.flatMap(({ command, args, database }) =>
    replacedTexts([command.name, ...args]).map(text => ({ ...text, id: `${database}:${text.key}` })),
  );
}

/** Returns the part of the reply that has this text. Undefined if the operation does not read it. */
function replyFor({ call }: ProgramOperation, place: TextPlace): RecordedReply | undefined {
  const [item, items] = [itemsReadBy(call.args)(place), leavesOf(call.reply)];
  if (item !== 'after-field') return item === undefined ? undefined : items[item];
  const at = items.findIndex(
    (each, index) => index % 2 === 0 && isSameReply(each, recordedReply(place.field)),
  );
  return at !== -1 ? items[at + 1] : isEmptyReply(call.reply) ? { type: 'nil' } : undefined;
}

/** A text that the record has cut is completed from the text that was last written to its place. */
function textRead(reply: RecordedReply, last: string | undefined): Step['before'] {
  if (reply.type !== 'string' && reply.type !== 'double') return reply.type === 'nil' ? null : undefined;
  if (reply.isCut !== true) return reply.value;
  return last !== undefined && isSameReply(reply, recordedReply(last)) ? last : undefined;
}

function stepsIn(operations: readonly ProgramOperation[]): readonly Step[] {
  /** The reads of each client since its last write to each key, the latest first, with the last text of the key at that time. */
  const reads = new Map<string, readonly (readonly [ProgramOperation, string | undefined])[]>();
  const lastTexts = new Map<string, string | undefined>();
  return operations.flatMap(write => {
    const [texts, actor] = [textsWritten(write), actorOf(write.call)];
    const steps = texts.flatMap(({ id, text: after, ...place }) => {
      for (const [read, last] of reads.get(`${actor} ${id}`) ?? []) {
        const reply = replyFor(read, place);
        if (reply)
          return { place: `${id} ${place.field}`, read, write, before: textRead(reply, last), after };
      }
      return [];
    });
    const isChange =
      write.isWrite && !isCommandWith(write.call.args[0] ?? '', 'reads-string', 'reads-values');
    for (const each of write.keys) {
      const earlier = isChange ? [] : (reads.get(`${actor} ${each}`) ?? []).slice(0, MAX_READS);
      reads.set(`${actor} ${each}`, [[write, lastTexts.get(each)], ...earlier]);
      if (isChange) lastTexts.delete(each);
    }
    for (const { id, text } of texts.toReversed()) lastTexts.set(id, text);
    return steps;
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

const TIME = /\d{10,}(\.\d+)?|\d\d:\d\d:\d\d(\.\d+)?/g;

/**
 * True if three steps in a row come from three requests: two have read the same value and written the same, and the third has made something
 * else of that. Two requests in a row would then have left another value than the two that raced.
 */
function isRepeated(steps: readonly Step[]): boolean {
  const plain = (text: Step['before']) => (typeof text === 'string' ? text.replace(TIME, '#') : text);
  const isOnly = ({ write }: Step): boolean =>
    steps.filter(other => actorOf(other.write.call) === actorOf(write.call)).length === 1;
  return steps.some((second, at) => {
    const [first, third] = [steps[at + 1], steps[at + 2]];
    if (first === undefined || third === undefined || !isOnly(second) || !isOnly(third)) return false;
    const isAlike =
      first.before !== undefined &&
      first.before === second.before &&
      plain(first.after) === plain(second.after);
    return isAlike && third.before === first.after && plain(third.after) !== plain(first.after);
  });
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

/**
 * Returns one finding for each key or field, about its first lost update.
 *
 * @param hasRepeats whether the further requests are repeats of one. Repeats that all find no key may only set a flag
 */
export const lostUpdates = (record: ProgramRecord, hasRepeats = false): readonly Ruling[] =>
  [...groupBy(stepsIn(record.operations), ({ place }) => place).values()].flatMap(steps => {
    const counts = hasRepeats
      ? isRepeated(steps) || (isCounted(steps) && steps.some(({ before }) => typeof before === 'string'))
      : isCounted(steps);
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
    const harm = `the write${write.call.source === undefined ? '' : ` at ${write.call.source}`} overwrote what another client had written since this read`;
    return [record.ruling('data-harmed', { kind: 'lost-update', text, harm, remedy }, [read, other, write])];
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
