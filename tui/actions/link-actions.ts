/**
 * Keys that edit the link matrix. Each edit sends one `edit FROM TO P`, or two if both directions are edited.
 *
 * @module
 */

import { effectOfCutting } from '../../src/explain/texts/quorum-effect.ts';
import type { LinkAt } from '../../src/explain/view/selected.ts';
import { EMPTY_LINE, setLine } from '../state/prompt/line-editor.ts';
import { sendUndoable } from '../state/send.ts';
import type { State } from '../state/state.ts';
import { type ActionHandler, note, only, type Surroundings, type Transition } from '../state/step.ts';
import { sendGuarded } from './node-actions.ts';

function dropOf(state: State, { from, to }: LinkAt): number {
  const { status } = state;
  return status === null ? 0 : (status.links[from * status.nodes.length + to]?.faults.drop ?? 0);
}

/** Rounds to two decimals, because sums of binary fractions are inexact: 0.1 + 0.2 gives 0.30000000000000004. */
function rounded(drop: number): number {
  return Math.max(0, Math.min(1, Math.round(drop * 100) / 100));
}

function editLine({ from, to }: LinkAt, drop: number): string {
  return `edit ${from} ${to} ${drop}`;
}

function selectedLinks({ link, symmetric }: State): readonly LinkAt[] {
  return symmetric ? [link, { from: link.to, to: link.from }] : [link];
}

function setLoss(state: State, drop: number, around: Surroundings): Transition {
  const { status, link } = state;
  if (status === null) return only(state);
  if (link.from === link.to) {
    return note(state, 'a node has no link to itself');
  }
  const links = selectedLinks(state).filter(one => dropOf(state, one) !== drop);
  if (links.length === 0) return only(state);
  const lines = links.map(one => editLine(one, drop));
  const sent =
    drop < 1
      ? sendUndoable(state, lines, around.nowMs)
      : sendGuarded(state, lines, effectOfCutting(status, links), around);
  return sent.effects.length === 0 ? sent : { ...sent, state: withDrop(sent.state, links, drop) };
}

/** Shows the edit before the next status arrives, so that pressing `+` several times adds up. */
function withDrop(state: State, links: readonly LinkAt[], drop: number): State {
  const { status } = state;
  if (status === null) return state;
  const changed = status.links.map(one =>
    links.some(({ from, to }) => one.from === from && one.to === to)
      ? { ...one, faults: { ...one.faults, drop } }
      : one,
  );
  return { ...state, status: { ...status, links: changed } };
}

export function changeLoss(change: (drop: number) => number): ActionHandler {
  return (state, _key, around) => setLoss(state, rounded(change(dropOf(state, state.link))), around);
}

export const clearLoss: ActionHandler = (state, key, around) => {
  const step = setLoss(state, 0, around);
  return { ...step, state: { ...step.state, zeroKeyMs: key === '0' ? around.nowMs : null } };
};

/** A dot that follows the key `0` within this time is a decimal point. */
const DECIMAL_POINT_MS = 1_500;

/** Opens the command line with the beginning of the command. The user types the probability, or the rest of it after `0.`. */
export const typeLoss: ActionHandler = (state, _key, { nowMs }) => {
  const { link, zeroKeyMs } = state;
  const isDecimalPoint = zeroKeyMs !== null && nowMs - zeroKeyMs < DECIMAL_POINT_MS;
  const text = `edit ${link.from} ${link.to} ${isDecimalPoint ? '0.' : ''}`;
  return only({
    ...state,
    mode: { kind: 'prompt', isPrefilled: true },
    line: setLine(EMPTY_LINE, text),
    zeroKeyMs: null,
  });
};

export const cutLink: ActionHandler = (state, _key, around) => setLoss(state, 1, around);

export const toggleSymmetric: ActionHandler = state => {
  const symmetric = !state.symmetric;
  const text = symmetric ? 'edits change both directions' : 'edits change one direction';
  return only({ ...state, symmetric, toast: { kind: 'note', line: '', text } });
};
