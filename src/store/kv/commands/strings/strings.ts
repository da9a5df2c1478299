/**
 * Commands for whole strings and parts of them.
 *
 * @module
 */

import { INLINE_BYTES_MAX } from '../../../thresholds.ts';
import { ownText } from '../../bytes/latin1.ts';
import type { Begin, Command, Context, PausingReply } from '../../execution/command.ts';
import { WRONG } from '../../execution/context.ts';
import { BY_ARGUMENTS, COMPARED_SET, KEY_EXPIRY, PATCH, weighted } from '../../execution/costs.ts';
import { RESULT_TOO_LARGE } from '../../execution/entry-budget.ts';
import { ALL_KEYS, KEY_VALUE_PAIRS, ONE_KEY } from '../../execution/key-places.ts';
import { firstStep, inSteps } from '../../execution/steps.ts';
import { GETEX_EVENTS, SET_EVENTS } from '../../key-event-names.ts';
import { parsePosition } from '../../numbers/integer.ts';
import { LONG_ELEMENTS } from '../../pausing.ts';
import {
  beyondValueLimit,
  NOT_AN_INTEGER,
  OFFSET_OUT_OF_RANGE,
  STRING_TOO_LONG,
  WRONG_TYPE,
  wrongArity,
} from '../../replies/error-replies.ts';
import { type ErrorReply, NIL, OK, type Reply } from '../../replies/reply.ts';
import { NO_DEADLINE } from '../../store/entry.ts';
import type { Value } from '../../values/value-types.ts';
import { MILLISECONDS, parseFutureDeadline, SECONDS, type TimeUnit } from '../deadline.ts';
import { answerKeys, changeInSteps, WORDS_CHANGED_IN_A_STEP } from '../many-words.ts';
import { comparisonHolds } from './comparisons.ts';
import { deadlineOf, parseSetOptions, type SetOptions, storedBySet, ttlOfSet } from './set-options.ts';

const APPENDS_PER_FLATTENING = 2048;

function get(context: Context, args: readonly string[]): Reply {
  const value = context.string(args[0] ?? '');
  return value === WRONG ? WRONG_TYPE : (value ?? NIL);
}

function set(context: Context, args: readonly string[]): Reply {
  const [key = '', value = ''] = args;
  const { store } = context;
  if (args.length === 2) {
    store.put(key, value);
    return OK;
  }
  const options = parseSetOptions('set', args, 2, context.level);
  if ('kind' in options) return options;
  const deadlineMs = deadlineOf('set', options, context);
  if (deadlineMs !== null && typeof deadlineMs !== 'number') return deadlineMs;
  const present = store.getForWrite(key);
  let previous: Reply = NIL;
  if (options.get && present !== undefined) {
    if (typeof present.value !== 'string') return WRONG_TYPE;
    previous = present.value;
  }
  const holds = conditionHolds(options, present?.value);
  if (typeof holds !== 'boolean') return holds;
  if (!holds) return options.get ? previous : NIL;
  const kept = options.keepDeadline ? (present?.deadlineMs ?? NO_DEADLINE) : NO_DEADLINE;
  store.put(key, value, deadlineMs ?? kept);
  if (options.condition === 'NX')
    context.locks.taken(key, deadlineMs === null ? null : deadlineMs - context.nowMs);
  return options.get ? previous : OK;
}

function conditionHolds(
  { condition, comparand }: SetOptions,
  value: Value | undefined,
): boolean | ErrorReply {
  if (condition === null) return true;
  if (condition === 'NX' || condition === 'XX') return (value === undefined) === (condition === 'NX');
  return value === undefined || typeof value === 'string'
    ? comparisonHolds(value, condition, comparand)
    : WRONG_TYPE;
}

function setnx(context: Context, args: readonly string[]): Reply {
  const [key = '', value = ''] = args;
  if (context.store.getForWrite(key) !== undefined) return 0;
  context.store.put(key, value);
  context.locks.taken(key, null);
  return 1;
}

