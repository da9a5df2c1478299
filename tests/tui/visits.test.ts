/**
 * Tests four users with the keys that they press. Each reaches their goal without the documentation, at three screen sizes.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { StoreView, TourView } from '../../src/explain/view/activity-views.ts';
import { eventsOf, type StatusOptions } from './fixtures.ts';
import { assertGolden } from './golden.ts';
import { User } from './user.ts';

process.env.TZ = 'UTC';

const test = suite('visits');

const SIZES = [
  { columns: 80, rows: 24 },
  { columns: 100, rows: 30 },
  { columns: 200, rows: 60 },
] as const;

/** Compares the screen at the end of a visit. */
function visit(name: string, come: (size: (typeof SIZES)[number]) => User): void {
  for (const size of SIZES) {
    const where = `${size.columns}x${size.rows}`;
    test(`${name}, ${where}`, () =>
      assertGolden(`tests/tui/golden/${where}-visit-of-${name}.txt`, come(size).screen()));
  }
}

const TOUR: TourView = {
  scene: 1,
  scenes: 11,
  title: 'Election',
  panel: 'nodes',
  step: 2,
  steps: 4,
  caption:
    'n2 leads in term 7. Now n2 is killed. The follower whose timer runs out first becomes a candidate.',
  state: 'seen',
  outcome: '',
  auto: false,
};

const ELECTED: StatusOptions = {
  leader: 3,
  term: 8,
  down: [2],
  events: eventsOf(
    ['fault', 2, 'killed'],
    ['election', 3, 'campaigns in term 8'],
    ['vote', 3, 'gets the vote of n0 in term 8'],
    ['leader', 3, 'leads in term 8'],
  ),
};

visit('a-student', size => {
  const student = new User(size, { welcome: true });
  assert.match(student.screen(), 'New here? T starts the tour');
  student.press('T');
  assert.match(student.screen(), '▶ The tour: all 12 scenes');
  student.press('enter');
  assert.equal(student.effects(), [{ kind: 'local', command: { kind: 'tour', scene: null } }]);
  student.during({ tour: TOUR }).press('right', 'escape');
  assert.equal(student.effects(), [
    { kind: 'tour', move: 'next' },
    { kind: 'tour', move: 'stop' },
  ]);
  // The student continues without the tour: kill the leader, see which node follows, and why.
  student.during({ tour: null }).press('K');
  assert.equal(student.sent(), ['kill leader']);
  return student.hears(ELECTED).press('down', 'down', 'down', 'enter');
});

visit('a-lecturer', size => {
  const lecturer = new User(size);
  lecturer.type(':theme light').press('enter');
  assert.is(lecturer.state.look.choice, 'light');
  // The lecturer cuts the links of the leader, and restores everything.
  lecturer
    .press('down', 'down', 'i')
    .hears({ ...ELECTED, down: [], drops: [2, 2, 2, 2].map((from, at) => [from, at > 1 ? at + 1 : at, 1]) });
  lecturer.press('u');
  assert.equal(lecturer.sent(), [
    'isolate 2',
    'matrix 0 0 0 0 0; 0 0 0 0 0; 0 0 0 0 0; 0 0 0 0 0; 0 0 0 0 0',
  ]);
  return lecturer.hears(ELECTED).press('4');
});

const STORE: StoreView = {
  database: 0,
  prefix: '',
  keys: [
    { key: 'cart:17', value: '(list, 3)', bytes: null },
    { key: 'user:41', value: 'grace', bytes: 5 },
    { key: 'user:42', value: 'ada, countess of lovelace', bytes: 25 },
  ],
  total: 3,
  node: 2,
  problem: '',
  watch: null,
};

visit('an-engineer', size => {
  const engineer = new User(size, { welcome: true });
  assert.match(engineer.screen(), 'redis-cli -p 5001');
  // The engineer looks for large keys and their contents, for a ticket.
  engineer.press('7').during({ store: STORE }).press('right', 'enter');
  assert.equal(engineer.effects(), [{ kind: 'read-key', key: 'user:42' }]);
  const lines = ['string, 25 bytes; it expires in 59s', '', 'ada, countess of lovelace'];
  engineer.hearsKey('user:42', lines).press('y');
  assert.equal(engineer.effects(), [{ kind: 'copy', text: lines.join('\n') }]);
  return engineer;
});

visit('an-operator', size => {
  const facts = { store: 'db1:5001', nodes: 20, version: '1', isAttached: true, isReadOnly: false };
  const trouble: StatusOptions = { nodes: 20, leader: 4, down: [7, 13], drops: [[4, 9, 1]] };
  const operator = new User({ ...size, ...trouble }, { facts });
  // The operator restarts the nodes that are down and heals the links that are cut. The program then warns before a restart that would cost
  // the quorum.
  operator
    .type('/down')
    .press('enter', 'r', 'down', 'r', 'escape', 'tab')
    .type('/cut')
    .press('enter', 'enter');
  assert.match(operator.screen(), /Link 4 to 9.*\n.*every message/i);
  operator.press('escape', 'H');
  assert.equal(operator.sent(), ['revive 7', 'revive 13', 'heal']);
  // The tour uses its own nodes, so the operator's nodes stay unchanged.
  operator.press('escape', 'T', 'down', 'enter');
  assert.equal(operator.effects(), [{ kind: 'local', command: { kind: 'tour', scene: 'election' } }]);
  operator.hears({ ...trouble, down: [0, 1, 2, 3, 5, 6, 7, 8, 13] }).press('1', 'end', 'x', 'z');
  assert.equal(operator.sent(), []);
  return operator;
});

test.run();
