import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { NOTHING_CHECKED } from '../../src/explain/view/activity-views.ts';
import { layoutFor } from '../../tui/layout/screen-layout.ts';
import { eventsOf, keysOf, NOW_MS, statusOf } from './fixtures.ts';
import { User, type UserOptions } from './user.ts';

const viewer = (options: UserOptions = {}): User => new User(options, { view: 'overview' });
const keyBar = (user: User): string => user.rows().at(-2) ?? '';

test('the screen offers H for as long as a link has a fault', () => {
  const check = { ...NOTHING_CHECKED, rate: 20, isApart: true, problem: '' };
  const user = viewer({ drops: [[0, 1, 0.3]] }).during({ check });
  assert.match(user.screen(), 'H heals all links');
  assert.match(keyBar(user), 'H heal');
  assert.match(keyBar(user.press('V')), 'H heal');
  assert.not.match(
    user
      .press('V')
      .hears({ down: [4] })
      .screen(),
    'H heal',
  );
});

test('Keys leaves Events the width that its keys do not need', () => {
  const widthWith = (value: string): number => {
    const layout = layoutFor(
      viewer({ columns: 200, rows: 24 }).during(keysOf('a', Array(5).fill(value))).state,
    );
    const placed =
      layout.kind === 'panels' ? layout.bands.flatMap(band => ('panels' in band ? band.panels : [])) : [];
    return placed.find(({ panel }) => panel === 'store')?.width ?? 0;
  };
  assert.equal([widthWith('1'), widthWith('x'.repeat(300))], [43, 100]);
});

test('the newest event can be read whole at 80×24', () => {
  const text = 'no longer leads (term 3): no majority has replied to it for an election timeout';
  const screen = viewer({
    events: eventsOf(['leader', 1, 'leads in term 3'], ['step-down', 1, text]),
  }).rows();
  const ofEvents = screen.map(row => /││(.*)│$/.exec(row)?.[1] ?? '').join(' ');
  assert.match(ofEvents.replace(/ +/g, ' '), text);
});

test('a waiting call has one line, and the key bar says how to cancel it', () => {
  const user = viewer().type(':set a 1').press('enter');
  const call = { id: 1, client: null, node: 2, command: 'set a 1', sentAtMs: NOW_MS, reply: null };
  user.learns({ kind: 'status', status: { ...statusOf({ atMs: NOW_MS + 5_000 }), calls: [call] } });
  user.learns({ kind: 'tick', nowMs: NOW_MS + 5_000 });
  assert.is(user.rows().filter(row => /^ \S.*set a 1|^ set a 1/.test(row)).length, 1);
  assert.match(keyBar(user), 'C cancel');
});

test('the ring shows the direction of a link that is cut only one way', () => {
  const cursor = { atMs: 0, endMs: 1, isPlaying: false, speed: 1 };
  const markOf = (...drops: readonly (readonly [number, number, number])[]): string | undefined => {
    const rows = new User({ drops }, { view: 'overview', cursor }).rows();
    return /✕[▸◂▾▴]?/.exec(rows.map(row => row.slice(0, 52)).join())?.[0];
  };
  assert.equal([markOf([2, 0, 1]), markOf([0, 2, 1]), markOf([2, 0, 1], [0, 2, 1])], ['✕▴', '✕▾', '✕']);
});

test.run();
