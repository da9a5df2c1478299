/**
 * Tests the explanations of clients.
 *
 * @module
 */
import { test } from 'uvu';
import type { ConnectedClient } from '../../../src/cluster/control/clients/client-api.ts';
import { explainClient } from '../../../tui/explain/explain-client.ts';
import { has, say } from './said.ts';

const FAULT = {
  id: 3,
  setAtMs: 0,
  clients: {},
  commands: { name: 'lpush', key: null },
  effect: { kind: 'lose-reply' },
  next: 1,
  probability: 1,
  forMs: null,
  hits: 0,
  left: 1,
} as const;

const about = (changed: Partial<ConnectedClient>): string => {
  const client: ConnectedClient = {
    node: 1,
    id: 4,
    name: 'worker-1',
    address: '10.0.0.7:51812',
    user: 'app',
    database: 2,
    connectedAtMs: 0,
    lastCommandAtMs: 58_000,
    lastCommand: 'lpush',
    calls: 12,
    state: 'idle',
    faults: [],
    ...changed,
  };
  const shown = { ...client, callsPerSecond: 3 };
  return say(explainClient(shown, { atMs: 60_000, clients: [shown], faults: [FAULT], problem: '' }));
};

test('a client is told with what it does, in each of its states', () => {
  has(
    about({}),
    'Client worker-1',
    'connected to n1 from 10.0.0.7:51812 for 1m00, as app, in database 2',
    '12 commands, currently 3 per second. The last one, 2s ago: LPUSH',
    'has received a reply to every command',
    'No fault affects it',
  );
  has(
    about({ state: 'busy', faults: [3] }),
    'is being executed',
    'fault 3: lose reply of next lpush, struck 0, 1 left',
  );
  has(about({ state: 'waits' }), 'blocking command');
  has(about({ state: 'listens' }), 'has subscribed to channels');
  has(about({ state: 'held' }), 'continue in order');
  has(about({ state: 'silent' }), 'stays silent');
  has(
    about({ name: '', user: '', lastCommand: '' }),
    'Client 10.0.0.7:51812',
    'it has not logged in',
    'nothing yet',
  );
});
