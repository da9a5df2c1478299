/**
 * Encodings of small collections in Redis before version 7: ziplists, zipmaps and intsets. Intsets are still in use.
 *
 * Each function returns undefined if the text is not exactly one such encoding. Bytes are characters of a latin1 text.
 *
 * @module
 */

import { violated } from '../assert.ts';
import { ownText } from '../bytes/latin1.ts';
import { int64, littleEndian, readInt64, readLittleEndian } from '../bytes/listpack.ts';
import { type Integer, parseInteger } from '../numbers/integer.ts';

const END = 0xff;
const ZIPLIST_HEAD_BYTES = 10;
const LONG_PREVIOUS = 0xfe;

export function readZiplist(data: string): string[] | undefined {
  if (data.length <= ZIPLIST_HEAD_BYTES || readLittleEndian(data, 0, 4) !== data.length) return undefined;
  const elements: string[] = [];
  let at = ZIPLIST_HEAD_BYTES;
  while (data.charCodeAt(at) !== END) {
    at += data.charCodeAt(at) === LONG_PREVIOUS ? 5 : 1;
    const element = ziplistElement(data, at);
    if (element === undefined || element.end >= data.length) return undefined;
    elements.push(element.text);
    at = element.end;
  }
  return at === data.length - 1 ? elements : undefined;
}

interface Element {
  readonly text: string;
  readonly end: number;
}

function ziplistElement(data: string, at: number): Element | undefined {
  const first = data.charCodeAt(at);
  if (first < 0x40) return textAt(data, at + 1, first);
  if (first < 0x80) return textAt(data, at + 2, ((first & 0x3f) << 8) | data.charCodeAt(at + 1));
  if (first === 0x80) {
    let length = 0;
    for (let i = 1; i <= 4; i++) length = length * 256 + data.charCodeAt(at + i);
    return textAt(data, at + 5, length);
  }
  if (first > 0xf0 && first < 0xfe) return { text: String((first & 0x0f) - 1), end: at + 1 };
  const bytes = { 192: 2, 208: 4, 224: 8, 240: 3, 254: 1 }[first];
  if (bytes === undefined || at + 1 + bytes > data.length) return undefined;
  return { text: String(integerAt(data, at + 1, bytes)), end: at + 1 + bytes };
}

/** Reads a signed little-endian integer. */
function integerAt(data: string, at: number, bytes: number): Integer {
  if (bytes === 8) return readInt64(data, at);
  const value = readLittleEndian(data, at, bytes);
  return value >= 2 ** (8 * bytes - 1) ? value - 2 ** (8 * bytes) : value;
}

function textAt(data: string, start: number, length: number): Element | undefined {
  const end = start + length;
  return end > data.length || Number.isNaN(end) ? undefined : { text: ownText(data.slice(start, end)), end };
}

/** Returns alternating fields and values. */
export function readZipmap(data: string): string[] | undefined {
  const texts: string[] = [];
  let at = 1;
  while (at < data.length && data.charCodeAt(at) !== END) {
    const isLong = data.charCodeAt(at) === 254;
    const length = isLong ? readLittleEndian(data, at + 1, 4) : data.charCodeAt(at);
    at += isLong ? 5 : 1;
    // The length of a value is followed by the number of unused bytes after the value.
    const isValue = texts.length % 2 === 1;
    const free = isValue ? data.charCodeAt(at++) : 0;
    const element = textAt(data, at, length);
    if (element === undefined) return undefined;
    texts.push(element.text);
    at = element.end + free;
  }
  return at === data.length - 1 && texts.length % 2 === 0 ? texts : undefined;
}

export function readIntset(data: string): string[] | undefined {
  const bytes = readLittleEndian(data, 0, 4);
  const count = readLittleEndian(data, 4, 4);
  if ((bytes !== 2 && bytes !== 4 && bytes !== 8) || data.length !== 8 + bytes * count) return undefined;
  return Array.from({ length: count }, (_, at) => String(integerAt(data, 8 + bytes * at, bytes)));
}

/** @param members integers as texts */
export function writeIntset(members: readonly string[]): string {
  const values = members
    .map(member => BigInt(parseInteger(member) ?? violated('an intset has only integers')))
    .sort((a, b) => (a < b ? -1 : 1));
  const lowest = values[0] ?? 0n;
  const highest = values.at(-1) ?? 0n;
  const fits = (bits: number) =>
    lowest === BigInt.asIntN(bits, lowest) && highest === BigInt.asIntN(bits, highest);
  const bytes = fits(16) ? 2 : fits(32) ? 4 : 8;
  const body = values.map(value => int64(value).slice(0, bytes)).join('');
  return littleEndian(bytes, 4) + littleEndian(values.length, 4) + body;
}
