/**
 * Connection matrices for typical network shapes. 0: the link works. 1: the link is cut.
 *
 * @module
 */
import type { Matrix } from './matrix.ts';

const matrixOf = (size: number, passes: (from: number, to: number) => boolean): Matrix =>
  Array.from({ length: size }, (_, from) =>
    Array.from({ length: size }, (_, to) => (from === to || passes(from, to) ? 0 : 1)),
  );

/** Connects only the nodes within each group. Nodes outside all groups are isolated. */
export const partitionMatrix = (size: number, groups: readonly (readonly number[])[]): Matrix => {
  const groupOf = new Map<number, number>();
  for (const [index, group] of groups.entries()) {
    for (const node of group) groupOf.set(node, index);
  }
  return matrixOf(size, (from, to) => {
    const group = groupOf.get(from);
    return group !== undefined && group === groupOf.get(to);
  });
};

/** Splits the nodes except `bridge` into two halves, which are only connected through `bridge`. */
export const bridgeMatrix = (size: number, members: readonly number[], bridge: number): Matrix => {
  const others = members.filter(node => node !== bridge);
  const half = new Set(others.slice(0, Math.floor(others.length / 2)));
  const belongs = new Set(members);
  return matrixOf(size, (from, to) => {
    if (!belongs.has(from) || !belongs.has(to)) return false;
    return from === bridge || to === bridge || half.has(from) === half.has(to);
  });
};

/** In a ring of majorities with fewer nodes, all nodes would be neighbours of each other. */
export const SMALLEST_RING = 4;

/**
 * Connects each node to its nearest neighbours on both sides. There are just enough neighbours to form a majority
 * together with the node.
 */
export const ringMatrix = (size: number, members: readonly number[]): Matrix => {
  const count = members.length;
  const reach = Math.ceil(Math.floor(count / 2) / 2);
  const places = new Map(members.map((node, place) => [node, place]));
  return matrixOf(size, (from, to) => {
    const one = places.get(from);
    const other = places.get(to);
    if (one === undefined || other === undefined) return false;
    const distance = Math.abs(one - other);
    return Math.min(distance, count - distance) <= reach;
  });
};
