/**
 * Formats text from a file for an error message: on one line, escaped and shortened.
 *
 * @module
 */

import { printableLine } from './printable.js';
import { addSecretsIn, hideSecrets } from './secrets.js';

const MAX_CHARACTERS = 60;
const MAX_SECRET_CHARACTERS = 1024;
const USER_LINE = /^(\S+\s+(?:admin|read-only|read-write)\s+)\S.*/;

/** The line of the last file, if that file has the form of a password file. */
let onlyLine = '';

/** Notes the text of a file that was just read. Users give password files in the place of other files. */
export function noteFileText(text: string): void {
  const lines = text.length > MAX_SECRET_CHARACTERS ? [] : (text.match(/^[ \t]*[^\s#].*/gm) ?? []);
  onlyLine = lines.length === 1 ? (lines[0] ?? '').trim().toLowerCase() : '';
}

/** Whether this text is the beginning of such a file, or any part of a file with one word. A short word is more likely a typo. */
function mayBePassword(text: string): boolean {
  const part = text.trim().toLowerCase().replace(/^["']/, '');
  if (/^(?:[a-z]{0,5}|[\d\s.,%-]{1,5}|.)$/.test(part) || /^[[{<]/.test(onlyLine)) return false;
  return /\s/.test(onlyLine) ? onlyLine.replace(/^["']/, '').startsWith(part) : onlyLine.includes(part);
}

/** Returns text that was not understood, without what may be a password. */
export function withoutPossibleSecret(text: string): string {
  if (mayBePassword(text)) return 'a text that may be a password';
  addSecretsIn(text.slice(0, MAX_SECRET_CHARACTERS));
  return text.replace(USER_LINE, '$1***');
}

/** Like `excerpt`, for text that was not understood. */
export const found = (text: string, max = MAX_CHARACTERS): string =>
  excerpt(withoutPossibleSecret(text), max);

/** @param max maximum number of characters to show */
export function excerpt(given: string, max = MAX_CHARACTERS): string {
  if (given === '') return 'nothing';
  // Only the beginning is processed, because the text may have megabytes. A secret that is cut would not be recognised later.
  const head = given.slice(0, 2 * max + MAX_SECRET_CHARACTERS);
  const text = hideSecrets(head);
  const start = Array.from(text).slice(0, max).join('');
  const shown = printableLine(start);
  return start === text && head === given ? shown : `${shown}… (${given.length} characters)`;
}
