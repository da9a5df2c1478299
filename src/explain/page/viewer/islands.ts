/**
 * Draws the islands of a partition behind their nodes.
 *
 * @module
 */
import { isUp, type View } from '../recording/view.ts';
import { svg } from './elements.ts';
import { ISLAND_GAP, type Layout, TITLE_HEIGHT } from './layout.ts';
import { crossElement } from './link-element.ts';

/** Draws a box for each island of the layout, which says whether a majority of the cluster runs in it. */
export function islandBoxes({ islands }: Layout, view: View): readonly SVGElement[] {
  const running = view.nodes.filter(node => isUp(node) && node.role !== 'paused');
  return islands.map(({ nodes, x, y, width, height }, at) => {
    const isMajority = running.filter(({ node }) => nodes.includes(node)).length >= view.quorum;
    const title = { x: x + width / 2, y: y + TITLE_HEIGHT - 9, 'font-size': 24 };
    return svg(
      'g',
      { class: `island ${isMajority ? 'majority' : 'minority'}` },
      svg('rect', { x, y, width, height, rx: 24 }),
      svg('text', title, isMajority ? 'majority' : 'no majority'),
      ...(islands[at - 1]?.y === y ? [crossElement({ x: x - ISLAND_GAP / 2, y: y + height / 2 })] : []),
    );
  });
}

/** Shades each island on a ring whose nodes must stay in place, because the user clicks on them and on their links. */
export function islandShades(
  { points, radius }: Layout,
  parts: readonly (readonly number[])[],
): readonly SVGElement[] {
  const reach = radius + 14;
  return parts.map((part, at) => {
    const own = part.flatMap(node => points[node] ?? []);
    // A wide band between nodes that are no neighbours would cover the nodes of other islands.
    const isArc = part.filter(node => !part.includes((node + 1) % points.length)).length === 1;
    const band = isArc ? { 'stroke-width': 2 * reach } : { 'stroke-width': radius / 2, fill: 'none' };
    return svg(
      'g',
      { class: `shade shade-${at % 3}` },
      svg('polygon', { points: own.map(({ x, y }) => `${x},${y}`).join(' '), ...band }),
      ...own.map(({ x, y }) => svg('circle', { cx: x, cy: y, r: reach })),
    );
  });
}
