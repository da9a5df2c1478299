/**
 * Replaces numbers and ids by a placeholder. Lines or keys about different orders then become equal.
 *
 * @module
 */
import { isJumbled } from '../../search/random-words.ts';

const NUMBERS = /[0-9a-f]{8}(-?[0-9a-f]{4,})+|\d+(\.\d+)*/gi;
const KEY_PART = /[^:/.{}|#=\s]+/g;
/** A part of this length without a digit is still more likely an id than a word. */
const LONG_PART = 20;

export const formOf = (text: string): string => text.replace(NUMBERS, '#');

/** Ids in keys come in any alphabet, so each part with a digit counts as one. */
export const keyFormOf = (key: string): string =>
  key.replace(KEY_PART, part =>
    /\d/.test(part) || part.length >= LONG_PART || isJumbled(part) ? '#' : part,
  );
