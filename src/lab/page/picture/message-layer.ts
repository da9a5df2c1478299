/**
 * Draws messages in transit as dots between two nodes.
 *
 * @module
 */
import { svg } from '../../../explain/page/viewer/elements.js';
import { between, placeOf, radiusOf, wayOf } from '../../../explain/page/viewer/geometry.js';
import { toneOf } from '../../../explain/page/viewer/node-element.js';
import type { LiveView } from '../../session/lab-view.js';
import type { LoggedFlight } from '../../session/logs/flight-log.js';
import { commandsAt, isOwn, shortText } from './commands.js';

/** Maximum number of dots. A viewer could not distinguish more. */
const MAX_MESSAGES = 160;
const MAX_LABELS = 5;

type Look = 'entries' | 'vote' | 'yes' | 'no' | 'other' | 'beat';

function lookOf({ kind, fields }: LoggedFlight): Look {
  if (kind === 'Heartbeat' || kind === 'HeartbeatReply' || kind.startsWith('Clock') || kind === 'StateHash')
    return 'beat';
  if (kind === 'RequestVote' || kind === 'PreVote') return 'vote';
  if (kind === 'RequestVoteReply' || kind === 'PreVoteReply') return fields.reject === true ? 'no' : 'yes';
  if (kind === 'AppendEntries' && Number(fields.entries) > 0) return 'entries';
  return kind === 'Propose' ? 'entries' : 'other';
}

/** Returns the commands that a message carries, as far as the view knows them. */
function commandsOf(
  { kind, from, fields }: LoggedFlight,
  { nodes, calls }: LiveView,
): readonly (readonly string[])[] {
  if (kind === 'Propose')
    return calls.filter(({ node, end }) => node === from && end === null).map(({ shownWords }) => shownWords);
  const sender = nodes.find(({ node }) => node === from);
  if (kind !== 'AppendEntries' || sender === undefined) return [];
  return Array.from({ length: Number(fields.entries) }, (_, at) =>
    commandsAt(sender, Number(fields.prevLogIndex) + 1 + at),
  ).flat();
}

function labelOf({ kind, fields }: LoggedFlight, look: Look): string {
  switch (look) {
    case 'vote':
      return kind === 'PreVote' ? 'would you vote?' : 'vote for me';
    case 'yes':
    case 'no':
      return look;
    case 'entries': {
      if (kind === 'Propose') return 'a write';
      const first = Number(fields.prevLogIndex) + 1;
      const last = first + Number(fields.entries) - 1;
      return first === last ? `entry ${first}` : `entries ${first}–${last}`;
    }
    default:
      return '';
  }
}

interface Dot {
  readonly element: SVGGElement;
  readonly shape: SVGElement;
  readonly label: SVGElement;
  flight: LoggedFlight | null;
}

export class MessageLayer {
  readonly #layer: SVGElement;
  readonly #onClick: (id: number) => void;
  readonly #dots: Dot[] = [];
  #flights: LoggedFlight[] = [];

  constructor(layer: SVGElement, onClick: (id: number) => void) {
    this.#layer = layer;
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

  /** @param isSlow whether time passes slowly enough to read the labels of messages */
  show(view: LiveView, isSlow: boolean): void {
    const { atMs: nowMs, places: count } = view;
    this.#flights = this.#flights.filter(({ arrivesMs }) => arrivesMs >= nowMs);
    const radius = radiusOf(count);
    const shown = this.#flights
      .filter(({ sentMs, from, to }) => sentMs <= nowMs && from !== to)
      .slice(-MAX_MESSAGES);
    const isReadable = isSlow && shown.filter(flight => lookOf(flight) !== 'beat').length <= MAX_LABELS;
    // The messages of one broadcast leave together, so their labels would overlap.
    const labelled = new Set<string>();
    for (const [at, flight] of shown.entries()) {
      const dot = this.#dots[at] ?? this.#newDot();
      const { from, to, sentMs, arrivesMs, isLost } = flight;
      if (dot.flight !== flight) this.#dress(dot, flight, view);
      const share = arrivesMs === sentMs ? 1 : (nowMs - sentMs) / (arrivesMs - sentMs);
      const way = wayOf(placeOf(from, count), placeOf(to, count), radius, 6);
      const { x, y } = between(way, isLost ? share * 0.5 : share);
      dot.element.setAttribute('transform', `translate(${x.toFixed(1)} ${y.toFixed(1)})`);
      dot.element.style.opacity = isLost ? String(1 - share * 0.6) : '';
      const label = `${from} ${dot.label.textContent}`;
      const isLabelled =
        !isLost && !labelled.has(label) && (isReadable || dot.element.classList.contains('own'));
      if (isLabelled) labelled.add(label);
      dot.label.style.display = isLabelled ? '' : 'none';
    }
    for (const dot of this.#dots.slice(shown.length)) {
      dot.element.style.display = 'none';
      dot.flight = null;
    }
  }

  #newDot(): Dot {
    const shape = svg('path');
    const label = svg('text', { y: -18, 'font-size': 23 });
    const element = svg('g', {}, svg('circle', { class: 'hit', r: 15 }), shape, label);
    const dot: Dot = { element, shape, label, flight: null };
    element.addEventListener('pointerdown', event => {
      event.stopPropagation();
      if (dot.flight !== null) this.#onClick(dot.flight.id);
    });
    this.#layer.append(element);
    this.#dots.push(dot);
    return dot;
  }

  #dress(dot: Dot, flight: LoggedFlight, view: LiveView): void {
    dot.flight = flight;
    const term = view.nodes.find(({ node }) => node === flight.from)?.term ?? 0;
    const commands = commandsOf(flight, view);
    const own = commands.findLast(command => isOwn(command, view));
    const command = own ?? commands.at(-1);
    const look = lookOf(flight);
    const sent = Number(flight.fields.term ?? 0) || term;
    dot.element.setAttribute(
      'class',
      `flight ${look} ${toneOf(sent)}${flight.isLost ? ' lost' : ''}${own === undefined ? '' : ' own'}`,
    );
    dot.element.style.display = '';
    dot.shape.setAttribute('d', flight.isLost && look !== 'beat' ? SHAPES.lost : SHAPES[look]);
    dot.label.textContent = command === undefined ? labelOf(flight, look) : shortText(command).slice(0, 20);
  }
}

const disc = (r: number): string => `M${-r} 0a${r} ${r} 0 1 0 ${2 * r} 0a${r} ${r} 0 1 0 ${-2 * r} 0`;

const SHAPES: Readonly<Record<Look | 'lost', string>> = {
  entries: 'M-11 -11h22v22h-22z',
  vote: disc(10),
  yes: disc(10),
  no: disc(10),
  other: disc(7),
  beat: disc(5.5),
  lost: 'M-5 -5l10 10m0-10l-10 10',
};
