/**
 * Draws the recorded messages of a write, a read or an election: one step while time stands still, or the slow replay of a write.
 *
 * @module
 */
import { count, latency } from '../../src/base/display/format.js';
import { storedText } from '../../src/base/display/text.js';
import type { Followed } from '../../src/cluster/common/actions/followed.js';
import type { FollowedMessage, MessagePurpose } from '../../src/cluster/common/reasons/fact.js';
import { truePurpose } from '../../src/cluster/common/reasons/fact.js';
import type { Stage } from '../state/state.js';
import type { ReplayMoment } from '../state/write-replay.js';
import type { Glyphs, StyleName } from '../theme/theme.js';
import { arrowhead, between } from './braille.js';
import { type Row, span, type View } from './rows.js';
import type { Ring } from './traffic.js';

/** Share of its path that a message in flight has covered, and the place of the head of an arrow. */
const IN_FLIGHT = 0.4;
const HEAD = 0.85;
/** Room for each node, in dots of the canvas, from which the ring draws all messages in flight. */
const MIN_DOTS_PER_NODE = 800;

const LOOKS: Readonly<Record<MessagePurpose, readonly [keyof Glyphs, StyleName]>> = {
  forward: ['travelling', 'accent'],
  entry: ['travelling', 'accent'],
  'new-entry': ['message', 'leader'],
  acknowledgement: ['reply', 'good'],
  commit: ['message', 'good'],
  'leader-check': ['message', 'follower'],
  'leader-confirmation': ['reply', 'good'],
  'read-index': ['message', 'accent'],
  'pre-vote-request': ['unknown', 'candidate'],
  'vote-request': ['unknown', 'candidate'],
  yes: ['reply', 'good'],
  no: ['minus', 'warning'],
  announcement: ['message', 'leader'],
};

const STAGE_PURPOSES: Readonly<Record<Stage, MessagePurpose | null>> = {
  request: null,
  forward: 'forward',
  append: 'entry',
  acknowledge: 'acknowledgement',
  apply: 'commit',
};

/** Draws a message that has covered a share of its way. The way of a lost message ends at a cross. */
function drawMessage(ring: Ring, message: FollowedMessage, share: number, { theme }: View): void {
  const { from, to, fate } = message;
  const [glyph, style] = LOOKS[truePurpose(message)];
  const isLost = fate === 'lost';
  const [start, end] = isLost ? ring.lostPath(from, to) : ring.path(from, to);
  ring.canvas.line(start, end, isLost ? 'bad' : style, 0, share);
  if (share < 1) ring.canvas.write(between(start, end, share), theme.glyphs[glyph], style);
  else if (isLost) ring.canvas.write(end, theme.glyphs.cut, 'bad');
  else ring.canvas.write(between(start, end, HEAD), arrowhead(start, end, theme.ascii), style);
}

/** Draws the messages of the last step and those in flight, and returns the legend. The next message has its whole way and an arrowhead. */
export function drawStep(ring: Ring, { step, inFlight, subject }: Followed, view: View): Row {
  const { glyphs, ascii } = view.theme;
  const [next, ...later] = inFlight;
  // In a crowded ring, more lines would hide the next message.
  const isRoomy = ring.canvas.width * ring.canvas.height >= ring.nodes.length * MIN_DOTS_PER_NODE;
  for (const message of isRoomy ? later : []) {
    const [start, end] = ring.path(message.from, message.to);
    ring.canvas.line(start, end, 'border', 0, IN_FLIGHT);
    ring.canvas.write(between(start, end, IN_FLIGHT), glyphs[LOOKS[truePurpose(message)][0]], 'dim');
  }
  const isDrawn = ({ fate }: FollowedMessage): boolean => isRoomy || next === undefined || fate === 'lost';
  for (const message of step.messages.filter(isDrawn)) drawMessage(ring, message, 1, view);
  if (next !== undefined) {
    const [start, end] = ring.path(next.from, next.to);
    const [glyph, style] = LOOKS[truePurpose(next)];
    ring.canvas.line(start, end, style, 0, 1);
    ring.canvas.write(end, arrowhead(start, end, ascii), style);
    ring.canvas.write(between(start, end, IN_FLIGHT), glyphs[glyph], style);
  }
  const explained = (glyph: string, style: StyleName, text: string): Row => [
    span(glyph, style),
    span(` ${text}  `, 'dim'),
  ];
  const lost = explained(glyphs.cut, 'bad', 'lost');
  switch (subject.kind) {
    case 'write':
      return [
        ...explained(glyphs.travelling, 'accent', 'in flight'),
        ...explained(glyphs.entry, 'accent', 'stored'),
        ...explained(glyphs.ok, 'good', 'applied'),
        ...explained(glyphs.reply, 'good', 'reply'),
        span(glyphs.cut, 'bad'),
        span(' lost', 'dim'),
      ];
    case 'read':
      return [
        ...explained(glyphs.message, 'follower', 'heartbeat'),
        ...explained(glyphs.reply, 'good', 'confirmation'),
        ...lost,
      ];
    case 'election':
      return [
        ...explained(glyphs.unknown, 'candidate', 'request'),
        ...explained(glyphs.reply, 'good', 'yes'),
        ...explained(glyphs.minus, 'warning', 'no'),
        ...lost,
      ];
  }
}

function forwardText(messages: readonly FollowedMessage[]): string {
  const arrived = messages.find(({ fate }) => fate === 'arrived');
  if (arrived !== undefined) return `n${arrived.from} forwards it to n${arrived.to}`;
  const lost = messages.at(-1);
  return `n${lost?.from} forwards it to n${lost?.to}, but it is lost`;
}

function stageText({ record, stage, share }: ReplayMoment, messages: readonly FollowedMessage[]): string {
  const { subject, write, quorum, answer } = record;
  if (subject.kind === 'election' || write === null) return '';
  const copies = write.storedBy.length;
  switch (stage) {
    case 'request': {
      const isHeld = share === 1 && record.messages.length === 0 && write.entry === null;
      return isHeld
        ? `n${subject.origin} has not sent it to any leader`
        : `n${subject.origin} gets ${storedText(subject.command)}`;
    }
    case 'forward':
      return forwardText(messages);
    case 'append': {
      if (write.entry === null) return 'a new leader has overwritten it';
      const leader = write.appendedBy === null ? 'the leader' : `n${write.appendedBy}`;
      if (write.isCommitted) return `${leader} appends it as entry ${write.entry.index}`;
      return `entry ${write.entry.index} waits: ${copies} of ${quorum} needed copies`;
    }
    case 'acknowledge':
      return `${count(copies, 'log has', 'logs have')} it, ${quorum} needed: committed`;
    case 'apply': {
      const answered = answer?.outcome === 'done' ? `; answered in ${latency(answer.elapsedMs)}` : '';
      return `${count(write.appliedBy.length, 'node applies', 'nodes apply')} it${answered}`;
    }
  }
}

/** Draws one moment of the replay of a write, and returns its caption. */
export function drawReplay(ring: Ring, moment: ReplayMoment, view: View): Row {
  const { record, stage, share } = moment;
  const messages = record.messages.filter(message => truePurpose(message) === STAGE_PURPOSES[stage]);
  for (const message of messages) drawMessage(ring, message, share, view);
  return [
    span(`${view.theme.glyphs.entry} `, 'accent'),
    span(stageText(moment, messages), 'bold'),
    span(record.isIncomplete ? ' (not all messages were recorded)' : '', 'warning'),
  ];
}
