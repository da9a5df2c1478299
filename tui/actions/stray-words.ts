/**
 * Notices a command that is typed without the colon. Its letters would act as keys: in `set a 1`, the `t` transfers the leadership.
 *
 * A letter that is no key, such as the `e` of `set` or `get`, begins a word. The keys that follow quickly belong to that word.
 *
 * @module
 */
import { bindingOf } from '../keys/keys.js';
import type { State } from '../state/state.js';
import { only, type Surroundings, type Transition } from '../state/step.js';
import type { KeyPress } from '../terminal/input.js';

/** A longer pause ends the word. So do the colon, `?` and any key without a text, such as Escape. */
const TYPING_GAP_MS = 700;
const ADVICE = 'to type a command, press : first';

export const endWord = (state: State, { text }: KeyPress): State =>
  state.strayWordMs !== null && ['', ':', '?'].includes(text) ? { ...state, strayWordMs: null } : state;

/** Returns null if the key is meant as a key. */
export function strayLetter(state: State, { name }: KeyPress, { nowMs }: Surroundings): Transition | null {
  const isInWord = state.strayWordMs !== null && nowMs - state.strayWordMs < TYPING_GAP_MS;
  if (isInWord)
    return only({ ...state, strayWordMs: nowMs, toast: { kind: 'note', line: '', text: ADVICE } });
  const isNoKey =
    /^[a-z]$/.test(name) && bindingOf(name, state) === null && !Object.hasOwn(state.ownKeys, name);
  return isNoKey ? only({ ...state, strayWordMs: nowMs }) : null;
}
