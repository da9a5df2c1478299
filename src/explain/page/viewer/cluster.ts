/**
 * Draws a cluster as a ring of nodes with their links. The lab, its essay and the replay page all use it, and add their own messages.
 *
 * The elements are reused, and only changed attributes are set. Otherwise the lab could not draw sixty frames per second.
 *
 * @module
 */
import type { LinkView } from '../recording/view.ts';
import { svg } from './elements.ts';
import { labelPlaceOf } from './geometry.ts';
import type { Layout } from './layout.ts';
import { LinkElement } from './link-element.ts';
import { NodeElement, type NodeLook } from './node-element.ts';

/** Distance between a node and the end of a link. */
const GAP = 8;
/** With more nodes, lines for all working links would cover the picture. */
const MAX_WITH_LINES = 10;

export interface ClusterEvents {
  readonly onNode: (node: number) => void;
  readonly onLink: (one: number, other: number) => void;
}

export interface ClusterLook {
  /** The elements are built again when this is another object. */
  readonly layout: Layout;
  readonly nodes: readonly (NodeLook & { readonly node: number })[];
  /** The links with faults. */
  readonly links: readonly LinkView[];
  /** Default: all links are drawn. */
  readonly isLinkDrawn?: (one: number, other: number) => boolean;
  readonly selectedLink?: readonly [number, number] | null;
}

export class ClusterPicture {
  readonly element: SVGSVGElement;
  /** Layer of the messages. It is on top, so that nodes do not hide their labels. */
  readonly messageLayer = svg('g', { class: 'air' });
  /** Layer between links and nodes, for messages that slide under a node. */
  readonly lowerLayer = svg('g', { class: 'air' });
  /** Layer behind everything else. */
  readonly islandLayer = svg('g');
  readonly #links = svg('g');
  readonly #nodes = svg('g');
  readonly #events: ClusterEvents | null;
  #nodeElements: NodeElement[] = [];
  #linkElements: { readonly one: number; readonly other: number; readonly link: LinkElement }[] = [];
  #built: Layout | null = null;

  /** @param events null for a picture that cannot be clicked */
  constructor(events: ClusterEvents | null) {
    this.#events = events;
    this.element = svg(
      'svg',
      { class: 'ring' },
      this.islandLayer,
      this.#links,
      this.lowerLayer,
      this.#nodes,
      this.messageLayer,
    );
  }

  show({ layout, nodes, links, isLinkDrawn, selectedLink }: ClusterLook): void {
    if (layout !== this.#built) this.#build(layout);
    const places = layout.points.length;
    const byNode = new Map(nodes.map(look => [look.node, look]));
    for (const [node, drawn] of this.#nodeElements.entries()) {
      const look = byNode.get(node);
      drawn.element.style.display = look === undefined ? 'none' : '';
      if (look !== undefined) drawn.show(look);
    }
    const faults = new Map(links.map(({ from, to, fault }) => [from * places + to, fault]));
    const isUp = (node: number): boolean => !['down', 'faulty', undefined].includes(byNode.get(node)?.role);
    for (const { one, other, link } of this.#linkElements) {
      const isDrawn = byNode.has(one) && byNode.has(other) && isLinkDrawn?.(one, other) !== false;
      link.element.style.display = isDrawn ? '' : 'none';
      link.show({
        there: faults.get(one * places + other),
        back: faults.get(other * places + one),
        plain: nodes.length > MAX_WITH_LINES ? 'away' : isUp(one) && isUp(other) ? 'open' : 'idle',
        isSelected: selectedLink?.[0] === one && selectedLink[1] === other,
      });
    }
  }

  #build(layout: Layout): void {
    this.#built = layout;
    const { frame, radius, points: places } = layout;
    const count = places.length;
    const events = this.#events;
    this.element.setAttribute('viewBox', `${frame.x} ${frame.y} ${frame.width} ${frame.height}`);
    this.#nodeElements = places.map((place, node) => {
      const drawn = new NodeElement(node, place, radius, labelPlaceOf(node, count));
      if (events !== null) makeClickable(drawn.element, () => events.onNode(node));
      return drawn;
    });
    this.#linkElements = places.flatMap((from, one) =>
      places.slice(one + 1).map((to, at) => {
        const other = one + 1 + at;
        const link = new LinkElement(from, to, radius + GAP, `Link between n${one} and n${other}`);
        if (events !== null) makeClickable(link.element, () => events.onLink(one, other));
        return { one, other, link };
      }),
    );
    this.#nodes.replaceChildren(...this.#nodeElements.map(({ element }) => element));
    this.#links.replaceChildren(...this.#linkElements.map(({ link }) => link.element));
  }
}

function makeClickable(element: SVGElement, onClick: () => void): void {
  element.setAttribute('tabindex', '0');
  element.setAttribute('role', 'button');
  element.addEventListener('click', onClick);
  element.addEventListener('keydown', event => {
    if (event.key !== 'Enter' && event.key !== ' ') return;
    event.preventDefault();
    onClick();
  });
}
