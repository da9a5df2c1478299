/**
 * Circles and boxes on the map: the cells that cover them, and whether a position is inside.
 *
 * @module
 */
import type { MathFunctions } from '../../../math/math-functions.ts';
import {
  areaOf,
  type Bounds,
  type Cell,
  cellAt,
  degreesEast,
  degreesNorth,
  distanceBetween,
  FINEST_STEP,
  neighbour,
  type Point,
  type Position,
} from './geo-cells.ts';

/** A circle or a box; all lengths are in metres. */
export type Shape =
  | { readonly kind: 'circle'; readonly radius: number }
  | { readonly kind: 'box'; readonly width: number; readonly height: number };

/** Half of the map's width in metres (Mercator projection). */
const MERCATOR_MAX = 20_037_726.37;
const FAR_NORTH = 66;
const FARTHER_NORTH = 80;

/** Returns the distance between `centre` and `place` in metres, or null if `place` is outside the shape. */
export function distanceInside(
  math: MathFunctions,
  shape: Shape,
  centre: Point,
  place: Point,
): number | null {
  if (shape.kind === 'circle') {
    const distance = distanceBetween(math, centre, place);
    return distance <= shape.radius ? distance : null;
  }
  const isInside =
    distanceBetween(math, place, onMeridian(centre, place.longitude)) <= shape.height / 2 &&
    distanceBetween(math, place, onMeridian(place, centre.longitude)) <= shape.width / 2;
  return isInside ? distanceBetween(math, centre, place) : null;
}

const onMeridian = ({ latitude, cosine }: Point, longitude: number): Point => ({
  longitude,
  latitude,
  cosine,
});

/** Returns the grid step at which a cell and its neighbours usually cover `radius`. */
function stepFor(radius: number, latitude: number): number {
  if (radius === 0) return FINEST_STEP;
  let step = -1;
  for (let reach = radius; reach < MERCATOR_MAX; reach *= 2) step++;
  const towardsPole = Math.abs(latitude);
  if (towardsPole > FAR_NORTH) step--;
  if (towardsPole > FARTHER_NORTH) step--;
  return Math.min(FINEST_STEP, Math.max(1, step));
}

/**
 * The cell itself, its neighbours to the north, south, east and west, then the diagonal ones. Redis searches in this order, which determines the
 * order of the results.
 */
const AROUND = [
  [0, 0],
  [0, 1],
  [0, -1],
  [1, 0],
  [-1, 0],
  [1, 1],
  [-1, 1],
  [1, -1],
  [-1, -1],
] as const;

/** Returns cells that together cover the whole shape. */
export function cellsAround(math: MathFunctions, shape: Shape, centre: Position): readonly Cell[] {
  const radius = shape.kind === 'circle' ? shape.radius : math.hypot(shape.width / 2, shape.height / 2);
  const bounds = boundsOf(math, shape, centre);
  let cell = cellAt(centre, stepFor(radius, centre.latitude));
  if (cell.step > 1 && !reaches(cell, bounds)) cell = cellAt(centre, cell.step - 1);
  const cells: Cell[] = [];
  for (const [columns, rows] of AROUND) {
    if (cell.step > 1 && isBeyond(cell, bounds, columns, rows)) continue;
    const next = neighbour(cell, columns, rows);
    // In a grid of two columns, the eastern and the western neighbour are the same cell.
    const last = cells.length > 1 ? cells.at(-1) : undefined;
    if (last?.column !== next.column || last.row !== next.row) cells.push(next);
  }
  return cells;
}

interface Box {
  readonly longitude: Bounds;
  readonly latitude: Bounds;
}

/** Returns the bounding box. A degree of longitude is shortest on the side that is nearer to a pole, so the width is converted there. */
function boundsOf(math: MathFunctions, shape: Shape, { longitude, latitude }: Position): Box {
  const [width, height] =
    shape.kind === 'circle' ? [shape.radius, shape.radius] : [shape.width / 2, shape.height / 2];
  const north = degreesNorth(height);
  const east = degreesEast(math, width, latitude < 0 ? latitude - north : latitude + north);
  return {
    longitude: { min: longitude - east, max: longitude + east },
    latitude: { min: latitude - north, max: latitude + north },
  };
}

/** Whether the neighbours on all four sides extend to the bounds. */
function reaches(cell: Cell, { longitude, latitude }: Box): boolean {
  return (
    areaOf(neighbour(cell, 0, 1)).latitude.max >= latitude.max &&
    areaOf(neighbour(cell, 0, -1)).latitude.min <= latitude.min &&
    areaOf(neighbour(cell, 1, 0)).longitude.max >= longitude.max &&
    areaOf(neighbour(cell, -1, 0)).longitude.min <= longitude.min
  );
}

/** Whether the cell itself extends beyond the bounds on the side of this neighbour, so that the neighbour is not needed. */
function isBeyond(cell: Cell, { longitude, latitude }: Box, columns: number, rows: number): boolean {
  const area = areaOf(cell);
  return (
    (rows < 0 && area.latitude.min < latitude.min) ||
    (rows > 0 && area.latitude.max > latitude.max) ||
    (columns < 0 && area.longitude.min < longitude.min) ||
    (columns > 0 && area.longitude.max > longitude.max)
  );
}