function setWithDeadline(name: string, unit: TimeUnit): Command['execute'] {
  return (context, args) => {
    const [key = '', time = '', value = ''] = args;
    const deadlineMs = parseFutureDeadline(name, time, unit, context);
    if (typeof deadlineMs !== 'number') return deadlineMs;
    context.store.put(key, value, deadlineMs);
    return OK;
  };
}

function getset(context: Context, args: readonly string[]): Reply {
  const [key = '', value = ''] = args;
  const present = context.store.getForWrite(key)?.value;
  if (present !== undefined && typeof present !== 'string') return WRONG_TYPE;
  context.store.put(key, value);
  return present ?? NIL;
}

function getdel(context: Context, args: readonly string[]): Reply {
  const entry = context.store.getForWrite(args[0] ?? '');
  if (entry === undefined) return NIL;
  if (typeof entry.value !== 'string') return WRONG_TYPE;
  context.store.remove(entry);
  return entry.value;
}

function getex(context: Context, args: readonly string[]): Reply {
  const options = parseSetOptions('getex', args, 1, context.level);
  if ('kind' in options) return options;
  const { store } = context;
  const entry = store.getForWrite(args[0] ?? '');
  if (entry === undefined) return NIL;
  if (typeof entry.value !== 'string') return WRONG_TYPE;
  const deadlineMs = deadlineOf('getex', options, context);
  if (deadlineMs !== null && typeof deadlineMs !== 'number') return deadlineMs;
  if (options.persist) {
    if (entry.deadlineMs !== NO_DEADLINE) store.setDeadline(entry, NO_DEADLINE);
  } else if (deadlineMs !== null) {
    if (deadlineMs <= context.nowMs) store.remove(entry);
    else store.setDeadline(entry, deadlineMs);
  }
  return entry.value;
}

function append(context: Context, args: readonly string[]): Reply {
  const [key = '', suffix = ''] = args;
  const { store } = context;
  const entry = store.getForWrite(key);
  if (entry === undefined) {
    store.put(key, suffix);
    return suffix.length;
  }
  const { value } = entry;
  if (typeof value !== 'string') return WRONG_TYPE;
  if (value.length + suffix.length > context.valueLimit)
    return beyondValueLimit(STRING_TOO_LONG, value.length + suffix.length);
  if (value.length + suffix.length > INLINE_BYTES_MAX) {
    store.patchValue(key, entry, value, [{ at: value.length, bytes: suffix }]);
    return value.length + suffix.length;
  }
  const longer = value + suffix;
  // The engine stores a concatenated string as a tree until the string is read. Read a character regularly, otherwise the tree would need many times
  // the memory of the text.
  if (entry.version % APPENDS_PER_FLATTENING === 0) longer.charCodeAt(0);
  store.appendValue(entry, longer, suffix);
  return longer.length;
}

function strlen(context: Context, args: readonly string[]): Reply {
  const value = context.string(args[0] ?? '');
  return value === WRONG ? WRONG_TYPE : (value?.length ?? 0);
}

function getrange(context: Context, args: readonly string[]): Reply {
  const start = parsePosition(args[1] ?? '');
  const end = parsePosition(args[2] ?? '');
  if (start === null || end === null) return NOT_AN_INTEGER;
  const value = context.stringParts(args[0] ?? '');
  if (value === WRONG) return WRONG_TYPE;
  if (value === undefined || (start < 0 && end < 0 && start > end)) return '';
  const from = start < 0 ? Math.max(0, value.length + start) : start;
  const to = end < 0 ? Math.max(0, value.length + end) : Math.min(end, value.length - 1);
  if (from > to) return '';
  const part = value.slice(from, to + 1);
  // The reply may outlive the value.
  return 2 * part.length < value.length ? ownText(part) : part;
}

