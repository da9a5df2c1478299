/**
 * Places the nodes of a cluster: on one ring, or during a partition on one small ring for each island.
 *
 * @module
 */
import { type Box, labelPlaceOf, type Point, placeOf, RING, radiusOf } from './geometry.ts';

export interface IslandBox extends Box {
  readonly nodes: readonly number[];
}

export interface Layout {
  readonly frame: Box;
  readonly radius: number;
  /** The middle of each node, by its number. */
  readonly points: readonly Point[];
  /** Empty for one ring. */
  readonly islands: readonly IslandBox[];
}

/** Room for two lines of text above and below the outermost nodes. */
const MARGIN = 64;

/**
 * @param count includes the nodes that join later, so that the others do not move
 * @param sideRoom room to the left and right of the outermost nodes
 */
export function ringLayout(count: number, sideRoom: number, margin = MARGIN): Layout {
  const radius = radiusOf(count);
  const points = Array.from({ length: count }, (_, node) => placeOf(node, count));
  // With one or two nodes, the frame stays large enough that they are not drawn huge.
  const reachOf = ({ x }: Point, node: number): number => {
    const label = labelPlaceOf(node, count);
    return Math.max(
      Math.max(RING / 2, Math.abs(x)) + radius + sideRoom,
      Math.abs(x + label.x) + label.halfWidth,
    );
  };
  const half = Math.max(RING / 2, ...points.map(reachOf));
  const top = Math.min(0, ...points.map(({ y }) => y)) - radius - margin;
  const bottom = Math.max(0, ...points.map(({ y }) => y)) + radius + margin;
  return { frame: { x: -half, y: top, width: 2 * half, height: bottom - top }, radius, points, islands: [] };
}

const NODE_RADIUS = 50;
/** The distance between two islands. */
export const ISLAND_GAP = 40;
export const TITLE_HEIGHT = 40;
/** Room beside the outermost nodes. It makes the island of one node as wide as its title. */
const SHORE = 44;
/** Room for the votes of a candidate above and below the outermost nodes. */
const TEXT_ROOM = 38;

interface Shape {
  readonly nodes: readonly number[];
  readonly width: number;
  readonly height: number;
  /** Relative to the middle of the island. */
  readonly points: readonly Point[];
}

function shapeOf(nodes: readonly number[], clusterSize: number): Shape {
  const count = nodes.length;
  // A small cluster has room for the labels of messages between its nodes.
  const distance = clusterSize > 5 ? 125 : count <= 3 ? 200 : 160;
  const ring = nodes.map((_, at) => placeOf(at, count, distance / 2 / Math.sin(Math.PI / count)));
  const top = Math.min(...ring.map(({ y }) => y));
  const bottom = Math.max(...ring.map(({ y }) => y));
  return {
    nodes,
    width: 2 * (Math.max(...ring.map(({ x }) => x)) + NODE_RADIUS + SHORE),
    height: bottom - top + 2 * (NODE_RADIUS + TEXT_ROOM) + TITLE_HEIGHT / 2,
    points: ring.map(({ x, y }) => ({ x, y: y - (top + bottom) / 2 + TITLE_HEIGHT / 4 })),
  };
}

const widthOf = (row: readonly Shape[]): number =>
  row.reduce((sum, { width }) => sum + width + ISLAND_GAP, -ISLAND_GAP);

function inRows(shapes: readonly Shape[], maxWidth: number, count: number): Layout {
  const rows: Shape[][] = [];
  for (const shape of shapes) {
    const row = rows.at(-1);
    if (row !== undefined && widthOf([...row, shape]) <= maxWidth) row.push(shape);
    else rows.push([shape]);
  }
  const points = Array.from({ length: count }, (): Point => ({ x: 0, y: 0 }));
  const islands: IslandBox[] = [];
  let y = 0;
  for (const row of rows) {
    const height = Math.max(...row.map(shape => shape.height));
    let x = -widthOf(row) / 2;
    for (const { nodes, width, points: own } of row) {
      islands.push({ nodes, x, y, width, height });
      for (const [at, point] of own.entries())
        points[nodes[at] ?? 0] = { x: x + width / 2 + point.x, y: y + height / 2 + point.y };
      x += width + ISLAND_GAP;
    }
    y += height + ISLAND_GAP;
  }
  const edge = 6;
  const width = Math.max(...rows.map(widthOf)) + 2 * edge;
  const frame = { x: -width / 2, y: -edge, width, height: y - ISLAND_GAP + 2 * edge };
  return { frame, radius: NODE_RADIUS, points, islands };
}

/**
 * Arranges the islands in the rows with which the nodes are drawn largest.
 *
 * @param aspect width of the room for the picture, divided by its height
 */
export function islandLayout(parts: readonly (readonly number[])[], count: number, aspect: number): Layout {
  const shapes = parts.map(part => shapeOf(part, count));
  const sizeOf = ({ frame }: Layout): number => Math.max(frame.width, frame.height * aspect);
  return shapes
    .map((_, at) => inRows(shapes, widthOf(shapes.slice(0, at + 1)), count))
    .reduce((best, layout) => (sizeOf(layout) <= sizeOf(best) ? layout : best));
}
