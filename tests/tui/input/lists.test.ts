/**
 * Tests the lists: `/` filters the panel with the focus, the arrow keys sort its table, and `y` copies the selection.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { bytesOfText } from '../../../src/base/stored-text.ts';
import { betweenOf, clipboardSequence, TooLong } from '../../../tui/terminal/clipboard.ts';
import { eventsOf, statusOf } from '../fixtures.ts';
import { User } from '../user.ts';

const test = suite('lists');

const listed = (user: User): readonly string[] =>
  user.screen().match(/(?<=[▶ ])n\d+(?= +\S (?:leader|follower|paused|down))/g) ?? [];
const copied = (user: User): string =>
  user
    .press('y')
    .effects()
    .map(effect => (effect.kind === 'copy' ? effect.text : ''))
    .join('');

test('nodes are filtered by what they are; a key acts on one that is shown', () => {
  const user = new User({ nodes: 10, down: [7], paused: [3] }).type('/down');
  assert.equal(listed(user), ['n7']);
  assert.match(user.screen(), 'Nodes /down');
  assert.equal(user.press('enter', 'r').sent(), ['revive 7']);
  user.press('escape');
  assert.is(listed(user).length, 10);
  assert.is(user.state.node, 7, 'what was found stays selected');
  assert.equal(listed(user.type('/!follower')), ['n2', 'n3', 'n7']);
});

test('the table names the host of each node, and leaves out the nodes of a removed host', () => {
  const usual = statusOf({ nodes: 4 });
  const nodes = usual.nodes.map(node => ({
    ...node,
    host: `10.0.0.${node.node + 1}`,
    state: node.node === 3 ? ('removed' as const) : node.state,
  }));
  const hosts = nodes.slice(0, 3).map(({ node, host }) => ({ name: host, nodes: [node], isReached: true }));
  const screen = new User(
    { nodes: 4, columns: 160, rows: 40 },
    { status: { ...usual, nodes, hosts } },
  ).screen();
  assert.match(screen, /n1 .*follower.* 10\.0\.0\.2 /);
  assert.not.match(screen, /n3 .*removed/);
});

test('links are filtered by their ends and faults; the matrix shows rows and columns that have some', () => {
  const user = new User({
    nodes: 10,
    drops: [
      [1, 2, 1],
      [4, 7, 0.5],
    ],
  });
  user.press('tab').type('/cut');
  assert.match(user.screen(), /↘ +2 +┃\n.*┃ +1 +✕ +┃\n/);
  assert.equal(user.state.link, { from: 1, to: 2 });
  user.press('escape').type('/faulty').press('enter', 'down', 'right');
  assert.equal(user.state.link, { from: 4, to: 7 });
  assert.match(user.press('escape').type('/nothing').screen(), 'no link matches');
});

test('events are filtered as one types; after that what was found stands among the others', () => {
  const events = eventsOf(
    ['leader', 1, 'leads a'],
    ['crash', 2, 'boom'],
    ['vote', 0, 'votes'],
    ['leader', 2, 'leads b'],
  );
  const user = new User({ events }).press('3').type('/lead');
  assert.not.match(user.screen(), 'boom');
  user.press('up', 'enter');
  assert.match(user.screen(), /▶\S+ n1 {2}leads a/);
  user.press('escape');
  assert.match(user.screen(), /▶\S+ n1 {2}leads a\s*│?┃?\n.*boom/);
});

const STORE = {
  database: 0,
  prefix: '',
  keys: [
    { key: 'a', value: 'x', bytes: 1 },
    { key: bytesOfText('ключ'), value: 'y'.repeat(300), bytes: 300 },
    { key: 'list', value: '(list, 3)', bytes: null },
  ],
  total: 3,
  node: 2,
  problem: '',
  watch: null,
};

test('keys are searched where they are, and sorted by size', () => {
  const user = new User().press('7').during({ store: STORE }).type('/a b');
  const [first, , last] = user.effects();
  assert.equal(first, { kind: 'local', command: { kind: 'find', text: 'a' } });
  assert.equal(last, { kind: 'local', command: { kind: 'find', text: 'a b' } });
  user.press('escape', 'right');
  assert.match(user.screen(), 'Keys by size');
  assert.is(copied(user), 'ключ');
});

test('enter on a key shows the key, also when it comes late', () => {
  const user = new User().press('7').during({ store: STORE }).press('down', 'enter');
  const key = bytesOfText('ключ');
  assert.equal(user.effects(), [{ kind: 'read-key', key }]);
  assert.match(user.screen(), /━ Key ключ ━+┓\n┃ reading …|Key ключ/);
  user.hearsKey('a', ['of another key']).hearsKey(key, ['string, 300 bytes; it does not expire', '', 'yyy']);
  assert.match(user.screen(), 'string, 300 bytes; it does not expire');
  assert.is(copied(user), 'string, 300 bytes; it does not expire\n\nyyy');
});

test('the size of a large value has one unit', () => {
  const keys = [9_999, 12_345, 3_000_000].map(bytes => ({ key: `k${bytes}`, value: 'v', bytes }));
  const user = new User().press('7').during({ store: { ...STORE, keys } });
  for (const size of ['9999 B', '12 kB', '3.0 MB']) assert.match(user.screen(), ` ${size} `);
});

test('the selection stays on its key while a program writes, also when the key is gone', () => {
  const key = (name: string) => ({ key: name, value: '1', bytes: 1 });
  const user = new User()
    .press('7')
    .during({ store: { ...STORE, keys: [key('m'), key('t')] } })
    .press('down');
  assert.is(copied(user), 't');
  user.during({ store: { ...STORE, keys: [key('a'), key('b'), key('m'), key('t'), key('z')] } });
  assert.is(copied(user), 't');
  assert.match(user.screen(), /▶t +1 B/);
  user.during({ store: { ...STORE, keys: [key('a'), key('z')] } });
  assert.match(user.screen(), /▶t .*\(gone\)/);
  assert.is(copied(user), 't');
  user.press('down').during({ store: { ...STORE, keys: [key('a'), key('z')] } });
  assert.is(copied(user), 'z');
  assert.not.match(user.screen(), 'gone');
  user.during({ store: { ...STORE, prefix: 'q', keys: [key('q1'), key('q2')] } });
  assert.is(copied(user), 'q1', 'another list begins at its top');
});

test('keys pressed quickly count each, and a step to the next term needs an election', () => {
  const time = new User();
  const slow = (speed: number) => ({
    ...time.state,
    status: time.state.status && { ...time.state.status, speed },
  });
  time.state = slow(1);
  assert.equal(time.press('%', '%', '%').sent(), ['speed 0.5', 'speed 0.2', 'speed 0.1']);
  time.state = { ...slow(0), jobs: [] };
  assert.equal(time.press('>').sent(), []);
  assert.match(time.screen(), /kill the leader first\s+\(K\)/);
});

test('the help names the panels with their digits', () => {
  assert.match(new User().press('?').screen(), /4 Log[\s\S]*9 Messages[\s\S]*0 Clients/);
});

test('what is copied can be pasted where it is needed', () => {
  const user = new User({ drops: [[0, 1, 0.3]], events: eventsOf(['fault', 4, 'killed']) });
  assert.is(copied(user.press('down')), 'localhost:5002');
  assert.is(copied(user.press('tab')), 'edit 0 1 0.3');
  assert.match(copied(user.press('3')), /^\d\d:\d\d:\d\d\.\d{3} n4 killed$/);
  user.type(':put a "b c"').press('enter', 'escape').effects();
  assert.is(copied(user), 'put a "b c"');
  assert.is(copied(user.press('6')), '');
  assert.match(user.state.toast?.text ?? '', 'nothing is selected');
});

test('the clipboard is told in the way that terminal, tmux and screen understand', () => {
  const plain = `\x1b]52;c;${Buffer.from('é').toString('base64')}\x07`;
  assert.is(clipboardSequence('é', betweenOf({ TERM: 'xterm-256color' })), plain);
  assert.is(
    clipboardSequence('é', betweenOf({ TERM: 'screen', TMUX: '/tmp/tmux-0/default,1,0' })),
    `${plain}\x1bPtmux;\x1b${plain}\x1b\\`,
  );
  // GNU screen, also if only its name is passed through ssh. It needs short strings that together form the sequence.
  for (const env of [{ TERM: 'screen', STY: '1.pts-0' }, { TERM: 'screen.xterm-256color' }]) {
    const told = clipboardSequence('é'.repeat(500), betweenOf(env));
    const parts = told.split('\x1b\\').slice(0, -1);
    assert.ok(parts.length > 1 && parts.every(part => part.startsWith('\x1bP') && part.length <= 256));
    const whole = parts.map(part => part.slice(2)).join('');
    assert.is(whole, `\x1b]52;c;${Buffer.from('é'.repeat(500)).toString('base64')}\x07`);
  }
  assert.throws(
    () => clipboardSequence('x'.repeat(100_000)),
    (error: Error) => error instanceof TooLong,
  );
});

test.run();
