/**
 * Draws messages in transit between two nodes: as dots, or as small cards with a label if time passes slowly enough to read them.
 *
 * @module
 */
import { svg } from '../../../../src/explain/page/viewer/elements.ts';
import { between, placeOf, radiusOf, type Way, wayOf } from '../../../../src/explain/page/viewer/geometry.ts';
import { toneOf } from '../../../../src/explain/page/viewer/node-element.ts';
import type { LiveView } from '../../session/lab-view.ts';
import type { LoggedFlight } from '../../session/logs/flight-log.ts';
import { type Look, type MessageText, textOfMessage } from './message-text.ts';

/** Maximum number of dots. A viewer could not distinguish more. */
const MAX_MESSAGES = 160;
const MAX_LABELS = 5;
/** In a larger cluster, the cards of one broadcast would overlap. */
const MAX_WITH_ALL_CARDS = 3;
const CHARACTER_WIDTH = 12;
const CARD_HEIGHT = 32;
/** Distance of a message from the middle of its link. Cards in opposite directions pass each other. */
const ASIDE = { dot: 6, card: CARD_HEIGHT / 2 + 1 };
/** A card moves at least this far, so that its direction is visible also between close nodes. */
const SHORTEST_WAY = 24;

/** Dots slide under the nodes. Cards lie above them, so that their text is always whole. */
export type MessageLayers = Readonly<Record<'dots' | 'cards', SVGElement>>;

/** Which messages have a label. `own`: those with a command of the user. `requests`: also other entries and the votes. */
export type Labels = 'own' | 'requests' | 'all';

interface Dot {
  readonly element: SVGGElement;
  readonly shape: SVGElement;
  readonly label: SVGElement;
  flight: LoggedFlight | null;
  shown: string;
}

export class MessageLayer {
  readonly #layers: MessageLayers;
  readonly #onClick: (id: number) => void;
  readonly #dots: Dot[] = [];
  #flights: LoggedFlight[] = [];

  constructor(layers: MessageLayers, onClick: (id: number) => void) {
    this.#layers = layers;
    this.#onClick = onClick;
  }

  clear(): void {
    this.#flights = [];
  }

  /** Removes messages that the user has dropped. */
  drop(ids: readonly number[]): void {
    if (ids.length > 0) this.#flights = this.#flights.filter(({ id }) => !ids.includes(id));
  }

  add(flights: readonly LoggedFlight[]): void {
    this.#flights.push(...flights);
  }

  show(view: LiveView, labels: Labels): void {
    const { atMs: nowMs, places: count } = view;
    this.#flights = this.#flights.filter(({ arrivesMs }) => arrivesMs > nowMs);
    const shown = this.#flights
      .filter(({ sentMs, from, to }) => sentMs <= nowMs && from !== to)
      .slice(-MAX_MESSAGES)
      // Of a broadcast, the message with the longest way gets the label, because there is most room for it.
      .sort((one, other) => hopsOf(other, count) - hopsOf(one, count))
      .map(flight => ({ flight, text: textOfMessage(flight, view) }));
    const isCrowded =
      labels !== 'all' && shown.filter(({ text }) => text.look !== 'beat').length > MAX_LABELS;
    const labelled = new Set<string>();
    for (const [at, { flight, text }] of shown.entries()) {
      const dot = this.#dots[at] ?? this.#newDot();
      const { from, to, sentMs, arrivesMs, isLost } = flight;
      const isWanted =
        text.isOwn ||
        labels === 'all' ||
        (labels === 'requests' && !isCrowded && text.look !== 'beat' && text.look !== 'other');
      const broadcast = `${from} ${text.label} ${count <= MAX_WITH_ALL_CARDS ? to : ''}`;
      const hasLabel = isWanted && !isLost && text.label !== '' && !labelled.has(broadcast);
      if (hasLabel) labelled.add(broadcast);
      dress(dot, flight, hasLabel ? text : { ...text, label: '' });
      const layer = hasLabel ? this.#layers.cards : this.#layers.dots;
      if (dot.element.parentNode !== layer) layer.append(dot.element);
      const share = (nowMs - sentMs) / (arrivesMs - sentMs);
      const ends: Way = [placeOf(from, count), placeOf(to, count)];
      const way = hasLabel
        ? wayOfCard(ends, radiusOf(count), widthOf(text.label))
        : wayOf(...ends, radiusOf(count), ASIDE.dot);
      const { x, y } = between(way, isLost ? share * 0.5 : share);
      dot.element.setAttribute('transform', `translate(${x.toFixed(1)} ${y.toFixed(1)})`);
      dot.element.style.opacity = isLost ? String(1 - share * 0.6) : '';
    }
    for (const dot of this.#dots.slice(shown.length)) {
      dot.element.style.display = 'none';
      dot.flight = null;
    }
  }

