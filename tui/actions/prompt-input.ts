/**
 * Handles keys and pasted text in the command line.
 *
 * @module
 */

import { sep } from 'node:path';
import { DATABASE_CHANGING_COMMANDS } from '../../src/base/command-names.ts';
import { count, grouped } from '../../src/base/display/format.ts';
import { standsStill } from '../../src/explain/view/status-facts.ts';
import { type LocalParse, parseLocal } from '../prompt/local-commands.ts';
import { parseTest } from '../prompt/test-command.ts';
import { sentCommand } from '../state/command-changes.ts';
import { addCommand, answerCommand, shownLine } from '../state/event-lines.ts';
import { actionOf } from '../state/jobs.ts';
import type { Look } from '../state/look.ts';
import { remember, searchBack, walk } from '../state/prompt/command-history.ts';
import {
  EMPTY_LINE,
  edit,
  insert,
  type Line,
  MAX_ASSISTED_LINE,
  MAX_LINE,
  setLine,
} from '../state/prompt/line-editor.ts';
import { withoutColon } from '../state/prompt/redis-lines.ts';
import { MAX_RUNNING, READ_ONLY, sendUndoable } from '../state/send.ts';
import type { State } from '../state/state.ts';
import { type Effect, only, type Surroundings, type Transition } from '../state/step.ts';
import { suggestionFor } from '../state/suggestion.ts';
import type { KeyPress } from '../terminal/input.ts';
import { setFilter } from './filter-input.ts';
import { cancelJobs, listJobs } from './job-actions.ts';

function nodeCount(state: State): number {
  return state.status?.nodes.length ?? state.facts.nodes;
}

const knownKeys = ({ store, replicas }: State): readonly string[] => [
  ...new Set([...(replicas?.keys ?? []), ...(store?.keys ?? [])].map(({ key }) => key)),
];

function withLine(state: State, line: Line): State {
  return { ...state, line, isLineTooLong: state.isLineTooLong && line.text !== '' };
}

export const TOO_LONG = `not run: the line is longer than ${grouped(MAX_LINE)} characters; use redis-cli -x for such a value`;

/** Inserts typed or pasted text. If the text does not fit, the line is marked, so that no part of it runs. */
function withText(state: State, text: string): State {
  const isLineTooLong = state.isLineTooLong || state.line.text.length + text.length > MAX_LINE;
  return isLineTooLong ? { ...state, isLineTooLong } : { ...state, line: insert(state.line, text) };
}

/** Whether a key after Enter belongs to the next line. For example, an `x` in a pasted command must not kill a node. */
export const isTypedAhead = ({ ranLineMs }: State, key: KeyPress): boolean =>
  ranLineMs !== null && (key.text !== '' || key.name === 'enter');

/** Says in the events how many lines of a paste were not run. The replies to its other lines would replace a toast. */
export function withRefusalTold(state: State, nowMs: number): State {
  if (state.refusedLines === 0) return state;
  const line = `the last ${count(state.refusedLines, 'line')} of the paste`;
  const text = `not run: at most ${grouped(MAX_RUNNING)} commands can wait; use :run FILE`;
  const events = answerCommand(addCommand(state.events, line, nowMs), state.events.nextId, 'failed', text);
  return { ...state, events, refusedLines: 0, toast: { kind: 'bad', line, text } };
}

/**
 * Whether a line waits for the reply to the previous one. The lines of a paste do. So does a line that was typed ahead, unless the
 * previous one works in the background. A command that moves stopped time never waits, because the previous one may need it.
 */
function waitsForPrevious({ ranLineMs, jobs, status }: State, line: string, isPasted: boolean): boolean {
  if (ranLineMs === null) return false;
  const kind = actionOf(line)?.kind ?? '';
  if (status !== null && standsStill(status) && ['speed', 'step', 'follow', 'resume'].includes(kind))
    return false;
  const previous = jobs.at(-1)?.line ?? '';
  return isPasted || (actionOf(previous)?.kind !== 'random' && parseTest(previous) === null);
}

/** Returns the question before a line that deletes all keys, unless these keys end with this program anyway. */
function flushQuestion({ facts, status }: State, line: string): string | null {
  if (facts.isReadOnly || (status?.durable === false && !facts.isAttached)) return null;
  const name = sentCommand(actionOf(line));
  if (name === null || name === 'swapdb' || !DATABASE_CHANGING_COMMANDS.includes(name)) return null;
  const keys = name === 'flushall' ? 'all keys' : 'all keys of one database';
  return `${shownLine(line)}: this deletes ${keys} in the cluster (${facts.store}). Do it?`;
}

/** Keeps input that has arrived together with a line while that line's question is open, so that none of its letters answers. */
export const withRest = (state: State, text: string): State | null =>
  state.mode.kind === 'confirm' && state.mode.rest !== undefined
    ? { ...state, mode: { ...state.mode, rest: state.mode.rest + text } }
    : null;

