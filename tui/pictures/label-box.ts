/**
 * The cells that the label of a node covers, and the lines between such labels.
 *
 * @module
 */
import type { Braille, Dot } from './braille.ts';
import { between } from './braille.ts';
import { type Row, rowWidth } from './rows.ts';

/** All values are in dots. The box includes one empty cell on its left and right. */
export interface LabelBox {
  readonly centre: Dot;
  readonly halfWidth: number;
  readonly halfHeight: number;
}

export const cellOf = ({ x, y }: Dot) => ({ column: Math.floor(x / 2), row: Math.floor(y / 4) });

/** Returns the first dot of a row of a label. The rows are centred below `place`. */
export function startOf(canvas: Braille, place: Dot, row: Row, at: number): Dot {
  const width = rowWidth(row);
  const column = Math.min(canvas.width / 2 - width, cellOf(place).column - Math.floor(width / 2));
  return { x: 2 * Math.max(0, column), y: 4 * (cellOf(place).row + at) };
}

export function boxOf(place: Dot, rows: readonly Row[]): LabelBox {
  const { column, row } = cellOf(place);
  return {
    centre: { x: 2 * column + 0.5, y: 4 * row + 2 * rows.length - 0.5 },
    halfWidth: Math.max(0, ...rows.map(rowWidth)) + 3,
    halfHeight: 2 * rows.length + 1,
  };
}

/** Returns the line from the edge of one box to the edge of the other. Between boxes that touch, it is a single dot. */
export function pathBetween(from: LabelBox, to: LabelBox): readonly [Dot, Dot] {
  const [across, down] = [Math.abs(to.centre.x - from.centre.x), Math.abs(to.centre.y - from.centre.y)];
  const inside = ({ halfWidth, halfHeight }: LabelBox): number =>
    Math.min(0.5, halfWidth / across, halfHeight / down);
  return [between(from.centre, to.centre, inside(from)), between(to.centre, from.centre, inside(to))];
}
