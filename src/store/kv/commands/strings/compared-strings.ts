/**
 * DIGEST, DELEX and MSETEX, as in Redis 8.4, and DELIFEQ, as in Valkey 9.0.
 *
 * @module
 */

import { digestOf } from '../../bytes/xxh3.ts';
import type { Command, Context, PausingReply } from '../../execution/command.ts';
import { WRONG } from '../../execution/context.ts';
import {
  BY_ARGUMENTS,
  COMPARED_DELETE,
  DIGESTING,
  reweighted,
  sizedBelowLevel4,
} from '../../execution/costs.ts';
import { ONE_KEY, type WordAt } from '../../execution/key-places.ts';
import { firstStep, inSteps } from '../../execution/steps.ts';
import { MSETEX_EVENTS } from '../../key-event-names.ts';
import { parsePosition } from '../../numbers/integer.ts';
import { type Pausing, SEEN_IN_A_STEP } from '../../pausing.ts';
import { SYNTAX_ERROR, WRONG_TYPE, wrongArity } from '../../replies/error-replies.ts';
import { type ErrorReply, error, NIL, type Reply } from '../../replies/reply.ts';
import { NO_DEADLINE } from '../../store/entry.ts';
import { parseFutureDeadline, UNIT_OF_OPTION } from '../deadline.ts';
import { comparisonHolds, comparisonWord } from './comparisons.ts';

const NOT_A_STRING = error('ERR Key should be of string type if conditions are specified');
const NO_CONDITION = error('ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE');
const WRONG_COUNT = error('ERR invalid numkeys value');
const WRONG_PAIRS = error('ERR wrong number of key-value pairs');
const MAX_KEYS = 2 ** 31 - 1;

function digest(context: Context, args: readonly string[]): Reply {
  const value = context.string(args[0] ?? '');
  if (value === WRONG) return WRONG_TYPE;
  return value === undefined ? NIL : digestOf(value);
}

function delex({ store, level }: Context, args: readonly string[]): Reply {
  const [key = '', word, operand] = args;
  if (args.length !== 1 && args.length !== 3) return wrongArity('delex');
  const entry = store.getForWrite(key);
  if (word !== undefined && operand !== undefined) {
    if (entry === undefined) return 0;
    if (typeof entry.value !== 'string') return NOT_A_STRING;
    const comparison = comparisonWord(word, level);
    if (comparison === null) return NO_CONDITION;
    const holds = comparisonHolds(entry.value, comparison, operand);
    if (typeof holds !== 'boolean') return holds;
    if (!holds) return 0;
  }
  store.delete(key, entry);
  return entry === undefined ? 0 : 1;
}

function delifeq(context: Context, [key = '', value = '']: readonly string[]): Reply {
  const reply = delex(context, [key, 'IFEQ', value]);
  return reply === NOT_A_STRING ? WRONG_TYPE : reply;
}

interface Options {
  readonly condition: string | null;
  /** Deadline in log time (ms); null: existing keys keep their TTL. */
  readonly deadlineMs: number | null;
}

function parseOptions(words: readonly string[], context: Context): Options | ErrorReply {
  let condition: string | null = null;
  let expiry: { readonly option: string; readonly time: string } | null = null;
  for (let at = 0; at < words.length; at++) {
    const option = (words[at] ?? '').toUpperCase();
    if (option === 'NX' || option === 'XX') {
      if (condition !== null && condition !== option) return SYNTAX_ERROR;
      condition = option;
      continue;
    }
    const hasTime = UNIT_OF_OPTION.has(option);
    if (!hasTime && option !== 'KEEPTTL') return SYNTAX_ERROR;
    if (expiry !== null && expiry.option !== option) return SYNTAX_ERROR;
    if (hasTime && at === words.length - 1) return SYNTAX_ERROR;
    expiry = { option, time: hasTime ? (words[++at] ?? '') : '' };
  }
  const unit = UNIT_OF_OPTION.get(expiry?.option ?? '');
  if (expiry === null || unit === undefined)
    return { condition, deadlineMs: expiry === null ? NO_DEADLINE : null };
  const deadlineMs = parseFutureDeadline('msetex', expiry.time, unit, context);
  return typeof deadlineMs === 'number' ? { condition, deadlineMs } : deadlineMs;
}

function msetex(context: Context, args: readonly string[]): Reply | PausingReply {
  const count = parsePosition(args[0] ?? '');
  if (count === null || count < 1 || count > MAX_KEYS) return WRONG_COUNT;
  const end = 1 + 2 * count;
  if (end > args.length) return WRONG_PAIRS;
  const options = parseOptions(args.slice(end), context);
  if ('kind' in options) return options;
  return firstStep(setAll(context, args.slice(1, end), options));
}

function* setAll(
  context: Context,
  pairs: readonly string[],
  { condition, deadlineMs }: Options,
): Pausing<number> {
  const { store } = context;
  if (condition !== null) {
    for (let at = 0; at < pairs.length; at += 2) {
      const isThere = store.headForWrite(pairs[at] ?? '') !== undefined;
      if (isThere !== (condition === 'XX')) return 0;
    }
  }
  for (let at = 0; at < pairs.length; at += 2) {
    if (at > 0 && at % (2 * SEEN_IN_A_STEP) === 0) yield* context.pauseHalfDone();
    const key = pairs[at] ?? '';
    const kept = deadlineMs ?? store.headForWrite(key)?.deadlineMs ?? NO_DEADLINE;
    store.put(key, pairs[at + 1] ?? '', kept);
  }
  return 1;
}

/** Positions of the keys in `MSETEX 2 a 1 b 2 …`. Returns none if the count is invalid. */
function keysOfPairs(wordAt: WordAt, words: number): readonly number[] {
  const count = parsePosition(wordAt(1) ?? '') ?? 0;
  if (count < 1 || 2 * count > words - 2) return [];
  return Array.from({ length: count }, (_, at) => 2 + 2 * at);
}

export const COMPARED_STRING_COMMANDS: readonly Command[] = [
  {
    name: 'digest',
    opcode: 620,
    arity: 2,
    cost: reweighted(4, DIGESTING),
    access: 'read',
    family: 'string',
    keys: ONE_KEY,
    summary: 'Returns the digest of a string (XXH3), for IFDEQ and IFDNE',
    execute: digest,
  },
  {
    name: 'delex',
    variableKeyFlags: 'RW delete',
    traits: ['deletes-if-equal'],
    opcode: 621,
    arity: -2,
    cost: COMPARED_DELETE,
    keyFlags: 'RW delete',
    growth: 'never',
    access: 'write',
    family: 'string',
    keys: ONE_KEY,
    summary: 'Removes a key if its value or digest matches a condition',
    execute: delex,
  },
  {
    name: 'delifeq',
    traits: ['deletes-if-equal'],
    opcode: 930,
    arity: 3,
    cost: BY_ARGUMENTS,
    keyFlags: 'RM delete',
    growth: 'never',
    access: 'write',
    family: 'string',
    keys: ONE_KEY,
    summary: 'Removes a key if it has the given value',
    execute: delifeq,
  },
  {
    name: 'msetex',
    opcode: 622,
    arity: -4,
    cost: sizedBelowLevel4(BY_ARGUMENTS),
    keyFlags: 'OW update',
    events: MSETEX_EVENTS,
    access: 'write',
    family: 'string',
    keys: { first: 0, last: 0, step: 0, others: keysOfPairs, specification: '1 #0,1,2' },
    summary: 'Sets several keys at once, optionally with conditions and a TTL',
    ...inSteps(msetex),
  },
];
