/**
 * Quotes words for a shell, whatever characters they contain.
 *
 * @module
 */
import { printableLine } from './printable.ts';
import { inWindowsQuotes } from './windows-quotes.ts';

/** Quotes a word for a POSIX shell. A NUL cannot be part of a word. */
export const shellWord = (text: string): string => `'${text.replaceAll("'", `'\\''`)}'`;

/** Quotes a word only if a shell would otherwise change or split it. */
export const quotedWord = (word: string): string => (/^[\w@%+=:,./~-]+$/.test(word) ? word : shellWord(word));

/**
 * Quotes a word for display. Characters that a terminal or page would not show are escaped in `$'…'` quotes, which bash has always supported and
 * POSIX has included since 2024.
 */
const shownWord = (text: string): string => {
  if (/^[\w@%+=:,./-]+$/.test(text)) return text;
  if (printableLine(text) === text) return shellWord(text);
  const escaped = Array.from(text, character => {
    if (character === "'" || character === '\\') return `\\${character}`;
    if (printableLine(character) === character) return character;
    return Array.from(Buffer.from(character), byte => `\\${byte.toString(8).padStart(3, '0')}`).join('');
  });
  return `$'${escaped.join('')}'`;
};

/** Quotes a word for the Command Prompt, which knows no single quotes. */
export function windowsWord(text: string): string {
  if (/^[\w@+=:,./\\-]+$/.test(text)) return text;
  return `"${inWindowsQuotes(printableLine(text))}"`;
}

/** Returns a command line that users can copy into the shell of this system. */
export const shellCommand = (words: readonly string[]): string =>
  words.map(process.platform === 'win32' ? windowsWord : shownWord).join(' ');
