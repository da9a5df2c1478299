/**
 * The text of one node while the ring replays an election: its role at that moment, and what it has done for the election. Its value is
 * the current one.
 *
 * @module
 */
import { count } from '../../src/base/display/format.js';
import type { NodeStatus } from '../../src/contract/status/status.js';
import type { Part } from '../../src/explain/view/election-stages.js';
import type { Size } from '../layout/frame-size.js';
import type { ElectionMoment } from '../state/election-replay.js';
import { type Activity, activityOf } from '../state/samples.js';
import type { Glyphs, StyleName } from '../theme/theme.js';
import { valueSpan } from './node-label.js';
import { lookOf } from './node-look.js';
import { type Row, rowWidth, span, type View } from './rows.js';

/** From this width, the first row of a label has room for the role. */
const MIN_ROLE_WIDTH = 14;

interface Wording {
  /** The longest first. */
  readonly texts: readonly string[];
  readonly style: StyleName;
}

function wordingOf(part: Part, quorum: number, glyphs: Glyphs): Wording {
  switch (part.kind) {
    case 'timed-out':
      return { texts: ['timer ran out', 'timed out', 'timeout', '?'], style: 'candidate' };
    case 'pre-candidate':
    case 'candidate': {
      const share = `${part.votes}/${quorum}`;
      const vote = part.kind === 'candidate' ? 'vote' : 'pre-vote';
      const texts = [
        `${count(part.votes, vote)}, needs ${quorum}`,
        `${share} ${vote}s`,
        share,
        `:${part.votes}`,
      ];
      return { texts, style: part.votes < quorum ? 'candidate' : 'good' };
    }
    case 'leader':
      return { texts: [`won with ${count(part.votes, 'vote')}`, 'leader'], style: 'leader' };
    case 'would-vote':
      return {
        texts: [`would vote for n${part.candidate}`, 'would vote', 'would', glyphs.reply],
        style: 'plain',
      };
    case 'voted': {
      const name = `n${part.candidate}`;
      return { texts: [`voted for ${name}`, `votes ${name}`, `for ${name}`, glyphs.ok], style: 'good' };
    }
    case 'refused':
      return { texts: [`refused n${part.candidate}`, 'refused', glyphs.minus], style: 'warning' };
    case 'unreached':
      return { texts: ['got no request', 'not reached', 'missed', glyphs.cut], style: 'bad' };
    case 'vote-lost':
      return { texts: ['its vote is lost', 'vote lost', 'lost', glyphs.cut], style: 'bad' };
  }
}

function roleOf(node: NodeStatus, { stage }: ElectionMoment): Activity {
  const recorded = stage.nodes.get(node.node);
  if (recorded === undefined || node.state === 'paused') return activityOf(node);
  return recorded.isUp ? recorded.role : 'down';
}

export function electionLabelRows(
  view: View,
  node: NodeStatus,
  moment: ElectionMoment,
  { width, height }: Size,
): readonly Row[] {
  const { state, theme } = view;
  const { glyph, word, style } = lookOf(roleOf(node, moment));
  const recorded = moment.stage.parts.get(node.node);
  const part = recorded?.kind === 'unreached' && node.state !== 'up' ? undefined : recorded;
  const wording = part === undefined ? null : wordingOf(part, moment.record.quorum, theme.glyphs);
  const partIn = (room: number): Row => {
    const text = wording?.texts.find(one => one.length <= room);
    return text === undefined ? [] : [span(text, wording?.style)];
  };
  const value = valueSpan(view, node.node, width);
  const hasOwnRow = height > (value === null ? 1 : 2);
  const hasRole = width >= MIN_ROLE_WIDTH && (hasOwnRow || part === undefined);
  const name = span(`${theme.glyphs[glyph]}${hasRole ? ` n${node.node} ${word}` : `n${node.node}`}`, style);
  const title = [span(state.node === node.node ? theme.glyphs.selected : '', 'focus'), name];
  const values = value === null ? [] : [[value]];
  if (hasOwnRow) {
    const role = hasRole || word.length >= width ? [] : [span(word, word === 'follower' ? 'dim' : style)];
    return [title, ...values, part === undefined ? role : partIn(width)];
  }
  const room = width - rowWidth([name]);
  const beside = partIn(room - 1);
  const mark = rowWidth(beside) > 2 ? [span(' '), ...beside] : partIn(Math.min(2, room));
  return [[...title, ...mark], ...values].slice(0, height);
}
