/**
 * RESTORE: reads a value from a dump of Redis or Valkey.
 *
 * A new encoding gets a new kind, and the old kinds keep theirs. So a dump of a newer version is readable if its kind is known.
 *
 * @module
 */

import { shrinkable } from '../../thresholds.ts';
import { readListpack, readLittleEndian } from '../bytes/listpack.ts';
import { parseDouble } from '../numbers/double.ts';
import { CHANGED_IN_A_STEP, type Pausing, resultOf, STEP_ELEMENTS } from '../pausing.ts';
import { STRING_TOO_LONG } from '../replies/error-replies.ts';
import { limitError } from '../replies/limit-errors.ts';
import { type ErrorReply, error } from '../replies/reply.ts';
import type { Collection } from '../values/collection.ts';
import { ExpiringHash } from '../values/expiring-hash.ts';
import { HashValue } from '../values/hash-value.ts';
import { ListValue } from '../values/list-value.ts';
import { SetValue } from '../values/set-value.ts';
import { SortedSetValue } from '../values/sorted-set-value.ts';
import type { Value } from '../values/value-types.ts';
import { Crc64 } from './crc64.ts';
import { type ExpiringField, expiringFields } from './field-deadlines.ts';
import { readIntset, readZiplist, readZipmap } from './old-forms.ts';
import { AnyFormReader, RdbReader, TooLargeDump } from './rdb-reader.ts';
import { ReleasedEntries, readStream } from './stream-dump.ts';
import { isKnownKind, isKnownVersion, isValkeyVersion, KIND, NODE } from './value-kinds.ts';

const FOOT_BYTES = 10;
/** Number of bytes added to the checksum in one step. */
let STEP_BYTES = 256 * 1024;

shrinkable(size => {
  STEP_BYTES = size(STEP_BYTES, 16);
});

/** `known`: only the versions that levels up to 7 accept. */
export type DumpVersions = 'known' | 'any';

export const versionOf = (data: string): number => readLittleEndian(data, data.length - FOOT_BYTES, 2);

/** Whether the dump is complete and has one of these versions. */
export const isDump = (data: string, versions: DumpVersions = 'any'): boolean =>
  resultOf(isDumpInSteps(data, versions));

/** Whether this store knows how the dump encodes its value. */
export const hasKnownKind = (data: string): boolean =>
  data.length > FOOT_BYTES && isKnownKind(data.charCodeAt(0), isValkeyVersion(versionOf(data)));

function* isDumpInSteps(data: string, versions: DumpVersions): Pausing<boolean> {
  if (data.length < FOOT_BYTES) return false;
  if (versions === 'known' && !isKnownVersion(versionOf(data))) return false;
  const crc = new Crc64();
  const end = data.length - Crc64.BYTES;
  for (let at = 0; at < end; at += STEP_BYTES) {
    if (at > 0) yield;
    crc.add(Buffer.from(data.slice(at, Math.min(end, at + STEP_BYTES)), 'latin1'));
  }
  return crc.sum().toString('latin1') === data.slice(end);
}

/** @param data dump that `isDump` accepted */
export const withoutFoot = (data: string): string => data.slice(0, -FOOT_BYTES);

/** Returns the deadline of a field that expires at a Unix time in ms. */
export type DeadlineAt = (unixMs: number) => number;

/**
 * Reads a dump outside of the log. Returns an error if the dump contains no valid value, a value of an unsupported type, or a value that is too large.
 *
 * @param data dump that `isDump` accepted
 * @param deadlineAt null if hash fields cannot expire at this level; consumers of streams then do not store when they last received an entry either
 * @param longestText maximum number of bytes that a compressed text may expand to; default: the maximum length of a string
 */
export function restore(
  data: string,
  deadlineAt: DeadlineAt | null,
  longestText?: number,
): Value | ErrorReply {
  return resultOf(readDump(data, new AnyFormReader(withoutFoot(data), longestText), deadlineAt));
}

