import { setImmediate as turn } from 'node:timers/promises';
import { stripVTControlCharacters } from 'node:util';
import type { ReactElement } from 'react';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { FullScreen } from '../../../tui/ink-workarounds/full-screen.ts';
import { fitRow, plainText, span } from '../../../tui/pictures/rows.ts';
import type { State } from '../../../tui/state/state.ts';
import { type Cause, StateStore } from '../../../tui/state/store.ts';
import { STYLE_NAMES } from '../../../tui/theme/palettes.ts';
import { createTheme } from '../../../tui/theme/theme.ts';
import { eventually } from '../../helpers/serve.ts';
import { eventsOf, stateWith, statusOf } from '../fixtures.ts';
import { FakeTerminal, type RunningApp, runApp, screenLines } from '../screen-lines.ts';

// These modules load Ink, which `screen-lines.ts` must do first.
const { renderToString } = await import('ink');
const { createElement } = await import('react');
const { Spans } = await import('../../../tui/ink-workarounds/spans.tsx');
const { Styled } = await import('../../../tui/components/styled.tsx');
const { ThemeContext } = await import('../../../tui/hooks/use-app-state.ts');

const test = suite('screen');

/** Collects the output until it contains the text. */
async function outputWith({ terminal }: RunningApp, text: string): Promise<string> {
  let output = '';
  return eventually(text, async () => {
    output += terminal.take();
    return output.includes(text) ? output : undefined;
  });
}

async function withApp(
  state: State,
  act: (app: RunningApp, first: string) => Promise<void>,
  isAscii = false,
): Promise<void> {
  const app = runApp(state, { theme: createTheme('dark', 3, isAscii) });
  try {
    await act(app, await outputWith(app, 'quit'));
  } finally {
    app.unmount();
  }
}

const change = ({ store }: RunningApp, changed: Partial<State>): void =>
  store.set({ ...store.state, ...changed }, 'input');
const noted = (text: string): Partial<State> => ({ toast: { kind: 'note', line: '', text } });
const STATE = stateWith([statusOf()]);

test('the terminal gets the same screen as the text output, and no line feed that could scroll it', () =>
  withApp(STATE, async (_, first) => {
    assert.not.match(first, '\n');
    const rows = first.split('\x1b[E').map(row => stripVTControlCharacters(row).trimEnd());
    assert.equal(rows, screenLines(STATE));
  }));

test('a frame writes only its changed rows, in one synchronized update, and does not clear the screen', () =>
  withApp(STATE, async app => {
    change(app, noted('a short note'));
    const output = await outputWith(app, 'a short note');
    assert.ok(output.startsWith('\x1b[?2026h\x1b[H') && output.endsWith('\x1b[?2026l'));
    assert.is(stripVTControlCharacters(output).trim(), 'a short note');
    assert.match(output, '\x1b[K', 'the rest of a short row is erased');
    assert.not.match(output, 'J');
  }));

test('the last cell of a full row is not erased', () =>
  withApp(STATE, async app => {
    change(app, { node: 1 });
    assert.not.match(await outputWith(app, '▶'), '\x1b[K');
  }));

test('after a repaint or a resize, all rows are written again', () =>
  withApp(STATE, async app => {
    app.terminal.columns = 100;
    change(app, { columns: 100, repaints: 1 });
    const [, after = ''] = (await outputWith(app, '\x1b[2J')).split('\x1b[2J');
    const rows = after.split('\x1b[E').map(row => stripVTControlCharacters(row).trimEnd());
    assert.equal(rows, screenLines(app.store.state));
  }));

test('a slow terminal gets the newest frame, not all of them', () =>
  withApp(STATE, async app => {
    app.terminal.writableNeedDrain = true;
    change(app, noted('the older note'));
    await eventually('the skipped frame', async () => app.terminal.listenerCount('drain') > 0 || undefined);
    change(app, noted('the newer note'));
    await turn();
    assert.is(app.terminal.take(), '');
    app.terminal.writableNeedDrain = false;
    app.terminal.emit('drain');
    const output = await outputWith(app, 'the newer note');
    assert.not.match(output, 'the older note');
  }));

test('after characters that terminals measure differently, the edge of the frame gets its column', () =>
  withApp(stateWith([statusOf({ events: eventsOf(['kv', null, 'put हिन्दी 👨‍👩‍👧‍👦']) })]), async (_, first) =>
    assert.match(first.split('\x1b[E').find(row => row.includes('हिन्दी')) ?? '', '\x1b[80G│'),
  ));

test('an ASCII terminal gets no other characters, also from events', () =>
  withApp(
    // The newest event wraps, and older ones are cut.
    stateWith([
      statusOf({
        events: eventsOf(['kv', null, `put 鍵 ${'é'.repeat(200)}`], ['kv', null, `get ${'é'.repeat(200)}`]),
      }),
    ]),
    async (_, first) => assert.match(stripVTControlCharacters(first), /^[ -~]*put \?\? \?+~[ -~]*$/),
    true,
  ));

test('the error of a component reaches the program', async () => {
  const errors: unknown[] = [];
  const broken = Object.defineProperty({ ...createTheme('dark', 0, false) }, 'styles', {
    get: () => assert.unreachable('a broken theme'),
  });
  const app = runApp(STATE, { theme: broken, onError: error => errors.push(error) });
  assert.match(String(await eventually('the error', async () => errors[0])), 'a broken theme');
  app.unmount();
});