function setrange(context: Context, args: readonly string[]): Reply {
  const [key = '', offsetText = '', patch = ''] = args;
  const offset = parsePosition(offsetText);
  if (offset === null) return NOT_AN_INTEGER;
  if (offset < 0) return OFFSET_OUT_OF_RANGE;
  const entry = context.store.getForWrite(key);
  const value = entry?.value ?? '';
  if (typeof value !== 'string') return WRONG_TYPE;
  if (patch.length === 0) return value.length;
  if (offset + patch.length > context.valueLimit)
    return beyondValueLimit(STRING_TOO_LONG, offset + patch.length);
  context.store.patchValue(key, entry, value, [{ at: offset, bytes: patch }]);
  return Math.max(value.length, offset + patch.length);
}

function mget(context: Context, keys: readonly string[]): Reply | PausingReply {
  if (keys.length > LONG_ELEMENTS) return firstStep(getMany(context, keys));
  return keys.map(key => {
    const value = context.string(key);
    return value === WRONG ? NIL : (value ?? NIL);
  });
}

/** Each reply is a copy of a short value, also if the command names the same key a million times. */
function* getMany(context: Context, keys: readonly string[]): PausingReply {
  let bytesLeft = context.maxResultBytes;
  const replies = yield* answerKeys(context, keys, value => {
    if (typeof value !== 'string') return NIL;
    bytesLeft -= value.length;
    return bytesLeft < 0 ? NIL : value;
  });
  return bytesLeft < 0 ? RESULT_TOO_LARGE : replies;
}

function putPairs({ store }: Context, pairs: readonly string[]): void {
  for (let i = 0; i < pairs.length; i += 2) store.put(pairs[i] ?? '', pairs[i + 1] ?? '');
}

const mset: Begin = (context, args) => {
  if (args.length % 2 !== 0) return wrongArity('mset');
  if (args.length > WORDS_CHANGED_IN_A_STEP) return firstStep(putManyPairs(context, args));
  putPairs(context, args);
  return OK;
};

function* putManyPairs(context: Context, args: readonly string[]): PausingReply {
  yield* changeInSteps(context, args, pairs => putPairs(context, pairs));
  return OK;
}

const msetnx: Begin = (context, args) =>
  args.length % 2 !== 0 ? wrongArity('msetnx') : firstStep(putNewPairs(context, args));

function* putNewPairs(context: Context, args: readonly string[]): PausingReply {
  for (let i = 0; i < args.length; i += 2) {
    // `headForWrite` removes an expired key, so a pause here comes in the middle of a change.
    if (i > 0 && i % WORDS_CHANGED_IN_A_STEP === 0) yield* context.pauseHalfDone();
    if (context.store.headForWrite(args[i] ?? '') !== undefined) return 0;
  }
  yield* changeInSteps(context, args, pairs => putPairs(context, pairs));
  return 1;
}

const common = { family: 'string', keys: ONE_KEY } as const;
const reads = { ...common, access: 'read' } as const;
const writes = { ...common, access: 'write' } as const;

