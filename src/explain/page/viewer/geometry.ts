/**
 * Computes the positions of nodes and the lines between them.
 *
 * @module
 */
export interface Point {
  readonly x: number;
  readonly y: number;
}

/** A rectangle, from its top left corner. */
export interface Box extends Point {
  readonly width: number;
  readonly height: number;
}

/** The line from one point to another. */
export type Way = readonly [Point, Point];

/** Radius of the ring on which the nodes of a cluster are. */
export const RING = 182;
const LARGEST_NODE = 54;

/** Returns the radius of each node in a cluster of this size. */
export const radiusOf = (count: number): number =>
  Math.min(LARGEST_NODE, (Math.PI * RING * 0.72) / Math.max(1, count));

/** Returns the position of a node on a ring with this radius, clockwise from the top. */
export function placeOf(node: number, count: number, ring = RING): Point {
  if (count === 1) return { x: 0, y: 0 };
  const angle = (2 * Math.PI * node) / count - Math.PI / 2;
  return { x: ring * Math.cos(angle), y: ring * Math.sin(angle) };
}

/** The room for one line of text beside the largest node. */
export const LABEL = { halfWidth: 76, gap: 14, height: 26 };
const LABEL_STEP = 6;

export interface LabelPlace {
  /** Distance of the text's middle from the node's, to the right. */
  readonly x: number;
  readonly isAbove: boolean;
  readonly halfWidth: number;
}

/** Returns the place for the text of a node: outside the ring, where no link crosses it and no node covers it. */
export function labelPlaceOf(node: number, count: number): LabelPlace {
  const radius = radiusOf(count);
  const halfWidth = LABEL.halfWidth * Math.max(0.7, radius / LARGEST_NODE);
  const own = placeOf(node, count);
  const isAbove = own.y < -1;
  const y = own.y + (isAbove ? -1 : 1) * (radius + LABEL.gap + LABEL.height / 2);
  // The links to the two neighbours are the outermost ones.
  const neighbours = [node + 1, node + count - 1].map(other => placeOf(other, count));
  const isFree = (x: number): boolean => {
    const distanceTo = (point: Point): number =>
      Math.hypot(
        Math.max(0, Math.abs(point.x - own.x - x) - halfWidth),
        Math.max(0, Math.abs(point.y - y) - LABEL.height / 2),
      );
    const shares = Array.from({ length: 32 }, (_, at) => at / 32);
    return neighbours.every(
      other =>
        distanceTo(other) > radius &&
        shares.every(share => distanceTo(between([own, other], share)) > LABEL_STEP),
    );
  };
  let x = 0;
  while (Math.abs(own.x) > 1 && !isFree(x)) x += Math.sign(own.x) * LABEL_STEP;
  return { x, isAbove, halfWidth };
}

/** Returns the line between the edges of two nodes. The line is shifted to the right, so that both directions stay visible. */
export function wayOf(from: Point, to: Point, radius: number, aside: number): Way {
  const length = Math.hypot(to.x - from.x, to.y - from.y) || 1;
  const x = (to.x - from.x) / length;
  const y = (to.y - from.y) / length;
  const shifted = (point: Point, along: number): Point => ({
    x: point.x + x * along - y * aside,
    y: point.y + y * along + x * aside,
  });
  return [shifted(from, radius), shifted(to, -radius)];
}

export const between = ([a, b]: Way, share: number): Point => ({
  x: a.x + (b.x - a.x) * share,
  y: a.y + (b.y - a.y) * share,
});

export const overlap = (a: Box, b: Box): boolean =>
  a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height;

export const contains = (outer: Box, { x, y, width, height }: Box): boolean =>
  x >= outer.x && y >= outer.y && x + width <= outer.x + outer.width && y + height <= outer.y + outer.height;

export const distanceOf = ({ x, y }: Point, box: Box): number =>
  Math.hypot(Math.max(box.x - x, 0, x - box.x - box.width), Math.max(box.y - y, 0, y - box.y - box.height));
