/**
 * PFADD and related commands: they estimate the number of distinct elements with at most 12 KB per key.
 *
 * @module
 */

import type { Command, Context } from '../../execution/command.ts';
import { REGISTER_MERGE, REGISTER_UPDATE } from '../../execution/costs.ts';
import { ALL_KEYS, ONE_KEY } from '../../execution/key-places.ts';
import { estimate } from '../../hyperloglog/estimate.ts';
import {
  denseOf,
  EMPTY,
  isDense,
  isHyperLogLog,
  keptCount,
  mergeRegisters,
  placeOf,
  REGISTERS,
  raise,
  withoutCount,
} from '../../hyperloglog/registers.ts';
import { firstCode, MAX_SPARSE_BYTES } from '../../hyperloglog/sparse.ts';
import { PORTABLE_MATH_LEVEL } from '../../level.ts';
import { WRONG_TYPE } from '../../replies/error-replies.ts';
import { type ErrorReply, error, OK, type Reply } from '../../replies/reply.ts';

const NOT_ONE = error('WRONGTYPE Key is not a valid HyperLogLog string value.');
const DAMAGED = error('INVALIDOBJ Corrupted HLL object detected');

/** Returns the HyperLogLog at `key`, or null if the key is missing. */
function valueAt(context: Context, key: string): string | null | ErrorReply {
  const value = context.store.get(key)?.value;
  if (value === undefined) return null;
  if (typeof value !== 'string') return WRONG_TYPE;
  return isHyperLogLog(value) ? value : NOT_ONE;
}

function put({ store }: Context, key: string, value: string): void {
  const entry = store.getForWrite(key);
  if (entry === undefined) store.put(key, value);
  else store.replaceValue(entry, value);
}

function pfadd(context: Context, args: readonly string[]): Reply {
  const [key = '', ...elements] = args;
  const before = valueAt(context, key);
  if (typeof before === 'object' && before !== null) return before;
  let value = before ?? EMPTY;
  for (const element of elements) {
    const { index, rank } = placeOf(element);
    const raised = raise(value, index, rank);
    if (raised === null) return DAMAGED;
    value = raised;
  }
  if (value === before) return 0;
  put(context, key, withoutCount(value));
  return 1;
}

/** Merges the registers of all keys: each register gets its highest value. */
function merge(context: Context, keys: readonly string[]): Merged | ErrorReply {
  const registers = new Uint8Array(REGISTERS);
  let hasDense = false;
  for (const key of keys) {
    const value = valueAt(context, key);
    if (value === null) continue;
    if (typeof value === 'object') return value;
    if (!mergeRegisters(registers, value)) return DAMAGED;
    hasDense ||= isDense(value);
  }
  return { registers, hasDense };
}

interface Merged {
  readonly registers: Uint8Array;
  readonly hasDense: boolean;
}

function pfcount(context: Context, keys: readonly string[]): Reply {
  if (keys.length === 1) {
    const value = valueAt(context, keys[0] ?? '');
    if (value === null) return 0;
    if (typeof value === 'object') return value;
    const kept = keptCount(value);
    if (kept !== null) return kept;
  }
  const merged = merge(context, keys);
  return 'kind' in merged ? merged : estimate(merged.registers);
}

/** Writes the registers into `value`. The result stays sparse as long as possible, as in Redis. Returns null if `value` is damaged. */
function withRegisters(value: string, { registers, hasDense }: Merged): string | null {
  if (hasDense) return denseOf(value, registers);
  const cursor = firstCode();
  let sparse: string | null = value;
  for (let index = 0; index < REGISTERS; index++) {
    const rank = registers[index] ?? 0;
    if (rank === 0) continue;
    sparse = raise(sparse, index, rank, cursor);
    if (sparse === null) return null;
    if (isDense(sparse)) return denseOf(sparse, registers);
  }
  return sparse;
}

function pfmerge(context: Context, keys: readonly string[]): Reply {
  const merged = merge(context, keys);
  if ('kind' in merged) return merged;
  const [target = ''] = keys;
  const before = valueAt(context, target);
  const start = typeof before === 'string' ? before : EMPTY;
  const value = withRegisters(start, merged);
  if (value === null) return DAMAGED;
  // Each new register of a sparse value copies the string.
  if (!merged.hasDense && context.level >= PORTABLE_MATH_LEVEL)
    context.meter.work += Math.max(0, Math.min(value.length, MAX_SPARSE_BYTES) - start.length);
  put(context, target, withoutCount(value));
  return OK;
}

export const HYPERLOGLOG_COMMANDS: readonly Command[] = [
  {
    name: 'pfadd',
    opcode: 410,
    arity: -2,
    cost: REGISTER_UPDATE,
    keyFlags: 'RW insert',
    access: 'write',
    family: 'hyperloglog',
    keys: ONE_KEY,
    summary: 'Adds elements to a HyperLogLog',
    execute: pfadd,
  },
  {
    name: 'pfcount',
    opcode: 411,
    arity: -2,
    cost: REGISTER_MERGE,
    keyFlags: 'RW access',
    access: 'read',
    family: 'hyperloglog',
    keys: ALL_KEYS,
    summary: 'Estimates the number of different elements',
    difference: 'The count is not cached in the string.',
    execute: pfcount,
  },
  {
    name: 'pfmerge',
    opcode: 412,
    arity: -2,
    cost: REGISTER_MERGE,
    keyFlags: 'RW access insert|RO access',
    events: ['pfadd'],
    access: 'write',
    family: 'hyperloglog',
    keys: ALL_KEYS,
    summary: 'Merges HyperLogLogs into one',
    execute: pfmerge,
  },
];
