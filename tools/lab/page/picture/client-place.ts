/**
 * Finds a place for the box of a client where it covers no node, no text of a node and no other box.
 *
 * @module
 */
import {
  type Box,
  contains,
  distanceOf,
  labelPlaceOf,
  overlap,
  type Point,
  placeOf,
  RING,
} from '../../../../src/explain/page/viewer/geometry.ts';
import type { Layout } from '../../../../src/explain/page/viewer/layout.ts';
import { outwards, textBoxOf } from '../../../../src/explain/page/viewer/node-element.ts';

const STEP = 8;
const MAX_STEPS = 20;
/** Leaves a node's timer free. */
const NODE_GAP = 9;

const STEPS = Array.from({ length: 2 * MAX_STEPS + 1 }, (_, at) => (at - MAX_STEPS) * STEP);
/** The shortest come first. */
const SHIFTS: readonly Point[] = STEPS.flatMap(x => STEPS.map(y => ({ x, y }))).sort(
  (one, other) => Math.hypot(one.x, one.y) - Math.hypot(other.x, other.y),
);

/** The lines beside each node. */
export type NodeTexts = readonly (readonly [node: number, lines: readonly string[]])[];

export class ClientPlaces {
  readonly #layout: Layout;
  readonly #taken: Box[];

  constructor(layout: Layout, texts: NodeTexts) {
    const { points, radius } = layout;
    this.#layout = layout;
    this.#taken = texts.flatMap(([node, lines]) => {
      const [place, label] = [placeOf(node, points.length), labelPlaceOf(node, points.length)];
      return outwards(lines, label).map((text, line) => textBoxOf(text, line, place, radius, label));
    });
  }

  /** Returns the free place outside the ring that is nearest to the wanted one. Null if there is none. */
  take(wanted: Box): Box | null {
    const { frame, points, radius } = this.#layout;
    for (const { x, y } of SHIFTS) {
      const box = { ...wanted, x: wanted.x + x, y: wanted.y + y };
      const isWanted = x === 0 && y === 0;
      const isOutside = Math.hypot(box.x + box.width / 2, box.y + box.height / 2) > RING;
      if (!isWanted && !(isOutside && contains(frame, box))) continue;
      if (this.#taken.some(other => overlap(box, other))) continue;
      if (points.some(point => distanceOf(point, box) < radius + NODE_GAP)) continue;
      this.#taken.push(box);
      return box;
    }
    return null;
  }
}
