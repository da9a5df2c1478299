/** Tests that the error for a port in use names the program that uses the port, and suggests free ports. */
import { createServer, type Server } from 'node:net';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { choosePorts, startAtPorts } from '../../../src/base/client/index.ts';
import { startCluster } from '../../../src/index.ts';
import { freePorts } from '../../helpers/free-ports.ts';

const test = suite('taken ports');

const FIRST = await freePorts(10);
const ADVICE = {
  free: (port: number): string => `free from ${port} on`,
  cluster: (port: number): string => `a cluster at ${port}`,
};

/** Listens at `port` and sends `reply` to every request. */
const holding = async (port: number, reply: string, use: () => Promise<void>): Promise<void> => {
  const server: Server = createServer(socket => {
    socket.on('error', () => undefined);
    socket.once('data', () => socket.end(reply));
  });
  await new Promise<void>(resolve => server.listen({ host: '127.0.0.1', port }, resolve));
  try {
    await use();
  } finally {
    await new Promise(resolve => server.close(resolve));
  }
};

const refusal = (port: number | 'auto' | null): Promise<string> =>
  choosePorts({ first: FIRST, count: 3 }, port, ADVICE).then(
    chosen => `chose ${chosen}`,
    (error: unknown) => (error as Error).message,
  );

test('free ports are taken as they are asked for', async () => {
  assert.is(await refusal(null), `chose ${FIRST}`);
  assert.is(await refusal(FIRST + 5), `chose ${FIRST + 5}`);
});

test('the holder is named, and the next free range is offered or chosen', async () => {
  await holding(FIRST + 1, '?', async () => {
    assert.is(
      await refusal(null),
      `port ${FIRST + 1} is in use by another program; free from ${FIRST + 2} on`,
    );
    assert.is(await refusal('auto'), `chose ${FIRST + 2}`);
  });
  await holding(FIRST + 1, '-ERR unknown command\r\n', async () => {
    assert.match(await refusal(null), /in use by a Redis server, or a cluster that asks for a password;/);
  });
  await holding(FIRST + 1, '$2\r\n{}\r\n', async () => {
    assert.match(
      await refusal(null),
      new RegExp(
        `by a cluster of raftkv that runs already; a cluster at ${FIRST + 1}; free from ${FIRST + 2} on$`,
      ),
    );
  });
});

test('another program takes a chosen port first: the cluster starts at other ports', async () => {
  const start = async (portStart: number) => startCluster({ nodes: 1, config: { portStart } });
  const choose = (): Promise<number> => choosePorts({ first: FIRST, count: 1 }, 'auto', ADVICE);
  await holding(FIRST, '', async () => {
    const cluster = await startAtPorts(FIRST, choose, start);
    assert.is((await cluster.status()).nodes[0]?.port, FIRST + 1);
    await cluster.stop();
    const failure = await startAtPorts(FIRST, null, start).then(
      () => null,
      (error: unknown) => error as Error,
    );
    assert.match(failure?.message ?? 'started', `port ${FIRST} is in use`);
  });
});

test.run();
