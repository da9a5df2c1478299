/** Tests that keys do what their hints say, and that typing cannot harm an attached cluster. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { layoutFor } from '../../../tui/layout/screen-layout.ts';
import { summaryOf } from '../../../tui/session/summary.ts';
import { parseArguments } from '../../../tui/start/arguments.ts';
import { PANELS, type State, VIEW_NAMES } from '../../../tui/state/state.ts';
import { User, type UserOptions } from '../user.ts';

const facts = { store: 'db1:5001', nodes: 5, version: '1', isAttached: true, isReadOnly: false };
const attached = (options: UserOptions = {}, changed: Partial<State> = {}): User =>
  new User(options, { facts, ...changed });

const CHARACTERS = Array.from({ length: 94 }, (_, at) => String.fromCharCode(33 + at)).filter(
  key => key !== ':',
);

test('no character causes a fault in an attached cluster, in any panel, also if "yes" follows', () => {
  for (const focus of PANELS) {
    const user = attached({}, { focus, ownKeys: { Z: ':kill 1', Q: 'x' } });
    const { state } = user;
    for (const key of CHARACTERS) {
      user.state = state;
      const sent = user.press(key, ...'yesY', 'space').sent();
      assert.equal(
        sent.filter(line => !line.includes('heal')),
        [],
        `${key} in ${focus}`,
      );
    }
  }
});

test('only Ctrl-Y confirms, also if the fault costs the majority', () => {
  for (const down of [[], [3, 4]]) {
    const user = attached({ down });
    assert.equal(user.press('x', 'y', 'enter').sent(), []);
    assert.match(user.press('x').screen(), /kill 0: .*ctrl-y yes/s);
    assert.equal(user.press('ctrl-y').sent(), ['kill 0']);
  }
});

test('a number with a dot cuts no link without a question', () => {
  const user = attached().type('2.1').press('enter');
  assert.equal(user.sent(), []);
  assert.equal(user.press('ctrl-y').sent(), ['edit 0 1 1']);
  assert.equal(user.answered({ kind: 'done', text: '' }).type(':heal').press('enter').sent(), ['heal']);
});

test('an undo that kills asks too, and then counts as done', () => {
  const user = attached({ down: [1] })
    .press('r')
    .answered({ kind: 'done', text: '' })
    .hears();
  assert.equal(user.press('u').sent(), ['revive 1']);
  assert.equal(user.press('ctrl-y').sent(), ['kill 1']);
  assert.equal(user.state.undo, []);
});

test('typed commands, and the keys of an own cluster, need no answer', () => {
  assert.equal(attached().type(':kill 1').press('enter').sent(), ['kill 1']);
  assert.equal(new User().press('x').sent(), ['kill 0']);
});

test('r revives the leader that K has killed, also before the status shows the kill', () => {
  const user = new User({ leader: 2, down: [0] }).press('K').answered({ kind: 'done', text: '' });
  assert.equal(
    user
      .hears({ leader: 1, down: [0, 2] })
      .press('r')
      .sent(),
    ['kill leader', 'revive 2'],
  );
  const [, revive] = new User({ leader: 2 }).press('K', 'r').effects();
  assert.equal({ ...revive, id: 0 }, { kind: 'execute', id: 0, line: 'revive 2', follows: true });
});

test('r restarts no healthy node', () => {
  assert.equal(new User().press('r').sent(), []);
  assert.equal(new User({ down: [3] }).press('r').sent(), ['revive 3']);
});

test('the summary names the faults that an attached cluster keeps', () => {
  const { state } = attached({ down: [3], drops: [[0, 1, 1]] });
  assert.match(summaryOf(state, 0).join('\n'), 'faults that remain: n3 down; cut 0→1');
  assert.match(summaryOf(attached().state, 0).join('\n'), 'no fault remains');
  assert.ok(summaryOf({ ...state, columns: 80 }, 0).every(({ length }) => length <= 80));
});

test('the summary ends with the line at which a script has failed', () => {
  const user = new User();
  const steps = [
    {
      line: 4,
      command: 'expect leader',
      elapsedMs: 1,
      state: 'failed',
      answer: 'no leader',
      runs: 1,
      depth: 0,
    },
  ] as const;
  const script = { name: 'a.chaos', steps, isPaused: false, state: 'failed', elapsedMs: 1 } as const;
  assert.is(summaryOf({ ...user.state, script }, 0).at(-1), '  a.chaos did not pass line 4');
});

test('faults, jobs and the prompt take no row from the panels', () => {
  const heightsOf = (state: State) => {
    const layout = layoutFor(state);
    return layout.kind === 'panels' ? layout.bands.map(({ height }) => height) : assert.unreachable();
  };
  for (const view of VIEW_NAMES)
    for (const rows of [24, 40]) {
      const user = new User({ rows }, { view });
      const calm = heightsOf(user.state);
      user
        .hears({ drops: [[0, 1, 1]] })
        .type(':wait 1m')
        .press('enter')
        .press(':');
      assert.equal(heightsOf({ ...user.state, nowMs: Number.MAX_SAFE_INTEGER }), calm);
    }
});

test('-h fits a screen of 80×24', () => {
  const parsed = parseArguments(['-h']);
  const lines = parsed.kind === 'help' ? parsed.text.split('\n') : [];
  assert.ok(lines.length > 10 && lines.length <= 22 && lines.every(({ length }) => length <= 80));
});

test.run();
