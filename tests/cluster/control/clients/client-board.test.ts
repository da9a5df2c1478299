/**
 * Tests that the record of calls contains all replies that clients had received when it is requested, however late the reports of the
 * gateways arrive.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { ClientBoard } from '../../../../src/cluster/control/clients/client-board.ts';
import type { CallReport } from '../../../../src/cluster/control/clients/node-clients.ts';

const test = suite('client board');

const ASKER = { node: 0, connection: 1, clientName: '', user: 'default' };

const UNANSWERED = { outcome: 'unknown', reply: null, told: null, toldAtMs: null, fault: null } as const;

/** Creates a board with one node. The node has reported all calls when `markCalls` says so. */
async function record(markCalls: (mark: number, board: ClientBoard) => void): Promise<ClientBoard> {
  const gateway = {
    setClientFaults: async () => {},
    clients: async () => [],
    disconnectClients: async () => 0,
    resetClients: async () => {},
    recordCalls: async () => {},
    markCalls: async (mark: number) => markCalls(mark, board),
  };
  const board: ClientBoard = new ClientBoard({
    seed: 1,
    gateways: () => [{ isPaused: false, gateway }],
    checkNode: () => {},
    emit: () => {},
  });
  await board.record();
  board.receive(0, 1, [{ kind: 'connection', event: { kind: 'opened', atMs: 1, ...ASKER, address: '' } }]);
  return board;
}

const asked: CallReport = {
  kind: 'asked',
  call: 1,
  event: { kind: 'call', atMs: 2, ...ASKER, database: 0, args: ['get', 'a'], lengths: [3, 1], ...UNANSWERED },
};

async function outcomesOf(board: ClientBoard): Promise<readonly unknown[]> {
  const events = await board.calls();
  board.faults.dispose();
  return events.flatMap(call => (call.kind === 'call' ? [[call.outcome, call.told]] : []));
}

test('calls that were answered are in the record, however late their report comes', async () => {
  const ending = {
    outcome: 'done',
    reply: { type: 'status', value: 'v' },
    told: 'v',
    toldAtMs: 3,
    fault: null,
  } as const;
  // The reply arrives before the reports, which take another path.
  const board = await record((mark, all) => {
    const reports: readonly CallReport[] = [
      asked,
      { kind: 'told', call: 1, ending },
      { kind: 'marked', mark },
    ];
    setTimeout(() => all.receive(0, 1, reports), 1_200);
  });
  assert.equal(await outcomesOf(board), [['done', 'v']]);
});

test('a node that has ended reports nothing more, and is not waited for', async () => {
  const board = await record((_, all) => setImmediate(() => all.end(1)));
  board.receive(0, 1, [asked]);
  const startedMs = performance.now();
  assert.equal(await outcomesOf(board), [['unknown', null]]);
  assert.ok(performance.now() - startedMs < 25_000);
});

test.run();
