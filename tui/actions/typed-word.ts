/**
 * Tells keys from text: a letter that stays alone for half a second is a key, and different letters in quick succession are text.
 * A few quick letters that begin no command are keys too, such as `K` and then `P`.
 *
 * The selection moves without that wait. So the `k` of `kill` moves it, and the `i` moves it back and opens the command line with `ki`.
 *
 * @module
 */
import { type ActionName, bindingOf } from '../keys/keys.ts';
import type { CommandLanguage } from '../state/prompt/command-language.ts';
import { setLine } from '../state/prompt/line-editor.ts';
import type { State, TypedWord } from '../state/state.ts';
import { andThen, only, type Transition } from '../state/step.ts';
import type { KeyPress } from '../terminal/input.ts';
import { isTypedAhead } from './prompt-input.ts';

export const LETTER_WAIT_MS = 500;
/** A held key makes an endless word, of which only the end is kept. */
const MAX_LETTERS = 30;
/** These actions change only the screen, so a word can take them back. */
const MOVES: readonly (ActionName | undefined)[] = [
  'up',
  'down',
  'left',
  'right',
  'first',
  'last',
  'replay-play',
];

/** Performs the action of a key. */
type Press = (state: State, key: KeyPress) => Transition;

const takesWords = ({ mode }: State): boolean =>
  mode.kind === 'panels' || mode.kind === 'calls' || (mode.kind === 'text' && !mode.fromPrompt);

function actionOf(state: State, letter: string): ActionName | undefined {
  const ownKey = state.mode.kind === 'panels' ? state.ownKeys[letter] : undefined;
  return bindingOf(ownKey ?? letter, { ...state, mode: { kind: 'panels' } })?.action;
}

const changedFields = (before: State, after: State): Partial<State> =>
  Object.fromEntries(
    Object.entries(before).filter(([field, value]) => after[field as keyof State] !== value),
  );

const openLine = (state: State, { moves, waiting, before }: TypedWord): State => ({
  ...state,
  ...before,
  word: null,
  mode: { kind: 'prompt' },
  line: setLine(state.line, moves + waiting),
});

/** Ends the word because text follows. A waiting letter begins that text. */
export const beginText = (state: State): State =>
  state.word?.waiting ? openLine(state, state.word) : { ...state, word: null };

/** Ends the word because no text follows. A waiting letter acts as a key. */
export function endWord(state: State, press: Press): Transition {
  const { word } = state;
  if (word === null) return only(state);
  // A reply may have opened its window during the wait. That window must not swallow the key.
  const isCovered = word.waiting !== '' && word.isInPanels && state.mode.kind === 'text';
  return [...word.waiting].reduce(
    (step, name) => andThen(step, at => press(at, { kind: 'key', name, text: name })),
    only({ ...state, word: null, mode: isCovered ? { kind: 'panels' } : state.mode }),
  );
}

/**
 * Whether quick letters may still be keys. Small letters such as `ps` could be any mistyped word, so keys must begin with a capital. `q` is
 * followed by its answer.
 */
function mayBeKeys(state: State, letters: string, language: CommandLanguage): boolean {
  if (/^q[yn]$/.test(letters)) return true;
  if (!/^\p{Lu}.{1,2}$/u.test(letters) || [...letters].some(letter => actionOf(state, letter) === undefined))
    return false;
  return language.complete(letters.toLowerCase(), letters.length, 0).words.length === 0;
}

const isOneLetter = (letters: string): boolean => new Set(letters).size <= 1;

function typeLetter(state: State, key: KeyPress, press: Press, language: CommandLanguage): Transition {
  const action = actionOf(state, key.text);
  if (action === 'tour-yes' && state.word === null) return press(state, key);
  const word = state.word ?? { moves: '', waiting: '', before: {}, isInPanels: state.mode.kind === 'panels' };
  const withLetter = (letters: string): string => (letters + key.text).slice(-MAX_LETTERS);
  if (word.waiting === '' && MOVES.includes(action)) {
    return andThen(press(state, key), moved => {
      const before = { ...changedFields(state, moved), ...word.before };
      return only({ ...moved, word: { ...word, moves: withLetter(word.moves), before } });
    });
  }
  const isRepeated = word.waiting !== '' && isOneLetter(word.waiting + key.text);
  const isKey = isRepeated || mayBeKeys(state, word.moves + word.waiting + key.text, language);
  if (state.word !== null && !isKey) return press(openLine(state, word), key);
  return only({ ...state, word: { ...word, waiting: withLetter(word.waiting) } });
}

/** Handles a key from the keyboard. */
export function typeKey(state: State, key: KeyPress, press: Press, language: CommandLanguage): Transition {
  if (takesWords(state) && !isTypedAhead(state, key)) {
    if (/^\p{L}$/u.test(key.text)) return typeLetter(state, key, press, language);
    // As in `n2> get a`, a letter that the user continues or erases has not stayed alone.
    const isEditing = /^[^:]/.test(key.text) || ['tab', 'backspace', 'escape'].includes(key.name);
    const { waiting = '' } = state.word ?? {};
    // No command has a key of time after its first letters. Enter ends a mistyped command.
    const isTimeKey = /^\p{Lu}/u.test(waiting) && /^[.,[{%]$/.test(key.text);
    if ((isEditing && !isTimeKey) || (key.name === 'enter' && !isOneLetter(waiting)))
      return press(beginText(state), key);
  }
  return andThen(endWord(state, press), at => press(at, key));
}
