/**
 * Commands for the TTL of hash fields, as in Redis 7.4. Fields expire by log time, like keys.
 *
 * @module
 */

import type { Command, Context, PausingReply } from '../../execution/command.ts';
import { WRONG } from '../../execution/context.ts';
import { BY_ARGUMENTS, FIELD_EXPIRY, sizedBelowLevel4 } from '../../execution/costs.ts';
import { ONE_KEY } from '../../execution/key-places.ts';
import { firstStep, inSteps } from '../../execution/steps.ts';
import { LONG_ELEMENTS, type Pausing, STEP_ELEMENTS } from '../../pausing.ts';
import { WRONG_TYPE } from '../../replies/error-replies.ts';
import { type ErrorReply, error, type Reply } from '../../replies/reply.ts';
import { wholeDeadline } from '../../store/unix-deadline.ts';
import { ExpiringHash } from '../../values/expiring-hash.ts';
import type { HashValue } from '../../values/hash-value.ts';
import { MILLISECONDS, SECONDS, type TimeUnit, UNIX_MILLISECONDS, UNIX_SECONDS } from '../deadline.ts';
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

/** Reply codes for each field. */
const NO_FIELD = -2;
const NO_DEADLINE = -1;
const CONDITION_FAILED = 0;
const DONE = 1;
const DELETED = 2;

const CONDITIONS: ReadonlySet<string> = new Set(['NX', 'XX', 'GT', 'LT']);
const TOO_FEW_BEHIND_FIELDS = error('ERR FIELDS requires at least numfields and one field argument');
const NO_COUNT = error('ERR Parameter `numFields` should be greater than 0');
const SEVERAL_CONDITIONS = error('ERR Multiple condition flags specified');

interface Expiry {
  readonly condition: string | undefined;
  readonly fields: readonly string[];
}

/** @param words arguments after the time */
function parseExpiry(words: readonly string[]): Expiry | ErrorReply {
  const conditions = new Set<string>();
  let fields: readonly string[] | null = null;
  for (let at = 0; at < words.length; at++) {
    const word = words[at] ?? '';
    const option = word.toUpperCase();
    if (option === 'FIELDS') {
      if (fields !== null) return FIELDS_TWICE;
      if (at >= words.length - 2) return TOO_FEW_BEHIND_FIELDS;
      const count = parseFieldCount(words[at + 1] ?? '');
      if (count === null) return NO_COUNT;
      const first = at + 2;
      if (count > words.length - first) return TOO_FEW_WORDS;
      fields = words.slice(first, first + count);
      at = first + count - 1;
    } else if (CONDITIONS.has(option)) conditions.add(option);
    else return unknownWord(word);
  }
  if (fields === null) return NO_FIELDS;
  return conditions.size > 1 ? SEVERAL_CONDITIONS : { condition: [...conditions][0], fields };
}

const deadlineIn = (hash: HashValue, field: string): number | undefined =>
  hash instanceof ExpiringHash ? hash.deadlineOf(field) : undefined;

function meets(condition: string, current: number | undefined, deadlineMs: number): boolean {
  const wanted = wholeDeadline(deadlineMs);
  const before = current === undefined ? Number.POSITIVE_INFINITY : wholeDeadline(current);
  switch (condition) {
    case 'NX':
      return current === undefined;
    case 'XX':
      return current !== undefined;
    case 'GT':
      return wanted > before;
    case 'LT':
      return wanted < before;
    default:
      return true;
  }
}

function expireWith(name: string, unit: TimeUnit) {
  return inSteps((context: Context, args: readonly string[]): Reply | PausingReply => {
    const [key = '', time = '', ...words] = args;
    const { store, nowMs } = context;
    if (context.collection(key, 'hash') === WRONG) return WRONG_TYPE;
    const deadlineMs = parseFieldDeadline(name, time, unit, context);
    if (typeof deadlineMs !== 'number') return deadlineMs;
    const expiry = parseExpiry(words);
    if ('kind' in expiry) return expiry;
    const { fields, condition } = expiry;
    const hash = withoutDue(store, store.getForWrite(key), fields)?.value as HashValue | undefined;
    if (hash === undefined) return fields.map(() => NO_FIELD);
    const isPast = deadlineMs <= nowMs;
    const verdict = (source: HashValue, field: string): number => {
      if (!source.has(field)) return NO_FIELD;
      if (condition !== undefined && !meets(condition, deadlineIn(source, field), deadlineMs))
        return CONDITION_FAILED;
      return isPast ? DELETED : DONE;
    };
    const isLong = fields.length > LONG_ELEMENTS;
    if (!isLong && fields.every(field => verdict(hash, field) <= 0))
      return fields.map(field => verdict(hash, field));
    let hasChanged = false;
    const change = function* (changed: ExpiringHash): Pausing<readonly number[]> {
      const replies: number[] = [];
      for (const field of fields) {
        const reply = verdict(changed, field);
        if (reply === DONE) changed.expire(field, deadlineMs);
        else if (reply === DELETED) changed.delete(field);
        hasChanged ||= reply > 0;
        if (replies.push(reply) % STEP_ELEMENTS === 0) yield;
      }
      return replies;
    };
    const events = [isPast ? 'hdel' : 'hexpire'];
    return firstStep(
      changeFields(context, key, hash, { change, hasChanged: () => hasChanged, events, isLong }),
    );
  });
}

