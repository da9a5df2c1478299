/**
 * Styled text as data. Dense pictures are pure functions that return rows, and the component `Spans` shows a row.
 *
 * @module
 */

import { textWidth } from '../../src/base/display/clusters.ts';
import { fit } from '../../src/base/display/text.ts';
import type { State } from '../state/state.ts';
import type { StyleName, Theme } from '../theme/theme.ts';

/** The input of a picture. */
export interface View {
  readonly state: State;
  readonly theme: Theme;
}

export interface Span {
  readonly text: string;
  readonly style: StyleName;
  /** Whether foreground and background are swapped, as for the selection and the cursor. */
  readonly inverse?: boolean;
}

export type Row = readonly Span[];

export const span = (text: string, style: StyleName = 'plain'): Span => ({ text, style });

export const inverse = (text: string, style: StyleName = 'plain'): Span => ({ text, style, inverse: true });

export const rowWidth = (row: Row): number => row.reduce((width, { text }) => width + textWidth(text), 0);

export const plainText = (row: Row): string => row.map(({ text }) => text).join('');

/** Cuts a row that is wider than `width`, and ends it with an ellipsis. */
export function fitRow(row: Row, width: number): Row {
  if (rowWidth(row) <= width) return row;
  const kept: Span[] = [];
  let room = width;
  for (const next of row) {
    const cells = textWidth(next.text);
    if (cells >= room) return [...kept, { ...next, text: room === 1 ? '…' : fit(`${next.text} `, room) }];
    kept.push(next);
    room -= cells;
  }
  return kept;
}

/** A long command keeps at least this many cells. */
const MIN_COMMAND_WIDTH = 16;

/** Shortens a long command so that its reply stays in view. */
export const beforeReply = (command: Span, reply: Row, width: number): Row => [
  ...fitRow([command], Math.max(MIN_COMMAND_WIDTH, width - rowWidth(reply))),
  ...reply,
];

/** Joins neighbouring spans with the same style, which are faster to draw as one. */
export function mergeSpans(spans: Row): Row {
  const merged: Span[] = [];
  for (const next of spans) {
    const last = merged.at(-1);
    if (last?.style === next.style && !last.inverse === !next.inverse) {
      merged[merged.length - 1] = { ...last, text: last.text + next.text };
    } else merged.push(next);
  }
  return merged;
}
