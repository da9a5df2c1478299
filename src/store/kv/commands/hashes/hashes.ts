/**
 * Commands for hashes.
 *
 * @module
 */

import type { Begin, Command, Context, PausingReply } from '../../execution/command.ts';
import { WRONG } from '../../execution/context.ts';
import { BY_ARGUMENTS, byElements, FIELD_DECIMAL_SUM, weighted } from '../../execution/costs.ts';
import { ONE_KEY } from '../../execution/key-places.ts';
import { wholeReach } from '../../execution/reach.ts';
import { gather, inSteps } from '../../execution/steps.ts';
import { formatDecimal, parseDecimal } from '../../numbers/decimal.ts';
import { addIntegers, parseInteger } from '../../numbers/integer.ts';
import { addAt } from '../../numbers/long-double.ts';
import { LONG_ELEMENTS } from '../../pausing.ts';
import {
  HASH_VALUE_NOT_AN_INTEGER,
  INCREMENT_NOT_FINITE,
  INCREMENT_OVERFLOW,
  NOT_A_FLOAT,
  NOT_AN_INTEGER,
  WRONG_TYPE,
  wrongArity,
} from '../../replies/error-replies.ts';
import {
  EMPTY_ARRAY,
  type ErrorReply,
  error,
  type MapReply,
  NIL,
  OK,
  type Reply,
} from '../../replies/reply.ts';
import { HashValue } from '../../values/hash-value.ts';
import { answerWords } from '../many-words.ts';
import { withoutDue } from './hash-changes.ts';

const NOT_FINITE = error('ERR value is NaN or Infinity');
const HASH_VALUE_NOT_A_FLOAT = error('ERR hash value is not a float');
const EMPTY_MAP: MapReply = Object.freeze({ kind: 'map', items: EMPTY_ARRAY });

/** @param args key, then alternating fields and values */
export function setFields(context: Context, args: readonly string[]): number | ErrorReply {
  const key = args[0] ?? '';
  const { store } = context;
  const entry = withoutDue(store, store.getForWrite(key), args);
  const hash = entry?.value ?? new HashValue();
  if (typeof hash === 'string' || hash.type !== 'hash') return WRONG_TYPE;
  if (entry !== undefined) store.beforeChange(entry);
  let added = 0;
  for (let i = 1; i < args.length; i += 2) {
    if (hash.set(args[i] ?? '', args[i + 1] ?? '')) added++;
  }
  if (entry === undefined) store.put(key, hash);
  else store.afterElementsChange(entry);
  return added;
}

/** Like `setFields`, for one field, which keeps its TTL. */
function replaceField({ store }: Context, key: string, field: string, value: string): void {
  const entry = withoutDue(store, store.getForWrite(key), [field]);
  const hash = (entry?.value as HashValue | undefined) ?? new HashValue();
  if (entry !== undefined) store.beforeChange(entry);
  hash.replace(field, value);
  if (entry === undefined) store.put(key, hash);
  else store.afterElementsChange(entry);
}

function hset(context: Context, args: readonly string[]): Reply {
  return args.length % 2 === 1 ? setFields(context, args) : wrongArity('hset');
}

function hmset(context: Context, args: readonly string[]): Reply {
  if (args.length % 2 !== 1) return wrongArity('hmset');
  const added = setFields(context, args);
  return typeof added === 'number' ? OK : added;
}

function hsetnx(context: Context, args: readonly string[]): Reply {
  const hash = context.hash(args[0] ?? '');
  if (hash === WRONG) return WRONG_TYPE;
  return hash?.has(args[1] ?? '') === true ? 0 : setFields(context, args);
}

function hdel(context: Context, args: readonly string[]): Reply {
  const { store } = context;
  const entry = withoutDue(store, store.getForWrite(args[0] ?? ''), args);
  if (entry === undefined) return 0;
  const hash = entry.value;
  if (typeof hash === 'string' || hash.type !== 'hash') return WRONG_TYPE;
  const present = args.slice(1).filter(field => hash.has(field));
  if (present.length === 0) return 0;
  store.beforeChange(entry);
  let removed = 0;
  for (const field of present) if (hash.delete(field)) removed++;
  store.afterElementsChange(entry);
  return removed;
}

