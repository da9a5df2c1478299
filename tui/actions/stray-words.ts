/**
 * Notices a command that is typed without the colon. Its letters would act as keys: in `set a 1`, the `t` transfers the leadership.
 *
 * A letter that is no key, such as the `e` of `set` or `get`, begins a word. The keys that follow quickly belong to that word.
 * An attached program needs none of this, because it asks before each fault (`attached-keys.ts`).
 *
 * @module
 */
import { bindingOf } from '../keys/keys.js';
import type { State } from '../state/state.js';
import { only, type Surroundings, type Transition } from '../state/step.js';
import type { KeyPress } from '../terminal/input.js';

/** A longer pause ends the word. */
const TYPING_GAP_MS = 700;
const ADVICE = { kind: 'note', line: '', text: 'to type a command, press : first' } as const;

/** The colon, `?`, and keys such as Escape end the word, and act as usual. */
export function endWord(state: State, { name, text }: KeyPress): State {
  const endsIt = name !== 'enter' && ['', ':', '?'].includes(text);
  return endsIt && state.strayWordMs !== null ? { ...state, strayWordMs: null } : state;
}

/** Returns null if the key is meant as a key. */
export function strayLetter(state: State, { name }: KeyPress, { nowMs }: Surroundings): Transition | null {
  if (state.facts.isAttached) return null;
  if (state.strayWordMs !== null && nowMs - state.strayWordMs < TYPING_GAP_MS)
    return only({ ...state, strayWordMs: name === 'enter' ? null : nowMs, toast: ADVICE });
  const isKey = bindingOf(name, state) !== null || Object.hasOwn(state.ownKeys, name);
  return /^[a-z]$/.test(name) && !isKey ? only({ ...state, strayWordMs: nowMs }) : null;
}
