/**
 * Bar charts as text.
 *
 * @module
 */
import type { Size } from '../layout/frame-size.ts';
import type { Glyphs } from '../theme/theme.ts';

/**
 * Draws one bar for each value, the last one at the right end. The scale goes from 0 to the largest value, or to `top`
 * if that is larger. An unknown value leaves a gap. Returns the rows from top to bottom.
 */
export function barChart(
  values: readonly (number | null)[],
  { width, height }: Size,
  glyphs: Glyphs,
  top: number,
): readonly string[] {
  const highest = Math.max(top, ...values.map(Number));
  const levels = [...glyphs.sparks];
  // The lowest level stands for 0, so that an empty chart still has a base line. The two highest stay free, so that charts do not touch.
  const heights = values.map(value =>
    value === null ? -1 : Math.ceil((value / highest) * (height * levels.length - 3)),
  );
  return Array.from({ length: height }, (_, row) => {
    const base = (height - 1 - row) * levels.length;
    return heights
      .map(level => levels[Math.min(levels.length - 1, level - base)] ?? ' ')
      .join('')
      .padStart(width);
  });
}

/** Draws a bar of `width` cells, of which `share` (0 to 1) is filled. */
export function bar(share: number, width: number, glyphs: Glyphs): string {
  const filled = Math.round(Math.max(0, Math.min(1, share)) * width);
  return glyphs.full.repeat(filled) + glyphs.empty.repeat(width - filled);
}