test('closing gives back the screen, the cursor, line wrap and paste, once, and nothing is drawn after it', async () => {
  const output = new FakeTerminal();
  const left: string[] = [];
  const screen = new FullScreen({
    output,
    isAscii: false,
    writeNow: text => left.push(text),
  });
  screen.open();
  output.take();
  screen.write('late');
  screen.close();
  screen.close();
  await turn();
  assert.is(output.take(), '');
  assert.is(left.length, 1);
  for (const code of ['\x1b[?1049l', '\x1b[?25h', '\x1b[?7h', '\x1b[?2004l', '\x1b[0m'])
    assert.match(left[0] ?? '', code);
});

/** A store with a clock of the test, whose frames take `costMs`. */
class TimedStore {
  nowMs = 0;
  costMs = 0;
  frames = 0;
  readonly store = new StateStore(STATE, () => this.nowMs);

  constructor() {
    this.store.subscribe(() => {
      this.frames++;
      this.nowMs += this.costMs;
      this.store.drawn();
    });
  }

  /** Returns the number of frames that the change causes at once. */
  set(cause: Cause, changed: Partial<State> = {}): number {
    this.frames = 0;
    this.store.set({ ...this.store.state, ...changed }, cause);
    return this.frames;
  }

  /** Sends a status every 5 ms, and returns the number of frames. */
  run(forMs: number, changed: () => Partial<State> = () => ({})): number {
    let frames = 0;
    for (const endMs = this.nowMs + forMs; this.nowMs < endMs; this.nowMs += 5)
      frames += this.set('status', changed());
    return frames;
  }
}

test('at rest, a frame of motion moves only the ring, and the figures follow once a second', () => {
  const timed = new TimedStore();
  const { store } = timed;
  const shown = new Set<State>();
  for (let tick = 1; tick <= 12; tick++) {
    timed.nowMs += 170;
    assert.is(timed.set('motion', { nowMs: tick }), 1);
    assert.is(store.motionMs(), tick);
    shown.add(store.shown());
  }
  assert.is(shown.size, 2);
  timed.set('input');
  timed.nowMs += 170;
  timed.set('motion', { nowMs: 13 });
  assert.is(store.shown(), store.state, 'after a key, every frame shows everything');
  store.close();
});

test('figures are shown twice a second, elections ten times, and a key at once', () => {
  const timed = new TimedStore();
  assert.is(timed.run(2_000), 4);
  timed.nowMs += 100;
  assert.is(
    timed.run(2_000, () => ({ status: statusOf({ term: timed.nowMs }) })),
    20,
  );
  timed.set('input', { status: statusOf() });
  timed.nowMs += 100;
  assert.is(timed.set('status', { status: statusOf({ drops: [[0, 1, 1]] }) }), 1, 'a new fault is no figure');
  assert.is(timed.set('input'), 1, 'a key does not wait after a frame of the status');
  assert.is(timed.set('input'), 0, 'a repeated key waits');
  timed.nowMs += 25;
  assert.is(timed.set('input'), 1);
  timed.store.close();
});

test('input that arrives together is drawn in one frame', () => {
  const timed = new TimedStore();
  timed.store.together(() => {
    for (let node = 0; node < 3; node++) assert.is(timed.set('input', { node }), 0);
  });
  assert.equal([timed.frames, timed.store.shown().node], [1, 2]);
  timed.store.close();
});

test('frames that take long become fewer, and as many as before when they are quick again', () => {
  const timed = new TimedStore();
  timed.costMs = 60;
  timed.run(20_000);
  assert.ok(timed.run(10_000) <= 5, 'slow');
  timed.costMs = 2;
  timed.run(20_000);
  assert.ok(timed.run(10_000) >= 19, 'quick');
  timed.store.close();
});

test('slow frames delay neither the effects of a key nor a new leader', () => {
  const timed = new TimedStore();
  timed.costMs = 60;
  timed.run(20_000);
  timed.set('input');
  assert.is(timed.run(2_100), 4);
  timed.costMs = 200;
  timed.run(20_000);
  timed.set('input');
  assert.is(timed.set('status', { status: statusOf({ leader: 3 }) }), 1);
  timed.store.close();
});

test('each style of each theme looks the same in changing text as in Ink’s own text', () => {
  for (const level of [0, 1, 2, 3] as const)
    for (const name of ['dark', 'light', 'high-contrast'] as const) {
      const theme = createTheme(name, level, false);
      for (const style of STYLE_NAMES)
        for (const inverse of [false, true]) {
          const drawn = (element: ReactElement): readonly string[] =>
            renderToString(createElement(ThemeContext, { value: theme }, element))
              .split(/\W\[|m/)
              .sort();
          assert.equal(
            drawn(createElement(Spans, { row: [{ text: '$&#', style, inverse }] })),
            drawn(createElement(Styled, { as: style, inverse }, '$&#')),
            `${name} ${level} ${style}`,
          );
        }
    }
});

test('a row that is too long ends with an ellipsis, wherever its spans end', () => {
  const row = [span('ab'), span('東京'), span('cd')];
  assert.equal(
    [1, 2, 3, 4, 5, 6, 7, 8].map(width => plainText(fitRow(row, width))),
    ['…', 'a…', 'ab…', 'ab… ', 'ab東…', 'ab東… ', 'ab東京…', 'ab東京cd'],
  );
});

test.run();
