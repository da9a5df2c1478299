/**
 * Formats text from a file for an error message: on one line, escaped and shortened.
 *
 * @module
 */

import { printableLine } from './printable.ts';
import { addSecretsIn, hideSecrets } from './secrets.ts';

const MAX_CHARACTERS = 60;
/** A password file may list earlier passwords. */
const MAX_PASSWORDS = 3;
const MAX_SECRET_CHARACTERS = 1024;
/** What precedes the password in a users file, in a setting of YAML or JSON, and in an address without a scheme. */
const BEFORE_PASSWORD =
  /^(\S+\s+(?:admin|read-only|read-write)\s+)\S.*|((?:password|secret|token)["']?\s*:\s*)\S.*|((?:^|\s)[\w.-]*:)(?!\/\/)\S+(?=@[\w[])/is;

/** The line of the last file, if that file has the form of a password file. */
let onlyLine = '';

/** Notes the text of a file that was just read. Users give password files in the place of other files. */
export function noteFileText(text: string): void {
  const lines = text.length > MAX_SECRET_CHARACTERS ? [] : (text.match(/^[ \t]*[^\s#].*/gm) ?? []);
  const isOfWords = lines.length <= MAX_PASSWORDS && lines.every(line => /^[a-z]\S+\s*$/i.test(line));
  const line = (lines.length === 1 || isOfWords ? lines.join('') : '').trim().toLowerCase();
  onlyLine = line.replace(/^["']/, '');
}

/** Whether this text is the beginning of such a file, or any part of a file with one word. A short word is more likely a typo. */
function mayBePassword(text: string): boolean {
  const part = text.trim().toLowerCase().replace(/^["']/, '');
  if (/^(?:[a-z]{0,5}|[\d\s.,%-]{1,5}|.)$/.test(part) || /^[[{<]/.test(onlyLine)) return false;
  // The reader of matrices joins quoted words with `_`.
  const starts = onlyLine.replace(/\s/g, '_').startsWith(part.replace(/\s/g, '_'));
  return starts || (!/\s/.test(onlyLine) && onlyLine.includes(part));
}

/** Returns text that was not understood, without what may be a password. */
export function withoutPossibleSecret(text: string): string {
  if (mayBePassword(text)) return 'a text that may be a password';
  addSecretsIn(text.slice(0, MAX_SECRET_CHARACTERS));
  return (
    text.slice(0, MAX_SECRET_CHARACTERS).replace(BEFORE_PASSWORD, '$1$2$3***') +
    text.slice(MAX_SECRET_CHARACTERS)
  );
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