export const STRING_COMMANDS: readonly Command[] = [
  {
    ...reads,
    name: 'get',
    opcode: 16,
    arity: 2,
    cost: BY_ARGUMENTS,
    traits: ['looks-up', 'reads-string'],
    summary: 'Returns the value of a key',
    execute: get,
  },
  {
    ...writes,
    name: 'set',
    variableKeyFlags: 'RW access update',
    opcode: 17,
    arity: -3,
    cost: COMPARED_SET,
    keyFlags: 'OW update',
    events: SET_EVENTS,
    traits: ['replaces-string'],
    stores: storedBySet,
    ttlMs: ttlOfSet,
    summary: 'Sets a key, optionally with conditions and a TTL',
    execute: set,
  },
  {
    ...writes,
    name: 'setnx',
    opcode: 18,
    arity: 3,
    cost: BY_ARGUMENTS,
    keyFlags: 'OW insert',
    events: ['set'],
    summary: 'Sets a key if it does not exist',
    execute: setnx,
  },
  {
    ...writes,
    name: 'setex',
    opcode: 19,
    arity: 4,
    cost: KEY_EXPIRY,
    keyFlags: 'OW update',
    events: ['set', 'expire'],
    traits: ['replaces-string'],
    stores: args => ({ value: args[2] ?? null }),
    ttlMs: args => Number(args[1]) * 1000,
    summary: 'Sets a key with a TTL in seconds',
    execute: setWithDeadline('setex', SECONDS),
  },
  {
    ...writes,
    name: 'psetex',
    opcode: 20,
    arity: 4,
    cost: KEY_EXPIRY,
    keyFlags: 'OW update',
    events: ['set', 'expire'],
    traits: ['replaces-string'],
    stores: args => ({ value: args[2] ?? null }),
    ttlMs: args => Number(args[1]),
    summary: 'Sets a key with a TTL in milliseconds',
    execute: setWithDeadline('psetex', MILLISECONDS),
  },
  {
    ...writes,
    name: 'getset',
    opcode: 21,
    arity: 3,
    cost: BY_ARGUMENTS,
    events: ['set'],
    summary: 'Sets a key and returns its previous value',
    execute: getset,
  },
  {
    ...writes,
    name: 'getdel',
    opcode: 22,
    arity: 2,
    cost: BY_ARGUMENTS,
    keyFlags: 'RW access delete',
    growth: 'never',
    takes: true,
    summary: 'Removes a key and returns its value',
    execute: getdel,
  },
  {
    ...writes,
    name: 'getex',
    opcode: 23,
    arity: -2,
    cost: KEY_EXPIRY,
    growth: 'never',
    events: GETEX_EVENTS,
    traits: ['reads-string'],
    summary: 'Returns the value of a key and changes its TTL',
    execute: getex,
  },
  {
    ...writes,
    name: 'append',
    opcode: 24,
    arity: 3,
    cost: weighted(8, BY_ARGUMENTS),
    keyFlags: 'RW insert',
    summary: 'Appends to a string',
    difference: 'Strings are limited to `max_value_bytes`.',
    execute: append,
  },
  {
    ...reads,
    name: 'strlen',
    opcode: 25,
    arity: 2,
    cost: BY_ARGUMENTS,
    keyFlags: 'RO',
    summary: 'Returns the length of a string in bytes',
    execute: strlen,
  },
  {
    ...reads,
    name: 'getrange',
    opcode: 26,
    arity: 4,
    cost: BY_ARGUMENTS,
    summary: 'Returns part of a string',
    execute: getrange,
  },
  {
    ...reads,
    name: 'substr',
    opcode: 27,
    arity: 4,
    cost: BY_ARGUMENTS,
    summary: 'Returns part of a string (old name of GETRANGE)',
    execute: getrange,
  },
  {
    ...writes,
    name: 'setrange',
    opcode: 28,
    arity: 4,
    cost: PATCH,
    keyFlags: 'RW update',
    summary: 'Overwrites part of a string',
    difference: 'Strings are limited to `max_value_bytes`.',
    execute: setrange,
  },
  {
    ...reads,
    name: 'mget',
    opcode: 29,
    arity: -2,
    cost: BY_ARGUMENTS,
    keys: ALL_KEYS,
    traits: ['reads-string'],
    summary: 'Returns the values of several keys',
    ...inSteps(mget),
  },
  {
    ...writes,
    name: 'mset',
    opcode: 30,
    arity: -3,
    cost: BY_ARGUMENTS,
    keyFlags: 'OW update',
    events: ['set'],
    keys: KEY_VALUE_PAIRS,
    traits: ['replaces-string'],
    summary: 'Sets several keys at once',
    ...inSteps(mset),
  },
  {
    ...writes,
    name: 'msetnx',
    opcode: 31,
    arity: -3,
    cost: BY_ARGUMENTS,
    keyFlags: 'OW insert',
    events: ['set'],
    keys: KEY_VALUE_PAIRS,
    summary: 'Sets several keys if none of them exists',
    ...inSteps(msetnx),
  },
];
