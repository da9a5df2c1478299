/**
 * Commands that read or set hash fields together with their TTL, as in Redis 8.0.
 *
 * @module
 */

import type { Command, Context, PausingReply } from '../../execution/command.ts';
import { WRONG } from '../../execution/context.ts';
import { BY_ARGUMENTS, FIELD_EXPIRY, sizedBelowLevel4 } from '../../execution/costs.ts';
import { ONE_KEY } from '../../execution/key-places.ts';
import { firstStep, inSteps } from '../../execution/steps.ts';
import { LONG_ELEMENTS, type Pausing, STEP_ELEMENTS } from '../../pausing.ts';
import { WRONG_TYPE, wrongArity } from '../../replies/error-replies.ts';
import { type ErrorReply, error, NIL, type Reply } from '../../replies/reply.ts';
import { ExpiringHash } from '../../values/expiring-hash.ts';
import type { HashValue } from '../../values/hash-value.ts';
import { changeInSteps } from '../collection-access.ts';
import { UNIT_OF_OPTION } from '../deadline.ts';
import { answerWords } from '../many-words.ts';
import {
  FIELDS_TWICE,
  NO_FIELDS,
  parseFieldCount,
  parseFieldDeadline,
  parseFieldsOnly,
  TOO_FEW_WORDS,
  unknownWord,
} from './field-times.ts';
import { changeFields, withoutDue } from './hash-changes.ts';
import { setFields } from './hashes.ts';

const NO_COUNT = error('ERR invalid number of fields');
const NO_TIME = error('ERR missing expire time');
const SEVERAL_CONDITIONS = error('ERR Only one of FXX or FNX arguments can be specified');
const severalTimes = (other: string): ErrorReply =>
  error(`ERR Only one of EX, PX, EXAT, PXAT or ${other} arguments can be specified`);

/** The differences between the two commands. */
interface Form {
  readonly name: string;
  /** Number of words per field: 2 if each field is followed by its value. */
  readonly stride: 1 | 2;
  /** Option that can replace the expiry time. */
  readonly otherTime: 'PERSIST' | 'KEEPTTL';
  readonly conditions: readonly string[];
}

const GETEX: Form = { name: 'hgetex', stride: 1, otherTime: 'PERSIST', conditions: [] };
const SETEX: Form = { name: 'hsetex', stride: 2, otherTime: 'KEEPTTL', conditions: ['FXX', 'FNX'] };

interface Options {
  /** Deadline in log time (ms); `other` for PERSIST or KEEPTTL; null if no such option was given. */
  readonly deadline: number | 'other' | null;
  readonly condition: string | null;
  /** The fields, each followed by its value if the command takes values. */
  readonly words: readonly string[];
}

function parseOptions(form: Form, args: readonly string[], context: Context): Options | ErrorReply {
  let deadline: Options['deadline'] = null;
  let condition: string | null = null;
  let words: readonly string[] | null = null;
  for (let at = 1; at < args.length; at++) {
    const word = args[at] ?? '';
    const option = word.toUpperCase();
    const unit = UNIT_OF_OPTION.get(option);
    if (option === 'FIELDS') {
      if (words !== null) return FIELDS_TWICE;
      if (at + 1 >= args.length) return wrongArity(form.name);
      const count = parseFieldCount(args[at + 1] ?? '');
      if (count === null) return NO_COUNT;
      const end = at + 2 + count * form.stride;
      if (end > args.length) return TOO_FEW_WORDS;
      words = args.slice(at + 2, end);
      at = end - 1;
    } else if (unit !== undefined || option === form.otherTime) {
      if (deadline !== null) return severalTimes(form.otherTime);
      if (unit === undefined) deadline = 'other';
      else if (at === args.length - 1) return NO_TIME;
      else {
        const parsed = parseFieldDeadline(form.name, args[++at] ?? '', unit, context);
        if (typeof parsed !== 'number') return parsed;
        deadline = parsed;
      }
    } else if (form.conditions.includes(option)) {
      if (condition !== null) return SEVERAL_CONDITIONS;
      condition = option;
    } else return unknownWord(word);
  }
  return words === null ? NO_FIELDS : { deadline, condition, words };
}

