/**
 * Tests the mouse. A click selects the item under the cursor, and a click on a key presses it.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { User } from '../user.ts';

const test = suite('mouse');

const SIZES = [
  { columns: 80, rows: 24 },
  { columns: 120, rows: 35 },
  { columns: 200, rows: 60 },
];

test('a click selects the node or link under it, at every size; once more it explains', () => {
  for (const size of SIZES) {
    for (const nodes of [5, 20]) {
      const user = new User({ ...size, nodes }).click('n3 ');
      assert.is(user.state.focus, 'nodes');
      assert.is(user.state.node, 3, `${nodes} nodes at ${size.columns}x${size.rows}`);
      user.click('n3 ', 8);
      assert.is(user.state.mode.kind, 'text');
      assert.match(user.screen(), '━ Node 3 ━');
      // A click outside the window closes it.
      user.click('Links loss');
      assert.is(user.state.mode.kind, 'panels');
    }
    const user = new User({ ...size, nodes: 5, drops: [[1, 2, 0.3]] }).click('.30', 1);
    assert.is(user.state.focus, 'links');
    assert.equal(user.state.link, { from: 1, to: 2 });
  }
});

test('the hint bar, the first words and the answers of a question are keys', () => {
  const user = new User({ down: [3, 4] }, { welcome: true }).click('kills it');
  assert.is(user.state.mode.kind, 'confirm');
  assert.equal(user.click('n no').sent(), []);
  assert.is(user.state.mode.kind, 'panels');
  assert.equal(user.click('x kill', 3).click('y yes').sent(), ['kill 0']);
  assert.is(user.click('? help').state.mode.kind, 'help');
  assert.is(user.click('esc close').state.mode.kind, 'panels');
  const other = new User().click('command');
  assert.is(other.state.mode.kind, 'prompt');
  assert.is(other.click('n3 ').state.mode.kind, 'prompt', 'the prompt keeps the keys');
  const fresh = new User({}, { welcome: true }).click('starts the tour').press('enter');
  assert.equal(fresh.effects(), [{ kind: 'local', command: { kind: 'tour', scene: null } }]);
});

test('a click on a heading sorts by it, once more the other way round', () => {
  const user = new User({ columns: 100, rows: 30 }).click('busy');
  const order = (): readonly string[] =>
    user.screen().match(/(?<=[▶ ])n\d(?= +\S (?:leader|follower))/g) ?? [];
  assert.equal(order(), ['n4', 'n3', 'n2', 'n1', 'n0']);
  assert.match(user.screen(), 'Nodes by busy');
  user.click('busy  ');
  assert.equal(order(), ['n0', 'n1', 'n2', 'n3', 'n4']);
  assert.match(user.screen(), 'by busy reversed');
});

test('the wheel scrolls what is under it, and a click beside everything does nothing', () => {
  const user = new User();
  assert.is(user.mouse('wheel-down', 5, 5).state.node, 3);
  assert.is(user.mouse('wheel-up', 5, 5).state.node, 0);
  for (const [column, row] of [
    [0, 0],
    [79, 23],
    [500, 500],
  ] as const) {
    assert.is(user.mouse('left', column, row).state.focus, 'nodes');
  }
  assert.is(user.press('?').mouse('wheel-down', 5, 5).state.mode.kind, 'help');
});

test('a click chooses a line of the menu, once more it plays it', () => {
  const user = new User().press('T').click('split-vote');
  assert.equal(user.state.mode, { kind: 'menu', at: 2 });
  assert.equal(user.click('split-vote').effects(), [
    { kind: 'local', command: { kind: 'tour', scene: 'split-vote' } },
  ]);
});

test('a click on a window does not reach the panel below it', () => {
  const user = new User().press('?');
  assert.is(user.click('kill the leader').state.mode.kind, 'help');
});

test('M takes the mouse and gives it back, and says what it costs', () => {
  const user = new User().press('M');
  assert.equal(user.effects(), [{ kind: 'mouse', on: true }]);
  assert.match(user.state.toast?.text ?? '', 'shift');
  assert.equal(user.press('M').effects(), [{ kind: 'mouse', on: false }]);
});

test.run();
