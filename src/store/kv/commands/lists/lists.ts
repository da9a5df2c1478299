/**
 * Commands for lists.
 *
 * @module
 */

import type { Begin, Command, Context, PausingReply } from '../../execution/command.ts';
import { WRONG } from '../../execution/context.ts';
import { BY_ARGUMENTS, byElements } from '../../execution/costs.ts';
import { ONE_KEY } from '../../execution/key-places.ts';
import { countReach, spanReach } from '../../execution/reach.ts';
import { gather, inSteps } from '../../execution/steps.ts';
import { parsePosition } from '../../numbers/integer.ts';
import { LONG_ELEMENTS } from '../../pausing.ts';
import { NOT_AN_INTEGER, NOT_POSITIVE, WRONG_TYPE, wrongArity } from '../../replies/error-replies.ts';
import { EMPTY_ARRAY, NIL, NULL_ARRAY, type Reply } from '../../replies/reply.ts';
import type { ListEnd } from '../../values/list-edit.ts';
import { ListValue } from '../../values/list-value.ts';
import { changeInSteps } from '../collection-access.ts';

/** With `create`, a missing list is created. */
function pushAt(end: ListEnd, create: boolean): Command['execute'] {
  return (context, args) => {
    const key = args[0] ?? '';
    const { store } = context;
    const entry = store.getForWrite(key);
    if (entry === undefined && !create) return 0;
    const list = entry?.value ?? new ListValue();
    if (typeof list === 'string' || list.type !== 'list') return WRONG_TYPE;
    if (entry !== undefined) store.beforeChange(entry);
    for (let i = 1; i < args.length; i++) {
      if (end === 'head') list.pushHead(args[i] ?? '');
      else list.pushTail(args[i] ?? '');
    }
    if (entry === undefined) store.create(key, list, end);
    else store.afterElementsChange(entry);
    return list.size;
  };
}

function popAt(name: string, end: ListEnd): Begin {
  return (context, args) => {
    if (args.length > 2) return wrongArity(name);
    const counted = args.length === 2;
    const count = counted ? parsePosition(args[1] ?? '') : 1;
    if (count === null || count < 0) return NOT_POSITIVE;
    const { store } = context;
    const entry = store.getForWrite(args[0] ?? '');
    if (entry === undefined) return counted ? NULL_ARRAY : NIL;
    const list = entry.value;
    if (typeof list === 'string' || list.type !== 'list') return WRONG_TYPE;
    if (count === 0) return EMPTY_ARRAY;
    if (Math.min(count, list.size) > LONG_ELEMENTS)
      return changeInSteps(store, { entry, value: list }, true, value => value.take(end, count));
    store.beforeChange(entry);
    const items: string[] = [];
    while (items.length < count) {
      const item = end === 'head' ? list.popHead() : list.popTail();
      if (item === undefined) break;
      items.push(item);
    }
    store.afterElementsChange(entry);
    return counted ? items : (items[0] ?? NIL);
  };
}

function llen(context: Context, args: readonly string[]): Reply {
  const list = context.list(args[0] ?? '');
  return list === WRONG ? WRONG_TYPE : (list?.size ?? 0);
}

function lrange(context: Context, args: readonly string[]): Reply | PausingReply {
  const start = parsePosition(args[1] ?? '');
  const end = parsePosition(args[2] ?? '');
  if (start === null || end === null) return NOT_AN_INTEGER;
  const list = context.list(args[0] ?? '');
  if (list === WRONG) return WRONG_TYPE;
  if (list === undefined) return EMPTY_ARRAY;
  const from = start < 0 ? Math.max(0, list.size + start) : start;
  const to = end < 0 ? list.size + end : Math.min(end, list.size - 1);
  if (from > to) return EMPTY_ARRAY;
  if (to - from < LONG_ELEMENTS) return list.slice(from, to + 1);
  return gather(itemsOf(list.copy(), from, to), items => items);
}

function* itemsOf(list: ListValue, from: number, to: number): Generator<string, undefined> {
  for (let position = from; position <= to; position++) yield list.at(position) ?? '';
}

function lindex(context: Context, args: readonly string[]): Reply {
  const list = context.list(args[0] ?? '');
  if (list === WRONG) return WRONG_TYPE;
  if (list === undefined) return NIL;
  const position = parsePosition(args[1] ?? '');
  if (position === null) return NOT_AN_INTEGER;
  return list.at(position < 0 ? list.size + position : position) ?? NIL;
}

const reads = { access: 'read', family: 'list', keys: ONE_KEY } as const;
const writes = { access: 'write', family: 'list', keys: ONE_KEY } as const;

export const LIST_COMMANDS: readonly Command[] = [
  {
    ...writes,
    name: 'lpush',
    opcode: 128,
    arity: -3,
    cost: BY_ARGUMENTS,
    keyFlags: 'RW insert',
    traits: ['adds-elements'],
    summary: 'Adds items at the head of a list',
    execute: pushAt('head', true),
  },
  {
    ...writes,
    name: 'rpush',
    opcode: 129,
    arity: -3,
    cost: BY_ARGUMENTS,
    keyFlags: 'RW insert',
    traits: ['adds-elements'],
    summary: 'Adds items at the tail of a list',
    execute: pushAt('tail', true),
  },
  {
    ...writes,
    name: 'lpop',
    opcode: 130,
    arity: -2,
    cost: byElements(countReach),
    keyFlags: 'RW access delete',
    growth: 'never',
    takes: true,
    traits: ['returns-elements'],
    summary: 'Removes and returns items from the head of a list',
    ...inSteps(popAt('lpop', 'head')),
  },
  {
    ...writes,
    name: 'rpop',
    opcode: 131,
    arity: -2,
    cost: byElements(countReach),
    keyFlags: 'RW access delete',
    growth: 'never',
    takes: true,
    traits: ['returns-elements'],
    summary: 'Removes and returns items from the tail of a list',
    ...inSteps(popAt('rpop', 'tail')),
  },
  {
    ...reads,
    name: 'llen',
    traits: ['counts-elements'],
    opcode: 132,
    arity: 2,
    cost: BY_ARGUMENTS,
    keyFlags: 'RO',
    summary: 'Returns the length of a list',
    execute: llen,
  },
  {
    ...reads,
    name: 'lrange',
    opcode: 133,
    arity: 4,
    cost: byElements(spanReach),
    traits: ['returns-elements', 'reads-values'],
    summary: 'Returns the items between two positions',
    ...inSteps(lrange),
  },
  {
    ...reads,
    name: 'lindex',
    opcode: 134,
    arity: 3,
    cost: BY_ARGUMENTS,
    traits: ['returns-elements', 'reads-values'],
    summary: 'Returns the item at a position',
    execute: lindex,
  },
  {
    ...writes,
    name: 'lpushx',
    opcode: 348,
    arity: -3,
    cost: BY_ARGUMENTS,
    keyFlags: 'RW insert',
    events: ['lpush'],
    traits: ['adds-elements'],
    summary: 'Adds items at the head of an existing list',
    execute: pushAt('head', false),
  },
  {
    ...writes,
    name: 'rpushx',
    opcode: 349,
    arity: -3,
    cost: BY_ARGUMENTS,
    keyFlags: 'RW insert',
    events: ['rpush'],
    traits: ['adds-elements'],
    summary: 'Adds items at the tail of an existing list',
    execute: pushAt('tail', false),
  },
];