function hincrby(context: Context, args: readonly string[]): Reply {
  const [key = '', field = '', incrementText = ''] = args;
  const increment = parseInteger(incrementText);
  if (increment === null) return NOT_AN_INTEGER;
  const value = context.hash(key);
  if (value === WRONG) return WRONG_TYPE;
  const current = parseInteger(value?.get(field) ?? '0');
  if (current === null) return HASH_VALUE_NOT_AN_INTEGER;
  const sum = addIntegers(current, increment);
  if (sum === null) return INCREMENT_OVERFLOW;
  replaceField(context, key, field, String(sum));
  return sum;
}

function hincrbyfloat(context: Context, args: readonly string[]): Reply {
  const [key = '', field = '', incrementText = ''] = args;
  const increment = parseDecimal(incrementText);
  if (increment === null) return NOT_A_FLOAT;
  if (increment.infinite) return NOT_FINITE;
  const hash = context.hash(key);
  if (hash === WRONG) return WRONG_TYPE;
  const current = parseDecimal(hash?.get(field) ?? '0');
  if (current === null) return HASH_VALUE_NOT_A_FLOAT;
  const sum = addAt(context.level, current, increment);
  if (sum === null) return INCREMENT_NOT_FINITE;
  const text = formatDecimal(sum);
  replaceField(context, key, field, text);
  return text;
}

function hget(context: Context, args: readonly string[]): Reply {
  const hash = context.hash(args[0] ?? '');
  return hash === WRONG ? WRONG_TYPE : (hash?.get(args[1] ?? '') ?? NIL);
}

function hmget(context: Context, args: readonly string[]): Reply | PausingReply {
  const hash = context.hash(args[0] ?? '');
  if (hash === WRONG) return WRONG_TYPE;
  const valueIn = (source: HashValue | undefined) => (field: string) => source?.get(field) ?? NIL;
  return answerWords(args.slice(1), valueIn(hash), () => valueIn(hash?.copy()));
}

function hexists(context: Context, args: readonly string[]): Reply {
  const hash = context.hash(args[0] ?? '');
  if (hash === WRONG) return WRONG_TYPE;
  return hash?.has(args[1] ?? '') === true ? 1 : 0;
}

function hlen(context: Context, args: readonly string[]): Reply {
  const hash = context.hash(args[0] ?? '');
  return hash === WRONG ? WRONG_TYPE : (hash?.size ?? 0);
}

function hstrlen(context: Context, args: readonly string[]): Reply {
  const hash = context.hash(args[0] ?? '');
  return hash === WRONG ? WRONG_TYPE : (hash?.get(args[1] ?? '')?.length ?? 0);
}

function hgetall(context: Context, args: readonly string[]): Reply | PausingReply {
  const hash = context.hash(args[0] ?? '');
  if (hash === WRONG) return WRONG_TYPE;
  if (hash === undefined) return EMPTY_MAP;
  if (hash.walkedCount > LONG_ELEMENTS)
    return gather(flat(hash.frozenEntries()), items => ({ kind: 'map', items }));
  return { kind: 'map', items: hash.pairs() };
}

/** Returns all fields (0) or all values (1). */
function column(which: 0 | 1): Begin {
  return (context, args) => {
    const hash = context.hash(args[0] ?? '');
    if (hash === WRONG) return WRONG_TYPE;
    if (hash === undefined) return EMPTY_ARRAY;
    if (hash.walkedCount > LONG_ELEMENTS)
      return gather(columnOf(hash.frozenEntries(), which), items => items);
    return Array.from(hash.entries(), pair => pair[which]);
  };
}

/** `undefined` stands for a pause. */
type Walk = Iterable<[string, string] | undefined>;

function* columnOf(walk: Walk, which: 0 | 1): Generator<string | undefined, undefined> {
  for (const pair of walk) yield pair?.[which];
}

function* flat(walk: Walk): Generator<string | undefined, undefined> {
  for (const pair of walk) {
    if (pair === undefined) yield undefined;
    else yield* pair;
  }
}

