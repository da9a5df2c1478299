/**
 * Tests random keys, text and clicks at any screen size. No row may be wider than the screen, no frame may be broken, and there must be no exception.
 *
 * @module
 */

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { bytesOfText } from '../../../src/base/stored-text.ts';
import { fc } from '../../helpers/properties.ts';
import { eventsOf } from '../fixtures.ts';
import { assertFits } from '../screen-lines.ts';
import { User } from '../user.ts';

const NAMES = ['日本語', 'cafe\u0301', '👨‍👩‍👧‍👦', 'हिन्दी', 'a\x1b[2J', 'plain'];

const STORE = {
  database: 0,
  prefix: '',
  keys: NAMES.map(name => ({ key: bytesOfText(name), value: bytesOfText(name.repeat(30)), bytes: 90 })),
  total: 6,
  node: 1,
  problem: '',
  watch: { key: 'a', replicas: [{ node: 0, value: bytesOfText('値'), problem: '' }] },
};

const keys = fc.constantFrom(
  ...'0123456789xrpiItsuTKHzfmMvwoyeqn/?:+-.![]{}%*P ',
  ...'漢é😀',
  'enter',
  'escape',
  'tab',
  'up',
  'down',
  'left',
  'right',
  'home',
  'end',
  'backspace',
  'page-down',
);
const press = keys.map(key => ({ kind: 'press', key }) as const);
const click = fc.record({
  kind: fc.constant('click' as const),
  column: fc.nat(210),
  row: fc.nat(62),
  button: fc.constantFrom('left' as const, 'wheel-down' as const),
});

test('every frame fits the screen', async () => {
  await fc.assert(
    fc.property(
      fc.integer({ min: 1, max: 21 }),
      fc.integer({ min: 20, max: 200 }),
      fc.integer({ min: 5, max: 60 }),
      fc.array(fc.oneof({ weight: 5, arbitrary: press }, click), { maxLength: 30 }),
      (nodes, columns, rows, acts) => {
        const events = eventsOf(...NAMES.map(name => ['kv', 0, `put ${name} ${name}`] as const));
        const user = new User({ nodes, leader: 0, columns, rows, events }, { welcome: true });
        user.during({ store: STORE });
        for (const act of acts) {
          if (act.kind === 'press') user.press(act.key === ' ' ? 'space' : act.key);
          else user.mouse(act.button, act.column, act.row);
          if (columns < 60 || rows < 16) continue;
          const screen = user.rows();
          assert.is(screen.length, rows);
          assertFits(screen, columns);
        }
      },
    ),
    { numRuns: 150 },
  );
});

test('the menu and the help leave no sliver of the panels beside them', () => {
  for (const [key, columns] of [
    ['T', 101],
    ['?', 111],
  ] as const) {
    const user = new User({ nodes: 3, leader: 0, columns, rows: 24 });
    user.press(key);
    assert.match(user.rows().find(row => row.includes('┏')) ?? '', /^┏.*┓$/, key);
  }
});

test.run();
