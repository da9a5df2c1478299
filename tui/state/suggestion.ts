/**
 * Suggestions from the history while the user types a line.
 *
 * @module
 */

import { walk } from './prompt/command-history.ts';
import type { State } from './state.ts';

/** Returns the rest of the newest line in the history that begins with the typed text; empty if there is none. */
export function suggestionFor(state: State): string {
  const { text, cursor } = state.line;
  if (text === '' || cursor < text.length) return '';
  const { line } = walk(state.history, -1, text);
  return line === null || !line.startsWith(text) ? '' : line.slice(text.length);
}
