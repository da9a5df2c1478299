/**
 * Draws the cluster in the overview: the nodes in a ring, or the islands of a partition, and what travels between the nodes.
 *
 * @module
 */
import { textWidth } from '../../src/base/display/clusters.ts';
import { printable, wrap } from '../../src/base/display/text.ts';
import type { ClusterStatus, NodeStatus } from '../../src/contract/status/status.ts';
import { islandsOf } from '../../src/explain/texts/islands.ts';
import { votingOf } from '../../src/explain/texts/voting.ts';
import type { Size } from '../layout/frame-size.ts';
import { isRecorded } from '../state/cursor.ts';
import { hasSingleFlights } from '../state/flights.ts';
import { steppedRecord } from '../state/following.ts';
import { isGuided } from '../state/guided.ts';
import { type ReplayMoment, replayMomentOf } from '../state/replay-moment.ts';
import type { State } from '../state/state.ts';
import { Braille, between, type Dot } from './braille.ts';
import { electionLabelRows } from './election-label.ts';
import { drawReplay, drawStep } from './followed-messages.ts';
import { drawIslandFrame, type IslandFrame, islandFrames } from './island-frames.ts';
import { boxOf, cellOf, pathBetween, startOf } from './label-box.ts';
import { labelRows, sceneLabelRows } from './node-label.ts';
import { fitRow, type Row, rowWidth, span, type View } from './rows.ts';
import { LABELS, type Places, ringSeats, rowSeats, SCENE_LABELS } from './seating.ts';
import { drawFlights, drawFollowers, drawTraffic, type Ring } from './traffic.ts';

/** From this height, the panel always has room for the sentence of a replay. */
const TALL_HEIGHT = 18;
/** Most sentences of a replay need two rows. A long one may take this share of the panel. */
const REPLAY_ROWS = 2;
const MAX_REPLAY_SHARE = 0.4;
/** In the tour, a low panel that is narrower leaves the words to the caption. */
const MIN_TOUR_TEXT_WIDTH = 70;

/** With more rows, most lines pass behind other nodes. In the tour, whole labels matter more. */
const MAX_ROWS = 3;

interface Seating {
  readonly places: Places;
  readonly label: Size;
  /** Empty without a partition. */
  readonly frames: readonly IslandFrame[];
}

function seatsInRing(
  nodes: readonly number[],
  size: Size,
  labels: readonly Size[],
  isReplay: boolean,
): Seating | null {
  const area = { left: 0, top: 0, ...size };
  for (const label of labels) {
    // Rows keep the values in view if the panel is too low for a ring.
    const isLow = label.height === 2 && size.height < 4 * label.height;
    const ring = isLow ? null : ringSeats(nodes, area, label);
    // The sentence of a replay may take rows from the ring, but not from the labels.
    const mayUseRows = isLow || (isReplay && label.height === 2);
    const places = ring ?? (mayUseRows ? rowSeats(nodes, area, label, MAX_ROWS) : null);
    if (places !== null) return { places, label, frames: [] };
  }
  return null;
}

function seatsOnIslands(
  frames: readonly IslandFrame[],
  labels: readonly Size[],
  maxRows: number,
): Seating | null {
  for (const label of labels) {
    const seats = frames.map(({ island: { nodes }, inner }) => {
      const ring = nodes.length > 2 ? ringSeats(nodes, inner, label) : null;
      return ring ?? rowSeats(nodes, inner, label, maxRows);
    });
    if (seats.every(places => places !== null))
      return { places: new Map(seats.flatMap(places => [...places])), label, frames };
  }
  return null;
}

function seatingOf(state: State, status: ClusterStatus, size: Size): Seating | null {
  const isSilent = state.phase.kind === 'silent';
  const waitedMs = state.waitingSinceMs === null ? 0 : status.atMs - state.waitingSinceMs;
  const islands = isSilent ? [] : islandsOf(status, waitedMs);
  const labels = isGuided(state) ? SCENE_LABELS : LABELS;
  const moment = replayMomentOf(state);
  const nodes = status.nodes.filter(({ state }) => state !== 'removed').map(({ node }) => node);
  const inRing = (): Seating | null => seatsInRing(nodes, size, labels, moment !== null && !isGuided(state));
  if (islands.length <= 1) return inRing();
  const frames = islandFrames(islands, size);
  const maxRows = MAX_ROWS + Number(isGuided(state));
  return seatsOnIslands(frames, labels, maxRows) ?? seatsOnIslands(frames, labels, nodes.length) ?? inRing();
}

function ringOf(
  canvas: Braille,
  status: ClusterStatus,
  { places, frames }: Seating,
  labels: ReadonlyMap<number, readonly Row[]>,
): Ring {
  const boxAt = (node: number) => boxOf(places.get(node) ?? { x: 0, y: 0 }, labels.get(node) ?? []);
  const frameOf = (node: number) => frames.find(({ island }) => island.nodes.includes(node));
  const path: Ring['path'] = (from, to) => pathBetween(boxAt(from), boxAt(to));
  const lostPath: Ring['lostPath'] = (from, to) => {
    const own = frameOf(from)?.inner;
    const other = frameOf(to)?.inner;
    if (own === undefined || other === undefined || own === other) {
      const [start, end] = path(from, to);
      return [start, between(start, end, 0.5)];
    }
    // A message to another island ends at the shore of its own island.
    const sender = boxAt(from);
    const shore = {
      x: 2 * (other.left > own.left ? own.left + own.width - 1 : own.left),
      y: sender.centre.y,
    };
    const [start] = pathBetween(sender, { centre: shore, halfWidth: 0, halfHeight: 0 });
    return [start, shore];
  };
  return {
    canvas,
    nodes: [...places.keys()],
    centre: node => boxAt(node).centre,
    path,
    lostPath,
    sharesIsland: (one, other) => frameOf(one) === frameOf(other),
    status,
  };
}

