/** Tests that the mistakes of users, faults and a lack of memory keep their own names. The runner fails this file if raftkv records a bug. */

import * as assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { suite } from 'uvu';
import { withCluster } from '../../cluster/cluster-helpers.ts';
import { runCommand } from '../../helpers/run-command.ts';
import { RAFTKV, raftkv } from '../../helpers/serve.ts';

const test = suite('no bugs of raftkv');

test('wrong arguments, a Lua error, a failing callback and a failing disk leave no bug in the status', () =>
  withCluster({}, async cluster => {
    const wrong = undefined as never;
    const calls = [
      () => cluster.execute(wrong),
      () => cluster.execute('status', 7 as never),
      () => cluster.debug(wrong, 0),
      () => cluster.setLink(0, 1, wrong),
      () => cluster.setLink(0, 1, { filtered: null as never }),
    ];
    for (const call of calls) await assert.rejects(call, { code: 'bad-value' });
    await assert.rejects(
      cluster.waitFor(() => (wrong as string[]).length > 0),
      TypeError,
    );
    assert.match((await cluster.command(['EVAL', 'return nothing.x', '0'])).text, /nothing/);
    const follower = ((await cluster.waitForLeader()) + 1) % 3;
    await cluster.setDisk(follower, { kind: 'eio' });
    await cluster.put('a', '1');
    const { bugs, nodes } = await cluster.waitFor(status => status.nodes[follower]?.state === 'faulty');
    assert.deepEqual([bugs, nodes[follower]?.lastErrorCode], [undefined, 'disk-io']);
  }));

test('input that Node.js rejects with a TypeError is no bug', () => {
  const { code, stderr } = raftkv('test', 'static', '--target', 'redis://[');
  assert.equal(code, 2, stderr);
  assert.doesNotMatch(stderr, /has a bug/);
});

test('a server that answers with other JSON is no bug', async () => {
  const server = createServer(socket =>
    socket.on('error', () => {}).on('data', () => socket.write('+null\r\n')),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const ended = runCommand('.', [process.execPath, RAFTKV, 'status', '--connect', address]);
  await assert.rejects(
    ended.finally(() => server.close()),
    /expected a JSON object from the server, found null/,
  );
});

test.run();
