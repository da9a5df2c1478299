/**
 * Formats text from a file for an error message: on one line, escaped and shortened.
 *
 * @module
 */
import { printableLine } from './printable.js';

const MAX_CHARACTERS = 60;

/** @param max maximum number of characters to show */
export function found(text: string, max = MAX_CHARACTERS): string {
  if (text === '') return 'nothing';
  // Only the beginning is processed, because the text may have megabytes.
  const start = Array.from(text.slice(0, 2 * max))
    .slice(0, max)
    .join('');
  const shown = printableLine(start);
  return start.length === text.length ? shown : `${shown}… (${text.length} characters)`;
}
