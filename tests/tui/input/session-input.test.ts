/**
 * Tests how the program tells keys from pasted text in a terminal that does not mark pastes.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { SessionInput } from '../../../tui/session/session-input.ts';
import { update } from '../../../tui/session/update.ts';
import { MAX_LINE } from '../../../tui/state/prompt/line-editor.ts';
import { MAX_RUNNING } from '../../../tui/state/send.ts';
import type { SessionEvent } from '../../../tui/state/session-event.ts';
import { InputSplitter } from '../../../tui/terminal/input.ts';
import { SMALL_LANGUAGE, stateWith, statusOf } from '../fixtures.ts';
import { runApp } from '../screen-lines.ts';

const test = suite('keys and pastes');

/** Linux passes on the input of a terminal in pieces of this length. */
const PIECE = 4_095;
const PAUSE_MS = 40;
const DOWN = '\x1b[B';

/** @param bursts the input, with a short pause before each burst */
function play(...bursts: readonly string[]) {
  const played = { state: stateWith([statusOf()]), sent: [] as string[], updates: 0 };
  let nowMs = 0;
  const happen = (sessionEvent: SessionEvent): void => {
    const { state, effects } = update(played.state, sessionEvent, SMALL_LANGUAGE);
    played.state = state;
    played.updates++;
    played.sent.push(...effects.flatMap(effect => (effect.kind === 'execute' ? [effect.line] : [])));
  };
  const input = new SessionInput({ state: () => played.state, now: () => nowMs, happen });
  const app = runApp(played.state, { onKey: input.onKey });
  input.connect(app.keys, app);
  const splitter = new InputSplitter();
  for (const burst of bursts) {
    nowMs += PAUSE_MS;
    for (let at = 0; at < burst.length; at += PIECE) input.take(splitter.push(burst.slice(at, at + PIECE)));
  }
  happen({ kind: 'typing-paused', nowMs });
  app.unmount();
  return { ...played };
}

test('lines without the colon run, also if the terminal does not mark the paste', () => {
  assert.equal(play('put 3 2\rget 3\r', 'kill 1\r').sent, ['put 3 2', 'get 3', 'kill 1']);
});

test('a key that is pressed right after Enter goes to the panels', () => {
  assert.is(play(':put a 1', '\r', '2').state.focus, 'links');
  assert.equal(play(':put a 1\r', 'x').sent, ['put a 1', 'kill 0']);
});

test('keys that arrive together with Enter on a busy machine go to the panels', () => {
  assert.equal(play(':put a 1\rjj', DOWN, 'x').sent, ['put a 1', 'kill 3']);
  assert.equal(play(':put a 1\rx', DOWN).sent, ['put a 1', 'kill 0']);
});

test('Backspace erases a character, also if it arrives together with other keys', () => {
  assert.is(play(':put a 123\x7f\x7f4').state.line.text, 'put a 14');
});

test('the unfinished last line of a paste stays in the command line', () => {
  for (const [paste, text] of [
    [':put a 1\rxadd', 'xadd2'],
    ['\x1b[200~put a 1\nx\x1b[201~', 'x2'],
  ] as const) {
    const { sent, state } = play(paste, '2');
    assert.equal([sent, state.line.text], [['put a 1'], text]);
  }
});

test('a long line is taken whole or refused in few steps, also without the colon', () => {
  const longest = `put a ${'x'.repeat(MAX_LINE - 6)}`;
  for (const colon of [':', '']) {
    assert.ok(play(`${colon}${longest}\r`).sent[0] === longest);
    const { sent, state, updates } = play(`${colon}${longest}${longest}\r`);
    assert.equal([sent, state.mode.kind, state.toast?.kind], [[], 'panels', 'bad']);
    assert.ok(updates < 1_000, `${updates} updates`);
  }
});

test('a long paste keeps its tabs, and a held key is no paste', () => {
  const line = `put a "${'p\t'.repeat(1_500)}"`;
  assert.equal(play(`:${line}\r`).sent, [line]);
  assert.equal(play('j'.repeat(2_000), DOWN, 'x').sent, ['kill 4']);
});

test('the events say how many lines of a paste were not run', () => {
  const lines = Array.from({ length: MAX_RUNNING + 25 }, (_, at) => `put a ${at}`);
  const { sent, state } = play(`${lines.join('\r')}\r`, '2');
  assert.equal(sent, lines.slice(0, MAX_RUNNING));
  assert.is(state.events.lines.at(-1)?.outcome, 'failed');
  assert.match(state.events.lines.at(-1)?.text ?? '', '25 lines');
});

test.run();
