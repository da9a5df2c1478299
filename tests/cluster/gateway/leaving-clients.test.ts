/** @module Tests with real sockets that a client that has left takes no job, and that one that says QUIT gets all its replies. */
import * as assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import type { GatewayOptions } from '../../../src/cluster/gateway/config/options.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { encode, RawClient, startGateway, type TestGateway, until } from './helpers.ts';

const withClients =
  (
    use: (server: TestGateway, client: RawClient, other: RawClient) => Promise<void>,
    limits: GatewayOptions['limits'] = {},
  ) =>
  async () => {
    const server = await startGateway({ limits });
    const [client, other] = [await RawClient.open(server.port), await RawClient.open(server.port)];
    try {
      await use(server, client, other);
    } finally {
      client.close();
      other.close();
      await server.gateway.close();
    }
  };

const POP = encode(['BRPOP', 'jobs', '0']);
const MUCH = encode(['ECHO', 'x'.repeat(1000)]).repeat(1000);

for (const [place, commands, isPaused] of [
  ['behind another command', encode(['WAIT', '9', '100']) + POP, false],
  ['before much input', POP + MUCH, false],
  ['in CLIENT PAUSE', POP, true],
  ['in CLIENT PAUSE, although it cannot block', encode(['RPOP', 'jobs']) + MUCH + MUCH, true],
] as const) {
  test(
    `the pop of a client that has left takes nothing if it waits ${place}`,
    withClients(async (_server, client, other) => {
      other.command('CLIENT', 'PAUSE', isPaused ? '600000' : '0', 'WRITE');
      await other.expect('+OK\r\n');
      client.socket.end(commands);
      await until('the gateway to close the connection', () => client.closed);
      other.send('CLIENT UNPAUSE\r\nLPUSH jobs a\r\n');
      await other.expect('+OK\r\n:1\r\n');
      other.command('LLEN', 'jobs');
      await other.expect(':1\r\n');
    }),
  );
}

test(
  'a blocked client that sends too much is disconnected',
  withClients(
    async (_server, client) => {
      client.send(POP + MUCH);
      await until('the disconnection', () => client.closed);
    },
    { outputLimitBytes: 500_000 },
  ),
);

for (const end of ['QUIT', 'a planned stop']) {
  test(
    `a slow reader gets its replies after ${end}`,
    withClients(
      async ({ gateway }, client) => {
        client.command('SETRANGE', 'page', '3999999', 'x');
        await client.expect(':4000000\r\n');
        client.socket.pause();
        client.send(`MGET page page page\r\n${end === 'QUIT' ? 'QUIT\r\n' : ''}`);
        await until('the first bytes', () => client.socket.readableLength > 0);
        const stop = async (): Promise<void> => {
          await gateway.drain(10, 0);
          await gateway.sendReplies(HANG_MS);
          await gateway.close();
        };
        // The client is slower than the second for which an ended connection lingers.
        await Promise.all([end === 'QUIT' || stop(), sleep(1_500).then(() => client.socket.resume())]);
        await until('the end', () => client.closed);
        assert.equal(client.received.split('x\r\n').length, 4);
      },
      { outputHighBytes: 64_000_000 },
    ),
  );
}

test.run();
