/**
 * SCAN: iterates over the keys. Its options are shared with the other SCAN commands.
 *
 * @module
 */

import type { Command, Context, PausingReply } from '../execution/command.ts';
import { BY_ARGUMENTS, KEY_LISTING, KEY_SCAN, sizedBelowLevel4 } from '../execution/costs.ts';
import { NO_KEYS } from '../execution/key-places.ts';
import { finish, firstStep, inSteps } from '../execution/steps.ts';
import { Glob } from '../glob.ts';
import { FIRST_LEVEL } from '../level.ts';
import { parsePosition } from '../numbers/integer.ts';
import { LONG_ELEMENTS, STEP_ELEMENTS } from '../pausing.ts';
import { INVALID_CURSOR, NOT_AN_INTEGER, SYNTAX_ERROR } from '../replies/error-replies.ts';
import { type ErrorReply, NIL, type Reply } from '../replies/reply.ts';
import type { EntryHead } from '../store/entry.ts';
import type { FrozenView } from '../store/frozen-view.ts';
import { typeOf } from '../values/value-types.ts';

const DEFAULT_COUNT = 10;
const RANDOM_ATTEMPTS = 100;

function keys({ store, glob }: Context, [pattern = '']: readonly string[]): Reply | PausingReply {
  const steps = keysOf(store.moment(), glob(pattern));
  return store.size > LONG_ELEMENTS ? firstStep(steps) : finish(steps);
}

function* keysOf(moment: FrozenView, glob: Glob): PausingReply {
  try {
    const found: string[] = [];
    for (let slot = 0; slot < moment.size; slot++) {
      const key = moment.keyAt(slot);
      if (key !== undefined && glob.matches(key)) found.push(key);
      if ((slot + 1) % STEP_ELEMENTS === 0) yield;
    }
    return glob.refusal ?? found;
  } finally {
    moment.end();
  }
}

export interface ScanOptions {
  count: number;
  glob: Glob;
  type: string | null;
  /** Whether NOVALUES was given: HSCAN then returns only the fields. */
  isWithoutValues: boolean;
}

/** Returns null if the text is not a cursor. */
export function parseCursor(text: string): number | null {
  return /^\d{0,20}$/.test(text) ? Number(text) : null;
}

/** @param args arguments, beginning with the cursor */
export function parseScanOptions(
  args: readonly string[],
  of: 'keys' | 'elements' | 'fields' = 'keys',
  globOf = (pattern: string): Glob => new Glob(pattern),
): ScanOptions | ErrorReply {
  const options: ScanOptions = {
    count: DEFAULT_COUNT,
    glob: globOf('*'),
    type: null,
    isWithoutValues: false,
  };
  for (let at = 1; at < args.length; at += 1) {
    const word = (args[at] ?? '').toUpperCase();
    if (word === 'NOVALUES' && of === 'fields') {
      options.isWithoutValues = true;
      continue;
    }
    at += 1;
    const value = args[at];
    if (value === undefined) return SYNTAX_ERROR;
    if (word === 'COUNT') {
      const count = parsePosition(value);
      if (count === null) return NOT_AN_INTEGER;
      if (count < 1) return SYNTAX_ERROR;
      options.count = count;
    } else if (word === 'MATCH') options.glob = globOf(value);
    else if (word === 'TYPE' && of === 'keys') options.type = value.toLowerCase();
    else return SYNTAX_ERROR;
  }
  return options;
}

/**
 * Returns the next keys. The cursor is the number of slots still to visit, from the last one down. When an entry is removed, the last entry takes its
 * slot, and the last entry was already visited. So every key that exists during the whole iteration is returned, and the server stores no state for
 * it.
 */
function scan(context: Context, args: readonly string[]): Reply | PausingReply {
  const [text = ''] = args;
  const cursor = parseCursor(text);
  // An empty text starts the iteration, as in Redis. At the first level, it was an invalid cursor.
  if (cursor === null || (text === '' && context.level === FIRST_LEVEL)) return INVALID_CURSOR;
  const options = parseScanOptions(args, 'keys', context.glob);
  if ('kind' in options) return options;
  const { store } = context;
  const start = cursor === 0 ? store.size : Math.min(cursor, store.size);
  const end = Math.max(0, start - options.count);
  if (start - end > LONG_ELEMENTS) return firstStep(scanMoment(store.moment(), start, end, options));
  const found: string[] = [];
  for (let at = start - 1; at >= end; at--) {
    const entry = store.headAt(at);
    if (isWanted(context, entry, options)) found.push(entry.key);
  }
  return options.glob.refusal ?? [String(end), found];
}

function* scanMoment(
  moment: FrozenView,
  start: number,
  end: number,
  { type, glob }: ScanOptions,
): PausingReply {
  try {
    const found: string[] = [];
    for (let slot = start - 1; slot >= end; slot--) {
      const key = moment.keyAt(slot);
      const isWanted =
        key !== undefined &&
        (type === null || typeOf(moment.valueOf(key) ?? '') === type) &&
        glob.matches(key);
      if (isWanted) found.push(key);
      if (slot % STEP_ELEMENTS === 0 && slot > end) yield;
    }
    return glob.refusal ?? [String(end), found];
  } finally {
    moment.end();
  }
}

function isWanted({ store }: Context, entry: EntryHead, options: ScanOptions): boolean {
  if (store.isDue(entry)) return false;
  if (options.type !== null && typeOf(store.valueOf(entry)) !== options.type) return false;
  return options.glob.matches(entry.key);
}

function randomkey(context: Context): Reply {
  const { store } = context;
  if (store.size === 0) return NIL;
  for (let attempt = 0; attempt < RANDOM_ATTEMPTS; attempt++) {
    const entry = store.headAt(context.random(store.size));
    if (!store.isDue(entry)) return entry.key;
  }
  for (let slot = 0; slot < store.size; slot++) {
    const entry = store.headAt(slot);
    if (!store.isDue(entry)) return entry.key;
  }
  return NIL;
}

const reads = { access: 'read', family: 'generic', keys: NO_KEYS } as const;

export const SCAN_COMMANDS: readonly Command[] = [
  {
    ...reads,
    name: 'keys',
    pattern: ([pattern = '*']) => pattern,
    opcode: 96,
    arity: 2,
    cost: KEY_LISTING,
    summary: 'Returns the keys that match a pattern',
    ...inSteps(keys),
  },
  {
    ...reads,
    name: 'scan',
    pattern: args => args.findLast((_, at) => at % 2 === 0 && /^match$/i.test(args[at - 1] ?? '')) ?? '*',
    opcode: 97,
    arity: -2,
    cost: KEY_SCAN,
    summary: 'Returns keys step by step',
    difference: 'A cursor may be used at any node that has caught up.',
    ...inSteps(scan),
  },
  {
    ...reads,
    name: 'randomkey',
    traits: ['draws'],
    opcode: 98,
    arity: 1,
    cost: sizedBelowLevel4(BY_ARGUMENTS),
    summary: 'Returns a random key',
    execute: randomkey,
  },
];
