/**
 * Follows the texts in replies to the places where a program uses them: the lines that it prints, and the commands that it
 * writes. These places show whether a call has received the reply of another call.
 *
 * Numbers are not followed. A program calculates with them, so the same number can appear in a place by chance.
 *
 * @module
 */

import { textOfStart } from '../../../src/base/stored-text.ts';
import { isSameReply, leavesOf, type RecordedReply } from '../../../src/contract/calls/recorded-reply.ts';
import { retryProfileOf } from './findings/client-library.ts';
import { commandText } from './findings/describe.ts';
import type { ProgramOperation } from './findings/operation.ts';
import { ProgramRecord } from './findings/record.ts';
import { quoted } from './outcome.ts';
import type { ObservedRun } from './run.ts';

/** A call whose reply contains text. */
export interface Reading {
  readonly operation: ProgramOperation;
  /** Position among the operations of the run. */
  readonly at: number;
  /** The texts of the reply. Replies of the same shape have corresponding texts at the same positions. */
  readonly texts: readonly string[];
}

/** A line that the program printed, or a write that it sent. */
export interface Use {
  readonly text: string;
  /** Position of the write among the operations. A line may have been printed after any of them. */
  readonly at: number;
  /** The write; null for a line. */
  readonly operation: ProgramOperation | null;
}

/** A place that contains the reply of `source`, and in the runs without faults that of the later call `victim`. */
export interface Crossing {
  readonly source: Reading;
  readonly victim: Reading;
  readonly use: Use;
  readonly usual: Use;
}

/** Limits of the search. A crossing beyond them is not found. */
const MAX_READINGS = 2_000;
const MAX_USES = 5_000;
const MAX_MISSING = 200;
const LONGEST_USE = 2_000;
/** Largest number of calls by which the replies of a connection can lag behind. */
const LONGEST_LAG = 64;

const QUOTED = /"(?:[^"\\]|\\.)*"/g;
const WORD_CHARACTER = /[\p{L}\p{N}]/u;
const isDistinct = (text: string): boolean => text.length >= 3 && /\p{L}/u.test(text);

export class UsedReplies {
  readonly record: ProgramRecord;
  /** Calls of libraries that are known to match replies to calls are left out. */
  readonly readings: readonly Reading[];
  readonly uses: readonly Use[];
  readonly #texts: ReadonlySet<string>;

  constructor({ events, beganAtMs, faults, end }: ObservedRun) {
    this.record = new ProgramRecord(events, { beganAtMs, faults });
    const { operations } = this.record;
    this.readings = operations
      .filter(({ call }) => stringsIn(call.reply).length > 0)
      .filter(({ call }) => retryProfileOf(this.record.libraryOf(call)).matchesReplies !== true)
      .slice(0, MAX_READINGS)
      .map(operation => ({
        operation,
        at: this.record.placeOf(operation),
        texts: textsIn(operation.call.reply),
      }));
    this.uses = usesIn(operations, end.output);
    this.#texts = new Set(this.uses.map(({ text }) => text));
  }

  has(text: string): boolean {
    return this.#texts.has(text);
  }

  /** Whether the program has used one of the texts after the call. */
  isUsed({ at }: Reading, texts: readonly string[]): boolean {
    const distinct = texts.filter(isDistinct);
    return this.uses.some(use => use.at > at && distinct.some(text => contains(use.text, text)));
  }

  /** Returns the later calls on the same connection. */
  after({ operation, at }: Reading): readonly Reading[] {
    const { connection } = operation.call;
    return this.readings.filter(other => other.at > at && other.operation.call.connection === connection);
  }
}

function usesIn(operations: readonly ProgramOperation[], output: string): readonly Use[] {
  const lines = output.split(/\r?\n/).map(text => ({ text, at: Number.POSITIVE_INFINITY, operation: null }));
  const writes = operations.flatMap((operation, at) => {
    if (!operation.isWrite) return [];
    const words = operation.commands.flatMap(({ command, args }) => [command.name, ...args]);
    return [{ text: decoded(words.join(' ').slice(0, LONGEST_USE)), at, operation }];
  });
  return [...lines.slice(0, MAX_USES), ...writes.slice(0, MAX_USES)];
}

const decoded = (bytes: string): string => textOfStart(bytes) ?? bytes;

