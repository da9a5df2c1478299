/** @module Tests that a slow read of `raftkv client` cannot stall the whole cluster. */
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { plain } from '../../src/base/client/index.ts';
import { DEFAULT_CONFIG } from '../../src/base/config/cluster-config.ts';
import { runKeyCommand } from '../../src/cli/remote/key-command.ts';
import { HANG_MS } from '../helpers/hang-limit.ts';

/** The search for a serving node asks the next node well before this time. */
const READ_MS = 600;
const READS = [
  ['KEYS', 'slow*'],
  ['lrange', 'slow', '0', '-1'],
  ['eval_ro', 'return slow()', '0'],
];

test('a slow read goes to only one node', async () => {
  const received: string[] = [];
  const servers = Array.from({ length: 3 }, () =>
    createServer(socket => {
      socket.on('error', () => {});
      socket.on('data', request => {
        const isSlow = request.includes('slow');
        if (isSlow) received.push(String(request));
        setTimeout(() => socket.write(isSlow ? '+read\r\n' : ':0\r\n'), isSlow ? READ_MS : 0);
      });
    }),
  );
  await Promise.all(servers.map(server => once(server.listen(0, '127.0.0.1'), 'listening')));
  const nodes = servers.map(server => ({ host: '127.0.0.1', port: (server.address() as AddressInfo).port }));
  const config = { ...DEFAULT_CONFIG, rpcTimeoutMs: HANG_MS, reported: { nodes, control: [] } };
  try {
    const replies = await Promise.all(READS.map(async words => plain(await runKeyCommand(config, words, 0))));
    assert.equal(replies, ['read', 'read', 'read']);
    assert.is(received.length, READS.length);
  } finally {
    for (const server of servers) server.close();
  }
});

test.run();
