/**
 * Reads keys from one store and creates the commands that write them to another.
 *
 * @module
 */

import { OperationFailed } from '../../base/console/cli-error.ts';
import { formatDouble, parseDouble } from '../../store/kv/numbers/double.ts';
import { collectionTypeNamed, type ValueType } from '../../store/kv/values/value-types.ts';
import { fieldDeadlineCommands, withFieldDeadlines } from './field-deadlines.ts';
import { MigrationStopped } from './migration-stopped.ts';
import { deadlineIn, NO_FIELD_DEADLINES, type StoredRecord, shown } from './moving-key.ts';
import type { CommandWords, PlainReply, StoreEnd } from './store-end.ts';
import { streamCommands, streamTexts } from './stream-parts.ts';

/** Maximum number of texts in one command that writes a collection. */
const MAX_TEXTS = 512;
const MAX_BYTES = 256 * 1024;

/** Reply of PEXPIRETIME for a key that does not exist. */
const NO_KEY = -2;

/**
 * Returns the records of existing keys, in the given order.
 * @param unreadable receives the keys whose type or format this project does not support. Without it, such a key is an error
 * @throws OperationFailed
 */
export async function readRecords(
  store: StoreEnd,
  keys: readonly string[],
  unreadable?: Set<string>,
): Promise<StoredRecord[]> {
  if (keys.length === 0) return [];
  try {
    const records = await readValues(store, keys, (key, error) => {
      if (unreadable === undefined) throw error;
      unreadable.add(key);
    });
    return store.hasFieldDeadlines === true ? await withFieldDeadlines(store, records) : records;
  } catch (error) {
    if (!(error instanceof OperationFailed) || !error.message.startsWith(`${store.name}: WRONGTYPE`))
      throw error;
    throw new MigrationStopped(
      `a key has changed its type: another program writes to ${store.name}. Stop that program, and run the same command again`,
    );
  }
}

async function readValues(
  store: StoreEnd,
  keys: readonly string[],
  onUnreadable: (key: string, error: MigrationStopped) => void,
): Promise<StoredRecord[]> {
  const asked = await store.read(
    keys.flatMap(key => [
      ['TYPE', key],
      ['PEXPIRETIME', key],
    ]),
  );
  const found: { readonly key: string; readonly type: ValueType; readonly deadlineMs: number | null }[] = [];
  for (const [at, key] of keys.entries()) {
    const type = String(asked[2 * at]);
    const deadline = deadlineIn(asked[2 * at + 1]);
    if (type === 'none' || deadline === NO_KEY) continue;
    if (isValueType(type)) found.push({ key, type, deadlineMs: deadline < 0 ? null : deadline });
    else {
      const what = `${store.name}: key ${shown(key)} is a ${type}, which is not supported`;
      onUnreadable(
        key,
        new MigrationStopped(`${what}. Delete the key there, and run the same command again`),
      );
    }
  }
  const values = await store.read(
    found.map(({ key, type }) => collectionTypeNamed(type)?.commands.read(key) ?? ['GET', key]),
  );
  return found.flatMap((record, at) => {
    try {
      const texts = textsOf(record, values[at] ?? null);
      // The key may have been removed between the two requests.
      return texts.length === 0 ? [] : [{ ...record, texts, fieldDeadlines: NO_FIELD_DEADLINES }];
    } catch (error) {
      if (!(error instanceof MigrationStopped)) throw error;
      onUnreadable(record.key, error);
      return [];
    }
  });
}

/** Returns commands that create the key regardless of its previous state. They may be repeated. */
export function commandsFor(record: StoredRecord): CommandWords[] {
  const { key, type, texts, deadlineMs } = record;
  const collection = collectionTypeNamed(type);
  if (collection === undefined) {
    return [['SET', key, texts[0] ?? '', ...(deadlineMs === null ? [] : ['PXAT', String(deadlineMs)])]];
  }
  const expiry = deadlineMs === null ? [] : [['PEXPIREAT', key, String(deadlineMs)]];
  const parts =
    type === 'stream'
      ? streamCommands(key, texts)
      : partsOf(lastingFirst(record)).map(part => collection.commands.add(key, part));
  return [['DEL', key], ...parts, ...fieldDeadlineCommands(record), ...expiry];
}

