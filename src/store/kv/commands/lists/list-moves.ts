/**
 * Commands that move items from one list to another, or pop from the first list that has any.
 *
 * @module
 */

import type { Command, Context, PausingReply } from '../../execution/command.ts';
import { WRONG } from '../../execution/context.ts';
import { BY_ARGUMENTS, byElements } from '../../execution/costs.ts';
import { COUNTED_KEYS, TWO_KEYS } from '../../execution/key-places.ts';
import { popReach } from '../../execution/reach.ts';
import { firstStep, inSteps } from '../../execution/steps.ts';
import { LMOVE_EVENTS, LMPOP_EVENTS, RPOPLPUSH_EVENTS } from '../../key-event-names.ts';
import { parsePosition } from '../../numbers/integer.ts';
import { LONG_ELEMENTS } from '../../pausing.ts';
import { SYNTAX_ERROR, WRONG_TYPE } from '../../replies/error-replies.ts';
import { type ErrorReply, error, NIL, NULL_ARRAY, type Reply } from '../../replies/reply.ts';
import type { Store } from '../../store/store.ts';
import { ListValue } from '../../values/list-value.ts';
import { changeHeld, changeInSteps, type Held, held } from '../collection-access.ts';

type End = 'LEFT' | 'RIGHT';

function parseEnd(text = ''): End | null {
  const end = text.toUpperCase();
  return end === 'LEFT' || end === 'RIGHT' ? end : null;
}

const popAt = (list: ListValue, end: End) => (end === 'LEFT' ? list.popHead() : list.popTail());

function pushAt(list: ListValue, end: End, item: string): void {
  if (end === 'LEFT') list.pushHead(item);
  else list.pushTail(item);
}

function move(context: Context, from: string, to: string, fromEnd: End, toEnd: End): Reply {
  const source = held(context, from, 'list');
  if (source === undefined) return NIL;
  const target = held(context, to, 'list');
  if (source === WRONG || target === WRONG) return WRONG_TYPE;
  if (from === to) {
    return changeHeld(context, source, list => {
      const item = popAt(list, fromEnd) ?? '';
      pushAt(list, toEnd, item);
      return item;
    });
  }
  const item = changeHeld(context, source, list => popAt(list, fromEnd)) ?? '';
  if (target !== undefined) {
    changeHeld(context, target, list => pushAt(list, toEnd, item));
    return item;
  }
  const list = new ListValue();
  list.pushTail(item);
  context.store.create(to, list, toEnd === 'LEFT' ? 'head' : 'tail');
  return item;
}

function lmove(context: Context, args: readonly string[]): Reply {
  const fromEnd = parseEnd(args[2]);
  const toEnd = parseEnd(args[3]);
  if (fromEnd === null || toEnd === null) return SYNTAX_ERROR;
  return move(context, args[0] ?? '', args[1] ?? '', fromEnd, toEnd);
}

function parseCount(options: readonly string[]): number | ErrorReply {
  const [option, text, ...rest] = options;
  if (option === undefined) return 1;
  if (option.toUpperCase() !== 'COUNT' || text === undefined) return SYNTAX_ERROR;
  const count = parsePosition(text);
  if (count === null || count < 1) return error('ERR count should be greater than 0');
  return rest.length === 0 ? count : SYNTAX_ERROR;
}

function lmpop(context: Context, args: readonly string[]): Reply | PausingReply {
  const keyCount = parsePosition(args[0] ?? '');
  if (keyCount === null || keyCount < 1) return error('ERR numkeys should be greater than 0');
  const end = parseEnd(args[1 + keyCount]);
  if (end === null) return SYNTAX_ERROR;
  const count = parseCount(args.slice(2 + keyCount));
  if (typeof count !== 'number') return count;
  for (const key of args.slice(1, 1 + keyCount)) {
    const list = held(context, key, 'list');
    if (list === undefined) continue;
    if (list === WRONG) return WRONG_TYPE;
    return firstStep(popNamed(context.store, list, end, count));
  }
  return NULL_ARRAY;
}

function* popNamed(store: Store, list: Held<'list'>, end: End, count: number): PausingReply {
  const isLong = Math.min(count, list.value.size) > LONG_ELEMENTS;
  const take = (value: ListValue) => value.take(end === 'LEFT' ? 'head' : 'tail', count);
  return [list.entry.key, yield* changeInSteps(store, list, isLong, take)];
}

const writes = { access: 'write', family: 'list' } as const;

export const LIST_MOVE_COMMANDS: readonly Command[] = [
  {
    ...writes,
    name: 'lmove',
    opcode: 345,
    arity: 5,
    cost: BY_ARGUMENTS,
    keyFlags: 'RW access delete|RW insert',
    events: LMOVE_EVENTS,
    keys: TWO_KEYS,
    traits: ['returns-elements', 'moves-element'],
    summary: 'Moves an item from one end of a list to an end of another',
    execute: lmove,
  },
  {
    ...writes,
    name: 'rpoplpush',
    opcode: 346,
    arity: 3,
    cost: BY_ARGUMENTS,
    keyFlags: 'RW access delete|RW insert',
    events: RPOPLPUSH_EVENTS,
    keys: TWO_KEYS,
    traits: ['returns-elements', 'moves-element'],
    summary: 'Moves the last item of a list to the head of another',
    execute: (context, [from = '', to = '']) => move(context, from, to, 'RIGHT', 'LEFT'),
  },
  {
    ...writes,
    name: 'lmpop',
    opcode: 347,
    arity: -4,
    cost: byElements(popReach),
    keyFlags: 'RW access delete',
    growth: 'never',
    events: LMPOP_EVENTS,
    takes: true,
    keys: COUNTED_KEYS,
    traits: ['returns-elements'],
    summary: 'Removes and returns items from the first non-empty list',
    ...inSteps(lmpop),
  },
];