/** Runs the line and leaves the command line. */
function submit(
  state: State,
  around: Surroundings,
  source: 'keys' | 'paste' | 'settings' = 'keys',
): Transition {
  const text = withoutColon(state.line.text.trim());
  const cleared = withLine(state, { ...EMPTY_LINE, killed: state.line.killed });
  if (state.isLineTooLong) {
    const toast = { kind: 'bad', line: '', text: TOO_LONG } as const;
    return only({ ...cleared, mode: { kind: 'panels' }, toast, ranLineMs: around.nowMs });
  }
  if (text === '') return only({ ...cleared, mode: { kind: 'panels' } });
  // After one refused line, no later line of the paste runs, because it may depend on that line.
  if (state.ranLineMs !== null && (state.refusedLines > 0 || state.jobs.length >= MAX_RUNNING))
    return only({ ...cleared, mode: { kind: 'panels' }, refusedLines: state.refusedLines + 1 });
  const isKept = text.length <= MAX_ASSISTED_LINE;
  const history = remember(state.history, isKept ? text : '');
  const next: State = { ...cleared, history, mode: { kind: 'panels' }, ranLineMs: around.nowMs };
  const local = parseLocal(text);
  if (local !== null) return submitLocal(next, text, local, around.nowMs);
  const question = source === 'settings' ? null : flushQuestion(state, text);
  const sent =
    question === null
      ? sendUndoable(next, [text], around.nowMs, waitsForPrevious(state, text, source !== 'keys'))
      : only({ ...next, mode: { kind: 'confirm', question, lines: [text], rest: '' } });
  return isKept ? { ...sent, effects: [{ kind: 'remember', line: text }, ...sent.effects] } : sent;
}

/** Runs a line that the user has not typed, such as a line of the settings. The text in the command line is kept. */
export function runLine(state: State, line: string, around: Surroundings, follows = false): Transition {
  const typed = {
    line: setLine(EMPTY_LINE, line),
    isLineTooLong: false,
    ranLineMs: follows ? around.nowMs : null,
  };
  const ran = submit({ ...state, ...typed }, around, 'settings');
  const mode = ran.state.mode.kind === 'panels' ? state.mode : ran.state.mode;
  const { line: edited, history, ranLineMs, isLineTooLong } = state;
  return {
    state: { ...ran.state, mode, line: edited, history, ranLineMs, isLineTooLong },
    effects: ran.effects.filter(effect => effect.kind !== 'remember'),
  };
}

function submitLocal(state: State, line: string, parsed: LocalParse, nowMs: number): Transition {
  const remember: Effect = { kind: 'remember', line };
  if (parsed.kind === 'invalid') {
    return {
      state: { ...state, toast: { kind: 'bad', line, text: parsed.text, shortText: parsed.reason } },
      effects: [remember],
    };
  }
  const { command } = parsed;
  if (command.kind === 'quit') return { state, effects: [remember, { kind: 'quit' }] };
  if (command.kind === 'keys') {
    return {
      state: { ...state, mode: { kind: 'help', scroll: 0, filter: EMPTY_LINE, isFull: true } },
      effects: [remember],
    };
  }
  if (command.kind === 'jobs' || command.kind === 'cancel') {
    const step = command.kind === 'jobs' ? listJobs(state, nowMs) : cancelJobs(state, command.which);
    return { ...step, effects: [remember, ...step.effects] };
  }
  if (command.kind === 'theme') {
    const look: Look = { ...state.look, choice: command.choice };
    return { state: { ...state, look }, effects: [remember] };
  }
  if (state.facts.isReadOnly && command.kind === 'load') {
    return { state: { ...state, toast: { kind: 'bad', line, text: READ_ONLY } }, effects: [remember] };
  }
  const isTour = command.kind === 'tour';
  // Focus the panels, because the keys of the tour work only there.
  const ready: State = isTour ? { ...state, mode: { kind: 'panels' }, toast: null } : state;
  return { state: ready, effects: [remember, { kind: 'local', command }] };
}

/** Replaces the text from `start` to the cursor with a word. */
function withWord(line: Line, start: number, word: string): Line {
  const text = line.text.slice(0, start) + word + line.text.slice(line.cursor).replace(/^ +/, '');
  return setLine(line, text, start + word.length);
}

/**
 * Completes the word at the cursor. A single match is inserted with a space after it. If there are several matches,
 * their common prefix is inserted first, then each match in turn.
 */
function complete(state: State, around: Surroundings): State {
  const { line, completion } = state;
  if (completion !== null && completion.line === line) {
    const at = (completion.at + 1) % completion.words.length;
    const next = withWord(line, completion.start, completion.words[at] ?? '');
    return { ...state, line: next, completion: { ...completion, at, line: next } };
  }
  if (line.text.length > MAX_ASSISTED_LINE) return state;
  const types = state.status?.messageTypes;
  const { start, words } = around.language.complete(
    line.text,
    line.cursor,
    nodeCount(state),
    types,
    knownKeys(state),
  );
  const [first] = words;
  if (first === undefined) return state;
  if (words.length === 1) {
    const isFolder = first.endsWith('/') || first.endsWith(sep);
    return withLine(state, withWord(line, start, isFolder ? first : `${first} `));
  }
  const typed = line.text.slice(start, line.cursor);
  const shared = words.reduce(commonPrefix);
  const isLonger = shared.length > typed.length && shared.startsWith(typed);
  const next = withWord(line, start, isLonger ? shared : first);
  return { ...state, line: next, completion: { start, words, at: isLonger ? -1 : 0, line: next } };
}

