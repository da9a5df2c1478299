/**
 * BITFIELD: integers of any width at any position in a string.
 *
 * @module
 */

import type { Command, Context } from '../../execution/command.ts';
import { WRONG } from '../../execution/context.ts';
import { BY_ARGUMENTS, PATCH, sizedBelowLevel4 } from '../../execution/costs.ts';
import { ONE_KEY } from '../../execution/key-places.ts';
import { type Integer, parseInteger } from '../../numbers/integer.ts';
import {
  BIT_OFFSET_INVALID,
  beyondValueLimit,
  NOT_AN_INTEGER,
  SYNTAX_ERROR,
  WRONG_TYPE,
} from '../../replies/error-replies.ts';
import { type ErrorReply, error, NIL, type Reply } from '../../replies/reply.ts';
import type { Patch, ReadableText } from '../../values/paged-text.ts';

const INVALID_TYPE = error(
  'ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but i64 is.',
);
const INVALID_OVERFLOW = error('ERR Invalid OVERFLOW type specified');
const READ_ONLY = error('ERR BITFIELD_RO only supports the GET subcommand');
/** Maximum length of a string in Redis. */
const LARGEST_STRING = 512 * 1024 * 1024;

interface Field {
  readonly isSigned: boolean;
  readonly bits: number;
  /** Offset from the start of the string in bits. */
  readonly offset: number;
}

type Overflow = 'WRAP' | 'SAT' | 'FAIL';

type Operation =
  | { readonly kind: 'GET'; readonly field: Field }
  | {
      readonly kind: 'SET' | 'INCRBY';
      readonly field: Field;
      readonly operand: bigint;
      readonly overflow: Overflow;
    };

function parseField(typeText: string, offsetText: string, byteLimit: number): Field | ErrorReply {
  const isSigned = typeText.startsWith('i');
  const bits = Number(parseInteger(typeText.slice(1)) ?? 0);
  const isValid = (isSigned || typeText.startsWith('u')) && bits >= 1 && bits <= (isSigned ? 64 : 63);
  if (!isValid) return INVALID_TYPE;
  const isCounted = offsetText.startsWith('#');
  const given = parseInteger(isCounted ? offsetText.slice(1) : offsetText);
  const offset = Number(given ?? -1) * (isCounted ? bits : 1);
  if (offset < 0) return BIT_OFFSET_INVALID;
  const bytes = Math.floor(offset / 8) + 1;
  return bytes > byteLimit ? beyondValueLimit(BIT_OFFSET_INVALID, bytes) : { isSigned, bits, offset };
}

/** @param writeLimit maximum length of the string in bytes */
function parseOperations(args: readonly string[], writeLimit: number): Operation[] | ErrorReply {
  const operations: Operation[] = [];
  let overflow: Overflow = 'WRAP';
  for (let at = 0; at < args.length;) {
    const kind = (args[at] ?? '').toUpperCase();
    const left = args.length - at - 1;
    if (kind === 'OVERFLOW' && left >= 1) {
      const wanted = (args[at + 1] ?? '').toUpperCase();
      if (wanted !== 'WRAP' && wanted !== 'SAT' && wanted !== 'FAIL') return INVALID_OVERFLOW;
      overflow = wanted;
      at += 2;
      continue;
    }
    const isGet = kind === 'GET' && left >= 2;
    const isWrite = (kind === 'SET' || kind === 'INCRBY') && left >= 3;
    if (!isGet && !isWrite) return SYNTAX_ERROR;
    const field = parseField(args[at + 1] ?? '', args[at + 2] ?? '', isGet ? LARGEST_STRING : writeLimit);
    if ('kind' in field) return field;
    if (kind === 'SET' || kind === 'INCRBY') {
      const operand = parseInteger(args[at + 3] ?? '');
      if (operand === null) return NOT_AN_INTEGER;
      operations.push({ kind, field, operand: BigInt(operand), overflow });
      at += 4;
    } else {
      operations.push({ kind: 'GET', field });
      at += 3;
    }
  }
  return operations;
}

/** Returns the first and the last byte that contain a part of the field. */
const bytesOf = ({ offset, bits }: Field) => ({
  first: Math.floor(offset / 8),
  last: Math.floor((offset + bits - 1) / 8),
});

/** A string with the changes of one command, before they are stored. Bytes after the end are 0. */
class Draft {
  readonly #text: ReadableText;
  readonly #written = new Map<number, number>();

  constructor(text: ReadableText) {
    this.#text = text;
  }

  get(at: number): number {
    return this.#written.get(at) ?? (at < this.#text.length ? this.#text.charCodeAt(at) : 0);
  }

  set(at: number, byte: number): void {
    this.#written.set(at, byte);
  }

