/**
 * Draws roles over time, one cell for each sample. The right end is the present.
 *
 * @module
 */

import { type Sample, STEP_MS } from '../state/samples.ts';
import type { Theme } from '../theme/theme.ts';
import { lookOf } from './node-look.ts';
import { mergeSpans, type Row, span } from './rows.ts';

const TICK_SECONDS = 10;

/** Draws a follower as a thin line, and every other role as a band of `thickness` rows. */
export const roleRows = (
  samples: readonly Sample[],
  node: number,
  thickness: number,
  { glyphs }: Theme,
): readonly Row[] =>
  Array.from({ length: thickness }, (_, row) =>
    mergeSpans(
      samples.map(({ activities }) => {
        const activity = activities[node];
        if (activity === undefined || activity === 'unknown') return span(' ');
        if (activity === 'follower' || activity === 'serving') {
          return row === Math.floor(thickness / 2) ? span(glyphs.line, 'border') : span(' ');
        }
        const look = lookOf(activity);
        return span(glyphs[look.glyph], look.style);
      }),
    ),
  );

/** Draws a label such as `-30s` at every tenth second. */
export function timeAxis(width: number): string {
  const cells = new Array<string>(width).fill(' ');
  const perTick = (TICK_SECONDS * 1000) / STEP_MS;
  for (let back = perTick; back < width; back += perTick) {
    const name = `-${(back * STEP_MS) / 1000}s`;
    cells.splice(width - 1 - back, name.length, ...name);
  }
  cells.splice(-3, 3, ...'now');
  return cells.join('');
}

/** Draws the last digit of the leader's number, a gap without a leader, or `?` if no status arrived. */
export const leaderRow = (samples: readonly Sample[], { ascii, glyphs }: Theme): Row =>
  mergeSpans(
    samples.map(({ leader, isUnknown }) =>
      isUnknown
        ? span(glyphs.unknown, 'dim')
        : leader === null
          ? span(ascii ? '!' : glyphs.gap, 'bad')
          : span(String(leader % 10), 'leader'),
    ),
  );
