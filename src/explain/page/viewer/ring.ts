/**
 * Draws one moment of a recording: the cluster, and its messages as arrows.
 *
 * @module
 */

import type { Arrow } from '../recording/arrows.ts';
import { namesOf, partsOf } from '../recording/split.ts';
import { type LinkView, type View, votesText } from '../recording/view.ts';
import { ClusterPicture } from './cluster.ts';
import { svg } from './elements.ts';
import { type Box, between, type Way, wayOf } from './geometry.ts';
import { islandBoxes } from './islands.ts';
import { Labels } from './labels.ts';
import { islandLayout, type Layout, ringLayout } from './layout.ts';
import { crossElement, lineElement } from './link-element.ts';
import { toneOf } from './node-element.ts';

/** Room for the timers and votes of the outermost nodes. */
const MARGIN = 40;
/** The shape of a picture whose height follows from its width. */
const USUAL_ASPECT = 1.5;
/** Distance between a node and the end of an arrow. */
const GAP = 10;
/** With more labels, a reader could not match them to their messages. */
const MAX_LABELS = 6;
const FLIGHT_MS = 550;
/** A recording has the remaining election timeout in sixths. */
const TIMER_STEPS = 6;

export class Ring {
  readonly #picture = new ClusterPicture(null);
  readonly element = this.#picture.element;
  #layout: { readonly name: string; readonly layout: Layout } | null = null;

  /**
   * @param isMoving whether messages are animated; otherwise they are drawn at their current position
   * @param aspect width of the room for the picture, divided by its height
   */
  show(view: View, arrows: readonly Arrow[], isMoving: boolean, aspect = USUAL_ASPECT): void {
    const { nodes, links } = view;
    const layout = this.#layoutOf(view, aspect);
    this.element.setAttribute('role', 'img');
    this.element.setAttribute('aria-label', labelOf(view, layout));
    this.element.classList.toggle('partitioned', layout.islands.length > 0);
    this.#picture.show({
      layout,
      nodes: nodes.map(node => ({
        ...node,
        timeoutLeft: node.timer === null ? null : node.timer / TIMER_STEPS,
        below: [],
      })),
      links: links.filter(link => isDrawn(link, view)),
      isLinkDrawn: (one, other) => islandOf(one, layout) === islandOf(other, layout),
    });
    const drawn = arrows.flatMap(arrow => placed(arrow, layout) ?? []);
    this.#picture.islandLayer.replaceChildren(...islandBoxes(layout, view));
    this.#picture.lowerLayer.replaceChildren(
      ...drawn.flatMap(arrow => arrowElements(arrow, arrow.way, isMoving)),
    );
    this.#picture.messageLayer.replaceChildren(...labelElements(view, drawn, layout));
  }

  #layoutOf(view: View, aspect: number): Layout {
    const { places } = view;
    const parts = partsOf(view);
    const name = JSON.stringify([places, parts, aspect]);
    if (name !== this.#layout?.name) {
      const layout =
        parts === null ? ringLayout(places, MARGIN, MARGIN) : islandLayout(parts, places, aspect);
      this.#layout = { name, layout };
    }
    return this.#layout.layout;
  }
}

const islandOf = (node: number, { islands }: Layout): Box | undefined =>
  islands.find(({ nodes }) => nodes.includes(node));

function labelOf({ nodes, leader }: View, { islands }: Layout): string {
  const said = nodes.map(({ node, role, term }) => `n${node} ${role}, term ${term}`).join('; ');
  const split = islands.map(island => `Island of ${namesOf(island.nodes)}. `).join('');
  return `${leader === null ? 'No leader' : `n${leader.node} leads`}. ${split}${said}`;
}

/** A fault that affects most links, such as one kind of message being dropped everywhere, is described in words instead of drawn. */
function isDrawn({ fault }: LinkView, { links, nodes }: View): boolean {
  if (fault.kind === 'cut') return true;
  const alike = links.filter(other => other.fault.text === fault.text).length;
  return alike * 2 <= nodes.length * (nodes.length - 1);
}

interface PlacedArrow extends Arrow {
  readonly way: Way;
}

/** A message to another island is lost at the edge of its own. One that has passed before the partition is not drawn. */
function placed(arrow: Arrow, layout: Layout): PlacedArrow | null {
  const [from, to] = [layout.points[arrow.from], layout.points[arrow.to]];
  if (from === undefined || to === undefined || from === to) return null;
  const way = wayOf(from, to, layout.radius + GAP, 6);
  const island = islandOf(arrow.from, layout);
  if (island === islandOf(arrow.to, layout)) return { ...arrow, way };
  return arrow.isLost && island !== undefined
    ? { ...arrow, way, start: 0, end: shareWithin(island, way) }
    : null;
}

/** Returns the share of the way at which it leaves the box. */
function shareWithin({ x, y, width, height }: Box, [from, to]: Way): number {
  return Math.min(
    Math.abs(((to.x > from.x ? x + width : x) - from.x) / (to.x - from.x)),
    Math.abs(((to.y > from.y ? y + height : y) - from.y) / (to.y - from.y)),
  );
}

function labelElements(view: View, arrows: readonly PlacedArrow[], layout: Layout): readonly SVGElement[] {
  const labels = new Labels(
    layout,
    view.nodes.map(({ node }) => node),
  );
  for (const { node, role, voteCount = 0, voterCount = 0 } of view.nodes) {
    const text = role === 'learner' ? role : votesText(role, voteCount, voterCount);
    if (text !== '') labels.addToNode(node, text);
  }
  // Equal messages on one link share their label.
  const named = new Map(
    arrows.map(arrow => [`${arrow.from} ${arrow.to} ${arrow.label} ${arrow.isLost}`, arrow]),
  );
  for (const { from, way, isLost, end, label } of named.size > MAX_LABELS ? [] : named.values())
    labels.addToMessage(from, isLost ? [way[0], between(way, end)] : way, label);
  return labels.elements;
}

function arrowElements(arrow: Arrow, way: Way, isMoving: boolean): readonly SVGElement[] {
  const name = `${arrow.kind} ${toneOf(arrow.term)}${arrow.isLost ? ' lost' : ''}`;
  const end = between(way, arrow.end);
  const path = lineElement([way[0], end], `arrow ${name}`);
  const dot = arrow.isLost
    ? crossElement(end)
    : arrow.kind === 'pre-vote'
      ? svg('rect', { class: `dot ${name}`, x: end.x - 6, y: end.y - 6, width: 12, height: 12 })
      : svg('circle', { class: `dot ${name}`, r: 8, cx: end.x, cy: end.y });
  dot.append(svg('title', {}, arrow.isLost ? `${arrow.text}: lost` : arrow.text));
  if (isMoving) {
    const begin = between(way, arrow.start);
    const back = `translate(${begin.x - end.x}px, ${begin.y - end.y}px)`;
    // The reply starts when the request has arrived.
    const delay = arrow.kind === 'yes' && arrow.start === 0 && arrow.end === 1 ? FLIGHT_MS : 0;
    const timing = { duration: FLIGHT_MS, delay, easing: 'ease-in-out', fill: 'backwards' } as const;
    dot.animate([{ transform: back }, { transform: 'none' }], timing);
    path.animate([{ opacity: 0 }, { opacity: 1 }], timing);
    if (delay > 0) dot.animate([{ opacity: 0 }, { opacity: 1 }], { duration: 1, delay, fill: 'backwards' });
  }
  return [path, dot];
}