/** Like `restore`, for the state machine: in steps, and for any text. Returns null if the text is not a dump. */
export function* restoreInSteps(
  data: string,
  deadlineAt: DeadlineAt | null,
  longestText?: number,
  longestName?: number,
  versions: DumpVersions = 'any',
): Pausing<Value | ErrorReply | null> {
  return (yield* isDumpInSteps(data, versions))
    ? yield* readDump(data, new RdbReader(withoutFoot(data), longestText, longestName), deadlineAt)
    : null;
}

function* readDump(
  data: string,
  reader: RdbReader,
  deadlineAt: DeadlineAt | null,
): Pausing<Value | ErrorReply> {
  const isNewer = !isKnownVersion(versionOf(data));
  if (isNewer && !hasKnownKind(data)) return BAD_FORMAT;
  try {
    const value = yield* readValue(reader, deadlineAt);
    // Bytes after the value would be a part of it that this store does not know.
    const hasUnknownRest = isNewer && !reader.isAtEnd && !ENDS_WITH_PRODUCERS.includes(data.charCodeAt(0));
    return hasUnknownRest && !isRefused(value) ? BAD_FORMAT : value;
  } catch (cause) {
    if (cause instanceof TooLargeDump) return limitError(STRING_TOO_LONG.text);
    // A script can store the reply of RESTORE, so the reply in the log keeps its text.
    if (cause instanceof ReleasedEntries && reader instanceof AnyFormReader) return RELEASED_ENTRIES;
    if (cause instanceof RangeError) return BAD_FORMAT;
    throw cause;
  }
}

/** These streams end with the state of `XADD … IDMP`, which this store does not read. */
const ENDS_WITH_PRODUCERS: readonly number[] = [KIND.stream86, KIND.stream88];

const BAD_FORMAT = error('ERR Bad data format');
export const RELEASED_ENTRIES = error(new ReleasedEntries().message);
const FIELDS_EXPIRE = error('ERR fields of this hash expire, which they cannot do here');

export const isRefused = (restored: Value | ErrorReply): restored is ErrorReply =>
  typeof restored === 'object' && 'kind' in restored;

/** @param kind in an RDB file, the key stands between the kind and the value @throws RangeError if the data is invalid */
export function* readValue(
  reader: RdbReader,
  deadlineAt: DeadlineAt | null,
  kind = reader.byte(),
): Pausing<Value | ErrorReply> {
  switch (kind) {
    case KIND.string:
      return reader.text();
    case KIND.list:
      return yield* listOf(yield* readTexts(reader, reader.count()));
    case KIND.listZiplist:
      return yield* listOf(readZiplist(reader.text()));
    case KIND.listZiplists:
    case KIND.listListpacks:
      return yield* listOf(yield* readNodes(reader, kind === KIND.listListpacks));
    case KIND.set:
      return yield* setOf(yield* readTexts(reader, reader.count()));
    case KIND.setListpack:
      return yield* setOf(readListpack(reader.listpack()));
    case KIND.setIntset:
      return yield* setOf(readIntset(reader.text()));
    case KIND.hash:
      return yield* hashOf(yield* readTexts(reader, 2 * reader.count()));
    case KIND.hashZipmap:
      return yield* hashOf(readZipmap(reader.text()));
    case KIND.hashZiplist:
      return yield* hashOf(readZiplist(reader.text()));
    case KIND.hashListpack:
      return yield* hashOf(readListpack(reader.listpack()));
    case KIND.zset:
    case KIND.zsetTexts:
      return yield* readScored(reader, kind === KIND.zset);
    case KIND.zsetZiplist:
      return sortedSetOf(readZiplist(reader.text()));
    case KIND.zsetListpack:
      return sortedSetOf(readListpack(reader.listpack()));
    case KIND.hashValkey9:
    case KIND.hashExpiring:
    case KIND.hashListpackExpiring:
      return deadlineAt === null ? FIELDS_EXPIRE : expiringHashOf(expiringFields(reader, kind), deadlineAt);
    case KIND.stream5:
    case KIND.stream7:
    case KIND.stream72:
    case KIND.stream86:
    case KIND.stream88:
      return readStream(reader, kind, deadlineAt !== null);
    default:
      throw new RangeError('a value of an unknown kind');
  }
}

