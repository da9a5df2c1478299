/**
 * Commands that use strings as numbers.
 *
 * @module
 */

import type { Command, Context } from '../../execution/command.ts';
import { BY_ARGUMENTS, DECIMAL_SUM } from '../../execution/costs.ts';
import { ONE_KEY } from '../../execution/key-places.ts';
import { FIRST_LEVEL } from '../../level.ts';
import { FIRST_LONGEST_TEXT, formatDecimal, parseDecimal } from '../../numbers/decimal.ts';
import { addIntegers, type Integer, negateInteger, parseInteger } from '../../numbers/integer.ts';
import { addAt } from '../../numbers/long-double.ts';
import {
  DECREMENT_OVERFLOW,
  INCREMENT_NOT_FINITE,
  INCREMENT_OVERFLOW,
  NOT_A_FLOAT,
  NOT_AN_INTEGER,
  WRONG_TYPE,
} from '../../replies/error-replies.ts';
import type { Reply } from '../../replies/reply.ts';

function add(context: Context, key: string, increment: Integer): Reply {
  const { store } = context;
  const entry = store.getForWrite(key);
  if (entry === undefined) {
    store.put(key, String(increment));
    return increment;
  }
  if (typeof entry.value !== 'string') return WRONG_TYPE;
  const current = parseInteger(entry.value);
  if (current === null) return NOT_AN_INTEGER;
  const sum = addIntegers(current, increment);
  if (sum === null) return INCREMENT_OVERFLOW;
  store.replaceValue(entry, String(sum));
  return sum;
}

function incrby(context: Context, args: readonly string[]): Reply {
  const increment = parseInteger(args[1] ?? '');
  return increment === null ? NOT_AN_INTEGER : add(context, args[0] ?? '', increment);
}

function decrby(context: Context, args: readonly string[]): Reply {
  const decrement = parseInteger(args[1] ?? '');
  if (decrement === null) return NOT_AN_INTEGER;
  const increment = negateInteger(decrement);
  return increment === null ? DECREMENT_OVERFLOW : add(context, args[0] ?? '', increment);
}

function incrbyfloat(context: Context, args: readonly string[]): Reply {
  const [key = '', incrementText = ''] = args;
  const { store } = context;
  const entry = store.getForWrite(key);
  const current = entry?.value ?? '0';
  if (typeof current !== 'string') return WRONG_TYPE;
  const longest = context.level === FIRST_LEVEL ? FIRST_LONGEST_TEXT : undefined;
  const value = parseDecimal(current, longest);
  const increment = parseDecimal(incrementText, longest);
  if (value === null || increment === null) return NOT_A_FLOAT;
  const sum = addAt(context.level, value, increment);
  if (sum === null) return INCREMENT_NOT_FINITE;
  const text = formatDecimal(sum);
  if (entry === undefined) store.put(key, text);
  else store.replaceValue(entry, text);
  return text;
}

const counter = { access: 'write', family: 'string', keys: ONE_KEY } as const;

export const COUNTER_COMMANDS: readonly Command[] = [
  {
    ...counter,
    name: 'incr',
    opcode: 32,
    arity: 2,
    cost: BY_ARGUMENTS,
    events: ['incrby'],
    increment: () => 1,
    summary: 'Adds 1 to an integer',
    execute: (context, args) => add(context, args[0] ?? '', 1),
  },
  {
    ...counter,
    name: 'decr',
    opcode: 33,
    arity: 2,
    cost: BY_ARGUMENTS,
    events: ['incrby'],
    increment: () => -1,
    summary: 'Subtracts 1 from an integer',
    execute: (context, args) => add(context, args[0] ?? '', -1),
  },
  {
    ...counter,
    name: 'incrby',
    opcode: 34,
    arity: 3,
    cost: BY_ARGUMENTS,
    increment: args => Number(args[1]),
    summary: 'Adds a number to an integer',
    execute: incrby,
  },
  {
    ...counter,
    name: 'decrby',
    opcode: 35,
    arity: 3,
    cost: BY_ARGUMENTS,
    events: ['incrby'],
    increment: args => -Number(args[1]),
    summary: 'Subtracts a number from an integer',
    execute: decrby,
  },
  {
    ...counter,
    name: 'incrbyfloat',
    opcode: 36,
    arity: 3,
    cost: DECIMAL_SUM,
    increment: args => Number(args[1]),
    summary: 'Adds a number to a decimal number',
    execute: incrbyfloat,
  },
];
