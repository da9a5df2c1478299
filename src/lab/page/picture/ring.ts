/**
 * Draws a running cluster with its clients, and the value that each node has.
 *
 * @module
 */
import { type ClusterEvents, ClusterPicture } from '../../../explain/page/viewer/cluster.js';
import type { LiveNode, LiveView } from '../../session/lab-view.js';
import { CLIENT_ROOM, Clients } from './clients.js';

/** A narrow screen has no room for the commands of clients beside the ring. */
const NARROW = matchMedia('(max-width: 700px)');
const NARROW_ROOM = 40;

/** Returns the lines below a node: its votes, its value, its faults. */
function belowOf({ role, votes, value, trouble }: LiveNode, { quorum, key }: LiveView): readonly string[] {
  const asks = role === 'candidate' || role === 'pre-candidate';
  const data = key === null || value === null ? '' : `${key.slice(0, 12)} = ${value}`;
  return [asks ? `${votes.length} of ${quorum} votes` : data, trouble].filter(line => line !== '');
}

export class LiveRing {
  readonly element: SVGSVGElement;
  /** Layer of the messages. */
  readonly messageLayer: SVGElement;
  readonly #picture: ClusterPicture;
  readonly #clients = new Clients();
  selected: number | readonly [number, number] | null = null;

  /** @param events null for a picture that cannot be clicked */
  constructor(events: ClusterEvents | null) {
    this.#picture = new ClusterPicture(events);
    this.element = this.#picture.element;
    this.messageLayer = this.#picture.messageLayer;
    this.messageLayer.before(this.#clients.element);
  }

  show(view: LiveView): void {
    const { selected } = this;
    this.#picture.show({
      places: view.places,
      sideRoom: NARROW.matches ? NARROW_ROOM : CLIENT_ROOM,
      nodes: view.nodes.map(node => ({
        ...node,
        below: belowOf(node, view),
        isSelected: selected === node.node,
      })),
      links: view.links,
      selectedLink: typeof selected === 'number' ? null : selected,
    });
    this.#clients.show(view, !NARROW.matches);
  }
}
