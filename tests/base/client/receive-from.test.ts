/** @module Tests that this version of Node.js has the internals with which a socket reads into a shared buffer. */

import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { receiveFrom } from '../../../src/base/client/receive-from.ts';

test('an accepted socket and a connecting socket read into the same buffer', async () => {
  await using server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const dialled = connect((server.address() as AddressInfo).port, '127.0.0.1');
  const [[accepted]] = (await Promise.all([once(server, 'connection'), once(dialled, 'connect')])) as [
    [Socket],
    unknown,
  ];
  const carry = (from: Socket, to: Socket, text: string) =>
    new Promise<[string, boolean, ArrayBufferLike]>(resolve => {
      receiveFrom(to, (bytes, isShared) => resolve([bytes.toString(), isShared, bytes.buffer]));
      from.write(text);
    });
  const [request, reply] = [await carry(dialled, accepted, 'ping'), await carry(accepted, dialled, 'pong')];
  for (const socket of [dialled, accepted]) socket.destroy();
  assert.equal([...request.slice(0, 2), ...reply.slice(0, 2)], ['ping', true, 'pong', true]);
  assert.is(request[2], reply[2]);
});

test.run();
