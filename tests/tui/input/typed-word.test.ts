/** Tests that a command runs without the colon, and that single keys still do their jobs. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { COMMAND_NAMES } from '../../../src/cluster/chaos/language/command-table.js';
import { LETTER_WAIT_MS } from '../../../tui/actions/typed-word.js';
import { LOCAL_NAMES } from '../../../tui/prompt/local-commands.js';
import { REDIS_NAMES } from '../../../tui/state/prompt/redis-lines.js';
import { PANELS } from '../../../tui/state/state.js';
import { NOW_MS, statusOf } from '../fixtures.js';
import { User, type UserOptions } from '../user.js';

let nowMs = NOW_MS + 3_600_000;

/** Types with this gap between two keys, and does not pause after the last key. */
function typeAt(user: User, gapMs: number, keys: string): User {
  nowMs += 1_000;
  user.learns({ kind: 'quiet' });
  for (const text of keys) {
    if (gapMs >= LETTER_WAIT_MS) user.learns({ kind: 'typing-paused', nowMs });
    nowMs += gapMs;
    user.learns({ kind: 'input', event: { kind: 'key', name: text === ' ' ? 'space' : text, text }, nowMs });
  }
  return user;
}

test('every name opens the command line in every panel, and changes nothing else', () => {
  // `K` never waits.
  const capitals = [...REDIS_NAMES].map(name => name.toUpperCase()).filter(name => !/^H?K/.test(name));
  const names = [...COMMAND_NAMES, ...LOCAL_NAMES, ...REDIS_NAMES, ...capitals, 'Put', 'exit'];
  for (const focus of PANELS) {
    const user = new User({ down: [4], drops: [[0, 1, 0.5]] }, { focus, node: 2 });
    const { state } = user;
    for (const gapMs of [0, 120, 450])
      for (const name of names) {
        user.state = state;
        const { mode, line } = typeAt(user, gapMs, `${name} 1`).state;
        const where = `${name} in ${focus}, ${gapMs} ms`;
        assert.equal([mode.kind, line.text], ['prompt', `${name} 1`], where);
        assert.equal(
          user.effects().filter(({ kind }) => kind !== 'read-calls'),
          [],
          where,
        );
        assert.equal({ ...user.state, mode: state.mode, line: state.line }, state, where);
      }
  }
});

test('commands run one after the other, also over the window of a long reply', () => {
  const user = new User();
  for (const line of ['put 3 2', 'get 3', 'debug all', 'edit 3 4 0.6', 'get', 'kill 1', 'n2> get a']) {
    assert.equal(typeAt(user, 200, line).press('enter').sent(), [line]);
    assert.is(user.answered({ kind: 'done', text: 'two\nlines' }).state.mode.kind, 'text');
  }
});

test('a key that is pressed alone shows at once, and acts after the pause without a question', () => {
  const jobs = { x: 'kill 0', p: 'pause 0', i: 'isolate 0', t: 'transfer 0', s: 'snapshot 0', r: 'revive 4' };
  for (const [key, line] of Object.entries(jobs)) {
    const user = typeAt(new User({ down: [4] }), 0, key);
    assert.equal(user.sent(), []);
    assert.match(user.screen(), ` ${key}  keep typing`);
    assert.equal(user.press().sent(), [line]);
    assert.equal(user.press().sent(), []);
  }
});

test('K, a P after it, and the selection do not wait', () => {
  assert.equal(typeAt(new User(), 0, 'K').sent(), ['kill leader']);
  const user = new User().learns({ kind: 'status', status: { ...statusOf(), speed: 1 } });
  assert.equal(typeAt(user, 100, 'KP').sent(), ['kill leader', 'speed 0']);
  assert.is(typeAt(new User(), 50, 'jjjk').state.node, 2);
});

