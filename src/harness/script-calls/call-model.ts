/**
 * Converts one Redis command of a script to an operation that the checker has a model for.
 *
 * @module
 */
import { textOfBytes } from '../../base/stored-text.ts';
import { isWholeReply, itemsOf } from '../../contract/calls/recorded-reply.ts';
import type { ScriptCall } from '../../contract/calls/script-call.ts';
import { clientNamed, type Operation, type OperationOutput } from '../history/history.ts';

/** The command that reads the whole value, for each type that has a model. */
export const WHOLE_READS = {
  string: (key: string) => ['GET', key],
  list: (key: string) => ['LRANGE', key, '0', '-1'],
  set: (key: string) => ['SMEMBERS', key],
} as const;

export type ValueType = keyof typeof WHOLE_READS;

type Items = readonly (string | null)[];

interface Model extends Pick<Operation, 'op' | 'value'> {
  readonly type: ValueType;
  readonly outputOf?: (items: Items) => OperationOutput;
}

const number = ([first]: Items): number => Number(first);
const list = (items: Items): readonly string[] => items.map(String);
const cas = (expected: string | null, value: string): Model => ({
  type: 'string',
  op: 'cas',
  value: [expected, value],
  outputOf: ([first]) => first === 'OK' || first === '1',
});
const incr = (value: number): Model | null =>
  Number.isSafeInteger(value) ? { type: 'string', op: 'incr', value, outputOf: number } : null;

/** @param values the arguments after the key */
function modelOf(name: string, values: readonly string[]): Model | null {
  const [first = '', second = '', third = ''] = values;
  if (name === 'rpush' || name === 'sadd')
    return { type: name === 'sadd' ? 'set' : 'list', op: name, value: values, outputOf: number };
  switch (`${name}/${values.length}`) {
    case 'get/0':
      return { type: 'string', op: 'get', outputOf: ([value = null]) => value };
    case 'set/1':
      return { type: 'string', op: 'put', value: first };
    case 'set/2':
      return second.toLowerCase() === 'nx' ? cas(null, first) : null;
    case 'set/3':
      return second.toLowerCase() === 'ifeq' ? cas(third, first) : null;
    case 'setnx/1':
      return cas(null, first);
    case 'del/0':
      return { type: 'string', op: 'del', outputOf: number };
    case 'append/1':
      return { type: 'string', op: 'append', value: first, outputOf: number };
    case 'incr/0':
      return incr(1);
    case 'decr/0':
      return incr(-1);
    case 'incrby/1':
      return incr(Number(first));
    case 'decrby/1':
      return incr(-Number(first));
    case 'lrange/2':
      return first === '0' && second === '-1' ? { type: 'list', op: 'lrange', outputOf: list } : null;
    case 'smembers/0':
      return { type: 'set', op: 'smembers', outputOf: list };
    default:
      return null;
  }
}

/** Returns null if there is no model. The models hold text, and count with 53 bits. */
export function modelledCall({
  client,
  node,
  args,
  isPlain,
  callNs,
  end,
}: ScriptCall): { readonly type: ValueType; readonly operation: Operation } | null {
  const texts = args.flatMap(word => textOfBytes(word) ?? []);
  const [name = '', key, ...values] = texts;
  const isExact = texts.length === args.length && !values.some(value => /^-?\d{16,19}$/.test(value));
  const model = isPlain && isExact ? modelOf(name.toLowerCase(), values) : null;
  if (model === null || key === undefined) return null;
  const { type, outputOf, ...effect } = model;
  const begun = { ...clientNamed(client), ...effect, ...(node !== null && { node }), key, callNs };
  if (end === null) return { type, operation: { ...begun, ok: 'unknown', returnNs: null } };
  const ended = { ...begun, ok: end.ok, returnNs: end.atNs };
  if (!end.ok || outputOf === undefined) return { type, operation: ended };
  if (end.reply === null || !isWholeReply(end.reply)) return null;
  const output = outputOf(
    itemsOf(end.reply).map(item => (item === null ? null : (textOfBytes(item) ?? item))),
  );
  return typeof output === 'number' && !Number.isSafeInteger(output)
    ? null
    : { type, operation: { ...ended, output } };
}
