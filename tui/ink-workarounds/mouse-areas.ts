/**
 * Finds what is under the mouse pointer, from the boxes that Ink has laid out for the last frame.
 *
 * Reason: Ink 8 has no mouse events, and does not tell which box is at a position.
 * Ends with: no version is known to.
 *
 * @module
 */
import { type DOMElement, measureElement } from 'ink';
import type { Click, Pointed } from '../state/pointed.ts';
import type { PanelId } from '../state/state.ts';

interface MouseArea {
  /** Null: the box is outside the panels, or in a window. */
  readonly panel: PanelId | null;
  readonly clickAt: ((column: number, row: number) => Click) | null;
}

/** `right` and `bottom` are the first cells outside. */
interface Bounds {
  readonly left: number;
  readonly top: number;
  readonly right: number;
  readonly bottom: number;
}

type PlacedArea = MouseArea & Bounds;

const areas = new WeakMap<DOMElement, MouseArea>();

export function markArea(box: DOMElement | null, area: MouseArea): void {
  if (box !== null) areas.set(box, area);
}

/** Lists the areas in the order in which Ink draws them. Rows from `clippedFrom` on are hidden. */
function placedIn(box: DOMElement, clippedFrom: number): readonly PlacedArea[] {
  const { x: left, y: top, width, height } = measureElement(box);
  const bottom = Math.min(clippedFrom, top + height);
  const area = areas.get(box);
  const inner = box.style.overflowY === 'hidden' ? bottom : clippedFrom;
  return [
    ...(area === undefined ? [] : [{ ...area, left, top, right: left + width, bottom }]),
    ...box.childNodes.flatMap(child => (child.nodeName === 'ink-box' ? placedIn(child, inner) : [])),
  ];
}

export class MouseAreas {
  #root: DOMElement | null = null;
  /** Null: the layout of the current frame has not been read yet. */
  #placed: readonly PlacedArea[] | null = null;

  /** The `ref` of the outermost box. */
  readonly setRoot = (root: DOMElement | null): void => {
    this.#root = root;
  };

  /** Call this after each frame. */
  forget(): void {
    this.#placed = null;
  }

  /** Columns and rows start with 0 in the upper left corner. */
  pointedAt(column: number, row: number): Pointed {
    this.#placed ??= this.#root === null ? [] : placedIn(this.#root, Number.POSITIVE_INFINITY);
    const area = this.#placed.findLast(
      ({ left, top, right, bottom }) => column >= left && column < right && row >= top && row < bottom,
    );
    return { panel: area?.panel ?? null, click: area?.clickAt?.(column - area.left, row - area.top) ?? null };
  }
}
