/**
 * Decides whether quick letters are keys, or a command that is typed without the colon.
 *
 * For example, the `k` of `kill` moves the selection at once. The `i` would isolate a node, so it waits, and the first `l` waits behind it.
 * The second `l` completes the name: the selection moves back, and the command line opens with `kill`.
 *
 * @module
 */
import { COMMAND_NAMES } from '../../src/cluster/chaos/language/command-table.js';
import { bindingOf } from '../keys/keys.js';
import { LOCAL_NAMES } from '../prompt/local-commands.js';
import { setLine } from '../state/prompt/line-editor.js';
import { REDIS_NAMES } from '../state/prompt/redis-lines.js';
import type { State, TypedWord } from '../state/state.js';
import { andThen, only, type Transition } from '../state/step.js';
import type { KeyPress } from '../terminal/input.js';
import { isTypedAhead } from './prompt-input.js';

/** The waiting letters act as keys after this pause. */
export const LETTER_WAIT_MS = 480;
/** A letter after a longer pause begins a new word. */
const WORD_GAP_MS = 700;
/** A held key makes an endless word, of which only the end is kept. */
const MAX_LETTERS = 30;
/** Undo and heal look for a change in the status, so they cannot act in the same moment as that change. */
const NEEDS_STATUS = /[uH]/;

const NAMES: readonly string[] = [...COMMAND_NAMES, ...LOCAL_NAMES, ...REDIS_NAMES, 'exit'];
const NO_WORD: TypedWord = {
  text: '',
  waiting: '',
  awaitsStatus: false,
  hasStrayLetter: false,
  before: {},
  lastMs: 0,
};

/** Performs the action of a key. */
type Press = (state: State, key: KeyPress) => Transition;

const takesWords = ({ mode }: State): boolean =>
  mode.kind === 'panels' || mode.kind === 'calls' || (mode.kind === 'text' && !mode.fromPrompt);

const isKey = (state: State, letter: string): boolean =>
  bindingOf(letter, { ...state, mode: { kind: 'panels' } }) !== null || Object.hasOwn(state.ownKeys, letter);

/** Returns the longest end of the text that begins a name. Capitals count only in the whole text, so that `P` after `K` does not wait. */
function nameStartIn(text: string): string {
  const ends = Array.from(text, (_, at) => (at === 0 ? text.toLowerCase() : text.slice(at)));
  return ends.find(end => NAMES.some(name => name.startsWith(end))) ?? '';
}

/** `xr` kills and revives a node. `xl` cuts a link and selects the next one. */
const USUAL_PAIR = /^(?:xr|.[hjkl])$/;

/** If more text follows, several waiting letters are an unfinished or misspelled name. */
const isUnfinishedName = ({ text, waiting }: TypedWord): boolean =>
  /^[a-z]{2,}$/.test(waiting) && (waiting.length > 2 || !USUAL_PAIR.test(nameStartIn(text)));

/** As in `ptu 3 2`. A move to another node shows that the letters are keys. */
const mayMisspell = (word: TypedWord, letter: string): boolean =>
  isUnfinishedName(word) && word.waiting.length < MAX_LETTERS && !/[jkA-Z]/.test(letter);

/** As in `pt 3 2`, or `iso` and Tab. Two letters before Tab or Enter are keys. */
function endsName(word: TypedWord, { name, text }: KeyPress): boolean {
  const isLong = word.waiting.length > 2 || nameStartIn(word.text).length > 2;
  return isUnfinishedName(word) && (text === ' ' || (isLong && (name === 'tab' || name === 'enter')));
}

const changesOnlyView = ({ state, effects }: Transition): boolean =>
  takesWords(state) && effects.every(({ kind }) => kind === 'read-calls' || kind === 'replay');

const changedFields = (before: State, after: State): Partial<State> =>
  Object.fromEntries(
    Object.entries(before).filter(([field, value]) => after[field as keyof State] !== value),
  );

const openLine = (state: State, { text, before }: TypedWord): State => ({
  ...state,
  ...before,
  word: null,
  mode: { kind: 'prompt' },
  line: setLine(state.line, text),
});

