/**
 * Checks rules that streams and consumer groups must always satisfy, and finds the calls that break such a rule.
 *
 * The search finds these violations as well, and many more. This check directly names the few replies that contradict each other.
 *
 * @module
 */
import type { Operation } from '../../history/history.ts';
import { compareIds, entriesGiven, NOWHERE, partsOf, repliedEntries, StreamEntries } from './entries.ts';

export interface BrokenInvariant {
  readonly operations: readonly Operation[];
  readonly rule: string;
}

const isAnswered = ({ ok, output }: Operation): boolean => ok === true && output !== undefined;

const isBefore = (earlier: Operation, later: Operation): boolean =>
  earlier.returnNs !== null && earlier.returnNs < later.callNs;

const isNewRead = ({ op, value }: Operation): boolean =>
  op === 'xreadgroup' && Array.isArray(value) && value[2] === '>';

/** Returns the name of the group that an operation uses. */
const groupOf = ({ value }: Operation): string => String(Array.isArray(value) ? value[0] : value);

const GROUP_OPERATIONS: ReadonlySet<string> = new Set(['xreadgroup', 'xpending', 'xclaim', 'xautoclaim']);

/** @throws ModelError if entries of the history cannot be told apart */
export function brokenInvariantIn(history: readonly Operation[]): BrokenInvariant | null {
  const calls = history.filter(({ ok }) => ok !== false);
  const additions = calls.filter(({ op }) => op === 'xadd');
  if (additions.length === 0) return null;
  const answered = calls.filter(isAnswered).sort((a, b) => a.callNs - b.callNs);
  return (
    neverAdded(additions, answered, new StreamEntries(history)) ??
    givenTwice(answered) ??
    deliveredAfterAck(answered) ??
    lost(calls, answered)
  );
}

function neverAdded(
  additions: readonly Operation[],
  answered: readonly Operation[],
  entries: StreamEntries,
): BrokenInvariant | null {
  for (const operation of answered) {
    const strange = repliedEntries(operation).find(entry => entries.find(operation, entry) === NOWHERE);
    if (strange === undefined) continue;
    const [, text] = partsOf(operation, strange);
    const addition = additions.find(({ value }) => String(value) === text);
    return {
      operations: addition === undefined ? [operation] : [addition, operation],
      rule: `A read returned an entry that no client has added: ${strange}.`,
    };
  }
  return null;
}

interface Addition {
  readonly operation: Operation;
  readonly id: string;
  /** The entry in the form `ID=TEXT`. */
  readonly entry: string;
}

function givenTwice(answered: readonly Operation[]): BrokenInvariant | null {
  const given = new Map<string, Operation>();
  for (const operation of answered.filter(isNewRead)) {
    for (const entry of repliedEntries(operation)) {
      const place = JSON.stringify([groupOf(operation), entry]);
      const first = given.get(place);
      if (first !== undefined) {
        const rule = `A group delivers each entry only once by ">": ${entry} was delivered twice.`;
        return { operations: first === operation ? [first] : [first, operation], rule };
      }
      given.set(place, operation);
    }
  }
  return null;
}

function deliveredAfterAck(answered: readonly Operation[]): BrokenInvariant | null {
  const acknowledged = new Map<string, Operation>();
  for (const operation of answered) {
    const entries = operation.op === 'xack' ? entriesGiven(operation) : [];
    // If only some of the entries were acknowledged, it is unknown which ones.
    if (operation.output !== new Set(entries).size) continue;
    for (const entry of entries) {
      const place = JSON.stringify([groupOf(operation), entry]);
      const first = acknowledged.get(place);
      if (first !== undefined) {
        const rule = `An acknowledged entry is no longer pending: ${entry} was acknowledged twice.`;
        return { operations: [first, operation], rule };
      }
      acknowledged.set(place, operation);
    }
  }
  for (const operation of answered.filter(({ op }) => GROUP_OPERATIONS.has(op))) {
    for (const entry of repliedEntries(operation)) {
      const ack = acknowledged.get(JSON.stringify([groupOf(operation), entry]));
      if (ack === undefined || !isBefore(ack, operation)) continue;
      const rule = `An acknowledged entry is not pending and not delivered again: ${entry} was acknowledged.`;
      return { operations: [ack, operation], rule };
    }
  }
  return null;
}

/** Finds an entry that was added and not deleted, but is missing in a reply that contains an earlier entry and later ones. */
function lost(calls: readonly Operation[], answered: readonly Operation[]): BrokenInvariant | null {
  const deleted = new Set(calls.filter(({ op }) => op === 'xdel').flatMap(entriesGiven));
  const additions = answered.flatMap(operation =>
    operation.op === 'xadd' && typeof operation.output === 'string'
      ? [{ operation, id: operation.output, entry: `${operation.output}=${operation.value}` }]
      : [],
  );
  const kept = additions.filter(({ entry }) => !deleted.has(entry)).sort((a, b) => compareIds(a.id, b.id));
  for (const operation of answered.filter(({ op }) => op === 'xrange')) {
    const replied = new Set(repliedEntries(operation));
    const [first] = replied;
    if (first === undefined) continue;
    const [firstId] = partsOf(operation, first);
    // Entries older than the first one may have been trimmed.
    const missing = kept.find(
      one => compareIds(one.id, firstId) > 0 && !replied.has(one.entry) && isBefore(one.operation, operation),
    );
    if (missing === undefined) continue;
    const rule = `An entry stays in the stream until it is deleted: ${missing.entry} is missing between others.`;
    return { operations: [missing.operation, operation], rule };
  }
  return passedOver(calls, answered, kept);
}

/** Finds an entry that a group never delivered, although the group delivered younger entries or reported that there were no more. */
function passedOver(
  calls: readonly Operation[],
  answered: readonly Operation[],
  kept: readonly Addition[],
): BrokenInvariant | null {
  // If the stream was trimmed, a group may skip entries correctly.
  if (calls.some(({ op }) => op === 'xtrim')) return null;
  const reads = answered.filter(isNewRead);
  for (const group of new Set(reads.map(groupOf))) {
    const isOfGroup = (operation: Operation): boolean => isNewRead(operation) && groupOf(operation) === group;
    // A call without a reply may have received the entries.
    if (calls.some(operation => isOfGroup(operation) && !isAnswered(operation))) continue;
    const given = new Set(reads.filter(isOfGroup).flatMap(repliedEntries));
    const waiting = kept.filter(({ entry }) => !given.has(entry));
    for (const operation of reads.filter(isOfGroup)) {
      const missing = waiting.find(one => isPassed(one, operation));
      if (missing === undefined) continue;
      const rule = `A group delivers all entries in the order of their ids: ${missing.entry} was not delivered.`;
      return { operations: [missing.operation, operation], rule };
    }
  }
  return null;
}

function isPassed({ id, operation: addition }: Addition, read: Operation): boolean {
  const replied = repliedEntries(read);
  const count = Array.isArray(read.value) ? Number(read.value[3] ?? Number.POSITIVE_INFINITY) : 0;
  if (replied.length < count && isBefore(addition, read)) return true;
  const last = replied.at(-1);
  return last !== undefined && compareIds(id, partsOf(read, last)[0]) < 0;
}
