/**
 * Conditions on the current value of a string, for SET as in Redis 8.4 and for DELEX.
 *
 * @module
 */

import { digestOf } from '../../bytes/xxh3.ts';
import { type ErrorReply, error } from '../../replies/reply.ts';

const WORDS = ['IFEQ', 'IFNE', 'IFDEQ', 'IFDNE'] as const;

/** Compares the value, or its digest, for equality or inequality. */
export type ComparisonWord = (typeof WORDS)[number];

/** Level from which all these words are supported. Below it, commands know only the first one. */
const ALL_WORDS_LEVEL = 3;
const DIGEST_LENGTH = 16;
const WRONG_DIGEST = error('ERR must be exactly 16 hexadecimal characters');

/** Returns null if the word is not a condition, or not supported at this level. */
export function comparisonWord(word: string, level: number): ComparisonWord | null {
  const found = WORDS.find(known => known === word.toUpperCase()) ?? null;
  return level >= ALL_WORDS_LEVEL || found === 'IFEQ' ? found : null;
}

/** @param value current value; undefined if the key is missing, which equals no operand */
export function comparisonHolds(
  value: string | undefined,
  word: ComparisonWord,
  operand: string,
): boolean | ErrorReply {
  const wantsEqual = word === 'IFEQ' || word === 'IFDEQ';
  if (value === undefined) return !wantsEqual;
  if (word === 'IFEQ' || word === 'IFNE') return (value === operand) === wantsEqual;
  if (operand.length !== DIGEST_LENGTH) return WRONG_DIGEST;
  return (digestOf(value) === operand.toLowerCase()) === wantsEqual;
}
