/**
 * Commands that draw random elements of hashes and sets.
 *
 * @module
 */

import type { Command, Context, PausingReply } from '../execution/command.ts';
import { WRONG } from '../execution/context.ts';
import { byElements } from '../execution/costs.ts';
import { ONE_KEY } from '../execution/key-places.ts';
import { countReach } from '../execution/reach.ts';
import { firstStep, inSteps } from '../execution/steps.ts';
import { parsePosition } from '../numbers/integer.ts';
import { CHANGED_IN_A_STEP, LONG_ELEMENTS, type Pausing, STEP_ELEMENTS } from '../pausing.ts';
import { NOT_POSITIVE, SYNTAX_ERROR, WRONG_TYPE } from '../replies/error-replies.ts';
import { EMPTY_ARRAY, error, NIL, type Reply } from '../replies/reply.ts';
import { HashValue } from '../values/hash-value.ts';
import { inAnswerOrder, SetValue } from '../values/set-value.ts';
import { changeHeld, changeInSteps, type Held, held, replaceHeld } from './collection-access.ts';
import {
  drawCounted,
  drawDifferent,
  drawItems,
  drawMany,
  isFew,
  MAX_INT64,
  parseDrawCount,
} from './drawing.ts';

const OUT_OF_RANGE_WITH_VALUES = error('ERR value is out of range');

function srandmember(context: Context, args: readonly string[]): Reply | PausingReply {
  const [key = '', countText, ...rest] = args;
  if (rest.length > 0) return SYNTAX_ERROR;
  const count = countText === undefined ? null : parseDrawCount(countText);
  if (typeof count === 'object' && count !== null) return count;
  const set = context.set(key);
  if (set === WRONG) return WRONG_TYPE;
  if (set === undefined) return count === null ? NIL : EMPTY_ARRAY;
  if (count === null) return set.at([context.random(set.size)])[0] ?? NIL;
  return firstStep(drawMembers(context, set, count));
}

function* drawMembers(context: Context, set: SetValue, count: number): PausingReply {
  const { size } = set;
  const members = yield* drawCounted(context, set, count);
  return count < size ? members : inAnswerOrder(members);
}

function spop(context: Context, args: readonly string[]): Reply | PausingReply {
  const [key = '', countText, ...rest] = args;
  if (rest.length > 0) return SYNTAX_ERROR;
  const count = countText === undefined ? 1 : parsePosition(countText);
  if (count === null || count < 0) return NOT_POSITIVE;
  const set = held(context, key, 'set');
  if (set === WRONG) return WRONG_TYPE;
  if (set === undefined || count === 0) return countText === undefined ? NIL : { kind: 'set', items: [] };
  if (countText !== undefined) return firstStep(popCounted(context, set, count));
  const [member = ''] = set.value.at([context.random(set.value.size)]);
  changeHeld(context, set, value => value.delete(member));
  return member;
}

function* popCounted(context: Context, set: Held<'set'>, count: number): PausingReply {
  const { size } = set.value;
  const members = yield* pop(context, set, count);
  return { kind: 'set', items: count < size ? members : inAnswerOrder(members) };
}

function* pop(context: Context, set: Held<'set'>, count: number): Pausing<readonly string[]> {
  const { store } = context;
  const { key } = set.entry;
  const { size } = set.value;
  const random = context.ownRandom();
  if (count > STEP_ELEMENTS && !isFew(count, size)) {
    const rest = new SetValue();
    const members = yield* drawMany(random, set.value, count, member => rest.add(member));
    replaceHeld(store, key, rest);
    return members;
  }
  return yield* changeInSteps(store, set, count > STEP_ELEMENTS, function* (value) {
    const members = yield* drawDifferent(random, value, count);
    for (const [at, member] of members.entries()) {
      value.delete(member);
      if (at % CHANGED_IN_A_STEP === 0) yield;
    }
    return members;
  });
}

function hrandfield(context: Context, args: readonly string[]): Reply | PausingReply {
  const [key = '', countText, option, ...rest] = args;
  const count = countText === undefined ? null : parseDrawCount(countText);
  if (typeof count === 'object' && count !== null) return count;
  const withValues = option !== undefined;
  if (rest.length > 0 || (withValues && option.toUpperCase() !== 'WITHVALUES')) return SYNTAX_ERROR;
  if (withValues && Math.abs(count ?? 0) > Number(MAX_INT64 / 2n)) return OUT_OF_RANGE_WITH_VALUES;
  const hash = context.hash(key);
  if (hash === WRONG) return WRONG_TYPE;
  if (hash === undefined) return count === null ? NIL : EMPTY_ARRAY;
  if (hash.walkedCount > Math.max(hash.size, LONG_ELEMENTS))
    return firstStep(drawLiving(context, hash, count, withValues));
  if (count === null) return hash.at([context.random(hash.size)])[0]?.[0] ?? NIL;
  return firstStep(drawFields(context, hash, count, withValues));
}

/** Draws from a large hash with many expired fields. The remaining fields are collected first. */
function* drawLiving(
  context: Context,
  hash: HashValue,
  count: number | null,
  withValues: boolean,
): PausingReply {
  const living = new HashValue();
  for (const entry of hash.frozenEntries()) {
    if (entry !== undefined) living.set(...entry);
    if (entry === undefined || living.size % STEP_ELEMENTS === 0) yield;
  }
  if (count === null) return living.at([context.random(living.size)])[0]?.[0] ?? NIL;
  return yield* drawFields(context, living, count, withValues);
}

function* drawFields(context: Context, hash: HashValue, count: number, withValues: boolean): PausingReply {
  const items = yield* drawItems(context, hash, count, (texts, [field, value]) => {
    texts.push(field);
    if (withValues) texts.push(value);
  });
  return withValues ? { kind: 'pairs', items } : items;
}

const difference = 'At most a million draws with repetition.';

export const DRAW_COMMANDS: readonly Command[] = [
  {
    name: 'hrandfield',
    traits: ['draws'],
    opcode: 365,
    arity: -2,
    cost: byElements(countReach),
    access: 'read',
    family: 'hash',
    keys: ONE_KEY,
    summary: 'Returns random fields',
    difference,
    ...inSteps(hrandfield),
  },
  {
    name: 'srandmember',
    opcode: 381,
    arity: -2,
    cost: byElements(countReach),
    access: 'read',
    family: 'set',
    keys: ONE_KEY,
    traits: ['returns-elements', 'draws'],
    summary: 'Returns random members',
    difference,
    ...inSteps(srandmember),
  },
  {
    name: 'spop',
    opcode: 382,
    arity: -2,
    cost: byElements(countReach),
    keyFlags: 'RW access delete',
    growth: 'never',
    takes: true,
    access: 'write',
    family: 'set',
    keys: ONE_KEY,
    traits: ['returns-elements', 'draws'],
    summary: 'Removes and returns random members',
    ...inSteps(spop),
  },
];
