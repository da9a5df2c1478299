/**
 * Tests unmodified socket.io with its Redis adapters. Servers at two nodes reach each other's clients while the leader is killed.
 *
 * @module
 */
import { createServer, type Server as HttpServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { createAdapter, createShardedAdapter } from '@socket.io/redis-adapter';
import { createAdapter as createStreamsAdapter } from '@socket.io/redis-streams-adapter';
import { createClient } from 'redis';
import { Server } from 'socket.io';
import { io, type Socket } from 'socket.io-client';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { freePorts } from '../helpers/free-ports.ts';
import { ProgramCluster } from '../helpers/program-cluster.ts';
import { eventually } from '../helpers/serve.ts';

const MESSAGES = 60;
const test = suite('socket.io');
const cluster = new ProgramCluster(await freePorts(10));
const opened: { destroy(): void }[] = [];

test.before(() => cluster.start());
test.after(async () => {
  for (const client of opened) client.destroy();
  await cluster.end();
});

type Adapter = NonNullable<ConstructorParameters<typeof Server>[1]>['adapter'];

interface Station {
  readonly server: Server;
  readonly http: HttpServer;
  readonly visitor: Socket;
  readonly heard: number[];
}

async function openStation(adapter: NonNullable<Adapter>): Promise<Station> {
  const http = createServer();
  const server = new Server(http, { adapter });
  await new Promise<void>(resolve => http.listen(0, '127.0.0.1', resolve));
  const { port } = http.address() as AddressInfo;
  const visitor = io(`http://127.0.0.1:${port}`, { transports: ['websocket'] });
  const heard: number[] = [];
  visitor.on('news', (number: number) => heard.push(number));
  await new Promise<void>(resolve => visitor.on('connect', resolve));
  return { server, http, visitor, heard };
}

async function close({ server, visitor }: Station): Promise<void> {
  visitor.disconnect();
  await server.close();
}

/** Each server sends messages to all clients. Every client must receive every message exactly once. */
async function talk(adapterAt: (node: number) => Promise<NonNullable<Adapter>>): Promise<void> {
  await cluster.whileLeaderDies(async (one, other) => {
    const stations = [await openStation(await adapterAt(one)), await openStation(await adapterAt(other))];
    const [first, second] = stations;
    assert.ok(first && second);
    await eventually('the servers know of each other', async () => {
      const sockets = await first.server.fetchSockets().catch(() => []);
      return sockets.length === 2 ? true : undefined;
    });
    for (let number = 0; number < MESSAGES; number++) {
      (number % 2 === 0 ? first : second).server.emit('news', number);
      await delay(20);
    }
    const all = Array.from({ length: MESSAGES }, (_, number) => number);
    await eventually('everybody heard everything', async () =>
      stations.every(({ heard }) => heard.length >= MESSAGES) ? true : undefined,
    );
    for (const { heard } of stations)
      assert.equal(
        heard.toSorted((a, b) => a - b),
        all,
      );
    await Promise.all(stations.map(close));
  });
}

test('@socket.io/redis-adapter: PUBLISH reaches the clients of all servers', () =>
  talk(async node => createAdapter(cluster.client(node), cluster.client(node))));

test('@socket.io/redis-adapter, sharded: SPUBLISH does so too', () =>
  talk(async node => {
    const connect = async () => {
      const client = createClient({ url: cluster.urlOf(node) });
      client.on('error', () => undefined);
      await client.connect();
      opened.push(client);
      return client;
    };
    return createShardedAdapter(await connect(), await connect());
  }));

test('@socket.io/redis-streams-adapter: what is added to the stream reaches all', () =>
  talk(async node => createStreamsAdapter(cluster.client(node))));

test.run();