function hpersist(context: Context, args: readonly string[]): Reply | PausingReply {
  const key = args[0] ?? '';
  const { store } = context;
  if (context.collection(key, 'hash') === WRONG) return WRONG_TYPE;
  const fields = parseFieldsOnly(args);
  if ('kind' in fields) return fields;
  const hash = withoutDue(store, store.getForWrite(key), fields)?.value as HashValue | undefined;
  const verdict = (source: HashValue, field: string): number => {
    if (!source.has(field)) return NO_FIELD;
    return deadlineIn(source, field) === undefined ? NO_DEADLINE : DONE;
  };
  if (hash === undefined) return fields.map(() => NO_FIELD);
  const isLong = fields.length > LONG_ELEMENTS;
  if (!isLong && fields.every(field => verdict(hash, field) !== DONE))
    return fields.map(field => verdict(hash, field));
  let hasChanged = false;
  const change = function* (changed: ExpiringHash): Pausing<readonly number[]> {
    const replies: number[] = [];
    for (const field of fields) {
      const reply = verdict(changed, field);
      if (changed.persist(field)) hasChanged = true;
      if (replies.push(reply) % STEP_ELEMENTS === 0) yield;
    }
    return replies;
  };
  return firstStep(
    changeFields(context, key, hash, { change, hasChanged: () => hasChanged, events: ['hpersist'], isLong }),
  );
}

/** @param addReply converts a deadline in log time to the reply */
function repliedWith(addReply: (context: Context, deadlineMs: number) => number) {
  return inSteps((context: Context, args: readonly string[]): Reply | PausingReply => {
    const hash = context.collection(args[0] ?? '', 'hash');
    if (hash === WRONG) return WRONG_TYPE;
    const fields = parseFieldsOnly(args);
    if ('kind' in fields) return fields;
    const { nowMs } = context;
    const answer = (source: HashValue | undefined) => (field: string) => {
      if (source?.has(field) !== true) return NO_FIELD;
      const deadlineMs = deadlineIn(source, field);
      if (deadlineMs === undefined) return NO_DEADLINE;
      return deadlineMs <= nowMs ? NO_FIELD : addReply(context, wholeDeadline(deadlineMs));
    };
    return answerWords(fields, answer(hash), () => answer(hash?.copy()));
  });
}

/** Rounds up, as Redis does for fields. */
const remainingIn = (millisecondsPerUnit: number) =>
  repliedWith(({ clockMs }, deadlineMs) =>
    Math.ceil(Math.max(0, deadlineMs - clockMs) / millisecondsPerUnit),
  );

const deadlineInUnits = (millisecondsPerUnit: number) =>
  repliedWith(({ aheadMs }, deadlineMs) => Math.ceil((deadlineMs - aheadMs) / millisecondsPerUnit));

const difference = 'Fields expire at the same moment on all nodes. HLEN never counts expired fields.';

const common = { family: 'hash', keys: ONE_KEY } as const;
const writes = { ...common, access: 'write', arity: -6, keyFlags: 'RW update' } as const;
const reads = { ...common, access: 'read', arity: -5 } as const;

export const FIELD_EXPIRY_COMMANDS: readonly Command[] = [
  {
    ...writes,
    name: 'hexpire',
    opcode: 600,
    cost: FIELD_EXPIRY,
    summary: 'Sets the TTL of fields in seconds',
    difference,
    ...expireWith('hexpire', SECONDS),
  },
  {
    ...writes,
    name: 'hpexpire',
    opcode: 601,
    cost: FIELD_EXPIRY,
    summary: 'Sets the TTL of fields in milliseconds',
    ...expireWith('hpexpire', MILLISECONDS),
  },
  {
    ...writes,
    name: 'hexpireat',
    opcode: 602,
    cost: FIELD_EXPIRY,
    summary: 'Sets the time at which fields expire, as Unix time in seconds',
    ...expireWith('hexpireat', UNIX_SECONDS),
  },
  {
    ...writes,
    name: 'hpexpireat',
    opcode: 603,
    cost: FIELD_EXPIRY,
    summary: 'Sets the time at which fields expire, as Unix time in milliseconds',
    ...expireWith('hpexpireat', UNIX_MILLISECONDS),
  },
  {
    ...reads,
    name: 'httl',
    traits: ['shows-time'],
    opcode: 604,
    cost: sizedBelowLevel4(BY_ARGUMENTS),
    summary: 'Returns the TTL of fields in seconds',
    ...remainingIn(1000),
  },
  {
    ...reads,
    name: 'hpttl',
    traits: ['shows-time'],
    opcode: 605,
    cost: sizedBelowLevel4(BY_ARGUMENTS),
    summary: 'Returns the TTL of fields in milliseconds',
    ...remainingIn(1),
  },
  {
    ...reads,
    name: 'hexpiretime',
    traits: ['shows-deadline'],
    opcode: 606,
    cost: sizedBelowLevel4(BY_ARGUMENTS),
    summary: 'Returns the Unix times in seconds at which fields expire',
    ...deadlineInUnits(1000),
  },
  {
    ...reads,
    name: 'hpexpiretime',
    traits: ['shows-deadline'],
    opcode: 607,
    cost: sizedBelowLevel4(BY_ARGUMENTS),
    summary: 'Returns the Unix times in milliseconds at which fields expire',
    ...deadlineInUnits(1),
  },
  {
    ...writes,
    name: 'hpersist',
    opcode: 608,
    arity: -5,
    cost: FIELD_EXPIRY,
    keyFlags: 'RW update',
    growth: 'never',
    summary: 'Removes the TTL of fields',
    ...inSteps(hpersist),
  },
];
