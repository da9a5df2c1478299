/**
 * Draws what travels in the ring of the overview while time runs at full speed: the traffic of the links, or the replay of a write.
 *
 * @module
 */
import { compact, latency } from '../../src/base/display/format.js';
import type { ClusterStatus } from '../../src/cluster/status/status.js';
import type { WriteReplay } from '../state/state.js';
import { holdersOf, STAGES, type Stage } from '../state/write-replay.js';
import type { StyleName } from '../theme/theme.js';
import type { Braille, Dot } from './braille.js';
import { between, type Places } from './ring.js';
import { type Row, span, type View } from './rows.js';

/** Time in which a mark travels to the receiver and back. */
const ROUND_TRIP_MS = 2_400;
/** The ends of a path are under the labels of the nodes. */
const MARGIN = 0.1;

export interface Ring {
  readonly canvas: Braille;
  readonly places: Places;
  readonly status: ClusterStatus;
}

function drawMark(canvas: Braille, from: Dot, to: Dot, share: number, mark: string, style: StyleName): void {
  canvas.write(between(from, to, MARGIN + share * (1 - 2 * MARGIN)), mark, style);
}

/**
 * Draws a line for each link on which a leader or candidate has sent messages in the last second. One mark stands for all messages
 * of the link. It comes back only if the other direction delivers messages too.
 */
export function drawTraffic({ canvas, places, status }: Ring, { state, theme: { glyphs } }: View): Row {
  const rateOf = (from: number, to: number) => state.rates?.rates[from * status.nodes.length + to];
  const delivers = (from: number, to: number): boolean => {
    const rate = rateOf(from, to);
    const isCut = status.links[from * status.nodes.length + to]?.faults.drop === 1;
    const areUp = status.nodes[from]?.state === 'up' && status.nodes[to]?.state === 'up';
    return rate !== undefined && !isCut && areUp && rate.messagesPerSecond > rate.droppedPerSecond;
  };
  const turn = (2 * (state.nowMs % ROUND_TRIP_MS)) / ROUND_TRIP_MS;
  for (const [from, start] of places) {
    const { state: nodeState, raft } = status.nodes[from] ?? {};
    if (nodeState !== 'up' || raft == null || raft.role === 'follower') continue;
    const style = raft.role === 'leader' ? 'follower' : 'candidate';
    for (const [to, end] of places) {
      if (to === from || (rateOf(from, to)?.messagesPerSecond ?? 0) === 0) continue;
      const arrives = delivers(from, to);
      // The lost requests of an isolated candidate would hide the traffic of the leader.
      if (!arrives && raft.role !== 'leader') continue;
      canvas.line(start, end, 'border', 0, arrives ? 1 : 0.5, 3);
      if (!arrives || rateOf(from, to)?.isDropping === true)
        drawMark(canvas, start, end, 0.5, glyphs.cut, 'bad');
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

function stageText(
  stage: Stage,
  { line, leader, reply }: WriteReplay,
  holders: number,
  { quorum }: ClusterStatus,
): string {
  switch (stage) {
    case 'request':
      return `the leader n${leader} gets ${line}`;
    case 'append':
      return reply === null
        ? `the write waits: ${holders} of ${quorum} needed copies`
        : `n${leader} sends entry ${reply.index} to the followers`;
    case 'acknowledge':
      return holders >= quorum
        ? `${holders} nodes have it, ${quorum} needed: committed`
        : 'a majority has it: committed';
    case 'apply':
      return `the replicas apply it; real time: ${latency(reply?.elapsedMs ?? 0)}`;
  }
}

/** Draws one moment of a write's way, and returns its caption. */
export function drawWrite(
  { canvas, places, status }: Ring,
  write: WriteReplay,
  { stage, share }: { readonly stage: Stage; readonly share: number },
  { theme: { glyphs } }: View,
): Row {
  const centre = { x: canvas.width / 2, y: canvas.height / 2 - 2 };
  const leader = places.get(write.leader) ?? centre;
  const holders = holdersOf(write, status);
  const send = (from: Dot, to: Dot, mark: string, style: StyleName, end = 1): void => {
    canvas.line(from, to, style, 0, Math.min(share, end));
    drawMark(canvas, from, to, Math.min(share, end), share >= end && end < 1 ? glyphs.unknown : mark, style);
  };
  if (stage === 'request') {
    send(centre, leader, glyphs.entry, 'accent');
    canvas.write({ ...centre, x: centre.x - 4 }, ' you ', 'accent');
  }
  for (const [node, place] of stage === 'request' ? [] : places) {
    if (node === write.leader) continue;
    const hasEntry = holders.includes(node);
    if (stage === 'append')
      send(leader, place, glyphs.entry, hasEntry ? 'accent' : 'dim', hasEntry ? 1 : 0.5);
    else if (hasEntry && stage === 'acknowledge') send(place, leader, glyphs.reply, 'good');
    else if (hasEntry) send(leader, place, glyphs.message, 'good');
  }
  return [
    span(`${STAGES.indexOf(stage) + 1}/${STAGES.length} `, 'accent'),
    span(stageText(stage, write, holders.length, status), 'bold'),
  ];
}