function commonPrefix(a: string, b: string): string {
  let length = 0;
  while (length < a.length && a[length] === b[length]) length++;
  return a.slice(0, length);
}

function walkHistory(state: State, step: -1 | 1): State {
  const { history, line } = walk(state.history, step, state.line.text);
  if (line === null) return state;
  return { ...state, history, line: setLine(state.line, line) };
}

export function promptKey(state: State, key: KeyPress, around: Surroundings): Transition {
  switch (key.name) {
    case 'enter':
      return submit(state, around);
    case 'tab':
      return only(complete(state, around));
    case 'escape': {
      const killed = (state.isLineTooLong ? '' : state.line.text) || state.line.killed;
      return only({
        ...state,
        mode: { kind: 'panels' },
        line: { ...EMPTY_LINE, killed },
        isLineTooLong: false,
      });
    }
    case 'ctrl-c': {
      if (state.line.text === '') return only({ ...state, mode: { kind: 'panels' } });
      return only({ ...withLine(state, setLine(state.line, '')), history: remember(state.history, '') });
    }
    case 'ctrl-d':
      if (state.line.text === '') return only({ ...state, mode: { kind: 'panels' } });
      break;
    case 'ctrl-z':
      return { state, effects: [{ kind: 'suspend' }] };
    case 'ctrl-l':
      return { state, effects: [{ kind: 'repaint' }] };
    case 'ctrl-r': {
      const position = state.history.lines.length;
      return only({ ...state, mode: { kind: 'reverse-search', query: '', position } });
    }
    case 'up':
    case 'ctrl-p':
      return only(walkHistory(state, -1));
    case 'down':
    case 'ctrl-n':
      return only(walkHistory(state, 1));
    case 'right':
    case 'end':
    case 'ctrl-e':
    case 'ctrl-f':
      if (suggestionFor(state) !== '') return only(withLine(state, insert(state.line, suggestionFor(state))));
      break;
    case 'backspace':
      if (state.line.text === '') return only({ ...state, mode: { kind: 'panels' } });
      break;
  }
  if (key.text !== '') return only(withText(state, key.text));
  const edited = edit(state.line, key);
  return only(edited === null ? state : withLine(state, edited));
}

/**
 * Handles keys of the backward search. Each character narrows the search, Ctrl-R finds the next older line, Enter runs
 * the line, and other keys start editing it.
 */
export function reverseSearchKey(state: State, key: KeyPress, around: Surroundings): Transition {
  if (state.mode.kind !== 'reverse-search') return only(state);
  const { query, position } = state.mode;
  const search = (text: string, from: number): Transition => {
    const found = text === '' ? null : searchBack(state.history, text, from);
    const at = found?.position ?? position;
    const line = found === null ? state.line : setLine(state.line, found.line);
    return only({ ...state, line, mode: { kind: 'reverse-search', query: text, position: at } });
  };
  if (key.name === 'ctrl-r') return search(query, position);
  if (key.name === 'backspace') return search(query.slice(0, -1), state.history.lines.length);
  if (key.text !== '') return search(query + key.text, Math.min(position + 1, state.history.lines.length));
  const editing: State = { ...state, mode: { kind: 'prompt' } };
  if (key.name === 'ctrl-c' || key.name === 'ctrl-g') return only(withLine(editing, setLine(state.line, '')));
  return key.name === 'escape' ? only(editing) : promptKey(editing, key, around);
}

/**
 * Inserts pasted text into the command line, whatever has the focus. Each complete line runs. An incomplete last line
 * stays for editing.
 */
export function pasteText(state: State, text: string, around: Surroundings): Transition {
  if (state.mode.kind === 'filter') {
    const first = text.split(/[\r\n]/, 1)[0] ?? '';
    return setFilter(state, insert(state.mode.line, first));
  }
  const held = withRest(state, text);
  if (held !== null) return only(held);
  const [first = '', ...others] = text.split(/\r\n|\r|\n/);
  const opened: State = { ...state, mode: { kind: 'prompt' } };
  let step = only(withText(opened, first));
  for (const [at, line] of others.entries()) {
    const submitted = submit(step.state, around, 'paste');
    const asking =
      submitted.state.mode.kind === 'confirm' && withRest(submitted.state, others.slice(at).join('\n'));
    if (asking) return { state: asking, effects: [...step.effects, ...submitted.effects] };
    const next = withText({ ...submitted.state, mode: { kind: 'prompt' } }, line);
    step = { state: next, effects: [...step.effects, ...submitted.effects] };
  }
  // There is no incomplete line to edit, so the panels get the focus back.
  const isOver =
    others.length > 0 &&
    step.state.line.text === '' &&
    !step.state.isLineTooLong &&
    step.state.mode.kind === 'prompt';
  return isOver ? { ...step, state: { ...step.state, mode: { kind: 'panels' } } } : step;
}
