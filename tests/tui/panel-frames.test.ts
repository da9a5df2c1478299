/**
 * Compares each panel, alone on a wide screen, with its expected frame. A new panel fails until it has a frame.
 *
 * @module
 */
import { test } from 'uvu';
import { readClients } from '../../tui/state/lists/clients.ts';
import { PANELS, type PanelId, type State } from '../../tui/state/state.ts';
import { eventsOf, keysOf, messageOf, NOW_MS, stateWith, statusOf } from './fixtures.ts';
import { assertGolden } from './golden.ts';
import { screenLines } from './screen-lines.ts';

process.env.TZ = 'UTC';

/** These panels have another form in the overview. */
const OF_OVERVIEW: readonly PanelId[] = ['nodes', 'store'];

const LINK = { from: 2, to: 3 };
const EVENTS = eventsOf(['leader', 2, 'leads in term 7'], ['fault', 4, 'killed']);
const CLIENT = {
  node: 1,
  id: 4,
  name: 'worker',
  address: '127.0.0.1:40004',
  user: 'default',
  database: 0,
  connectedAtMs: NOW_MS - 90_000,
  lastCommandAtMs: NOW_MS - 3_000,
  lastCommand: 'lpush',
  calls: 400,
  state: 'idle',
  faults: [],
};

/** Every panel has something to show, and room for all its columns. */
const STATE: State = {
  ...stateWith(
    [statusOf({ atMs: NOW_MS - 1_000 }), statusOf({ down: [4], drops: [[2, 3, 0.25]], events: EVENTS })],
    { columns: 200, rows: 20 },
  ),
  ...keysOf('greeting', ['hello', 'hello', 'hello', 'hi', null]),
  zoomed: true,
  link: LINK,
  messages: {
    link: LINK,
    messages: [messageOf(1, 2, 3, 'Heartbeat', { commit: 1281 })],
    epochMs: NOW_MS,
    problem: '',
  },
  clients: readClients(JSON.stringify({ clients: [CLIENT], faults: [] }), null, NOW_MS),
  script: {
    name: 'own.chaos',
    isPaused: false,
    state: 'done',
    elapsedMs: 4,
    steps: [
      { line: 2, command: 'incr n', depth: 0, state: 'done', runs: 1, elapsedMs: 3, answer: '(integer) 1' },
    ],
  },
};

for (const focus of PANELS) {
  for (const view of OF_OVERVIEW.includes(focus)
    ? (['tables', 'overview'] as const)
    : (['tables'] as const)) {
    test(`the panel ${focus} in the ${view}`, () => {
      // The header and the bottom lines belong to no panel.
      const rows = screenLines({ ...STATE, focus, view }).slice(1, -2);
      assertGolden(`tests/tui/golden/panels/${focus}-${view}.txt`, `${rows.join('\n')}\n`);
    });
  }
}

test.run();