test('quick keys that spell no name act in their order, each on the node that was selected', () => {
  const sent = (keys: string) => typeAt(new User(), 100, keys).press().sent();
  assert.equal(sent('xjjx'), ['kill 0', 'kill 2']);
  assert.equal(sent('xr'), ['kill 0', 'revive 0']);
  assert.equal(sent('st'), ['snapshot 0', 'transfer 0']);
  assert.equal(sent('stjx'), ['snapshot 0', 'transfer 0', 'kill 1']);
  assert.equal(sent('stx'), ['snapshot 0', 'transfer 0', 'kill 0']);
  assert.equal(sent('stK'), ['snapshot 0', 'transfer 0', 'kill leader']);
  assert.equal(sent('jjki'), ['isolate 1']);
  assert.equal(new User().press('x', 'down').sent(), ['kill 0']);
  assert.equal(new User().press('e').press('x').sent(), ['kill 0']);
});

test('a quick undo or heal takes back the key before it', () => {
  const cases: readonly (readonly [string, UserOptions, readonly string[]])[] = [
    ['pu', { paused: [0] }, ['pause 0', 'resume 0']],
    ['puj', { paused: [0] }, ['pause 0', 'resume 0']],
    ['xu', { down: [0] }, ['kill 0', 'revive 0']],
    ['iH', { drops: [[0, 1, 1]] }, ['isolate 0', 'heal']],
  ];
  for (const [keys, fault, lines] of cases) {
    const user = typeAt(new User(), 200, keys);
    if (user.state.jobs.length === 0) user.press();
    user.answered({ kind: 'done', text: '' }).hears(fault).press();
    assert.equal([user.sent(), user.state.mode.kind], [lines, 'panels']);
  }
});

test('a hesitation before the t of put leaves no node paused', () => {
  const user = typeAt(new User(), 200, 'pu')
    .press()
    .hears({ paused: [0] });
  user.learns({ kind: 'input', event: { kind: 'key', name: 't', text: 't' }, nowMs: nowMs + 650 });
  assert.equal([user.sent(), user.state.line.text], [['pause 0', 'resume 0'], 'put']);
});

test('x and l in turns cut a row of links, although xl begins XLEN', () => {
  const user = new User({}, { focus: 'links', link: { from: 0, to: 1 } });
  assert.equal(typeAt(user, 200, 'xlxlx').press().sent(), ['edit 0 1 1', 'edit 0 2 1', 'edit 0 3 1']);
});

test('a quick letter answers the question of q', () => {
  for (const keys of ['qn', 'qN']) assert.is(typeAt(new User(), 200, keys).state.mode.kind, 'panels');
  for (const keys of ['qy', 'qY']) assert.equal(typeAt(new User(), 200, keys).effects(), [{ kind: 'quit' }]);
});

test('a reply that opens its window does not swallow a waiting key', () => {
  const user = typeAt(new User().type(':status').press('enter'), 0, 'x');
  assert.equal(user.answered({ kind: 'done', text: 'a\nb' }).press().sent(), ['status', 'kill 0']);
});

test('a misspelled or unfinished name goes to the command line as it is', () => {
  for (const line of [
    'ptu 3 2',
    'kil 1',
    'isloate 1',
    'isolte 1',
    'timout 1',
    'stauts',
    'gset a 1',
    'kkill 1',
    'hello there',
    'pt 3 2',
    'pu 3 2',
  ]) {
    const user = typeAt(new User(), 150, line).press();
    assert.equal([user.sent(), user.state.line.text], [[], line]);
  }
});

test('Tab completes an unfinished name, and Enter presses none of its letters', () => {
  const user = new User().press(...'iso', 'tab');
  assert.equal([user.sent(), user.state.line.text.trim()], [[], 'isolate']);
  for (const name of ['sttus', 'kil'])
    assert.ok(
      new User()
        .press(...name, 'enter')
        .sent()
        .every(line => line === name),
      name,
    );
  assert.equal(new User().press(...'st', 'tab').sent(), ['snapshot 0', 'transfer 0']);
});

test('a slow typist gets the command line too, if the first letter is harmless', () => {
  for (const line of ['get 3', 'edit 3 4 0.6'])
    assert.equal(typeAt(new User(), 650, line).press('enter').sent(), [line]);
});

test.run();
