/**
 * The effect of each kind of operation on the value of one key, and what its output proves about the previous value.
 *
 * A key is missing at first (`null`). Lists and sets are stored as JSON text. An empty one is a missing key, as in Redis.
 *
 * @module
 */

import type { Operation, OperationOutput } from '../history/history.ts';
import { balances, open, transfer } from './bank.ts';
import { QUEUE_OPERATIONS, queueEffects } from './blocking-queue.ts';
import { derived } from './derived.ts';
import { type Effect, ModelError, seeing } from './effect.ts';
import type { Interner } from './interner.ts';
import { ANY, ILLEGAL } from './problem.ts';
import { zadd, zpopmin, zrange } from './sorted-set.ts';
import { STREAM_OPERATIONS, streamEffects } from './stream/effects.ts';

type Values = Interner;

const text = (operation: Operation): string => {
  const { value } = operation;
  if (typeof value === 'string' || typeof value === 'number') return String(value);
  throw new ModelError(`${operation.op} of key ${operation.key} needs a value`);
};

const replied = (operation: Operation): OperationOutput | undefined =>
  operation.ok === true ? operation.output : undefined;

function get(operation: Operation, values: Values): Effect {
  const output = replied(operation);
  const seen = values.id(output === undefined || output === null ? null : String(output));
  return seeing(seen);
}

function put(operation: Operation, values: Values): Effect {
  const written = values.id(text(operation));
  return { pure: false, needs: ANY, produces: written, signature: `put ${written}`, step: () => written };
}

function append(operation: Operation, values: Values): Effect {
  const suffix = text(operation);
  const output = replied(operation);
  const change = (value: string | null): string | undefined => {
    const next = (value ?? '') + suffix;
    return typeof output === 'number' && Buffer.byteLength(next) !== output ? undefined : next;
  };
  return {
    pure: false,
    needs: ANY,
    produces: ANY,
    signature: `append ${typeof output === 'number' ? output : ''} ${suffix}`,
    step: derived(change, values),
  };
}

function del(operation: Operation, values: Values): Effect {
  const absent = values.id(null);
  const output = replied(operation);
  if (output === 0) {
    return {
      pure: true,
      needs: absent,
      produces: ANY,
      signature: '',
      step: state => (state === absent ? state : ILLEGAL),
    };
  }
  // Deleting one key returns 0 or 1. Any other count is illegal in every state.
  if (output !== undefined && output !== 1) return seeing(null);
  const mustExist = output === 1;
  const step = (state: number): number => (mustExist && state === absent ? ILLEGAL : absent);
  return { pure: false, needs: ANY, produces: absent, signature: `del ${mustExist}`, step };
}

function cas(operation: Operation, values: Values): Effect {
  if (!Array.isArray(operation.value) || operation.value.length !== 2) {
    throw new ModelError(`cas of key ${operation.key} needs [expected, new]`);
  }
  const [expected, written] = operation.value.map(item => values.id(item === null ? null : String(item))) as [
    number,
    number,
  ];
  const output = replied(operation);
  if (output === false || output === 0) {
    return {
      pure: true,
      needs: ANY,
      produces: ANY,
      signature: '',
      step: state => (state === expected ? ILLEGAL : state),
    };
  }
  const step = (state: number): number => (state === expected ? written : ILLEGAL);
  return { pure: false, needs: expected, produces: written, signature: `cas ${expected} ${written}`, step };
}

const INTEGER = /^-?\d+$/;

function incr(operation: Operation, values: Values): Effect {
  const amount = operation.value === undefined || operation.value === null ? 1 : Number(operation.value);
  const output = replied(operation);
  if (!Number.isSafeInteger(amount)) {
    throw new ModelError(`${operation.op} of key ${operation.key} needs an integer`);
  }
  if (output !== undefined && !Number.isSafeInteger(Number(output))) {
    throw new ModelError(`${operation.op} of key ${operation.key} must return an integer`);
  }
  const change = (value: string | null): string | undefined => {
    if (value !== null && !INTEGER.test(value)) return undefined;
    const next = Number(value ?? '0') + amount;
    return output !== undefined && Number(output) !== next ? undefined : String(next);
  };
  const result = output === undefined ? null : Number(output);
  // An increment with the result `amount` found either "0" or a missing key.
  const needs = result === null || result === amount ? ANY : values.id(String(result - amount));
  const produces = result === null ? ANY : values.id(String(result));
  return {
    pure: false,
    needs,
    produces,
    signature: `incr ${amount} ${result ?? ''}`,
    step: derived(change, values),
  };
}

