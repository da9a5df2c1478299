import chalk, { type ChalkInstance, type ForegroundColorName } from 'chalk';
import { Text, Transform } from 'ink';
import { memo } from 'react';
import { useTheme } from '../hooks/use-app-state.ts';
import { fitRow, mergeSpans, type Row, rowWidth } from '../pictures/rows.ts';
import type { TextStyle } from '../theme/theme.ts';
import { cellText } from './cell-text.ts';

/** No terminal is wider. */
const MAX_WIDTH = 1_000;

/** The number in a colour such as `ansi256(75)`. */
const paletteIndex = (color: string): number => Number(color.slice('ansi256('.length, -1));

/** Applies the props of Ink's `Text` to a string. */
function painter({ color, backgroundColor, bold, dimColor, underline }: TextStyle): ChalkInstance {
  let paint = chalk;
  if (color?.startsWith('#')) paint = paint.hex(color);
  else if (color?.startsWith('ansi256')) paint = paint.ansi256(paletteIndex(color));
  else if (color !== undefined) paint = paint[color as ForegroundColorName];
  if (backgroundColor?.startsWith('#')) paint = paint.bgHex(backgroundColor);
  else if (backgroundColor !== undefined) paint = paint.bgAnsi256(paletteIndex(backgroundColor));
  if (bold) paint = paint.bold;
  if (dimColor) paint = paint.dim;
  return underline ? paint.underline : paint;
}

const isSameRow = (one: Row, other: Row): boolean =>
  one.length === other.length &&
  one.every(({ text, style, inverse }, at) => {
    const next = other[at];
    return text === next?.text && style === next.style && inverse === next.inverse;
  });

/**
 * One row of a picture, or other text that keeps changing while the cluster runs. Put it into a box of one row.
 *
 * Reason: Ink 8 measures each new text, lays out the boxes around it again, and keeps thousands of old texts in its caches. So Ink
 * lays out a placeholder of the same width, and `Transform` puts the text in its place. A row that is too long ends with an ellipsis.
 * Ends with: no version is known to.
 */
export const Spans = memo(
  function Spans({ row }: { readonly row: Row }) {
    const { styles } = useTheme();
    const draw = (room: string): string =>
      mergeSpans(fitRow(row, room.length))
        .map(({ text, style, inverse }) => {
          const paint = painter(styles[style]);
          return (inverse ? paint.inverse : paint)(cellText(text));
        })
        .join('');
    // Ink transforms every text for every frame, also if this component is not rendered again.
    let last = { line: '', drawn: '' };
    const transform = (line: string, at: number): string => {
      if (at > 0) return '';
      if (line !== last.line) last = { line, drawn: line.replace(/#+/, draw) };
      return last.drawn;
    };
    return (
      <Transform transform={transform}>
        <Text>{'#'.repeat(Math.min(MAX_WIDTH, rowWidth(row)))}</Text>
      </Transform>
    );
  },
  (before, after) => isSameRow(before.row, after.row),
);