  #newDot(): Dot {
    const shape = svg('path');
    const label = svg('text', { y: 7, 'font-size': 21 });
    const element = svg('g', {}, svg('circle', { class: 'hit', r: 15 }), shape, label);
    const dot: Dot = { element, shape, label, flight: null, shown: '' };
    element.addEventListener('pointerdown', event => {
      event.stopPropagation();
      if (dot.flight !== null) this.#onClick(dot.flight.id);
    });
    this.#dots.push(dot);
    return dot;
  }
}

const hopsOf = ({ from, to }: LoggedFlight, count: number): number =>
  Math.min(Math.abs(from - to), count - Math.abs(from - to));

const widthOf = (label: string): number => label.length * CHARACTER_WIDTH + 18;

/** Returns the way of a card's middle. The card begins and ends beside the nodes, as far as there is room between them. */
function wayOfCard([from, to]: Way, radius: number, width: number): Way {
  const length = Math.hypot(to.x - from.x, to.y - from.y);
  const reach = (Math.abs(to.x - from.x) * width + Math.abs(to.y - from.y) * CARD_HEIGHT) / length / 2;
  return wayOf(from, to, Math.min(radius + reach, (length - SHORTEST_WAY) / 2), ASIDE.card);
}

function dress(dot: Dot, flight: LoggedFlight, { look, label, term, isOwn }: MessageText): void {
  dot.flight = flight;
  dot.element.style.display = '';
  const name = `flight ${look} ${toneOf(term)}${flight.isLost ? ' lost' : ''}${isOwn ? ' own' : ''}${label === '' ? '' : ' labelled'}`;
  if (dot.shown === name + label) return;
  dot.shown = name + label;
  dot.element.setAttribute('class', name);
  const plain = flight.isLost && look !== 'beat' ? SHAPES.lost : SHAPES[look];
  dot.shape.setAttribute('d', label === '' ? plain : card(widthOf(label), look === 'entries' ? 5 : 16));
  dot.label.textContent = label;
}

const disc = (r: number): string => `M${-r} 0a${r} ${r} 0 1 0 ${2 * r} 0a${r} ${r} 0 1 0 ${-2 * r} 0`;

function card(width: number, r: number): string {
  const [across, down] = [Math.max(0, width - 2 * r), CARD_HEIGHT - 2 * r];
  const corner = (x: number, y: number): string => `a${r} ${r} 0 0 1 ${x} ${y}`;
  return `M${-across / 2} ${-CARD_HEIGHT / 2}h${across}${corner(r, r)}v${down}${corner(-r, r)}h${-across}${corner(-r, -r)}v${-down}${corner(r, -r)}z`;
}

const SHAPES: Readonly<Record<Look | 'lost', string>> = {
  entries: 'M-11 -11h22v22h-22z',
  vote: disc(10),
  yes: disc(10),
  no: disc(10),
  other: disc(7),
  beat: disc(6.5),
  lost: 'M-5 -5l10 10m0-10l-10 10',
};
