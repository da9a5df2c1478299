/**
 * Tests the key `u`, which restores links, nodes and the leader. For everything else it explains why it cannot be undone.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { COMMANDS } from '../../../src/cluster/chaos/language/command-table.ts';
import { changeOf } from '../../../tui/state/command-changes.ts';
import { User } from '../user.ts';

const test = suite('undo');

const said = (user: User): string => user.state.toast?.text ?? '';

test('what was killed, paused or revived by a key is as before', () => {
  const user = new User();
  user
    .press('x')
    .hears({ down: [0] })
    .press('down', 'p')
    .hears({ down: [0], paused: [1] });
  assert.equal(user.sent(), ['kill 0', 'pause 1']);
  assert.equal(
    user
      .press('u')
      .hears({ down: [0] })
      .press('u')
      .sent(),
    ['resume 1', 'revive 0'],
  );
  user.hears().press('u');
  assert.match(said(user), 'nothing to undo');
  const other = new User({ down: [0] }).press('r').hears();
  assert.equal(other.press('u').sent(), ['revive 0', 'kill 0']);
});

test('healing is not asked, since it can be undone, with delays and filters', () => {
  const user = new User({
    nodes: 3,
    drops: [
      [0, 1, 0.25],
      [1, 2, 1],
    ],
  });
  assert.equal(user.press('H').sent(), ['heal']);
  assert.equal(user.hears({ nodes: 3 }).press('u').sent(), ['edit 0 1 0.25', 'edit 1 2 1']);
});

test('typed changes of the matrix are undone as a whole, one after the other', () => {
  const cut = [
    [0, 1, 1],
    [0, 2, 1],
    [1, 0, 1],
    [2, 0, 1],
  ] as const;
  const user = new User({ nodes: 3, leader: 0, drops: [[0, 1, 0.25]] });
  user.type(':partition 0 | 1,2').press('enter').hears({ nodes: 3, leader: 0, drops: cut });
  user.type(':edit 1 2 0.5').press('enter', 'escape');
  user.hears({ nodes: 3, leader: 0, drops: [...cut, [1, 2, 0.5]] }).sent();
  assert.equal(user.press('u').sent(), ['edit 1 2 0']);
  user.hears({ nodes: 3, leader: 0, drops: cut });
  assert.equal(user.press('u').sent(), ['matrix 0 0.25 0; 0 0 0; 0 0 0']);
});

test('leadership goes back to who had it', () => {
  const user = new User({ leader: 2 }).press('t').hears({ leader: 0 });
  assert.equal(user.press('u').sent(), ['transfer 0', 'transfer 2']);
});

test('time runs as fast as before', () => {
  const user = new User({}, {}).type(':speed 0.1').press('enter', 'escape').hears();
  user.state = { ...user.state, status: user.state.status && { ...user.state.status, speed: 0.1 } };
  assert.equal(user.press('u').sent(), ['speed 0.1', 'speed 1']);
});

test('what stays is named with the reason, and the next u goes on before it', () => {
  const user = new User().press('x').hears({ down: [0] });
  user.type(':put a 1').press('enter', 'escape').sent();
  user.press('u');
  assert.match(said(user), /"put a 1" cannot be undone: what the key held before is not kept; press u again/);
  assert.equal(user.press('u').sent(), ['revive 0']);
});

test('what has failed, and what only reads, leaves nothing to undo', () => {
  const user = new User().type(':kill 9').press('enter');
  user.answered({ kind: 'failed', text: 'there is no node 9', code: 'no-node' });
  user.type(':get a').press('enter').type(':matrix').press('enter', 'escape').sent();
  assert.equal(user.press('u').sent(), []);
  assert.match(said(user), 'nothing to undo');
});

test('a command whose effect is not reported yet is not forgotten', () => {
  const user = new User().press('x', 'u');
  assert.match(said(user), 'is still running');
  assert.equal(
    user
      .hears({ down: [0] })
      .press('u')
      .sent(),
    ['kill 0', 'revive 0'],
  );
});

test('a screen that only looks sends what reads, and nothing else', () => {
  const facts = { store: 'localhost:5001', nodes: 5, version: '1', isAttached: true, isReadOnly: true };
  const user = new User({ drops: [[0, 1, 0.5]] }, { facts });
  assert.match(user.screen(), '│ read only │');
  assert.not.match(user.screen(), 'x kill');
  user.press('x', 'p', 'i', 'K', 'H', 'tab', '+', 'X');
  assert.equal(user.sent(), []);
  assert.match(said(user), 'read-only mode');
  assert.is(user.state.undo.length, 0);
  user.type(':get a').press('enter').type(':matrix').press('enter').type(':try kill 1').press('enter');
  user.type(':via 1 get a').press('enter').type(':via 1 put a 1').press('enter');
  assert.equal(user.sent(), ['get a', 'matrix', 'via 1 get a']);
  user.press('escape', 'T');
  assert.equal(user.effects(), []);
});

test('every command of the language is known to change something or not', () => {
  const writing = [
    'put',
    'del',
    'cas',
    'incr',
    'kill',
    'edit',
    'heal',
    'add',
    'random',
    'clients',
    'workload',
  ];
  for (const [name, { examples }] of Object.entries(COMMANDS)) {
    for (const example of examples) {
      if (writing.includes(name) && example !== 'clients')
        assert.is.not(changeOf(example), 'nothing', example);
    }
  }
  assert.is(changeOf('a command of a newer cluster') === 'nothing', false);
});

test.run();
