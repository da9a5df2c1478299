/**
 * SSCAN and HSCAN: iterate over the elements of one collection.
 *
 * The cursor is the number of elements still to visit, from the last one down. Elements keep their order, and new elements are added at the end. So
 * every element that exists during the whole iteration is returned, and the server stores no state for the iteration.
 *
 * @module
 */

import type { Command, Context, PausingReply } from '../execution/command.ts';
import { WRONG } from '../execution/context.ts';
import { ELEMENT_SCAN } from '../execution/costs.ts';
import { ONE_KEY } from '../execution/key-places.ts';
import { firstStep, inSteps } from '../execution/steps.ts';
import { STEP_ELEMENTS } from '../pausing.ts';
import { INVALID_CURSOR, WRONG_TYPE } from '../replies/error-replies.ts';
import type { ErrorReply, Reply } from '../replies/reply.ts';
import { ExpiringHash } from '../values/expiring-hash.ts';
import type { HashValue } from '../values/hash-value.ts';
import { inAnswerOrder, type SetValue } from '../values/set-value.ts';
import { parseCursor, parseScanOptions, type ScanOptions } from './scan.ts';

/** Returns the elements from one position to another. The first text of each element is the one that MATCH compares. */
type Slice<Value> = (value: Value, start: number, end: number) => readonly (readonly string[])[];

const membersOf: Slice<SetValue> = (set, start, end) =>
  inAnswerOrder(set.slice(start, end)).map(member => [member]);
const fieldsAt =
  (nowMs: number): Slice<HashValue> =>
  (hash, start, end) => {
    const fields = hash.slice(start, end);
    return hash instanceof ExpiringHash ? fields.filter(([field]) => !hash.isDue(field, nowMs)) : fields;
  };

function scan<Value extends SetValue | HashValue>(
  value: Value,
  cursor: number,
  slice: Slice<Value>,
  options: ScanOptions | ErrorReply,
): Reply | PausingReply {
  if ('kind' in options) return options;
  // Redis returns small collections in a single reply.
  const isWhole = value.encoding !== 'hashtable';
  const start = cursor === 0 || isWhole ? value.size : Math.min(cursor, value.size);
  const end = isWhole ? 0 : Math.max(0, start - options.count);
  const source = start - end > STEP_ELEMENTS ? (value.copy() as Value) : value;
  return firstStep(matching((from, to) => slice(source, from, to), end, start, options));
}

function* matching(
  slice: (start: number, end: number) => readonly (readonly string[])[],
  first: number,
  end: number,
  { glob, isWithoutValues }: ScanOptions,
): PausingReply {
  const found: string[] = [];
  for (let start = first; start < end; start += STEP_ELEMENTS) {
    if (start > first) yield;
    for (const texts of slice(start, Math.min(end, start + STEP_ELEMENTS)))
      if (glob.matches(texts[0] ?? '')) found.push(...(isWithoutValues ? texts.slice(0, 1) : texts));
  }
  return glob.refusal ?? [String(first), found];
}

function sscan(context: Context, args: readonly string[]): Reply | PausingReply {
  const cursor = parseCursor(args[1] ?? '');
  if (cursor === null) return INVALID_CURSOR;
  const set = context.set(args[0] ?? '');
  if (set === undefined) return ['0', []];
  if (set === WRONG) return WRONG_TYPE;
  return scan(set, cursor, membersOf, parseScanOptions(args.slice(1), 'elements', context.glob));
}

function hscan(context: Context, args: readonly string[]): Reply | PausingReply {
  const cursor = parseCursor(args[1] ?? '');
  if (cursor === null) return INVALID_CURSOR;
  // Positions count all fields, including expired ones.
  const hash = context.collection(args[0] ?? '', 'hash');
  if (hash === undefined) return ['0', []];
  if (hash === WRONG) return WRONG_TYPE;
  return scan(hash, cursor, fieldsAt(context.nowMs), parseScanOptions(args.slice(1), 'fields', context.glob));
}

const reads = { access: 'read', keys: ONE_KEY, arity: -3 } as const;
const difference = 'A cursor may be used at any node that has caught up.';

export const ELEMENT_SCAN_COMMANDS: readonly Command[] = [
  {
    ...reads,
    name: 'hscan',
    opcode: 364,
    cost: ELEMENT_SCAN,
    family: 'hash',
    summary: 'Returns fields and values step by step; with NOVALUES, only fields',
    difference,
    ...inSteps(hscan),
  },
  {
    ...reads,
    name: 'sscan',
    opcode: 380,
    cost: ELEMENT_SCAN,
    family: 'set',
    traits: ['returns-elements'],
    summary: 'Returns members step by step',
    difference,
    ...inSteps(sscan),
  },
];
