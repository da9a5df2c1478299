/**
 * Format of values in etcd. A string is stored as its bytes, so that other etcd clients can read it. A collection begins with a mark
 * and the letter of its type. So does a string that would otherwise look like a collection.
 *
 * ```
 * "\0raftkv\0"  letter, S for a string   u32 count, count × (u32 length, bytes)   or the string's bytes
 * ```
 *
 * @module
 */
import { ByteReader } from '../../kv/bytes/byte-reader.ts';
import { ByteWriter } from '../../kv/bytes/byte-writer.ts';
import { KvError } from '../../kv/kv-error.ts';
import {
  type CollectionValue,
  STORED_TYPES,
  typeOfCollection,
  type Value,
} from '../../kv/values/value-types.ts';

const MARK = '\0raftkv\0';
const TYPE_AT = MARK.length;
const CONTENT_AT = TYPE_AT + 1;
const INITIAL_BYTES = 1024;

export function encodeValue(value: Value): Buffer {
  if (typeof value === 'string') {
    return Buffer.from(value.startsWith(MARK) ? `${MARK}S${value}` : value, 'latin1');
  }
  return encodeTexts(typeOfCollection(value).etcdLetter, [...value.texts()]);
}

/** Decodes a value. Bytes that do not exactly match a format of this module are a string. */
export function decodeValue(bytes: Buffer): Value {
  const text = bytes.toString('latin1');
  if (!text.startsWith(MARK)) return text;
  const type = text[TYPE_AT];
  if (type === 'S' && text.startsWith(MARK, CONTENT_AT)) return text.slice(CONTENT_AT);
  const texts = textsOf(bytes);
  return (texts === null ? null : collectionOf(type, texts)) ?? text;
}

function collectionOf(letter: string | undefined, texts: readonly string[]): Value | null {
  const type = STORED_TYPES.find(({ etcdLetter }) => etcdLetter === letter);
  if (type === undefined || texts.length % type.textsPerElement !== 0) return null;
  const value = type.create();
  try {
    value.addTexts(texts);
  } catch (cause) {
    // Streams report an error for invalid data.
    if (cause instanceof KvError) return null;
    throw cause;
  }
  return isMadeOf(value, texts) ? value : null;
}

/** Returns whether the value consists of exactly these texts. It does not if a member occurs twice or a score is invalid. */
function isMadeOf(value: CollectionValue, texts: readonly string[]): boolean {
  if (value.textCount !== texts.length) return false;
  let at = 0;
  for (const text of value.texts()) if (text !== texts[at++]) return false;
  return true;
}

function encodeTexts(type: string, texts: readonly string[]): Buffer {
  const out = new ByteWriter(INITIAL_BYTES, INITIAL_BYTES);
  for (let at = 0; at < MARK.length; at++) out.u8(MARK.charCodeAt(at));
  out.u8(type.charCodeAt(0));
  out.u32(texts.length);
  for (const text of texts) out.text(text);
  return out.copy();
}

/** Returns null unless the bytes are exactly a count followed by that number of texts, at least one. */
function textsOf(bytes: Buffer): string[] | null {
  let at = CONTENT_AT + 4;
  if (at >= bytes.length) return null;
  for (let left = bytes.readUInt32LE(CONTENT_AT); left > 0; left--) {
    if (at + 4 > bytes.length) return null;
    at += 4 + bytes.readUInt32LE(at);
  }
  if (at !== bytes.length) return null;
  return new ByteReader(bytes, CONTENT_AT).texts();
}
