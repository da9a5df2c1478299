/**
 * Draws the ring of the overview: each node with its role and its value of one key, and what travels between the nodes.
 *
 * @module
 */
import { compact } from '../../src/base/display/format.js';
import { asciiText, fit, storedText } from '../../src/base/display/text.js';
import type { ClusterStatus, NodeStatus } from '../../src/cluster/status/status.js';
import { nodeFaults } from '../../src/explain/view/faults.js';
import type { Size } from '../layout/frame-size.js';
import { flightsOf, hasSingleFlights } from '../state/flights.js';
import { type ReplicatedKey, standingOf } from '../state/replicas.js';
import type { State } from '../state/state.js';
import { stageOf } from '../state/write-replay.js';
import { Braille, type Dot } from './braille.js';
import { nodeLook, timerLeft } from './node-look.js';
import { drawFlight, flightTextRows, placesOf } from './ring.js';
import { type Row, rowWidth, type Span, span, type View } from './rows.js';
import { bar } from './sparkline.js';
import { drawTraffic, drawWrite, type Ring } from './traffic.js';

/** Room for the text of a node. The ring uses the first size at which no two nodes overlap. */
const LABELS: readonly Size[] = [
  { width: 16, height: 3 },
  { width: 11, height: 2 },
  { width: 7, height: 2 },
  { width: 5, height: 1 },
  { width: 4, height: 1 },
];
const MAX_OVAL = 2.6;
/** A smaller lag is the normal distance between two reports. */
const MIN_SHOWN_LAG = 3;

/** Returns the key whose value the ring shows: the one that the user wrote last, or else the first one. */
export const ringKey = ({ replicas, followedKey }: State): ReplicatedKey | null =>
  (followedKey === null ? replicas?.keys[0] : replicas?.keys.find(({ key }) => key === followedKey)) ?? null;

const cellOf = ({ x, y }: Dot) => ({ column: Math.floor(x / 2), row: Math.floor(y / 4) });

function isApart(places: readonly Dot[], { width, height }: Size): boolean {
  const cells = places.map(cellOf);
  return cells.every((one, at) =>
    cells
      .slice(at + 1)
      .every(
        other => Math.abs(one.column - other.column) >= width || Math.abs(one.row - other.row) >= height,
      ),
  );
}

/** While a write is replayed, each node shows its old value until the replay applies the write. */
function valueSpan({ state }: View, node: number, width: number): Span | null {
  const shown = ringKey(state);
  const isPlayed = stageOf(state) !== null;
  if (shown === null || state.replicas === null) return isPlayed ? span('') : null;
  const value = isPlayed ? state.write?.before[node] : shown.values[node];
  const standing = state.phase.kind === 'silent' ? 'unknown' : standingOf(state.replicas, shown, node);
  const text = value === undefined ? '?' : value === null ? '(none)' : asciiText(storedText(value)) || '""';
  const style = isPlayed || standing === 'unknown' ? 'dim' : standing === 'same' ? 'accent' : 'warning';
  const mark = !isPlayed && standing === 'differs' ? 'old ' : '';
  return span(fit((width > 7 ? mark : mark && '!') + text, width - 1).trimEnd(), style);
}

/** Says why a node is special, or else shows its election timer. */
function conditionSpan({ state, theme }: View, node: NodeStatus, status: ClusterStatus): Span {
  if (state.phase.kind === 'silent') return span('');
  const [fault] = nodeFaults(node);
  if (fault !== undefined) return span(fault, 'bad');
  const lag = status.commit - (node.raft?.applied ?? status.commit);
  if (lag >= MIN_SHOWN_LAG + status.writesPerSecond / 2 || (lag > 0 && node.state !== 'up'))
    return span(`${compact(lag)} behind`, 'warning');
  const left = timerLeft(node);
  return left === null ? span('') : span(bar(left, 6, theme.glyphs), left < 0.34 ? 'warning' : 'border');
}

function labelRows(
  view: View,
  node: NodeStatus,
  status: ClusterStatus,
  { width, height }: Size,
): readonly Row[] {
  const { state, theme } = view;
  const look = nodeLook(node, state.phase.kind === 'silent');
  const selection = span(state.node === node.node ? theme.glyphs.selected : '', 'focus');
  const name = `${theme.glyphs[look.glyph]}${height > 2 ? ' ' : ''}n${node.node}`;
  const value = valueSpan(view, node.node, width);
  const hasRole =
    height > 2 || (value !== null && look.word !== 'follower' && name.length + look.word.length + 1 < width);
  const title = [selection, span(hasRole ? `${name} ${look.word}` : name, look.style)];
  const condition = conditionSpan(view, node, status);
  const role =
    look.word !== 'follower'
      ? span(look.word, look.style)
      : condition.style === 'border' || condition.text === ''
        ? span(look.word, 'dim')
        : condition;
  const rest = height > 2 ? [...(value === null ? [] : [value]), condition] : [value ?? role];
  return [title, ...rest.map(one => [{ ...one, text: one.text.slice(0, width) }])].slice(0, height);
}

function drawLabel(canvas: Braille, place: Dot, rows: readonly Row[]): void {
  for (const [at, row] of rows.entries()) {
    const width = rowWidth(row);
    if (width === 0) continue;
    let column = Math.max(
      0,
      Math.min(canvas.width / 2 - width, cellOf(place).column - Math.floor(width / 2)),
    );
    canvas.clear({ x: 2 * (column - 1), y: place.y + 4 * at }, width + 2);
    for (const { text, style } of row) {
      canvas.write({ x: 2 * column, y: place.y + 4 * at }, text, style);
      column += text.length;
    }
  }
}

/** Draws what travels between the nodes, and returns its caption. */
function drawMessages(ring: Ring, view: View): Row {
  const { state } = view;
  if (state.phase.kind === 'silent')
    return [span('no status arrives; the cluster may be in any state', 'warning')];
  if (hasSingleFlights(state)) {
    const flights = flightsOf(state);
    for (const flight of flights) drawFlight(ring.canvas, ring.places, flight, view);
    return flightTextRows(view, ring.status, flights, 1)[0] ?? [span('. delivers the next message', 'dim')];
  }
  const moment = stageOf(state);
  return state.write === null || moment === null
    ? drawTraffic(ring, view)
    : drawWrite(ring, state.write, moment, view);
}

export interface ClusterRing {
  readonly rows: readonly Row[];
  /** Returns the node whose label covers a cell. */
  readonly nodeAt: (column: number, row: number) => number | undefined;
}

/** Returns null if the nodes do not fit. */
export function clusterRing(view: View, status: ClusterStatus, { width, height }: Size): ClusterRing | null {
  const members = status.nodes.filter(node => node.state !== 'removed');
  const canvas = new Braille(width, height - 1);
  const placed = (label: Size) => placesOf(members, canvas, label, MAX_OVAL);
  const label = LABELS.find(
    one => height > 4 * one.height && width > 3 * one.width && isApart([...placed(one).values()], one),
  );
  if (label === undefined) return null;
  const places = placed(label);
  const caption = drawMessages({ canvas, places, status }, view);
  for (const node of members) {
    const place = places.get(node.node);
    if (place !== undefined) drawLabel(canvas, place, labelRows(view, node, status, label));
  }
  const covers = (place: Dot, column: number, row: number): boolean => {
    const cell = cellOf(place);
    return (
      Math.abs(column - cell.column) <= label.width / 2 && row >= cell.row && row < cell.row + label.height
    );
  };
  return {
    rows: [...canvas.rows(view.theme.ascii), caption],
    nodeAt: (column, row) => [...places].find(([, place]) => covers(place, column, row))?.[0],
  };
}
