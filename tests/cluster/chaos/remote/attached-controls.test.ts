/**
 * Tests the controls of a running cluster against a server that only replies to status requests.
 *
 * @module
 */
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { AttachedControls } from '../../../../src/cluster/chaos/remote/attached-controls.ts';

const test = suite('attached controls');

test('status requests at the same time share one connection, so that none stays open', async () => {
  const sockets: Socket[] = [];
  const server = createServer(socket => {
    sockets.push(socket);
    socket.on('data', data => socket.write('+{}\r\n'.repeat(String(data).split('STATUS').length - 1)));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const controls = new AttachedControls([{ host: '127.0.0.1', port }], {});
  try {
    assert.equal(await Promise.all([controls.status(), controls.status()]), [{}, {}]);
    assert.is(sockets.length, 1);
  } finally {
    controls.close();
    for (const socket of sockets) socket.destroy();
    server.close();
  }
});

test.run();