/** Empties the cells around all labels first, so that no line or mark touches a text. */
function drawLabels(canvas: Braille, places: Places, labels: ReadonlyMap<number, readonly Row[]>): void {
  const rows = [...places].flatMap(([node, place]) =>
    (labels.get(node) ?? []).map((row, at) => ({ row, ...startOf(canvas, place, row, at) })),
  );
  for (const { row, x, y } of rows) canvas.clear({ x: x - 2, y }, rowWidth(row) + 2);
  for (const { row, x, y } of rows) {
    let column = 0;
    for (const { text, style } of row) {
      canvas.write({ x: x + 2 * column, y }, text, style);
      column += textWidth(text);
    }
  }
}

/** Draws what travels between the nodes, and returns its legend. */
function drawMessages(ring: Ring, view: View): Row {
  const { state } = view;
  if (state.phase.kind === 'silent')
    return [span('no status arrives; the cluster may be in any state', 'warning')];
  const stepped = steppedRecord(state);
  if (stepped !== null) return drawStep(ring, stepped, view);
  if (hasSingleFlights(state)) return drawFlights(ring, view);
  const isStill = state.lesson?.state === 'reading' || (state.tour !== null && state.tour.state !== 'acting');
  if (!isRecorded(state) && !isStill) return drawTraffic(ring, view);
  drawFollowers(ring, view);
  return [];
}

/** Returns exactly `room` rows. */
const legendRows = (legend: Row, room: number): readonly Row[] =>
  Array.from({ length: room }, (_, at) => (at === room - 1 ? legend : []));

const sentenceLines = (text: string, width: number): readonly string[] => wrap(printable(text), width);

/** Returns the number of rows below the picture. */
function textHeightOf(state: State, { width, height }: Size): number {
  const moment = replayMomentOf(state);
  const usual = height >= TALL_HEIGHT ? REPLAY_ROWS : 1;
  // The tour and a lesson have their own text.
  if (moment === null) return isGuided(state) ? Number(hasSingleFlights(state)) : usual;
  if (state.tour !== null && width < MIN_TOUR_TEXT_WIDTH && height < TALL_HEIGHT) return 0;
  const needed = Math.max(...moment.texts.map(text => sentenceLines(text, width).length));
  const least = state.tour === null ? Math.max(usual, REPLAY_ROWS) : 1;
  return Math.min(Math.max(least, needed), Math.floor(height * MAX_REPLAY_SHARE));
}

/** Returns exactly `room` rows. The last one gets all remaining text, so that it ends with an ellipsis. */
function sentenceRows({ text }: ReplayMoment, width: number, room: number): readonly Row[] {
  const lines = sentenceLines(text, width);
  return Array.from({ length: room }, (_, at) =>
    fitRow([span(lines.slice(at, at === room - 1 ? undefined : at + 1).join(' '), 'bold')], width),
  );
}

export interface ClusterRing {
  readonly rows: readonly Row[];
  /** Returns the node whose label covers a cell. */
  readonly nodeAt: (column: number, row: number) => number | undefined;
}

/** The parts of the ring that stay the same while its messages move. */
export interface RingScene {
  readonly status: ClusterStatus;
  readonly size: Size;
  readonly textHeight: number;
  readonly seating: Seating;
  readonly labels: ReadonlyMap<number, readonly Row[]>;
}

/** Returns null if the nodes do not fit. */
export function ringScene(view: View, status: ClusterStatus, { width, height }: Size): RingScene | null {
  const { state } = view;
  const textHeight = textHeightOf(state, { width, height });
  const size = { width, height: height - textHeight };
  const seating = seatingOf(state, status, size);
  if (seating === null) return null;
  const { places, label } = seating;
  const seated = status.nodes.filter(({ node }) => places.has(node));
  const election = replayMomentOf(state)?.election ?? null;
  const rowsOf = (node: NodeStatus): readonly Row[] => {
    if (election !== null) return electionLabelRows(view, node, election, label);
    return (isGuided(state) ? sceneLabelRows : labelRows)(view, node, status, label);
  };
  const labels = new Map(seated.map(node => [node.node, rowsOf(node)]));
  return { status, size, textHeight, seating, labels };
}

export function clusterRing(view: View, scene: RingScene): ClusterRing {
  const { state, theme } = view;
  const { status, size, textHeight, seating, labels } = scene;
  const { places, label, frames } = seating;
  const canvas = new Braille(size.width, size.height);
  const ring = ringOf(canvas, status, seating, labels);
  const moment = replayMomentOf(state);
  if (moment !== null) drawReplay(ring, moment, view);
  const below =
    moment === null
      ? legendRows(drawMessages(ring, view), textHeight)
      : sentenceRows(moment, size.width, textHeight);
  drawLabels(canvas, places, labels);
  for (const frame of frames) drawIslandFrame(canvas, frame, votingOf(status), theme);
  const covers = (place: Dot, column: number, row: number): boolean => {
    const cell = cellOf(place);
    return (
      Math.abs(column - cell.column) <= label.width / 2 && row >= cell.row && row < cell.row + label.height
    );
  };
  return {
    rows: [...canvas.rows(theme.ascii), ...below],
    nodeAt: (column, row) => [...places].find(([, place]) => covers(place, column, row))?.[0],
  };
}
