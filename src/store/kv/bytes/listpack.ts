/**
 * Reads and writes listpacks, the format in which Redis 7 stores small collections and stream entries. The elements follow one another. Integers take
 * as few bytes as possible. Each element is followed by its length, so that the listpack can also be read backwards.
 *
 * The format follows `listpack.c` of Redis 7.0. Bytes are characters of a latin1 text.
 *
 * Three lengths have two forms. Redis 7.0 stores 2^14 − 1, 2^21 − 1 and 2^28 − 1 with a leading zero byte, and Redis 8.8 and Valkey 9.1 without
 * it (redis/redis#15151). Each generation crashes at the form of the other.
 *
 * @module
 */

import { type Integer, parseInteger } from '../numbers/integer.ts';
import { ownText } from './latin1.ts';

const HEAD_BYTES = 6;
const END = 0xff;
const UNCOUNTED = 0xffff;
const INT16 = 0xf1;
const INT24 = 0xf2;
const INT32 = 0xf3;
const INT64 = 0xf4;
const LONG_TEXT = 0xf0;

/** Encodes a whole listpack. */
export function writeListpack(elements: readonly (string | Integer)[]): string {
  const body = elements.map(writeElement).join('');
  const count = Math.min(elements.length, UNCOUNTED);
  return (
    littleEndian(body.length + HEAD_BYTES + 1, 4) + littleEndian(count, 2) + body + String.fromCharCode(END)
  );
}

/** Size in bytes of a listpack without elements. */
export const EMPTY_LISTPACK_BYTES = HEAD_BYTES + 1;

/** Returns the number of bytes that an element takes. */
export function elementBytes(element: string | Integer): number {
  const content = contentBytes(element);
  return content + backLengthBytes(content);
}

/** Returns undefined if the text is not exactly one listpack. */
export function readListpack(data: string): string[] | undefined {
  if (data.length < HEAD_BYTES + 1 || readLittleEndian(data, 0, 4) !== data.length) return undefined;
  const count = readLittleEndian(data, 4, 2);
  const elements: string[] = [];
  let at = HEAD_BYTES;
  while (data.charCodeAt(at) !== END) {
    const element = readElement(data, at);
    if (element === undefined) return undefined;
    elements.push(element.text);
    const content = element.end - at;
    at = element.end + backLengthBytes(content);
    if (at >= data.length || data.slice(element.end, at) !== backLength(content)) return undefined;
  }
  const isWhole = at === data.length - 1 && (count === UNCOUNTED || count === elements.length);
  return isWhole ? elements : undefined;
}

const SIZES_OF_TWO_FORMS: readonly number[] = [2 ** 14 - 1, 2 ** 21 - 1, 2 ** 28 - 1];
/** No shorter listpack has an element with two forms. */
export const LISTPACK_OF_TWO_FORMS_BYTES = 2 ** 14;

export const hasTwoForms = (text: string): boolean => SIZES_OF_TWO_FORMS.includes(contentBytes(text));

/** Converts a listpack of either generation to the form that `readListpack` reads. An invalid listpack stays invalid. */
export function inOldForm(data: string): string {
  if (data.length < LISTPACK_OF_TWO_FORMS_BYTES || readLittleEndian(data, 0, 4) !== data.length) return data;
  let converted = '';
  let taken = 4;
  for (let at = HEAD_BYTES; at < data.length && data.charCodeAt(at) !== END;) {
    const end = readElement(data, at)?.end;
    if (end === undefined) return data;
    const content = end - at;
    const isNew = SIZES_OF_TWO_FORMS.includes(content) && data[end] === '\x7f';
    if (isNew) [converted, taken] = [`${converted}${data.slice(taken, end)}\0\xff`, end + 1];
    at = end + backLengthBytes(content) - (isNew ? 1 : 0);
  }
  if (converted === '') return data;
  const rest = converted + data.slice(taken);
  return littleEndian(4 + rest.length, 4) + rest;
}

export function littleEndian(value: number, bytes: number): string {
  let text = '';
  let rest = value;
  for (let i = 0; i < bytes; i++) {
    text += String.fromCharCode(rest & 0xff);
    rest = Math.floor(rest / 256);
  }
  return text;
}

export function readLittleEndian(data: string, at: number, bytes: number): number {
  let value = 0;
  for (let i = bytes - 1; i >= 0; i--) value = value * 256 + data.charCodeAt(at + i);
  return value;
}