/** A reply may have opened its window during the wait. That window must not swallow the keys. */
function pressAll(state: State, letters: string, press: Press): Transition {
  const isCovered = letters !== '' && state.mode.kind === 'text';
  return [...letters].reduce(
    (step, name) => andThen(step, at => press(at, { kind: 'key', name, text: name })),
    only(isCovered ? { ...state, mode: { kind: 'panels' } } : state),
  );
}

/** Ends the wait of the letters, because the user has paused. A slow typist can still continue the word. */
export function endWait(state: State, press: Press): Transition {
  const { word } = state;
  if (word === null || word.waiting === '') return only(state);
  const later = word.waiting.slice(1).search(NEEDS_STATUS);
  const due = later === -1 ? word.waiting : word.waiting.slice(0, later + 1);
  const waiting = word.waiting.slice(due.length);
  return pressAll(
    { ...state, word: { ...word, waiting, awaitsStatus: waiting !== '', before: {} } },
    due,
    press,
  );
}

/** Call this before any input that is no letter. */
export const endWord = (state: State, press: Press): Transition =>
  state.word === null ? only(state) : pressAll({ ...state, word: null }, state.word.waiting, press);

/** Adds a letter to a word in which no letter waits. */
function pressOrWait(state: State, word: TypedWord, key: KeyPress, press: Press): Transition {
  if (!takesWords(state)) return press({ ...state, word: null }, key);
  const pressed = press(state, key);
  const isUndoable = changesOnlyView(pressed);
  if (!isUndoable && key.name !== 'K' && nameStartIn(word.text) !== '')
    return only({ ...state, word: { ...word, waiting: key.text } });
  const before = isUndoable ? { ...changedFields(state, pressed.state), ...word.before } : {};
  return { ...pressed, state: { ...pressed.state, word: { ...word, waiting: '', before } } };
}

function typeLetter(state: State, word: TypedWord, key: KeyPress, press: Press): Transition {
  const asKeys = pressAll(state, word.waiting, press);
  const text = (word.text + key.text).slice(-MAX_LETTERS);
  const isAnswer = asKeys.state.mode.kind === 'confirm' && bindingOf(key.text, asKeys.state) !== null;
  const hasStrayLetter = word.hasStrayLetter || !(isAnswer || isKey(asKeys.state, key.text));
  const longer = { ...word, text, hasStrayLetter };
  const nameStart = nameStartIn(text);
  // One repeated letter is no word, such as an `n` too many at the end of the tour.
  if (NAMES.includes(nameStart) || (hasStrayLetter && new Set(text).size > 1))
    return only(openLine(state, longer));
  if (word.waiting === '') return pressOrWait(state, longer, key, press);
  if ((nameStart.length > word.waiting.length && key.name !== 'K') || mayMisspell(word, key.text))
    return only({ ...state, word: { ...longer, waiting: word.waiting + key.text } });
  // The selection moves at once, while the undo of `pu` still waits.
  if (/[jk]/.test(key.text) && /^.u$/.test(word.waiting))
    return andThen(endWait({ ...state, word: longer }, press), at => press(at, key));
  if (NEEDS_STATUS.test(key.text) && takesWords(asKeys.state))
    return andThen(asKeys, at => only({ ...at, word: { ...longer, waiting: key.text, before: {} } }));
  return andThen(asKeys, at => pressOrWait(at, { ...longer, before: {} }, key, press));
}

/** Handles a key from the keyboard. */
export function typeKey(state: State, key: KeyPress, nowMs: number, press: Press): Transition {
  const known = state.word ?? NO_WORD;
  if (known.awaitsStatus) return andThen(endWait(state, press), at => typeKey(at, key, nowMs, press));
  const word = known.waiting !== '' || nowMs - known.lastMs < WORD_GAP_MS ? known : NO_WORD;
  if (takesWords(state) && !isTypedAhead(state, key)) {
    if (/^[a-z]$/i.test(key.text)) return typeLetter(state, { ...word, lastMs: nowMs }, key, press);
    // As in `n2> get a`.
    const isText = word.hasStrayLetter ? /^[^:?]/.test(key.text) : endsName(word, key);
    if (isText) return press(openLine(state, word), key);
  }
  return andThen(endWord(state, press), at => press(at, key));
}
