/**
 * Finds places for the labels of nodes in a rectangle: in a ring, or in rows if a ring has too little room. The places do not depend on the
 * roles, so an election moves no node.
 *
 * @module
 */
import type { Size } from '../layout/frame-size.ts';
import type { Dot } from './braille.ts';
import { cellOf } from './label-box.ts';

export type Places = ReadonlyMap<number, Dot>;

/** A rectangle of cells. */
export interface Area extends Size {
  readonly left: number;
  readonly top: number;
}

/** Room for the text of a node. A picture uses the first size at which no two nodes overlap. */
export const LABELS: readonly Size[] = [
  { width: 16, height: 3 },
  { width: 14, height: 3 },
  { width: 11, height: 2 },
  { width: 7, height: 2 },
  { width: 5, height: 1 },
  { width: 4, height: 1 },
];
/** The tour says more about each node. */
export const SCENE_LABELS: readonly Size[] = [
  { width: 20, height: 3 },
  { width: 16, height: 3 },
  { width: 22, height: 2 },
  { width: 20, height: 2 },
  { width: 18, height: 2 },
  { width: 14, height: 2 },
  ...LABELS.slice(2),
];
/** A ring needs the width of three labels, but at most this. */
const WIDE_RING = 48;
/** Maximum ratio of the ring's width to its height. */
const MAX_OVAL = 2.6;

/** Returns the positions of the nodes, the first one at the top. @param canvas size in dots @param label room for a node's text, in cells */
function placesOf(members: readonly number[], canvas: Size, label: Size): Places {
  const angles = members.map((_, at) => (2 * Math.PI * at) / members.length - Math.PI / 2);
  // With an odd number of nodes, none is at the very bottom of the circle.
  const lowest = Math.max(0, ...angles.map(Math.sin));
  const down = (canvas.height - 4 * label.height) / (1 + lowest);
  const across = Math.min(canvas.width / 2 - label.width - 1, MAX_OVAL * down);
  return new Map(
    members.map((node, at) => {
      const angle = angles[at] ?? 0;
      return [node, { x: canvas.width / 2 + across * Math.cos(angle), y: 2 + down * (1 + Math.sin(angle)) }];
    }),
  );
}

function isApart(places: Places, { width, height }: Size): boolean {
  const cells = [...places.values()].map(cellOf);
  return cells.every((one, at) =>
    cells
      .slice(at + 1)
      .every(
        other => Math.abs(one.column - other.column) >= width || Math.abs(one.row - other.row) >= height,
      ),
  );
}

const movedInto = ({ left, top }: Area, places: Places): Places =>
  new Map([...places].map(([node, { x, y }]) => [node, { x: x + 2 * left, y: y + 4 * top }]));

/** Returns null if the labels do not fit. */
export function ringSeats(nodes: readonly number[], area: Area, label: Size): Places | null {
  // A triangle has only two rows of labels.
  const minHeight = (nodes.length <= 3 ? 3 : 4) * label.height;
  if (area.height < minHeight || area.width <= Math.min(WIDE_RING, 3 * label.width)) return null;
  const seats = placesOf(nodes, { width: 2 * area.width, height: 4 * area.height }, label);
  return isApart(seats, label) ? movedInto(area, seats) : null;
}

/** Returns null if the labels do not fit. */
export function rowSeats(nodes: readonly number[], area: Area, label: Size, maxRows: number): Places | null {
  const perRow = Math.floor(area.width / label.width);
  if (perRow === 0) return null;
  const rowCount = Math.max(Math.min(2, nodes.length), Math.ceil(nodes.length / perRow));
  if (rowCount > maxRows) return null;
  const rows = Array.from({ length: rowCount }, (_, row) =>
    nodes.slice(Math.ceil((row * nodes.length) / rowCount), Math.ceil(((row + 1) * nodes.length) / rowCount)),
  );
  const spare = area.height - rows.length * label.height;
  if (spare < 0) return null;
  const topOf = (row: number): number =>
    rows.length === 1
      ? Math.floor(spare / 2)
      : row * label.height + Math.round((row * spare) / (rows.length - 1));
  const places = rows.flatMap((row, at) =>
    row.map((node, column): [number, Dot] => [
      node,
      { x: ((2 * column + 1) * area.width) / row.length, y: 4 * topOf(at) + 2 },
    ]),
  );
  return movedInto(area, new Map(places));
}
