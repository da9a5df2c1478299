/**
 * Questions before an action, and the answers. The program asks before actions that cannot be undone, or that interrupt
 * other users.
 *
 * @module
 */

import { count } from '../../src/base/display/format.ts';
import { DATA } from '../../src/cluster/chaos/language/commands/command-row.ts';
import { userKeys } from '../../src/explain/view/status-facts.ts';
import { isRecorded } from '../state/cursor.ts';
import { send, sendUndoable } from '../state/send.ts';
import type { State } from '../state/state.ts';
import { type ActionHandler, andThen, only, type Transition, withEffect } from '../state/step.ts';
import { pasteText } from './prompt-input.ts';

function ask(state: State, question: string, effect: 'quit'): Transition {
  return only({ ...state, mode: { kind: 'confirm', question, lines: [], effect } });
}

const unasked = (state: State): State => ({ ...state, mode: { kind: 'panels' } });

/** Returns the number of keys that are lost when the program ends. */
function keysInMemory({ status, facts, undo, check }: State): number {
  if (status === null || status.durable || facts.isAttached) return 0;
  // A key that was written just now may not be counted in the last status yet.
  const written = undo.some(({ change }) => change === DATA) ? 1 : 0;
  return Math.max(written, ...status.nodes.map(node => userKeys(node, check)));
}

export const quit: ActionHandler = state => {
  if (isRecorded(state)) return withEffect(state, { kind: 'quit' });
  // While another cluster is shown, the number of keys in the user's own cluster is unknown.
  if (state.facts.isGuest === true) return ask(state, 'Quit the program and stop its cluster?', 'quit');
  if (state.jobs.length > 0) {
    const runs = `${count(state.jobs.length, 'command')} still ${state.jobs.length === 1 ? 'runs' : 'run'}.`;
    return ask(state, `${runs} Quit${state.facts.isAttached ? '' : ' and stop the cluster'}?`, 'quit');
  }
  const keys = keysInMemory(state);
  if (keys === 0) return withEffect(state, { kind: 'quit' });
  return ask(state, `Quit? This stops the cluster and deletes ${count(keys, 'key')} in its memory.`, 'quit');
};

/** Ctrl-C asks the same question as `q`. A second Ctrl-C, or one during any other question, quits. */
export const interrupt: ActionHandler = (state, key, around) =>
  state.mode.kind === 'confirm' || state.mode.kind === 'offer' || keysInMemory(state) === 0
    ? withEffect(state, { kind: 'quit' })
    : quit(state, key, around);

const playTour = (state: State, scene = ''): Transition =>
  withEffect(
    { ...state, welcome: false, toast: null },
    { kind: 'local', command: { kind: 'tour', scene: scene === '' ? null : scene } },
  );

export const answerYes: ActionHandler = (state, _key, around) => {
  const { mode } = state;
  if (mode.kind === 'offer') return withEffect(unasked(state), { kind: 'connect', address: mode.address });
  if (mode.kind !== 'confirm') return only(state);
  if (mode.effect === 'quit') return withEffect(unasked(state), { kind: 'quit' });
  if (mode.effect === 'tour') return playTour(unasked(state), mode.scene);
  if (mode.effect === 'undo')
    return send({ ...unasked(state), undo: state.undo.slice(0, -1) }, mode.lines, around.nowMs);
  const { lines, rest = '' } = mode;
  // Pasted lines keep their order.
  const sent = sendUndoable(unasked(state), lines, around.nowMs, mode.rest !== undefined);
  return rest === ''
    ? sent
    : andThen(sent, at => pasteText({ ...at, ranLineMs: around.nowMs }, rest, around));
};

/** Handles a no. Pressing `q` again at the question whether to quit counts as yes. */
export const answerNo: ActionHandler = (state, key, around) => {
  const { mode } = state;
  if (mode.kind === 'offer') return withEffect(state, { kind: 'quit' });
  if (mode.kind === 'confirm' && mode.effect === 'quit' && key === 'q') return answerYes(state, key, around);
  return only(unasked(state));
};

/** Shows that other keys have no effect during a question. */
export function ignoreKey(state: State, key: string): State {
  const { mode } = state;
  if (mode.kind !== 'confirm' && mode.kind !== 'offer') return state;
  return { ...state, mode: { ...mode, ignored: key } };
}
