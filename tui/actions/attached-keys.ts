/**
 * Protects a running cluster from stray keys. A word that is no command can reach the panels as single keys, so an attached
 * program asks before a key disturbs the cluster, and no letter answers that question with yes.
 *
 * @module
 */
import { changeOf } from '../state/command-changes.ts';
import { shownLine } from '../state/event-lines.ts';
import { actionOf } from '../state/jobs.ts';
import type { State } from '../state/state.ts';
import { only, type Transition } from '../state/step.ts';

/** Whether a line only reads, ends a fault, or moves time that is already slowed or stopped. */
function isHarmless(line: string, { status }: State): boolean {
  const action = actionOf(line);
  const speed = status?.speed ?? 1;
  switch (action?.kind) {
    case 'revive':
    case 'resume':
    case 'heal':
    case 'clients-heal':
      return true;
    case 'edit':
      return action.drop === 0;
    case 'speed':
      return action.speed > speed;
    case 'step':
    case 'follow':
      return speed === 0;
    default:
      return changeOf(line) === 'nothing';
  }
}

/** Replaces the result of a key with a question, if the key would disturb an attached cluster. */
export function askIfAttached(state: State, pressed: Transition): Transition {
  if (!state.facts.isAttached) return pressed;
  const lines = pressed.effects.flatMap(effect => (effect.kind === 'execute' ? [effect.line] : []));
  if (lines.every(line => isHarmless(line, state))) return pressed;
  const question = `${shownLine(lines.join('; '))}: this changes the running cluster (${state.facts.store}). Do it?`;
  const isUndo = pressed.state.undo.length < state.undo.length;
  return only({
    ...state,
    node: pressed.state.node,
    line: pressed.state.line,
    mode: { kind: 'confirm', question, lines, ...(isUndo && { effect: 'undo' }) },
  });
}