const list = (value: string | null): string[] => (value === null ? [] : (JSON.parse(value) as string[]));
const stored = (items: readonly string[]): string | null =>
  items.length === 0 ? null : JSON.stringify(items);

function outputItems(operation: Operation): readonly string[] {
  const output = replied(operation) ?? [];
  if (!Array.isArray(output))
    throw new ModelError(`${operation.op} of key ${operation.key} must return a list`);
  return output.map(String);
}

const argumentItems = (operation: Operation): readonly string[] =>
  Array.isArray(operation.value) ? operation.value.map(String) : [text(operation)];

function observe(items: readonly string[], values: Values): Effect {
  const seen = values.id(stored(items));
  return seeing(seen);
}

function rpush(operation: Operation, values: Values): Effect {
  const items = argumentItems(operation);
  const output = replied(operation);
  if (Array.isArray(output)) return rpushSeen(items, output.map(String), values);
  const change = (value: string | null): string | null | undefined => {
    const next = [...list(value), ...items];
    return typeof output === 'number' && next.length !== output ? undefined : stored(next);
  };
  return {
    pure: false,
    needs: ANY,
    produces: ANY,
    signature: `rpush ${typeof output === 'number' ? output : ''} ${JSON.stringify(items)}`,
    step: derived(change, values),
  };
}

/** Effect of a push that returned the whole list. The list before the push was this list without the pushed items. */
function rpushSeen(items: readonly string[], output: readonly string[], values: Values): Effect {
  const at = output.length - items.length;
  const isOwn = at >= 0 && items.every((item, index) => output[at + index] === item);
  const needs = values.id(stored(output.slice(0, Math.max(0, at))));
  const produces = values.id(stored(output));
  const step = (state: number): number => (isOwn && state === needs ? produces : ILLEGAL);
  return { pure: false, needs, produces, signature: '', step };
}

function sadd(operation: Operation, values: Values): Effect {
  const items = argumentItems(operation);
  const output = replied(operation);
  const change = (value: string | null): string | null | undefined => {
    const before = list(value);
    const next = [...new Set([...before, ...items])].sort();
    return typeof output === 'number' && next.length - before.length !== output ? undefined : stored(next);
  };
  return {
    pure: false,
    needs: ANY,
    produces: ANY,
    signature: `sadd ${typeof output === 'number' ? output : ''} ${JSON.stringify(items)}`,
    step: derived(change, values),
  };
}

type Compile = (operation: Operation, values: Values) => Effect;

/** Effects by operation name. Includes the names of Redis and those of the command language. */
const EFFECTS: Readonly<Record<string, Compile>> = {
  get,
  read: get,
  put,
  set: put,
  write: put,
  append,
  del,
  cas,
  incr,
  incrby: incr,
  rpush,
  lrange: (operation, values) => observe(outputItems(operation), values),
  sadd,
  smembers: (operation, values) => observe([...outputItems(operation)].sort(), values),
  zadd,
  zpopmin,
  zrange,
  open,
  transfer,
  balances,
};

const KNOWN_OPERATIONS: readonly string[] = [
  ...Object.keys(EFFECTS),
  ...STREAM_OPERATIONS,
  ...QUEUE_OPERATIONS,
];

const isOfStream = ({ op }: Operation): boolean => STREAM_OPERATIONS.includes(op);

const isOfQueue = ({ op }: Operation): boolean => QUEUE_OPERATIONS.includes(op);

/** @throws ModelError */
export function effectOf(operation: Operation, values: Values): Effect {
  if (isOfStream(operation)) return streamEffects([operation], values)(operation);
  if (isOfQueue(operation)) return queueEffects([operation], values)(operation);
  const compile = Object.hasOwn(EFFECTS, operation.op) ? EFFECTS[operation.op] : undefined;
  if (compile === undefined) {
    throw new ModelError(`unknown operation "${operation.op}"; known: ${KNOWN_OPERATIONS.join(', ')}`);
  }
  return compile(operation, values);
}

/** Returns a function that converts the operations of one key to effects. @throws ModelError */
export function effectsOf(history: readonly Operation[], values: Values): (operation: Operation) => Effect {
  if (history.some(isOfStream)) return streamEffects(history, values);
  return history.some(isOfQueue) ? queueEffects(history, values) : operation => effectOf(operation, values);
}