const reads = { access: 'read', family: 'hash', keys: ONE_KEY } as const;
const writes = { access: 'write', family: 'hash', keys: ONE_KEY } as const;
const order = 'Fields come in the order in which they were first set, also in large hashes.';

export const HASH_COMMANDS: readonly Command[] = [
  {
    ...writes,
    name: 'hset',
    opcode: 144,
    arity: -4,
    cost: BY_ARGUMENTS,
    keyFlags: 'RW update',
    stores: args => ({ value: args.at(-1) ?? null }),
    summary: 'Sets fields',
    execute: hset,
  },
  {
    ...reads,
    name: 'hget',
    opcode: 145,
    arity: 3,
    cost: BY_ARGUMENTS,
    traits: ['looks-up', 'reads-values'],
    summary: 'Returns the value of a field',
    execute: hget,
  },
  {
    ...writes,
    name: 'hdel',
    traits: ['removes-named-elements'],
    opcode: 146,
    arity: -3,
    cost: BY_ARGUMENTS,
    keyFlags: 'RW delete',
    growth: 'never',
    summary: 'Removes fields',
    execute: hdel,
  },
  {
    ...reads,
    name: 'hgetall',
    traits: ['reads-values'],
    opcode: 147,
    arity: 2,
    cost: byElements(wholeReach),
    summary: 'Returns all fields and values',
    difference: order,
    ...inSteps(hgetall),
  },
  {
    ...writes,
    name: 'hincrby',
    opcode: 148,
    arity: 4,
    cost: weighted(4, BY_ARGUMENTS),
    increment: args => Number(args[2]),
    summary: 'Adds a number to an integer field',
    execute: hincrby,
  },
  {
    ...reads,
    name: 'hlen',
    traits: ['counts-elements'],
    opcode: 149,
    arity: 2,
    cost: BY_ARGUMENTS,
    keyFlags: 'RO',
    summary: 'Returns the number of fields',
    execute: hlen,
  },
  {
    ...reads,
    name: 'hexists',
    opcode: 150,
    arity: 3,
    cost: BY_ARGUMENTS,
    keyFlags: 'RO',
    traits: ['looks-up'],
    summary: 'Returns whether a field exists',
    execute: hexists,
  },
  {
    ...reads,
    name: 'hkeys',
    traits: ['returns-elements'],
    opcode: 151,
    arity: 2,
    cost: byElements(wholeReach),
    summary: 'Returns all fields',
    difference: order,
    ...inSteps(column(0)),
  },
  {
    ...reads,
    name: 'hvals',
    opcode: 152,
    arity: 2,
    cost: byElements(wholeReach),
    summary: 'Returns all values',
    difference: order,
    ...inSteps(column(1)),
  },
  {
    ...reads,
    name: 'hmget',
    traits: ['reads-values'],
    opcode: 153,
    arity: -3,
    cost: BY_ARGUMENTS,
    summary: 'Returns the values of several fields',
    ...inSteps(hmget),
  },
  {
    ...writes,
    name: 'hmset',
    opcode: 360,
    arity: -4,
    cost: BY_ARGUMENTS,
    keyFlags: 'RW update',
    events: ['hset'],
    summary: 'Sets fields (old form of HSET)',
    execute: hmset,
  },
  {
    ...writes,
    name: 'hsetnx',
    opcode: 361,
    arity: 4,
    cost: BY_ARGUMENTS,
    keyFlags: 'RW insert',
    events: ['hset'],
    summary: 'Sets a field if it does not exist',
    execute: hsetnx,
  },
  {
    ...writes,
    name: 'hincrbyfloat',
    opcode: 362,
    arity: 4,
    cost: FIELD_DECIMAL_SUM,
    increment: args => Number(args[2]),
    summary: 'Adds a number to a decimal field',
    execute: hincrbyfloat,
  },
  {
    ...reads,
    name: 'hstrlen',
    opcode: 363,
    arity: 3,
    cost: BY_ARGUMENTS,
    keyFlags: 'RO',
    summary: 'Returns the length of a field’s value in bytes',
    execute: hstrlen,
  },
];
