import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { PANELS, type PanelId } from '../../../tui/state/state.ts';
import { NOW_MS } from '../fixtures.ts';
import { User } from '../user.ts';

const REPLAY = { atMs: 500, endMs: 9_000, position: 3, events: 90, isPlaying: false, speed: 1 };

const viewer = (focus: PanelId = 'nodes'): User => new User({}, { cursor: REPLAY, view: 'overview', focus });

/** Taps a key without the pause that ends a word, and returns the moves that have happened at once. */
function tap(user: User, name: string, times = 1): readonly string[] {
  const event = { kind: 'key', name, text: name.length === 1 ? name : '' } as const;
  for (let count = 0; count < times; count++) user.learns({ kind: 'input', event, nowMs: NOW_MS });
  return user.effects().flatMap(effect => (effect.kind === 'replay' ? [effect.move] : []));
}

test('Enter, the arrows and the page keys step through a replay with each tap', () => {
  for (const key of ['right', 'page-down', 'enter'])
    assert.equal(tap(viewer(), key, 3), Array(3).fill('step-on'));
  for (const key of ['left', 'page-up']) assert.equal(tap(viewer(), key, 3), Array(3).fill('step-back'));
});

test('in every panel, the key bar offers step keys that never wait', () => {
  for (const panel of PANELS) {
    const user = viewer(panel);
    const [, back = '', next = ''] = / (\S+) back {2}(\S+) next /.exec(user.rows().at(-2) ?? '') ?? [];
    assert.equal(tap(user, next.replace('→', 'right'), 2), ['step-on', 'step-on'], panel);
    assert.equal(tap(user, back.replace('←', 'left'), 2), ['step-back', 'step-back'], panel);
  }
});

test('n and p step when they stay alone, and are text otherwise', () => {
  assert.equal(viewer().press('n', 'p').effects(), [
    { kind: 'replay', move: 'step-on' },
    { kind: 'replay', move: 'step-back' },
  ]);
  assert.is(viewer().type('np').state.line.text, 'np');
});

test('in a replay, the arrows still select a link, and E explains a node', () => {
  assert.equal(viewer('links').press('right').state.link, { from: 0, to: 2 });
  assert.match(viewer().press('E').screen(), 'Node 0');
});

test('in the past of a running cluster, Enter explains a node', () => {
  const user = new User({}, { cursor: { ...REPLAY, isLive: true }, view: 'overview', focus: 'nodes' });
  assert.match(user.press('enter').screen(), 'Node 0');
});

test.run();
