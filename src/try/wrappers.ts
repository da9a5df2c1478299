/**
 * Finds the lines that send several scripts. Such a line is a wrapper, and the place of each call is its caller.
 *
 * @module
 */
import { type CallNote, type HookNote, nearPath } from './hook-notes.js';
import { groupBy } from './search/grouping.js';
import { isTestFile } from './search/own-calls.js';

const lineOf = ({ file, line }: CallNote): string => `${file}:${line}`;

/** Returns the test for calls that the program has sent through a wrapper of these notes. */
export function wrapperTest(notes: readonly HookNote[]): (note: CallNote) => boolean {
  const scripts = notes.filter(note => 'words' in note).filter(({ script }) => script != null);
  const lines = new Set(
    [...groupBy(scripts, lineOf)].flatMap(([line, own]) =>
      own.some(({ script }) => script !== own[0]?.script) ? line : [],
    ),
  );
  return note => {
    const [caller] = note.callers ?? [];
    return lines.has(lineOf(note)) && caller !== undefined && !isTestFile(nearPath(caller.file));
  };
}
