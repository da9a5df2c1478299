/**
 * Draws the lines between the nodes: their traffic, single messages while time is slow, or who follows whom.
 *
 * @module
 */
import { compact } from '../../src/base/display/format.ts';
import type { ClusterStatus } from '../../src/contract/status/status.ts';
import { isRoutine, messageText, numberOf } from '../../src/explain/view/messages.ts';
import { type Flight, flightsOf, spokenOf } from '../state/flights.ts';
import type { StyleName, Theme } from '../theme/theme.ts';
import type { Braille, Dot } from './braille.ts';
import { arrowhead, between } from './braille.ts';
import { type Row, span, type View } from './rows.ts';

/** Time in which a mark travels to the receiver and back. */
const ROUND_TRIP_MS = 2_400;
/** Length of the line behind a message, as a share of its whole path. */
const TAIL = 0.35;
/** Place of the arrowhead, as a share of the path. */
const HEAD = 0.72;

export interface Ring {
  readonly canvas: Braille;
  readonly centre: (node: number) => Dot;
  readonly nodes: readonly number[];
  /** Returns the ends of the line between two labels. */
  readonly path: (from: number, to: number) => readonly [Dot, Dot];
  /** Returns the line from a label to the place where its message is lost. */
  readonly lostPath: (from: number, to: number) => readonly [Dot, Dot];
  readonly sharesIsland: (one: number, other: number) => boolean;
  readonly status: ClusterStatus;
}

function drawMark(canvas: Braille, from: Dot, to: Dot, share: number, mark: string, style: StyleName): void {
  canvas.write(between(from, to, share), mark, style);
}

/** Marks the line between two nodes if it loses messages. If only one direction does, an arrowhead shows that direction. */
function drawLoss(
  { canvas, path }: Ring,
  one: number,
  other: number,
  loses: (from: number, to: number) => boolean,
  { ascii, glyphs }: Theme,
): void {
  const [losesThere, losesBack] = [loses(one, other), loses(other, one)];
  if (!losesThere && !losesBack) return;
  const [start, end] = path(one, other);
  const head = losesThere ? arrowhead(start, end, ascii) : arrowhead(end, start, ascii);
  drawMark(canvas, start, end, 0.5, glyphs.cut + (losesThere === losesBack ? '' : head), 'bad');
}

/**
 * Draws a line for each link on which a leader or candidate has sent messages in the last second. One mark stands for all messages
 * of the link. It comes back only if the other direction delivers messages too.
 */
export function drawTraffic(ring: Ring, { state, theme }: View): Row {
  const { canvas, nodes, path, sharesIsland, status } = ring;
  const { glyphs } = theme;
  const rateOf = (from: number, to: number) => state.rates?.rates[from * status.nodes.length + to];
  const isCut = (from: number, to: number) =>
    status.links[from * status.nodes.length + to]?.faults.drop === 1;
  const delivers = (from: number, to: number): boolean => {
    const rate = rateOf(from, to);
    const areUp = status.nodes[from]?.state === 'up' && status.nodes[to]?.state === 'up';
    return rate !== undefined && !isCut(from, to) && areUp && rate.messagesPerSecond > rate.droppedPerSecond;
  };
  const loses = (from: number, to: number): boolean =>
    isCut(from, to) ||
    rateOf(from, to)?.isDropping === true ||
    status.nodes[from]?.state !== 'up' ||
    status.nodes[to]?.state !== 'up';
  const turn = (2 * (state.nowMs % ROUND_TRIP_MS)) / ROUND_TRIP_MS;
  for (const from of nodes) {
    const { state: nodeState, raft } = status.nodes[from] ?? {};
    if (nodeState !== 'up' || raft == null || raft.role === 'follower') continue;
    const style = raft.role === 'leader' ? 'follower' : 'candidate';
    for (const to of nodes.filter(node => sharesIsland(from, node))) {
      if (to === from || ((rateOf(from, to)?.messagesPerSecond ?? 0) === 0 && !isCut(from, to))) continue;
      const arrives = delivers(from, to);
      // The lost requests of an isolated candidate would hide the traffic of the leader.
      if (!arrives && raft.role !== 'leader') continue;
      const [start, end] = path(from, to);
      canvas.line(start, end, 'border', 0, arrives ? 1 : 0.5, 2);
      drawLoss(ring, from, to, (one, other) => loses(one, other) || (one === from && !arrives), theme);
      if (turn < (arrives ? 1 : 0.45)) drawMark(canvas, start, end, turn, glyphs.message, style);
      else if (arrives && delivers(to, from)) drawMark(canvas, end, start, turn - 1, glyphs.reply, style);
    }
  }
  const { messagesPerSecond, droppedPerSecond } = status;
  return [
    span(glyphs.message, 'follower'),
    span(` ${compact(messagesPerSecond)} messages/s`, 'dim'),
    span(droppedPerSecond > 0 ? `  ${glyphs.cut} ${compact(droppedPerSecond)}/s do not arrive` : '', 'bad'),
  ];
}

/** Connects each follower with its leader. This replaces the traffic in a trace, which has no rates, and while the tour waits. */
export function drawFollowers(ring: Ring, { theme }: View): void {
  const { canvas, nodes, centre, sharesIsland, status } = ring;
  const isCut = (from: number, to: number) =>
    status.links[from * status.nodes.length + to]?.faults.drop === 1;
  const raftOf = (node: number) => (status.nodes[node]?.state === 'up' ? status.nodes[node].raft : null);
  for (const node of nodes) {
    const leader = raftOf(node)?.leader ?? node;
    if (leader === node || raftOf(leader)?.role !== 'leader' || !sharesIsland(leader, node)) continue;
    // The labels cover both ends. A line between the edges of close labels would be too short to see.
    canvas.line(centre(leader), centre(node), 'border', 0, 1, 2);
    drawLoss(ring, leader, node, isCut, theme);
  }
}

function styleOf({ kind, isLost, message }: Flight): StyleName {
  if (isLost) return 'bad';
  if (/Vote/.test(kind)) return 'candidate';
  if (isRoutine(kind)) return 'border';
  return kind === 'AppendEntries' && numberOf(message, 'entries') > 0 ? 'good' : 'follower';
}

function drawFlight({ canvas, path }: Ring, flight: Flight, { theme }: View): void {
  const [from, to] = path(flight.from, flight.to);
  const { progress, isLost, kind } = flight;
  const style = styleOf(flight);
  // The line of a lost message ends halfway.
  const end = isLost ? 0.5 : progress;
  canvas.line(from, to, style, progress === 1 ? 0 : Math.max(0, progress - TAIL), end);
  if (isLost) canvas.write(between(from, to, end), theme.glyphs.cut, style);
  else if (!isRoutine(kind))
    canvas.write(between(from, to, Math.min(end, HEAD)), arrowhead(from, to, theme.ascii), style);
}

/** Draws each message in flight, and describes the newest one. */
export function drawFlights(ring: Ring, view: View): Row {
  const flights = flightsOf(view.state);
  const shown = flights.filter(({ from, to, isLost }) => !isLost || ring.sharesIsland(from, to));
  for (const flight of shown) drawFlight(ring, flight, view);
  const spoken = spokenOf(flights);
  if (spoken === null) return [span('type a command, then . follows it', 'dim')];
  return [
    span(`n${spoken.from} ${view.theme.glyphs.arrow} n${spoken.to} `, 'bold'),
    span(`${spoken.kind} `, styleOf(spoken)),
    span(messageText(spoken.message), 'dim'),
  ];
}
