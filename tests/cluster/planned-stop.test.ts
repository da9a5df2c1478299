/**
 * Tests that a planned stop or the removal of a node loses no element of a blocking pop.
 *
 * @module
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { startCluster } from '../../src/cluster/library/start-cluster.js';
import { eventually } from '../helpers/serve.js';

const JOBS = 5000;
const WORKERS = 20;

test('each job is with a worker or in the list after a stop, and no worker gets an error reply', async () => {
  const dataDirectory = mkdtempSync(join(tmpdir(), 'raftkv-stop-'));
  const clients: Redis[] = [];
  const start = async () => {
    const cluster = await startCluster({ nodes: 3, dataDirectory, config: { portStart: 21_760 } });
    const { nodes } = await cluster.waitFor(status => status.nodes.every(({ phase }) => phase === 'serving'));
    const connect = (at: number): Redis => {
      const client = new Redis({ port: nodes[at % nodes.length]?.port ?? 0, retryStrategy: () => null });
      clients.push(client.on('error', () => {}));
      return client;
    };
    return { cluster, connect };
  };
  let { cluster, connect } = await start();
  try {
    await connect(0).rpush('jobs', ...Array.from({ length: JOBS }, (_, job) => job));
    let received = 0;
    const work = async (client: Redis): Promise<never> => {
      for (;;) if ((await client.brpop('jobs', 0)) !== null) received++;
    };
    const ends = Array.from({ length: WORKERS }, (_, at) =>
      work(connect(at)).catch((error: Error) => error.name),
    );
    await eventually('the first jobs', 30_000, async () => (received > WORKERS ? true : undefined));
    await cluster.stop();
    assert.not.ok((await Promise.all(ends)).includes('ReplyError'));
    ({ cluster, connect } = await start());
    assert.is(received + (await connect(0).llen('jobs')), JOBS);
  } finally {
    for (const client of clients) client.disconnect();
    await cluster.stop();
    rmSync(dataDirectory, { recursive: true, force: true });
  }
});

test('each job is with a worker or in the list after the removal of their node', async () => {
  const cluster = await startCluster({ nodes: 3, config: { portStart: 21_770 } });
  const clients: Redis[] = [];
  try {
    const { nodes } = await cluster.waitFor(status => status.nodes.every(({ phase }) => phase === 'serving'));
    const connect = (at: number): Redis => {
      const client = new Redis({ port: nodes[at]?.port ?? 0, retryStrategy: () => null });
      clients.push(client.on('error', () => {}));
      return client;
    };
    await connect(0).rpush('jobs', ...Array.from({ length: JOBS }, (_, job) => job));
    let received = 0;
    const work = async (client: Redis): Promise<never> => {
      for (;;) if ((await client.brpop('jobs', 0)) !== null) received++;
    };
    const ends = Array.from({ length: WORKERS }, () => work(connect(2)).catch((error: Error) => error.name));
    await eventually('the first jobs', 30_000, async () => (received > WORKERS ? true : undefined));
    await cluster.removeNode(2);
    assert.not.ok((await Promise.all(ends)).includes('ReplyError'));
    assert.is(received + (await connect(0).llen('jobs')), JOBS);
  } finally {
    for (const client of clients) client.disconnect();
    await cluster.stop();
  }
});

test.run();
