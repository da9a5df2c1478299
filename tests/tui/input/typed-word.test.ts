/** Tests that a command runs without the colon, and that single keys still do their jobs. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { COMMAND_NAMES } from '../../../src/cluster/chaos/language/command-table.ts';
import { KEYS } from '../../../tui/keys/keys.ts';
import { LOCAL_NAMES } from '../../../tui/prompt/local-commands.ts';
import { REDIS_NAMES } from '../../../tui/state/prompt/redis-lines.ts';
import { PANELS } from '../../../tui/state/state.ts';
import { NOW_MS, statusOf } from '../fixtures.ts';
import { User } from '../user.ts';

/** Presses the keys in quick succession, and does not pause after the last one. */
function quickly(user: User, keys: Iterable<string>): User {
  user.learns({ kind: 'quiet' });
  for (const key of keys) {
    const event = {
      kind: 'key',
      name: key === ' ' ? 'space' : key,
      text: key.length === 1 ? key : '',
    } as const;
    user.learns({ kind: 'input', event, nowMs: NOW_MS });
  }
  return user;
}

test('any text opens the command line in every panel, and changes nothing else', () => {
  const names = [...COMMAND_NAMES, ...LOCAL_NAMES, ...REDIS_NAMES];
  const others = [
    'python client.py',
    'ls',
    'ssh a',
    'xr',
    'KPI 1',
    'Kil',
    'KYES *',
    'jx',
    'qyit',
    'ps',
    'x = 1',
    's3',
    'I am',
    'été',
  ];
  for (const focus of PANELS) {
    const user = new User({ down: [4], drops: [[0, 1, 0.5]] }, { focus, node: 2 });
    const { state } = user;
    for (const text of [...names, ...names.map(name => name.toUpperCase()), ...others]) {
      user.state = state;
      const { mode, line } = user.type(text).state;
      const where = `${text} in ${focus}`;
      assert.equal([mode.kind, line.text, user.effects()], ['prompt', text, []], where);
      assert.equal({ ...user.state, mode: state.mode, line: state.line }, state, where);
    }
  }
});

test('commands run one after the other, also over the window of a long reply', () => {
  const user = new User();
  for (const line of ['put 3 2', 'get 3', 'KEYS *', 'edit 3 4 0.6', 'get', 'kill 1', 'n2> get a']) {
    assert.equal(user.type(line).press('enter').sent(), [line]);
    assert.is(user.answered({ kind: 'done', text: 'two\nlines' }).state.mode.kind, 'text');
  }
});

test('a key that is pressed alone shows at once, and acts after the pause without a question', () => {
  const jobs = {
    x: 'kill 0',
    p: 'pause 0',
    i: 'isolate 0',
    s: 'snapshot 0',
    r: 'revive 4',
    K: 'kill leader',
  };
  for (const [key, line] of Object.entries(jobs)) {
    const user = quickly(new User({ down: [4] }), key);
    assert.equal(user.sent(), []);
    assert.match(user.screen(), ` ${key}  keep typing`);
    assert.equal(user.pauses().sent(), [line]);
    assert.equal(user.pauses().sent(), []);
  }
});

test('each letter alone does in every panel what a function key with the same job does at once', () => {
  const letters = new Set(KEYS.flatMap(({ keys }) => keys).filter(key => /^[a-z]$/i.test(key)));
  for (const focus of PANELS)
    for (const letter of letters) {
      const start = () => new User({ down: [4] }, { focus, node: 2, ownKeys: { f5: letter } });
      const [alone, direct] = [quickly(start(), letter).pauses(), quickly(start(), ['f5'])];
      assert.equal([alone.state, alone.effects()], [direct.state, direct.effects()], `${letter} in ${focus}`);
    }
});

test('the selection moves at once, also with a held key and with a key of the settings', () => {
  assert.is(quickly(new User(), 'jjjk').state.node, 2);
  assert.equal(quickly(new User(), 'j'.repeat(100)).pauses().press('x').sent(), ['kill 4']);
  assert.is(quickly(new User({}, { ownKeys: { e: 'down' } }), 'ee').state.node, 2);
  const user = quickly(new User(), ['x', 'down']);
  assert.equal([user.sent(), user.state.node], [['kill 0'], 1]);
});

test('a letter to which the settings give a command waits, also if it would move the selection', () => {
  const start = () => new User({}, { ownKeys: { g: ':kill 3' } });
  assert.equal(start().type('get a').sent(), []);
  assert.equal(start().press('g').sent(), ['kill 3']);
});

test('a repeated letter acts once for each press', () => {
  assert.equal(new User().type('ss').sent(), ['snapshot 0', 'snapshot 0']);
});

test('quick keys that begin no command are keys, unless Enter or more text follows', () => {
  const user = () => new User().learns({ kind: 'status', status: { ...statusOf(), speed: 1 } });
  assert.equal(user().type('KP').sent(), ['kill leader', 'speed 0']);
  assert.equal(user().type('PK').sent(), ['speed 0', 'kill leader']);
  assert.is(user().type('P.').state.waitingSteps.length, 1);
  assert.equal(new User().type('qy').effects(), [{ kind: 'quit' }]);
  assert.equal(
    quickly(new User(), [...'KP', 'enter'])
      .pauses()
      .sent(),
    ['KP'],
  );
  for (const start of ['KE', 'PU', 'HS', 'Ki', 'Ps'])
    assert.equal(new User().type(start).state.line.text, start);
});

test('an answer and the colon do not wait', () => {
  for (const key of 'nN') assert.is(quickly(new User().press('q'), key).state.mode.kind, 'panels');
  for (const key of 'yY') assert.equal(quickly(new User().press('q'), key).effects(), [{ kind: 'quit' }]);
  const { mode, line } = quickly(new User(), 'j:').state;
  assert.equal([mode.kind, line.text], ['prompt', '']);
});

test('a reply that opens its window does not swallow a waiting key, and q closes only an open window', () => {
  const reply = { kind: 'done', text: 'a\nb' } as const;
  const asked = () => new User().type(':status').press('enter');
  assert.equal(quickly(asked(), 'x').answered(reply).pauses().sent(), ['status', 'kill 0']);
  assert.is(asked().answered(reply).press('q').state.mode.kind, 'panels');
});

test('a letter that the user completes, erases or continues with a paste is no key', () => {
  assert.is(quickly(new User(), [...'iso', 'tab']).state.line.text.trim(), 'isolate');
  for (const key of ['tab', 'backspace', 'escape'])
    assert.equal(quickly(new User(), ['p', key]).pauses().sent(), [], key);
  const paste = { kind: 'input', event: { kind: 'paste', text: 'ut a 1\n' }, nowMs: NOW_MS } as const;
  assert.equal(quickly(new User(), 'p').learns(paste).pauses().sent(), ['put a 1']);
});

test.run();