  /** Returns the bytes that differ from the string or make it longer. */
  patches(): Patch[] {
    return [...this.#written]
      .filter(([at, byte]) => byte !== this.#text.charCodeAt(at))
      .map(([at, byte]) => ({ at, bytes: String.fromCharCode(byte) }));
  }
}

function readField(value: Draft, field: Field): bigint {
  const { first, last } = bytesOf(field);
  let word = 0n;
  for (let at = first; at <= last; at++) word = (word << 8n) | BigInt(value.get(at));
  const shifted = word >> BigInt(8 * (last + 1) - field.offset - field.bits);
  return field.isSigned ? BigInt.asIntN(field.bits, shifted) : BigInt.asUintN(field.bits, shifted);
}

function writeField(value: Draft, field: Field, content: bigint): void {
  const { first, last } = bytesOf(field);
  let word = 0n;
  for (let at = first; at <= last; at++) word = (word << 8n) | BigInt(value.get(at));
  const shift = BigInt(8 * (last + 1) - field.offset - field.bits);
  const mask = ((1n << BigInt(field.bits)) - 1n) << shift;
  word = (word & ~mask) | ((BigInt.asUintN(field.bits, content) << shift) & mask);
  for (let at = last; at >= first; at--) {
    value.set(at, Number(word & 0xffn));
    word >>= 8n;
  }
}

/** Adjusts `result` to the range of the field, as `overflow` says. Returns null if `overflow` is FAIL and the result is out of range. */
function fitted({ isSigned, bits }: Field, result: bigint, overflow: Overflow): bigint | null {
  const width = BigInt(isSigned ? bits - 1 : bits);
  const highest = (1n << width) - 1n;
  const lowest = isSigned ? -highest - 1n : 0n;
  if (result >= lowest && result <= highest) return result;
  if (overflow === 'FAIL') return null;
  if (overflow === 'SAT') return result > highest ? highest : lowest;
  return isSigned ? BigInt.asIntN(bits, result) : BigInt.asUintN(bits, result);
}

const reply = (value: bigint): Integer => (Number.isSafeInteger(Number(value)) ? Number(value) : value);

function bitfield(context: Context, args: readonly string[]): Reply {
  const operations = parseOperations(args.slice(1), context.valueLimit);
  if ('kind' in operations) return operations;
  const key = args[0] ?? '';
  const entry = context.store.getForWrite(key);
  const before = entry?.value ?? '';
  if (typeof before !== 'string') return WRONG_TYPE;
  let end = 0;
  for (const { kind, field } of operations) if (kind !== 'GET') end = Math.max(end, bytesOf(field).last + 1);
  const value = new Draft(entry === undefined ? before : context.store.partsOf(entry, before));
  // The string grows even if an overflow prevents the write.
  if (end > before.length) value.set(end - 1, 0);
  const replies = operations.map(operation => {
    const { field } = operation;
    const current = readField(value, field);
    if (operation.kind === 'GET') return reply(current);
    // For an unsigned field, a negative operand is reinterpreted as an unsigned 64-bit integer.
    const operand =
      operation.kind === 'INCRBY' || field.isSigned
        ? operation.operand
        : BigInt.asUintN(64, operation.operand);
    const changed = fitted(
      field,
      operation.kind === 'INCRBY' ? current + operand : operand,
      operation.overflow,
    );
    if (changed === null) return NIL;
    writeField(value, field, changed);
    return reply(operation.kind === 'INCRBY' ? changed : current);
  });
  const patches = value.patches();
  if (patches.length > 0) context.store.patchValue(key, entry, before, patches);
  return replies;
}

function bitfieldRo(context: Context, args: readonly string[]): Reply {
  const operations = parseOperations(args.slice(1), LARGEST_STRING);
  if ('kind' in operations) return operations;
  if (operations.some(({ kind }) => kind !== 'GET')) return READ_ONLY;
  const text = context.stringParts(args[0] ?? '') ?? '';
  if (text === WRONG) return WRONG_TYPE;
  const value = new Draft(text);
  return operations.map(({ field }) => reply(readField(value, field)));
}

export const BITFIELD_COMMANDS: readonly Command[] = [
  {
    name: 'bitfield',
    variableKeyFlags: 'RW access update',
    opcode: 402,
    arity: -2,
    cost: sizedBelowLevel4(PATCH),
    events: ['setbit'],
    access: 'write',
    family: 'string',
    keys: ONE_KEY,
    summary: 'Reads, sets and increments integers of any width inside a string',
    difference:
      'Strings are limited to `max_value_bytes`. SAT of a number near -2^63 gives the lowest value of the field, not the highest.',
    execute: bitfield,
  },
  {
    name: 'bitfield_ro',
    opcode: 403,
    arity: -2,
    cost: sizedBelowLevel4(BY_ARGUMENTS),
    access: 'read',
    family: 'string',
    keys: ONE_KEY,
    summary: 'Reads integers of any width inside a string',
    execute: bitfieldRo,
  },
];
