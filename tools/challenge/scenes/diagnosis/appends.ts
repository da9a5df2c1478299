/**
 * Finds out which fields of a program's AppendEntries are the entries, the previous index, its term and the commit index.
 *
 * A field counts only if it behaves as the paper says. Its name decides between several that do. What remains unclear is null.
 *
 * For example, a leader of term 7 sends these messages to one follower. V0 to V3 are values that clients have written.
 *
 *     {"term": 7, "n": 10, "a": 0, "b": 0, "c": 0, "e": [[7, V0]]}
 *     {"term": 7, "n": 11, "a": 1, "b": 0, "c": 7, "e": [[7, V1], [7, V2]]}
 *     {"term": 7, "n": 12, "a": 3, "b": 1, "c": 7, "e": []}
 *     {"term": 7, "n": 13, "a": 3, "b": 3, "c": 7, "e": []}
 *     {"term": 7, "n": 14, "a": 3, "b": 3, "c": 7, "e": [[7, V3]]}
 *
 * - `e` holds the entries, because it contains written values.
 * - `a` is the previous index: counted from `a`, each value has a place of its own. Counted from `b`, V0 and V1 would share a place, and
 *   counted from `c`, V1 and V3. `n` never repeats, so it only counts messages.
 * - `c` is the previous term: it equals the term of the entry at index `a`.
 * - `b` is the commit index: it takes several values, and never exceeds the last index that was sent.
 *
 * @module
 */
import type { Json } from '../../protocol/message.ts';
import { type FlatFields, flatFieldsOf, isFields, isTermField, termOf } from '../../traffic/fields.ts';
import { bodyOf, type PeerMessage, valuesOf } from '../../traffic/traffic.ts';
import { FIRST_SMALL_VALUE, valuesIn } from '../../traffic/values.ts';

export interface Entry {
  readonly term: number | null;
  /** The values of clients in it. */
  readonly values: ReadonlySet<number>;
}

export interface Append {
  readonly entries: readonly Entry[];
  readonly prevIndex: number | null;
  readonly prevTerm: number | null;
  readonly commit: number | null;
}

/** Returns the index of the last entry, or of the previous one if there are none. */
export const endOf = ({ prevIndex, entries }: Append): number | null =>
  prevIndex === null ? null : prevIndex + entries.length;

interface Sample {
  readonly message: PeerMessage;
  readonly fields: FlatFields;
  readonly entries: readonly Entry[];
  readonly isRepetition: boolean;
}

const ID_FIELD = /^(?:msgid|inreplyto|from|to|src|dest|leader|kind)$|(?<!log|entry|commit)id$|type$/;
const COMMIT_FIELD = /commit/;
/** A buggy program breaks even the invariants of its fields now and then. */
const USUAL_SHARE = 0.9;

/** Returns nothing if the entries cannot be found. */
export function readAppends(
  messages: readonly PeerMessage[],
  termField: string | null = null,
): ReadonlyMap<PeerMessage, Append> {
  const first = messages.find(message => valuesOf(message).size > 0);
  const valuesOfItem = (item: Json) => valuesIn(JSON.stringify(item), first?.hasSmallValues);
  const isLog = (value: Json): boolean => itemsOf(value).some(item => valuesOfItem(item).size > 0);
  const [list] = [...flatFieldsOf(first ? bodyOf(first) : null)].find(([, value]) => isLog(value)) ?? [];
  if (list === undefined) return new Map();
  const known = new Map<string, Entry>();
  const entryOf = (item: Json): Entry => {
    const text = JSON.stringify(item);
    const entry = known.getOrInsertComputed(text, () => ({
      term: termOfEntry(item, termField),
      values: valuesOfItem(item),
    }));
    return entry;
  };
  // A leader may send the same long message thousands of times.
  const byLine = new Map<string, Sample>();
  const samples = messages.map((message): Sample => {
    const same = byLine.get(message.line);
    if (same !== undefined) return { ...same, message, isRepetition: true };
    const fields = flatFieldsOf(bodyOf(message));
    const entries = itemsOf(fields.get(list)).map(entryOf);
    const sample = { message, fields, entries, isRepetition: false };
    byLine.set(message.line, sample);
    return sample;
  });
  const kinds = new Set(
    samples.filter(({ entries }) => entries.length > 0).map(({ message }) => message.kind),
  );
  const full = samples.filter(({ message }) => kinds.has(message.kind));
  const numbers = [...new Set(full.flatMap(({ fields }) => [...fields.keys()]))].filter(
    name =>
      !ID_FIELD.test(name) &&
      !isTermField(name) &&
      name !== termField &&
      full.every(one => !Number.isNaN(numberOf(one, name))),
  );
  const prevIndex = prevIndexField(full, numbers);
  const others = numbers.filter(name => name !== prevIndex);
  const prevTerm = prevIndex === null ? null : prevTermField(full, others, prevIndex);
  const commit =
    prevIndex === null
      ? null
      : commitField(
          full,
          others.filter(name => name !== prevTerm),
          prevIndex,
        );
  const read = (sample: Sample, name: string | null): number | null =>
    name === null || !kinds.has(sample.message.kind) ? null : numberOf(sample, name);
  return new Map(
    samples.map(one => [
      one.message,
      {
        entries: one.entries,
        prevIndex: read(one, prevIndex),
        prevTerm: read(one, prevTerm),
        commit: read(one, commit),
      },
    ]),
  );
}

