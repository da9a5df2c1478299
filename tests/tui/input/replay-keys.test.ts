import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { PANELS, type PanelId } from '../../../tui/state/state.ts';
import { NOW_MS } from '../fixtures.ts';
import { User } from '../user.ts';

const REPLAY = { atMs: 500, endMs: 9_000, isPlaying: false, speed: 1 };

const viewer = (focus: PanelId = 'nodes'): User => new User({}, { cursor: REPLAY, view: 'overview', focus });

/** Taps a key without the pause that ends a word, and returns the moves that have happened at once. */
function tap(user: User, name: string, times = 1): readonly string[] {
  const event = { kind: 'key', name, text: name.length === 1 ? name : '' } as const;
  for (let count = 0; count < times; count++) user.learns({ kind: 'input', event, nowMs: NOW_MS });
  return user.effects().flatMap(effect => (effect.kind === 'replay' ? [effect.move] : []));
}

test('the same keys work in a trace, in the past and in a slow replay', () => {
  const moves = {
    right: 'step-on',
    ']': 'step-on',
    '[': 'step-back',
    '*': 'faster',
    '(': 'second-back',
  };
  const live = { ...REPLAY, isLive: true } as const;
  for (const cursor of [REPLAY, live, { ...live, isSlowReplay: true }] as const) {
    const user = (): User => new User({}, { cursor, view: 'overview' });
    for (const [key, move] of Object.entries(moves))
      assert.equal(tap(user(), key, 3), Array(3).fill(move), key);
    // The arrow does not leave a slow replay.
    const isReplay = 'isSlowReplay' in cursor;
    assert.equal(tap(user(), 'left'), [isReplay ? 'stage-back' : 'step-back']);
    assert.match(user().rows()[0] ?? '', /PAST .*, paused$/);
    assert.match(user().press('enter').screen(), 'Node 0');
  }
});

test('in every panel, the key bar offers step keys that never wait', () => {
  for (const panel of PANELS) {
    const user = viewer(panel);
    const [, back = '', next = ''] = / (\S+) back {2}(\S+) next /.exec(user.rows().at(-2) ?? '') ?? [];
    assert.equal(tap(user, next.replace('→', 'right'), 2), ['step-on', 'step-on'], panel);
    assert.equal(tap(user, back.replace('←', 'left'), 2), ['step-back', 'step-back'], panel);
  }
});

test('in a replay, the arrows still select a link', () => {
  assert.equal(viewer('links').press('right').state.link, { from: 0, to: 2 });
});

test.run();
