/**
 * Handles the mouse. A click on a key hint presses the key. A click on anything else selects it, and a second click
 * explains it. The wheel scrolls.
 *
 * @module
 */

import type { Pointed } from '../state/pointed.ts';
import type { State } from '../state/state.ts';
import { only, type Surroundings, type Transition } from '../state/step.ts';
import type { MouseEvent } from '../terminal/input.ts';
import { ACTIONS } from './actions.ts';

/** Number of lines for each step of the wheel. */
const WHEEL_LINES = 3;

const isSame = (state: State, selected: Partial<State>): boolean =>
  Object.entries(selected).every(
    ([field, value]) => JSON.stringify(value) === JSON.stringify(state[field as keyof State]),
  );

/** The key that a click presses, or the resulting step. */
export type Clicked = { readonly press: string } | Transition;

function click(state: State, { panel, click: on }: Pointed): Clicked {
  if (on !== null && 'press' in on) return on;
  const { kind } = state.mode;
  // A click outside a window that only shows text closes it.
  if ((kind === 'help' || kind === 'text') && panel !== null) return { press: 'escape' };
  const selected = on?.select ?? {};
  const isSelected = Object.keys(selected).length > 0 && isSame(state, selected);
  if (kind === 'menu' && panel === null)
    return isSelected ? { press: 'enter' } : only({ ...state, ...selected });
  if (kind !== 'panels' || panel === null) return only(state);
  return isSelected && state.focus === panel
    ? { press: 'enter' }
    : only({ ...state, focus: panel, ...selected });
}

export function mouseInput(
  state: State,
  button: MouseEvent['button'],
  pointed: Pointed,
  around: Surroundings,
): Clicked {
  if (button === 'left') return click(state, pointed);
  const { kind } = state.mode;
  if (kind !== 'panels' && kind !== 'help' && kind !== 'text') return only(state);
  const under = kind === 'panels' ? pointed.panel : null;
  const action = ACTIONS[button === 'wheel-up' ? 'up' : 'down'];
  let next: State = under === null ? state : { ...state, focus: under };
  for (let line = 0; line < WHEEL_LINES; line++) next = action(next, '', around).state;
  return only(next);
}
