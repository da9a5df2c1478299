/**
 * Tests the panel of clients. Commands affect the selected client, even while other clients connect and disconnect.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { ConnectedClient } from '../../src/cluster/control/clients/client-api.ts';
import type { ClientsView } from '../../src/explain/view/activity-views.ts';
import { update } from '../../tui/session/update.ts';
import { readClients } from '../../tui/state/lists/clients.ts';
import type { State } from '../../tui/state/state.ts';
import type { Effect } from '../../tui/state/step.ts';
import { NOW_MS, SMALL_LANGUAGE, stateWith, statusOf } from './fixtures.ts';
import { assertGolden } from './golden.ts';
import { screenLines } from './screen-lines.ts';

const test = suite('panel of clients');

const client = (node: number, id: number, fields: Partial<ConnectedClient> = {}): ConnectedClient => ({
  node,
  id,
  name: `worker-${id}`,
  address: `127.0.0.1:${40_000 + id}`,
  user: 'default',
  database: 0,
  connectedAtMs: NOW_MS - 90_000,
  lastCommandAtMs: NOW_MS - 3_000,
  lastCommand: 'lpush',
  calls: 100 * id,
  state: 'idle',
  faults: [],
  ...fields,
});

const ALL = [
  client(1, 4, { state: 'waits', lastCommand: 'blpop', faults: [1] }),
  client(0, 2, { name: '', address: '10.0.0.7:51812', lastCommand: 'get', state: 'busy', calls: 5000 }),
  client(0, 3, { state: 'silent', faults: [1] }),
  client(2, 9, { name: 'caf\xc3\xa9 \x1b[2J', lastCommand: '', calls: 0 }),
];

const FAULTS = [
  {
    id: 1,
    setAtMs: NOW_MS - 5_000,
    clients: { name: 'worker-*' },
    commands: { name: 'lpush', key: 'jobs:*' },
    effect: { kind: 'lose-reply' },
    next: 3,
    probability: 1,
    forMs: null,
    hits: 1,
    left: 2,
  },
  {
    id: 2,
    setAtMs: NOW_MS - 5_000,
    clients: { node: 1, address: '127.0.0.1:40004' },
    commands: null,
    effect: { kind: 'silence' },
    next: null,
    probability: 1,
    forMs: null,
    hits: 0,
    left: null,
  },
] as const;

const viewOf = (clients: readonly ConnectedClient[], before: ClientsView | null = null): ClientsView =>
  readClients(JSON.stringify({ clients, faults: FAULTS }), before, NOW_MS);

const open = (columns = 80, rows = 24, nodes = 5): State =>
  see(press(stateWith([statusOf({ nodes })], { columns, rows }), '0').state, viewOf(ALL));

const see = (state: State, clients: ClientsView): State =>
  update(state, { kind: 'activity', changed: { clients } }, SMALL_LANGUAGE).state;

function press(state: State, name: string): { readonly state: State; readonly effects: readonly Effect[] } {
  const event = { kind: 'key', name, text: '' } as const;
  return update(state, { kind: 'input', event, nowMs: NOW_MS }, SMALL_LANGUAGE);
}

/** Returns the commands that a key sends. */
const sent = (state: State, name: string): readonly string[] =>
  press(state, name).effects.flatMap(effect => (effect.kind === 'execute' ? [effect.line] : []));

const shown = (state: State): string => `${screenLines(state).join('\n')}\n`;

test('it fits a small terminal', () =>
  assertGolden('tests/tui/golden/80x24-clients.txt', shown(press(open(), 'down').state)));

test('it stands beside the nodes in a large one', () =>
  assertGolden('tests/tui/golden/140x45-clients.txt', shown(open(140, 45))));

test('a client is explained with the faults that can strike it', () =>
  assertGolden(
    'tests/tui/golden/80x24-client-explained.txt',
    shown(press(press(open(), 'down').state, 'enter').state),
  ));

test('keys break the selected client and no other', () => {
  const second = press(press(open(), 'down').state, 'down').state;
  const who = 'clients at 1 from 127.0.0.1:40004';
  assert.equal(sent(second, 'x'), [`${who} break`]);
  assert.equal(sent(second, 'r'), [`${who} lose reply of next *`]);
  assert.equal(sent(second, 'c'), [`${who} lose command of next *`]);
  assert.equal(sent(second, 'd'), [`${who} delay 200ms`]);
  assert.equal(sent(second, 'H'), ['clients heal']);
});

test('the past shows no client, so Enter explains none', () =>
  assert.is(press({ ...open(), present: open() }, 'enter').state.mode.kind, 'panels'));

test('the key that silenced a client lets it go on', () => {
  const second = press(press(open(), 'down').state, 'down').state;
  assert.equal(sent(second, 'p'), ['clients heal 2']);
  assert.equal(sent(open(), 'p'), ['clients at 0 from 10.0.0.7:51812 silence']);
});

test('the selection stays with its client while others come and go', () => {
  const second = press(press(open(), 'down').state, 'down').state;
  const more = see(second, viewOf([client(0, 1), ...ALL]));
  assert.equal(sent(more, 'x'), ['clients at 1 from 127.0.0.1:40004 break']);
  const fewer = see(second, viewOf(ALL.filter(({ id }) => id !== 4)));
  assert.equal(sent(fewer, 'x'), ['clients at 2 from 127.0.0.1:40009 break']);
  assert.equal(sent(see(second, viewOf([])), 'x'), []);
});

test('commands a second are those since the view before', () => {
  const before = viewOf([client(0, 1, { calls: 10 })]);
  const text = JSON.stringify({ clients: [client(0, 1, { calls: 60 })], faults: [] });
  assert.is(readClients(text, before, NOW_MS + 500).clients[0]?.callsPerSecond, 100);
});

test.run();