/** Reads a signed 64-bit integer. */
export function readInt64(data: string, at: number): Integer {
  const value = BigInt.asIntN(
    64,
    (BigInt(readLittleEndian(data, at + 4, 4)) << 32n) + BigInt(readLittleEndian(data, at, 4)),
  );
  const small = Number(value);
  return Number.isSafeInteger(small) ? small : value;
}

export function int64(value: Integer): string {
  const bits = BigInt.asUintN(64, BigInt(value));
  return littleEndian(Number(bits & 0xffff_ffffn), 4) + littleEndian(Number(bits >> 32n), 4);
}

const integerOf = (element: string | Integer): Integer | null =>
  typeof element === 'string' ? parseInteger(element) : element;

function contentBytes(element: string | Integer): number {
  const value = integerOf(element);
  if (value !== null) return integerBytes(value);
  const { length } = String(element);
  return length + (length < 64 ? 1 : length < 4096 ? 2 : 5);
}

function integerBytes(value: Integer): number {
  if (value >= 0 && value <= 127) return 1;
  if (value >= -4096 && value <= 4095) return 2;
  if (value >= -32_768 && value <= 32_767) return 3;
  if (value >= -8_388_608 && value <= 8_388_607) return 4;
  return value >= -2_147_483_648 && value <= 2_147_483_647 ? 5 : 9;
}

function writeElement(element: string | Integer): string {
  const value = integerOf(element);
  const content = value === null ? writeText(String(element)) : writeInteger(value);
  return content + backLength(content.length);
}

function writeInteger(value: Integer): string {
  const bytes = integerBytes(value);
  const small = Number(value);
  switch (bytes) {
    case 1:
      return String.fromCharCode(small);
    case 2:
      return String.fromCharCode(0xc0 | ((small >> 8) & 0x1f), small & 0xff);
    case 3:
      return String.fromCharCode(INT16) + littleEndian(small & 0xffff, 2);
    case 4:
      return String.fromCharCode(INT24) + littleEndian(small & 0xff_ffff, 3);
    case 5:
      return String.fromCharCode(INT32) + littleEndian(small >>> 0, 4);
    default:
      return String.fromCharCode(INT64) + int64(value);
  }
}

function writeText(text: string): string {
  const { length } = text;
  if (length < 64) return String.fromCharCode(0x80 | length) + text;
  if (length < 4096) return String.fromCharCode(0xe0 | (length >> 8), length & 0xff) + text;
  return String.fromCharCode(LONG_TEXT) + littleEndian(length, 4) + text;
}

interface ReadElement {
  readonly text: string;
  readonly end: number;
}

function readElement(data: string, at: number): ReadElement | undefined {
  const first = data.charCodeAt(at);
  if (first < 0x80) return { text: String(first), end: at + 1 };
  if (first < 0xc0) return readText(data, at + 1, first & 0x3f);
  const second = data.charCodeAt(at + 1);
  if (first < 0xe0) return { text: String(signed(((first & 0x1f) << 8) | second, 13)), end: at + 2 };
  if (first < 0xf0) return readText(data, at + 2, ((first & 0x0f) << 8) | second);
  switch (first) {
    case LONG_TEXT:
      return readText(data, at + 5, readLittleEndian(data, at + 1, 4));
    case INT16:
      return { text: String(signed(readLittleEndian(data, at + 1, 2), 16)), end: at + 3 };
    case INT24:
      return { text: String(signed(readLittleEndian(data, at + 1, 3), 24)), end: at + 4 };
    case INT32:
      return { text: String(readLittleEndian(data, at + 1, 4) | 0), end: at + 5 };
    case INT64:
      return at + 9 > data.length ? undefined : { text: String(readInt64(data, at + 1)), end: at + 9 };
    default:
      return undefined;
  }
}

function readText(data: string, start: number, length: number): ReadElement | undefined {
  const end = start + length;
  return end > data.length ? undefined : { text: ownText(data.slice(start, end)), end };
}

const signed = (value: number, bits: number): number =>
  value >= 2 ** (bits - 1) ? value - 2 ** bits : value;

function backLengthBytes(content: number): number {
  if (content <= 127) return 1;
  if (content < 16_383) return 2;
  if (content < 2_097_151) return 3;
  return content < 268_435_455 ? 4 : 5;
}

/** Encodes the length of an element with seven bits per byte. It is read backwards: all bytes except the first have their high bit set. */
function backLength(content: number): string {
  let text = '';
  let rest = content;
  for (let left = backLengthBytes(content); left > 0; left--) {
    text = String.fromCharCode((rest & 0x7f) | (left === 1 ? 0 : 0x80)) + text;
    rest = Math.floor(rest / 128);
  }
  return text;
}
