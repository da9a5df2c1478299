/**
 * The text of one node while the ring replays an election: its role at that moment, and what it has done for the election.
 *
 * @module
 */
import { count } from '../../src/base/display/format.ts';
import type { NodeStatus } from '../../src/contract/status/status.ts';
import type { Part } from '../../src/explain/view/election-stages.ts';
import type { Size } from '../layout/frame-size.ts';
import type { ElectionMoment } from '../state/election-replay.ts';
import { isLesson } from '../state/guided.ts';
import { activityOf } from '../state/samples.ts';
import type { State } from '../state/state.ts';
import type { Glyphs, StyleName } from '../theme/theme.ts';
import { termSpan, valueSpan } from './node-label.ts';
import { LEARNER, type Look, lookOf } from './node-look.ts';
import { type Row, rowWidth, span, type View } from './rows.ts';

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
    case 'pre-candidate': {
      const share = `${part.votes}/${quorum}`;
      const texts = [
        `${count(part.votes, 'pre-vote')}, needs ${quorum}`,
        `${share} pre-votes`,
        `${share} pre`,
        '?',
      ];
      return { texts: part.votes === 0 ? ['asks who would vote', 'pre-vote', '?'] : texts, style: 'plain' };
    }
    case 'candidate': {
      const share = `${part.votes}/${quorum}`;
      const texts = [
        `${count(part.votes, 'vote')}, needs ${quorum}`,
        `${share} votes`,
        share,
        `:${part.votes}`,
      ];
      const style = part.votes < quorum ? 'candidate' : 'good';
      return { texts: part.votes === 0 ? ['asks for votes', 'candidate'] : texts, style };
    }
    case 'leader':
      return {
        texts: part.votes === 0 ? ['won'] : [`won with ${count(part.votes, 'vote')}`, 'leader', 'won'],
        style: 'leader',
      };
    case 'would-vote':
      return {
        texts: [`would vote for n${part.candidate}`, 'would vote', 'would', glyphs.preCandidate],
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

function lookAt(node: NodeStatus, { stage }: ElectionMoment): Look {
  const recorded = stage.nodes.get(node.node);
  if (node.state !== 'up') return lookOf(activityOf(node));
  if (recorded === undefined) return lookOf('unknown');
  if (!recorded.isUp) return lookOf('down');
  return recorded.isLearner && recorded.role === 'follower' ? LEARNER : lookOf(recorded.role);
}

/** Returns the term of a node at this stage. Null: all running nodes have the same one, and no lesson speaks of it. */
function termAt(state: State, node: number, { stage }: ElectionMoment): number | null {
  const terms = new Set([...stage.nodes.values()].filter(({ isUp }) => isUp).map(({ term }) => term));
  return terms.size > 1 || isLesson(state) ? (stage.nodes.get(node)?.term ?? null) : null;
}

export function electionLabelRows(
  view: View,
  node: NodeStatus,
  moment: ElectionMoment,
  { width, height }: Size,
): readonly Row[] {
  const { state, theme } = view;
  const { glyph, word, style } = lookAt(node, moment);
  const recorded = moment.stage.parts.get(node.node);
  const part = recorded?.kind === 'unreached' && node.state !== 'up' ? undefined : recorded;
  const wording = part === undefined ? null : wordingOf(part, moment.stage.quorum, theme.glyphs);
  const partIn = (room: number): Row => {
    const text = wording?.texts.find(one => one.length <= room);
    return text === undefined ? [] : [span(text, wording?.style)];
  };
  const value = valueSpan(view, node.node, width);
  const hasOwnRow = height > (value === null ? 1 : 2);
  const term = termAt(state, node.node, moment);
  // A part implies the role, so the term can take the place of the role's word.
  const hasRole = width >= MIN_ROLE_WIDTH && (part === undefined || (hasOwnRow && term === null));
  const name = span(`${theme.glyphs[glyph]}${hasRole ? ` n${node.node} ${word}` : `n${node.node}`}`, style);
  const title = [span(state.node === node.node ? theme.glyphs.selected : '', 'focus'), name];
  const withTerm = (row: Row): Row => {
    const beside = term === null ? null : termSpan(term, width - rowWidth(row) - 1);
    return beside === null ? row : [...row, span(' '), beside];
  };
  const values = value === null ? [] : [[value]];
  if (hasOwnRow) {
    const role = hasRole || word.length >= width || word === 'follower' ? [] : [span(word, style)];
    if (hasRole && term !== null) return [title, ...values, [span(`term ${term}`)]];
    return [withTerm(title), ...values, part === undefined ? role : partIn(width)];
  }
  const room = width - rowWidth([name]);
  const beside = partIn(room - 1);
  const mark = rowWidth(beside) > 2 ? [span(' '), ...beside] : partIn(Math.min(2, room));
  return [part === undefined ? withTerm(title) : [...title, ...mark], ...values].slice(0, height);
}