function hgetex(context: Context, args: readonly string[]): Reply | PausingReply {
  const key = args[0] ?? '';
  const { store, nowMs } = context;
  if (context.collection(key, 'hash') === WRONG) return WRONG_TYPE;
  const options = parseOptions(GETEX, args, context);
  if ('kind' in options) return options;
  const { deadline, words: fields } = options;
  const hash = withoutDue(store, store.getForWrite(key), fields)?.value as HashValue | undefined;
  if (hash === undefined) return fields.map(() => NIL);
  const isLong = fields.length > LONG_ELEMENTS;
  if (deadline === null) {
    const valueIn = (source: HashValue) => (field: string) => source.get(field) ?? NIL;
    return answerWords(fields, valueIn(hash), () => valueIn(hash.copy()));
  }
  const isChanged = (field: string): boolean =>
    deadline === 'other'
      ? hash instanceof ExpiringHash && hash.deadlineOf(field) !== undefined
      : hash.has(field);
  if (!isLong && !fields.some(isChanged)) return fields.map(field => hash.get(field) ?? NIL);
  let hasChanged = false;
  const isPast = typeof deadline === 'number' && deadline <= nowMs;
  const change = function* (changed: ExpiringHash): Pausing<readonly Reply[]> {
    const replies: Reply[] = [];
    for (const field of fields) {
      const value = changed.get(field);
      if (value !== undefined) {
        if (deadline === 'other') hasChanged = changed.persist(field) || hasChanged;
        else {
          hasChanged = true;
          if (isPast) changed.delete(field);
          else changed.expire(field, deadline);
        }
      }
      if (replies.push(value ?? NIL) % STEP_ELEMENTS === 0) yield;
    }
    return replies;
  };
  const event = deadline === 'other' ? 'hpersist' : isPast ? 'hdel' : 'hexpire';
  return firstStep(
    changeFields(context, key, hash, { change, hasChanged: () => hasChanged, events: [event], isLong }),
  );
}

function hsetex(context: Context, args: readonly string[]): Reply | PausingReply {
  const key = args[0] ?? '';
  const { store, nowMs } = context;
  const options = parseOptions(SETEX, args, context);
  if ('kind' in options) return options;
  if (context.collection(key, 'hash') === WRONG) return WRONG_TYPE;
  const { deadline, condition, words } = options;
  const fields = words.filter((_, at) => at % 2 === 0);
  const hash = withoutDue(store, store.getForWrite(key), fields)?.value as HashValue | undefined;
  const isThere = (field: string): boolean => hash?.has(field) === true;
  if (condition === 'FXX' && !fields.every(isThere)) return 0;
  if (condition === 'FNX' && fields.some(isThere)) return 0;
  const isLong = fields.length > LONG_ELEMENTS;
  if (typeof deadline !== 'number' && !(hash instanceof ExpiringHash) && !isLong) {
    setFields(context, [key, ...words]);
    return 1;
  }
  const isPast = typeof deadline === 'number' && deadline <= nowMs;
  const change = function* (changed: ExpiringHash): Pausing<number> {
    for (const [at, field] of fields.entries()) {
      const value = words[2 * at + 1] ?? '';
      if (deadline === null) changed.set(field, value);
      else changed.replace(field, value);
      if (isPast) changed.delete(field);
      else if (typeof deadline === 'number') changed.expire(field, deadline);
      if ((at + 1) % STEP_ELEMENTS === 0) yield;
    }
    return 1;
  };
  const events = ['hset', ...(typeof deadline === 'number' ? [isPast ? 'hdel' : 'hexpire'] : [])];
  return firstStep(changeFields(context, key, hash, { change, hasChanged: () => true, events, isLong }));
}

function hgetdel(context: Context, args: readonly string[]): Reply | PausingReply {
  const key = args[0] ?? '';
  const { store } = context;
  if (context.collection(key, 'hash') === WRONG) return WRONG_TYPE;
  const fields = parseFieldsOnly(args);
  if ('kind' in fields) return fields;
  const entry = withoutDue(store, store.getForWrite(key), fields);
  const hash = entry?.value as HashValue | undefined;
  if (entry === undefined || hash === undefined || !fields.some(field => hash.has(field)))
    return fields.map(() => NIL);
  const change = function* (changed: HashValue): Pausing<readonly Reply[]> {
    const replies: Reply[] = [];
    for (const field of fields) {
      const value = changed.get(field);
      if (value !== undefined) changed.delete(field);
      if (replies.push(value ?? NIL) % STEP_ELEMENTS === 0) yield;
    }
    return replies;
  };
  const isLong = fields.length > LONG_ELEMENTS;
  return firstStep(changeInSteps(store, { entry, value: hash }, isLong, change));
}

const writes = {
  access: 'write',
  family: 'hash',
  keys: ONE_KEY,
} as const;

export const FIELD_VALUE_COMMANDS: readonly Command[] = [
  {
    ...writes,
    name: 'hgetdel',
    opcode: 609,
    arity: -5,
    cost: sizedBelowLevel4(BY_ARGUMENTS),
    keyFlags: 'RW access delete',
    growth: 'never',
    events: ['hdel'],
    summary: 'Removes fields and returns their values',
    ...inSteps(hgetdel),
  },
  {
    ...writes,
    name: 'hgetex',
    traits: ['reads-values'],
    opcode: 610,
    arity: -5,
    cost: { ...FIELD_EXPIRY, repeats: true },
    growth: 'incidental',
    summary: 'Returns the values of fields and changes their TTL',
    ...inSteps(hgetex),
  },
  {
    ...writes,
    name: 'hsetex',
    opcode: 611,
    arity: -6,
    cost: FIELD_EXPIRY,
    keyFlags: 'RW update',
    events: ['hset'],
    summary: 'Sets fields, optionally with conditions and a TTL',
    ...inSteps(hsetex),
  },
];
