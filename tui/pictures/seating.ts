/**
 * Finds places for the labels of nodes in a rectangle: in a ring, or in rows above and below the leader if a ring has too little room.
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
/** In a ring of this many nodes, the leader stands in the middle, because its lines would otherwise cross the other nodes. */
const MIN_NODES_AROUND_LEADER = 6;

export interface Group {
  readonly nodes: readonly number[];
  /** The node from which most lines start; null: there is none. */
  readonly leader: number | null;
}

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
export function ringSeats({ nodes, leader }: Group, area: Area, label: Size): Places | null {
  if (area.height < 4 * label.height || area.width <= Math.min(WIDE_RING, 3 * label.width)) return null;
  const dots = { width: 2 * area.width, height: 4 * area.height };
  const seats = placesOf(nodes, dots, label);
  if (!isApart(seats, label)) return null;
  const middle = { x: dots.width / 2, y: 2 + (dots.height - 4 * label.height) / 2 };
  const aroundLeader = new Map([...seats].map(([node, place]) => [node, node === leader ? middle : place]));
  const isCentred = nodes.length >= MIN_NODES_AROUND_LEADER && isApart(aroundLeader, label);
  return movedInto(area, isCentred ? aroundLeader : seats);
}

/** Returns null if the labels do not fit. @param maxRows maximum number of rows besides that of the leader */
export function rowSeats({ nodes, leader }: Group, area: Area, label: Size, maxRows: number): Places | null {
  const perRow = Math.floor(area.width / label.width);
  if (perRow === 0) return null;
  const others = nodes.filter(node => node !== leader);
  const rowCount = Math.max(Math.min(2, others.length), Math.ceil(others.length / perRow));
  if (rowCount > maxRows) return null;
  const rows = Array.from({ length: rowCount }, (_, row) =>
    others.slice(
      Math.ceil((row * others.length) / rowCount),
      Math.ceil(((row + 1) * others.length) / rowCount),
    ),
  );
  if (leader !== null) rows.splice(Math.ceil(rowCount / 2), 0, [leader]);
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