/** A missing field counts as 0, because Go and Protocol Buffers leave it out. */
function numberOf({ fields }: Sample, name: string): number {
  const value = fields.get(name) ?? 0;
  return typeof value === 'number' ? value : Number.NaN;
}

const isList = (value: Json | undefined): value is readonly Json[] => Array.isArray(value);

/** Some programs send one entry at a time, without a list. Others send a list of commands beside a list of terms. */
function itemsOf(value: Json | undefined): readonly Json[] {
  if (isList(value)) return value;
  if (!isFields(value)) return [];
  const columns = Object.values(value);
  const [first, second] = columns;
  if (!isList(first) || second === undefined || !columns.every(isList)) return [value];
  if (columns.some(({ length }) => length !== first.length)) return [value];
  return first.map((_, at) => columns.map(column => column[at] ?? null));
}

function termOfEntry(item: Json, termField: string | null): number | null {
  if (!Array.isArray(item)) {
    const fields = flatFieldsOf(item);
    const term = termField === null ? null : fields.get(termField);
    if (typeof term === 'number') return term;
    const [only, other] = [...fields].filter(
      ([name, value]) => /term/i.test(name) && typeof value === 'number',
    );
    return termOf(fields) ?? (only !== undefined && other === undefined ? Number(only[1]) : null);
  }
  const [only, other] = item.filter(part => typeof part === 'number' && part < FIRST_SMALL_VALUE) as number[];
  return other === undefined ? (only ?? null) : null;
}

function chosen(names: readonly string[], usual: RegExp): string | null {
  const [only = null, other] = names.length > 1 ? names.filter(name => usual.test(name)) : names;
  return other === undefined ? only : null;
}

/** With the previous index, each value has one place in the log of a leader, and each place one value. */
function prevIndexField(samples: readonly Sample[], names: readonly string[]): string | null {
  const scored = names
    .filter(name => !COMMIT_FIELD.test(name) && !/term/.test(name))
    .map(name => ({ name, share: consistentShare(samples, name) }));
  const best = Math.max(USUAL_SHARE, ...scored.map(({ share }) => share));
  return chosen(
    scored.filter(({ share }) => share === best).map(({ name }) => name),
    /prev|prefix/,
  );
}

function consistentShare(samples: readonly Sample[], name: string): number {
  const [places, values] = [new Map<string, number>(), new Map<string, number>()];
  let [all, consistent] = [0, 0];
  for (const sample of samples.filter(({ isRepetition }) => !isRepetition))
    for (const [at, entry] of sample.entries.entries()) {
      const [value] = entry.values;
      if (value === undefined) continue;
      const { term } = sample.message;
      const place = numberOf(sample, name) + at;
      if (!places.has(`${term} ${value}`)) places.set(`${term} ${value}`, place);
      if (!values.has(`${term} ${place}`)) values.set(`${term} ${place}`, value);
      all++;
      if (places.get(`${term} ${value}`) === place && values.get(`${term} ${place}`) === value) consistent++;
    }
  // A counter of messages changes with each heartbeat.
  const isCounter = !/prev/.test(name) && !isRepeated(samples, name);
  return places.size < 2 || isCounter ? 0 : consistent / all;
}

/** Returns whether a follower ever got the same number twice in a row. */
function isRepeated(samples: readonly Sample[], name: string): boolean {
  const last = new Map<string, number>();
  return samples.some(sample => {
    const link = `${sample.message.from} ${sample.message.to}`;
    const isSame = last.get(link) === numberOf(sample, name);
    last.set(link, numberOf(sample, name));
    return isSame;
  });
}

/** The previous term is that of the entry which the same leader has sent at the previous index. */
function prevTermField(
  samples: readonly Sample[],
  names: readonly string[],
  prevIndex: string,
): string | null {
  const terms = new Map<string, number | null>();
  for (const sample of samples.filter(({ isRepetition }) => !isRepetition))
    for (const [at, { term }] of sample.entries.entries())
      terms.set(`${sample.message.term} ${numberOf(sample, prevIndex) + 1 + at}`, term);
  const termBefore = (sample: Sample): number | null =>
    terms.get(`${sample.message.term} ${numberOf(sample, prevIndex)}`) ?? null;
  const known = samples.filter(sample => termBefore(sample) !== null);
  const fits = (name: string): boolean =>
    known.length === 0
      ? /term/.test(name)
      : known.filter(sample => numberOf(sample, name) === termBefore(sample)).length >=
        USUAL_SHARE * known.length;
  return chosen(names.filter(fits), /term/);
}

/** The commit index rises, but never beyond the entries that were sent. */
function commitField(samples: readonly Sample[], names: readonly string[], prevIndex: string): string | null {
  const fits = (name: string): boolean => {
    let end = 0;
    const isWithinLog = samples.every(sample => {
      end = Math.max(end, numberOf(sample, prevIndex) + sample.entries.length);
      return numberOf(sample, name) <= end;
    });
    return isWithinLog && new Set(samples.map(sample => numberOf(sample, name))).size > 2;
  };
  const named = names.filter(name => COMMIT_FIELD.test(name) && !/term/.test(name));
  return chosen(named.length > 0 ? named : names.filter(name => !/term/.test(name) && fits(name)), /^$/);
}