/** Returns the texts of a recorded reply, followed by the texts inside those that are JSON. */
function textsIn(reply: RecordedReply | null): readonly string[] {
  const texts = stringsIn(reply).map(decoded);
  return [...texts, ...texts.filter(text => /^[[{]/.test(text)).flatMap(quotedIn)];
}

/** Returns the strings of a reply that were recorded whole. */
const stringsIn = (reply: RecordedReply | null): readonly string[] =>
  leavesOf(reply).flatMap(leaf => (leaf.type === 'string' && leaf.isCut !== true ? [leaf.value] : []));

const quotedIn = (text: string): readonly string[] =>
  (text.match(QUOTED) ?? []).map(literal => {
    try {
      return String(JSON.parse(literal));
    } catch {
      return literal.slice(1, -1);
    }
  });

/** Whether the part occurs at this position, and not only as a piece of a longer word. */
const standsAt = (text: string, part: string, at: number): boolean =>
  !WORD_CHARACTER.test(text.charAt(at - 1)) && !WORD_CHARACTER.test(text.charAt(at + part.length));

function contains(text: string, part: string): boolean {
  if (part === '') return false;
  for (let at = text.indexOf(part); at !== -1; at = text.indexOf(part, at + 1)) {
    if (standsAt(text, part, at)) return true;
  }
  return false;
}

/** Returns the texts of a reply that the other reply does not contain. */
export const ownTexts = ({ texts }: Reading, other: Reading): readonly string[] =>
  texts.filter(text => isDistinct(text) && !other.texts.includes(text));

/**
 * Returns what a place can look like if the victim gets the reply of the source. Each text is replaced at one position, and
 * all texts at all positions, because a place can also contain a text of the reply for another reason: `page of ann: ann`.
 */
function exchanged(usual: string, victim: Reading, source: Reading): readonly string[] {
  const pairs = ownTexts(victim, source).flatMap(own => {
    const other = source.texts[victim.texts.indexOf(own)];
    return other !== undefined && isDistinct(other) && contains(usual, own) ? [{ own, other }] : [];
  });
  const single: string[] = [];
  let all = usual;
  for (const { own, other } of pairs) {
    for (let at = usual.indexOf(own); at !== -1; at = usual.indexOf(own, at + 1)) {
      if (standsAt(usual, own, at)) single.push(usual.slice(0, at) + other + usual.slice(at + own.length));
    }
    all = all.split(own).join(other);
  }
  return pairs.length === 0 ? [] : [...single, all];
}

/**
 * Returns the first place that contains the reply of an earlier call on the same connection, where all runs without faults
 * contain the reply of a later call. Returns null if there is none, or if a correct program can explain it.
 */
export function crossingIn(run: UsedReplies, baseline: readonly UsedReplies[]): Crossing | null {
  const crossings = crossingsIn(run, baseline);
  const [first] = crossings;
  if (first === undefined) return null;
  const { source, victim, use } = first;
  if (use.at < victim.at || !victim.operation.isAnswered) return null;
  // The program may have asked again, and used the new reply in a later place.
  const isAskedAgain = run.readings.some(
    other => other.at > victim.at && isSameReply(other.operation.call.reply, source.operation.call.reply),
  );
  // A client that lags behind never reads its last reply. A program that only uses its replies later uses all of them.
  const { connection } = victim.operation.call;
  const last = crossings.findLast(each => each.victim.operation.call.connection === connection) ?? first;
  const isAllUsed = usesOwnReply(run, last);
  // A place that always shows the latest or the slowest reply is not the place of one call.
  const hasOwnPlace = baseline.every(other => {
    const same = other.readings.find(({ operation }) =>
      isSameReply(operation.call.reply, source.operation.call.reply),
    );
    return same !== undefined && other.isUsed(same, ownTexts(source, victim));
  });
  return isAskedAgain || isAllUsed || !hasOwnPlace ? null : first;
}

/** Only the texts that the place has lost count. The program may know the others without the reply. */
function usesOwnReply(run: UsedReplies, { victim, source, use, usual }: Crossing): boolean {
  const lost = ownTexts(victim, source).filter(
    text => contains(usual.text, text) && !contains(use.text, text),
  );
  const others = run.uses.filter(other => other !== use && other.at > victim.at);
  return others.some(({ text }) => lost.some(part => contains(text, part)));
}

/**
 * Adds the calls without a reply to the readings, with the texts that they get without faults. A client that lags behind can
 * close its connection before the last reply is ready.
 */
function withUnanswered(
  { readings, record }: UsedReplies,
  baseline: readonly UsedReplies[],
): readonly Reading[] {
  const usual = new Map(baseline[0]?.readings.map(({ operation, texts }) => [operation.identity, texts]));
  const unanswered = record.operations.flatMap((operation, at) => {
    const texts = operation.isAnswered ? undefined : usual.get(operation.identity);
    return texts === undefined ? [] : [{ operation, at, texts }];
  });
  return [...readings, ...unanswered.slice(0, MAX_READINGS)].sort((a, b) => a.at - b.at);
}

function crossingsIn(run: UsedReplies, baseline: readonly UsedReplies[]): readonly Crossing[] {
  if (run.readings.length === 0) return [];
  const missing = (baseline[0]?.uses ?? [])
    .filter(({ text }) => !run.has(text) && baseline.every(other => other.has(text)))
    .slice(0, MAX_MISSING);
  const novel = new Map(
    run.uses.filter(({ text }) => !baseline.some(other => other.has(text))).map(use => [use.text, use]),
  );
  if (missing.length === 0 || novel.size === 0) return [];
  const earlier = new Map<number, Reading[]>();
  return withUnanswered(run, baseline).flatMap(victim => {
    const { connection } = victim.operation.call;
    const sources = earlier.get(connection) ?? [];
    earlier.set(connection, [...sources.slice(1 - LONGEST_LAG), victim]);
    const places = missing.filter(({ text }) => victim.texts.some(part => contains(text, part)));
    for (const usual of places) {
      for (const source of sources) {
        // A client that lags behind already has a reply when it sends a call, so its write can overtake the call.
        const uses = exchanged(usual.text, victim, source).flatMap(text => novel.get(text) ?? []);
        const use = uses.find(({ at }) => at > source.at);
        if (use !== undefined) return [{ source, victim, use, usual }];
      }
    }
    return [];
  });
}

const useText = ({ text, operation }: Use): string =>
  operation === null ? quoted(text) : commandText(operation);

/** Describes the harm as a sentence without a full stop. */
export const harmText = ({ use, usual }: Crossing): string =>
  `the program ${use.operation === null ? 'printed' : 'sent'} ${useText(use)} instead of ${useText(usual)}`;