/** Puts the fields with a TTL last. The other fields then form the same parts, whichever fields have expired. */
function lastingFirst({ texts, fieldDeadlines }: StoredRecord): readonly string[] {
  if (fieldDeadlines.size === 0) return texts;
  const expires = (at: number): boolean => fieldDeadlines.has(texts[at - (at % 2)] ?? '');
  return [...texts.filter((_, at) => !expires(at)), ...texts.filter((_, at) => expires(at))];
}

/** Returns the texts with the score -0 as 0. Redis keeps the sign in only some versions and encodings, and orders both as equal. */
export const comparedTexts = ({ type, texts }: StoredRecord): readonly string[] =>
  type === 'zset' ? texts.map((text, at) => (at % 2 === 1 && text === '-0' ? '0' : text)) : texts;

export function isSameRecord(one: StoredRecord, other: StoredRecord): boolean {
  const [ours, theirs] = [comparedTexts(one), comparedTexts(other)];
  return (
    one.type === other.type &&
    one.deadlineMs === other.deadlineMs &&
    ours.length === theirs.length &&
    ours.every((text, at) => text === theirs[at]) &&
    one.fieldDeadlines.size === other.fieldDeadlines.size &&
    [...one.fieldDeadlines].every(([field, deadlineMs]) => other.fieldDeadlines.get(field) === deadlineMs)
  );
}

/** Yields a text that is equal only for equal records. It comes in parts, because one string cannot hold a large collection. */
export function* canonicalOf(record: StoredRecord): Generator<string> {
  const { key, type, deadlineMs, fieldDeadlines } = record;
  const deadlines = [...fieldDeadlines].map(([field, fieldDeadlineMs]) => `${fieldDeadlineMs} ${field}`);
  const texts = [key, ...comparedTexts(record), ...deadlines];
  yield `${type} ${deadlineMs ?? 'never'} ${texts.length} `;
  for (const part of partsOf(texts)) yield part.map(text => `${text.length}:${text}`).join('');
  yield '\n';
}

const isValueType = (type: string): type is ValueType =>
  type === 'string' || collectionTypeNamed(type) !== undefined;

function textsOf(
  { key, type: name }: Pick<StoredRecord, 'key' | 'type'>,
  value: PlainReply,
): readonly string[] {
  if (value === null) return [];
  const texts = (Array.isArray(value) ? value : [value]).map(String);
  if (name === 'stream') return streamTexts(key, texts[0] ?? '');
  if (name === 'zset') return texts.map((text, at) => (at % 2 === 0 ? text : printedAnew(text)));
  const type = collectionTypeNamed(name);
  return type === undefined || type.commands.isOrdered ? texts : byElement(texts, type.textsPerElement);
}

/** Formats a score again, because versions of Redis print equal scores differently. */
function printedAnew(score: string): string {
  const value = parseDouble(score);
  return value === null ? score : formatDouble(value);
}

function byElement(texts: readonly string[], textsPerElement: number): string[] {
  const elements: string[][] = [];
  for (let at = 0; at < texts.length; at += textsPerElement) {
    elements.push(texts.slice(at, at + textsPerElement));
  }
  return elements.sort(([a = ''], [b = '']) => byBytes(a, b)).flat();
}

export const byBytes = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);

/** Divides texts into parts with an even number of texts, so that no element is split. */
export function partsOf(texts: readonly string[]): string[][] {
  const parts: string[][] = [];
  let part: string[] = [];
  let bytes = 0;
  for (const text of texts) {
    if (part.length % 2 === 0 && (part.length >= MAX_TEXTS || bytes >= MAX_BYTES)) {
      parts.push(part);
      part = [];
      bytes = 0;
    }
    part.push(text);
    bytes += text.length;
  }
  if (part.length > 0) parts.push(part);
  return parts;
}
