/**
 * A one-line editor as a pure function: returns the next line for a line and a key. The keys are those of readline.
 *
 * @module
 */
import { clusterAfter, clusterBefore } from '../../../src/base/display/clusters.ts';
import type { KeyPress } from '../../terminal/input.ts';

export interface Line {
  readonly text: string;
  /** Offset in `text`. It is never inside a cluster of code points that is shown as one character. */
  readonly cursor: number;
  /** The text that was cut last, for Ctrl-Y. */
  readonly killed: string;
}

export const EMPTY_LINE: Line = { text: '', cursor: 0, killed: '' };

/** Maximum length of a line. Text that does not fit is not inserted, and the command line then refuses the whole line. */
export const MAX_LINE = 1_048_576;

/** Longer lines get no hint and no completion, and stay out of the history. */
export const MAX_ASSISTED_LINE = 4_096;

function wordStart(text: string, cursor: number): number {
  let start = text.slice(0, cursor).trimEnd().length;
  while (start > 0 && !/\s/.test(text.charAt(start - 1))) start--;
  return start;
}

function wordEnd(text: string, cursor: number): number {
  return cursor + (/^\s*\S*/.exec(text.slice(cursor))?.[0].length ?? 0);
}

export function setLine(line: Line, text: string, cursor = text.length): Line {
  return { ...line, text, cursor };
}

export function insert(line: Line, text: string): Line {
  if (line.text.length + text.length > MAX_LINE) return line;
  return {
    ...line,
    text: line.text.slice(0, line.cursor) + text + line.text.slice(line.cursor),
    cursor: line.cursor + text.length,
  };
}

function remove(line: Line, from: number, to: number): Line {
  return { ...line, text: line.text.slice(0, from) + line.text.slice(to), cursor: from };
}

function kill(line: Line, from: number, to: number): Line {
  return from === to ? line : { ...remove(line, from, to), killed: line.text.slice(from, to) };
}

type Edit = (line: Line) => Line;
const toStart: Edit = line => ({ ...line, cursor: 0 });
const toEnd: Edit = line => ({ ...line, cursor: line.text.length });
const left: Edit = line => ({ ...line, cursor: clusterBefore(line.text, line.cursor) });
const right: Edit = line => ({ ...line, cursor: clusterAfter(line.text, line.cursor) });
const wordLeft: Edit = line => ({ ...line, cursor: wordStart(line.text, line.cursor) });
const wordRight: Edit = line => ({ ...line, cursor: wordEnd(line.text, line.cursor) });
const backspace: Edit = line => remove(line, clusterBefore(line.text, line.cursor), line.cursor);
const deleteRight: Edit = line => remove(line, line.cursor, clusterAfter(line.text, line.cursor));
const killWordLeft: Edit = line => kill(line, wordStart(line.text, line.cursor), line.cursor);

const EDITS: Readonly<Record<string, Edit>> = {
  home: toStart,
  'ctrl-a': toStart,
  end: toEnd,
  'ctrl-e': toEnd,
  left,
  'ctrl-b': left,
  right,
  'ctrl-f': right,
  'ctrl-left': wordLeft,
  'alt-left': wordLeft,
  'alt-b': wordLeft,
  'ctrl-right': wordRight,
  'alt-right': wordRight,
  'alt-f': wordRight,
  backspace,
  delete: deleteRight,
  'ctrl-d': deleteRight,
  'ctrl-w': killWordLeft,
  'alt-backspace': killWordLeft,
  'alt-d': line => kill(line, line.cursor, wordEnd(line.text, line.cursor)),
  'ctrl-k': line => kill(line, line.cursor, line.text.length),
  'ctrl-u': line => kill(line, 0, line.cursor),
  'ctrl-y': line => insert(line, line.killed),
};

/** Returns null if the key does not edit the line. */
export function edit(line: Line, key: KeyPress): Line | null {
  const change = EDITS[key.name];
  if (change !== undefined) return change(line);
  return key.text === '' ? null : insert(line, key.text);
}