function* readTexts(reader: RdbReader, count: number): Pausing<string[]> {
  const texts: string[] = [];
  for (let left = count; left > 0; left--) if (texts.push(reader.text()) % STEP_ELEMENTS === 0) yield;
  return texts;
}

function* readNodes(reader: RdbReader, haveKinds: boolean): Pausing<string[]> {
  const items: string[] = [];
  let pauseAt = STEP_ELEMENTS;
  for (let left = reader.count(); left > 0; left--) {
    const nodeKind = haveKinds ? reader.length() : null;
    const text = nodeKind === NODE.listpack ? reader.listpack() : reader.text();
    if (nodeKind === NODE.item) items.push(text);
    else {
      if (nodeKind !== null && nodeKind !== NODE.listpack) throw new RangeError('no node of a list');
      const node = nodeKind === null ? readZiplist(text) : readListpack(text);
      if (node === undefined) throw new RangeError('a node of a list is damaged');
      for (const item of node) items.push(item);
    }
    if (items.length < pauseAt) continue;
    pauseAt = items.length + STEP_ELEMENTS;
    yield;
  }
  return items;
}

/** Adds the texts in steps of an even number, because the texts of a hash come in pairs. */
function* fill(value: Pick<Collection, 'addTexts'>, texts: readonly string[]): Pausing<void> {
  for (let at = 0; at < texts.length; at += STEP_ELEMENTS) {
    if (at > 0) yield;
    value.addTexts(texts.slice(at, at + STEP_ELEMENTS));
  }
}

function* listOf(items: readonly string[] = []): Pausing<ListValue> {
  const list = new ListValue();
  yield* fill(list, items);
  return complete(list, items.length);
}

function* setOf(members: readonly string[] = []): Pausing<SetValue> {
  const set = new SetValue();
  yield* fill(set, members);
  return complete(set, members.length);
}

function* hashOf(texts: readonly string[] = []): Pausing<HashValue> {
  const hash = new HashValue();
  if (texts.length % 2 === 0) yield* fill(hash, texts);
  return complete(hash, texts.length / 2);
}

function expiringHashOf(fields: readonly ExpiringField[], deadlineAt: DeadlineAt): HashValue {
  const hash = new ExpiringHash();
  for (const { field, value, unixMs } of fields) {
    hash.set(field, value);
    if (unixMs !== null) hash.expire(field, deadlineAt(unixMs));
  }
  return complete(hash, fields.length);
}

function* readScored(reader: RdbReader, isBinary: boolean): Pausing<SortedSetValue> {
  const set = new SortedSetValue();
  const count = reader.count();
  for (let left = count; left > 0; left--) {
    const member = reader.text();
    addScored(set, member, isBinary ? reader.double() : reader.doubleText());
    if (left % CHANGED_IN_A_STEP === 0) yield;
  }
  return complete(set, count);
}

function sortedSetOf(texts: readonly string[] = []): SortedSetValue {
  const set = new SortedSetValue();
  for (let at = 0; at < texts.length; at += 2) {
    addScored(set, texts[at] ?? '', parseDouble(texts[at + 1] ?? '') ?? Number.NaN);
  }
  return complete(set, texts.length / 2);
}

function addScored(set: SortedSetValue, member: string, score: number): void {
  if (Number.isNaN(score)) throw new RangeError('a score is no number');
  set.set(member, score);
}

/** Checks that the value is not empty and had no duplicate elements. */
function complete<V extends { readonly size: number }>(value: V, size: number): V {
  if (size === 0 || value.size !== size) throw new RangeError('a value is empty, or has an element twice');
  return value;
}
