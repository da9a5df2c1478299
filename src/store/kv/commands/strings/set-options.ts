/**
 * Options of SET and GETEX.
 *
 * @module
 */

import type { Context } from '../../execution/command.ts';
import type { Stored } from '../../execution/usage.ts';
import { NEWEST_LEVEL } from '../../level.ts';
import { SYNTAX_ERROR } from '../../replies/error-replies.ts';
import type { ErrorReply } from '../../replies/reply.ts';
import { parseFutureDeadline, UNIT_OF_OPTION } from '../deadline.ts';
import { type ComparisonWord, comparisonWord } from './comparisons.ts';

export interface SetOptions {
  condition: 'NX' | 'XX' | ComparisonWord | null;
  /** Operand of the condition. */
  comparand: string;
  get: boolean;
  keepDeadline: boolean;
  persist: boolean;
  /** Expiry option and its value; null if none was given. */
  expiry: { readonly word: string; readonly time: string } | null;
}

/**
 * Parses `args` from position `first` on.
 *
 * @param level level of the batch, which determines the supported options
 */
export function parseSetOptions(
  command: 'set' | 'getex',
  args: readonly string[],
  first: number,
  level: number,
): SetOptions | ErrorReply {
  const options: SetOptions = {
    condition: null,
    comparand: '',
    get: false,
    keepDeadline: false,
    persist: false,
    expiry: null,
  };
  for (let at = first; at < args.length; at++) {
    const word = (args[at] ?? '').toUpperCase();
    const operand = args[at + 1];
    const comparison = command === 'set' ? comparisonWord(word, level) : null;
    if (UNIT_OF_OPTION.has(word) && operand !== undefined && takesExpiry(options, word)) {
      options.expiry = { word, time: operand };
      at++;
    } else if (comparison !== null && operand !== undefined && options.condition === null) {
      options.condition = comparison;
      options.comparand = operand;
      at++;
    } else if (!takeFlag(command, options, word)) return SYNTAX_ERROR;
  }
  return options;
}

/** Returns what a call of SET stores. Null if its options are invalid. */
export function storedBySet(args: readonly string[]): Stored | null {
  const options = parseSetOptions('set', args, 2, NEWEST_LEVEL);
  if ('kind' in options) return null;
  const { condition, get } = options;
  return {
    value: args[1] ?? null,
    ...(condition === null ? {} : { condition: condition === 'NX' ? 'if-missing' : 'other' }),
    ...(get ? { returnsOld: true } : {}),
  };
}

/** Returns the TTL that a call of SET names with EX or PX. */
export function ttlOfSet(args: readonly string[]): number | null {
  const options = parseSetOptions('set', args, 2, NEWEST_LEVEL);
  const expiry = 'kind' in options ? null : options.expiry;
  if (expiry?.word === 'EX') return Number(expiry.time) * 1000;
  return expiry?.word === 'PX' ? Number(expiry.time) : null;
}

/** Whether the expiry option is allowed here. The same option may be repeated: the last one counts, as in Redis. */
function takesExpiry({ expiry, keepDeadline, persist }: SetOptions, word: string): boolean {
  return !keepDeadline && !persist && (expiry === null || expiry.word === word);
}

/** Returns the deadline in log time (ms), or null if no expiry option was given. */
export function deadlineOf(
  command: 'set' | 'getex',
  { expiry }: SetOptions,
  context: Context,
): number | null | ErrorReply {
  const unit = expiry === null ? undefined : UNIT_OF_OPTION.get(expiry.word);
  if (expiry === null || unit === undefined) return null;
  return parseFutureDeadline(command, expiry.time, unit, context);
}

/** Returns false if the command does not have this option, or not together with the options before it. */
function takeFlag(command: 'set' | 'getex', options: SetOptions, word: string): boolean {
  const expiryGiven = options.expiry !== null;
  if (command === 'getex') {
    if (word !== 'PERSIST' || expiryGiven) return false;
    options.persist = true;
    return true;
  }
  switch (word) {
    case 'NX':
    case 'XX':
      if (options.condition !== null && options.condition !== word) return false;
      options.condition = word;
      return true;
    case 'GET':
      options.get = true;
      return true;
    case 'KEEPTTL':
      if (expiryGiven) return false;
      options.keepDeadline = true;
      return true;
    default:
      return false;
  }
}
