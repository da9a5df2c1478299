/**
 * Draws a running cluster with its clients, and the value that each node has.
 *
 * @module
 */

import { shorten } from '../../../../src/base/text/shorten.ts';
import { partsOf } from '../../../../src/explain/page/recording/split.ts';
import { votesText } from '../../../../src/explain/page/recording/view.ts';
import { type ClusterEvents, ClusterPicture } from '../../../../src/explain/page/viewer/cluster.ts';
import { islandShades } from '../../../../src/explain/page/viewer/islands.ts';
import { type Layout, ringLayout } from '../../../../src/explain/page/viewer/layout.ts';
import type { LiveNode, LiveView } from '../../session/lab-view.ts';
import { CLIENT_ROOM, Clients, ordered } from './clients.ts';
import type { MessageLayers } from './message-layer.ts';

/** A narrow screen has no room for the commands of clients beside the ring. */
const NARROW = matchMedia('(max-width: 700px)');
const NARROW_ROOM = 40;

const hasRoomFor = (places: number): boolean => !NARROW.matches || places === 1;

const layouts = new Map<string, Layout>();

function layoutOf(places: number): Layout {
  const sideRoom = hasRoomFor(places) ? CLIENT_ROOM : NARROW_ROOM;
  const name = `${places} ${sideRoom}`;
  const layout = layouts.get(name) ?? ringLayout(places, sideRoom);
  layouts.set(name, layout);
  return layout;
}

/** Number of characters of a key and its value that fit between two of five nodes. */
const DATA_ROOM = 9;
const SHORTEST_KEY = 5;

const cut = (text: string, length: number): string => shorten(text, length, length - 1);

function dataText(key: string, value: string): string {
  const name = cut(key, Math.max(SHORTEST_KEY, DATA_ROOM - value.length));
  return ordered(`${name} = ${cut(value, DATA_ROOM - name.length)}`);
}

/** Returns the lines beside a node: its votes, its value, its faults. A long key and its value take both lines if they are free. */
function belowOf(
  { role, voteCount, voters, value, trouble }: LiveNode,
  { key }: LiveView,
): readonly string[] {
  const votes = votesText(role, voteCount, voters.length);
  if (votes !== '' || key === null || value === null) return [votes, trouble].filter(line => line !== '');
  if (trouble !== '') return [dataText(key, value), trouble];
  if (key.length + value.length <= DATA_ROOM) return [dataText(key, value)];
  return [`${cut(key, DATA_ROOM + 1)} =`, value].map(ordered);
}

function descriptionOf(view: LiveView): string {
  const nodes = view.nodes.map(node =>
    [`n${node.node} ${node.role}`, `term ${node.term}`, ...belowOf(node, view)].join(', '),
  );
  return [...nodes, ...view.links.map(({ from, to, fault }) => `n${from} to n${to} ${fault.text}`)].join(
    '; ',
  );
}

export class LiveRing {
  readonly element: SVGSVGElement;
  readonly layers: MessageLayers;
  readonly #picture: ClusterPicture;
  readonly #clients = new Clients();
  #islands = '';
  selected: number | readonly [number, number] | null = null;

  readonly #isClickable: boolean;

  /** @param events null for a picture that cannot be clicked */
  constructor(events: ClusterEvents | null) {
    this.#picture = new ClusterPicture(events);
    this.element = this.#picture.element;
    this.layers = { dots: this.#picture.lowerLayer, cards: this.#picture.messageLayer };
    this.#picture.messageLayer.append(this.#clients.element);
    this.#isClickable = events !== null;
    if (!this.#isClickable) this.element.setAttribute('role', 'img');
  }

  /** Draws nodes without a state, until the first view arrives. */
  showIdle(count: number, places: number): void {
    this.#showIslands(layoutOf(places), []);
    const idle = { role: 'follower', term: 0, timeoutLeft: null, below: [] } as const;
    this.#picture.show({
      layout: layoutOf(places),
      nodes: Array.from({ length: count }, (_, node) => ({ ...idle, node })),
      links: [],
    });
  }

  show(view: LiveView): void {
    const { selected } = this;
    const hasRoom = hasRoomFor(view.places);
    const layout = layoutOf(view.places);
    this.#showIslands(layout, partsOf(view) ?? []);
    const nodes = view.nodes.map(node => ({
      ...node,
      below: belowOf(node, view),
      isSelected: selected === node.node,
    }));
    this.#picture.show({
      layout,
      nodes,
      links: view.links,
      selectedLink: typeof selected === 'number' ? null : selected,
    });
    this.#clients.show(
      view,
      hasRoom,
      layout,
      nodes.map(({ node, below }) => [node, below]),
    );
    if (!this.#isClickable) this.element.setAttribute('aria-label', descriptionOf(view));
  }

  #showIslands(layout: Layout, parts: readonly (readonly number[])[]): void {
    const islands = JSON.stringify([layout.points.length, parts]);
    if (islands === this.#islands) return;
    this.#islands = islands;
    this.#picture.islandLayer.replaceChildren(...islandShades(layout, parts));
  }
}
