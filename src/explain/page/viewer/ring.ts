/**
 * Draws one moment of a recording: the cluster, and its messages as arrows.
 *
 * @module
 */

import type { Arrow } from '../recording/arrows.js';
import { partsOf } from '../recording/split.js';
import { type LinkView, type View, votersOf } from '../recording/view.js';
import { ClusterPicture } from './cluster.js';
import { svg } from './elements.js';
import { between, placeOf, radiusOf, type Way, wayOf } from './geometry.js';
import { crossElement, lineElement } from './link-element.js';
import { toneOf } from './node-element.js';

/** Room for the timers and votes of the outermost nodes. */
const SIDE_ROOM = 40;
/** Distance between a node and the end of an arrow. */
const GAP = 10;
/** With more labels, they would overlap. */
const MAX_LABELS = 6;
const FLIGHT_MS = 550;
/** A recording has the remaining election timeout in sixths. */
const TIMER_STEPS = 6;

export class Ring {
  readonly #picture = new ClusterPicture(null);
  readonly element = this.#picture.element;

  /** @param isMoving whether messages are animated; otherwise they are drawn at their current position */
  show(view: View, arrows: readonly Arrow[], isMoving: boolean): void {
    const { nodes, places, links, quorum } = view;
    // In a partitioned network, only the remaining links are drawn, because this is clearer than marking the cut ones.
    const parts = partsOf(view);
    this.element.setAttribute('role', 'img');
    this.element.setAttribute('aria-label', labelOf(view));
    this.element.classList.toggle('partitioned', parts !== null);
    this.#picture.show({
      places,
      sideRoom: SIDE_ROOM,
      nodes: nodes.map(node => ({
        ...node,
        timeoutLeft: node.timer === null ? null : node.timer / TIMER_STEPS,
        below: node.role === 'candidate' ? [`${votersOf(node, view).length} of ${quorum} votes`] : [],
      })),
      links: links.filter(link => isDrawn(link, view)),
      isLinkDrawn: (one, other) => parts?.some(part => part.includes(one) && part.includes(other)) ?? true,
    });
    const drawn = arrows.filter(({ from, to }) => from !== to && from < places && to < places);
    this.#picture.messageLayer.replaceChildren(
      ...drawn.flatMap(arrow => arrowElements(arrow, wayOfArrow(arrow, places, 6), isMoving)),
      ...(arrows.length > MAX_LABELS ? [] : drawn.map(arrow => labelElement(arrow, places))),
    );
  }
}

function labelOf({ nodes, leader }: View): string {
  const said = nodes.map(({ node, role, term }) => `n${node} ${role}, term ${term}`).join('; ');
  return `${leader === null ? 'No leader' : `n${leader.node} leads`}. ${said}`;
}

/** A fault that affects most links, such as one kind of message being dropped everywhere, is described in words instead of drawn. */
function isDrawn({ fault }: LinkView, { links, nodes }: View): boolean {
  if (fault.kind === 'cut') return true;
  const alike = links.filter(other => other.fault.text === fault.text).length;
  return alike * 2 <= nodes.length * (nodes.length - 1);
}

const wayOfArrow = ({ from, to }: Arrow, places: number, aside: number): Way =>
  wayOf(placeOf(from, places), placeOf(to, places), radiusOf(places) + GAP, aside);

function labelElement(arrow: Arrow, places: number): SVGElement {
  const { x, y } = between(wayOfArrow(arrow, places, 22), arrow.isLost ? 0.2 : 0.5);
  return svg('text', { class: 'label', x, y: y + 6, 'font-size': 19 }, arrow.label);
}

function arrowElements(arrow: Arrow, way: Way, isMoving: boolean): readonly SVGElement[] {
  const name = `${arrow.kind} ${toneOf(arrow.term)}${arrow.isLost ? ' lost' : ''}`;
  const end = between(way, arrow.end);
  const path = lineElement([way[0], end], `arrow ${name}`);
  const dot = arrow.isLost
    ? crossElement(end)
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
