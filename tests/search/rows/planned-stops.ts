/**
 * Stops three hosts with SIGTERM while workers pop from a full list, starts them again, and accounts for every job. The seed chooses the
 * order of the hosts. A run fails if a job is lost or doubled, or if a host ends with another status than 0.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { freePorts } from '../../helpers/free-ports.ts';
import { eventually, type Server, startServer, workspace } from '../../helpers/serve.ts';

const HOSTS = ['127.0.0.1', '127.0.0.2', '127.0.0.3'];
/** Each word is a group of hosts that get the signal together. */
const ORDERS = ['0 1 2', '0 2 1', '1 0 2', '1 2 0', '2 0 1', '2 1 0', '012', '01 2'];
const JOBS = 20_000;
const WORKERS = 18;
/** The workers pause after each job, so that the list stays full. */
const WORK_MS = 30;

const port = await freePorts(10);
const place = workspace(1, port, [
  `servers: ${HOSTS.join(' ')}`,
  `control_port: ${port + 8}`,
  `link_port: ${port + 9}`,
  'idle_cores: sleep',
  'rpc_timeout: 5',
]);
let servers: readonly Server[] = [];

async function startHosts(): Promise<void> {
  servers = await Promise.all(
    HOSTS.map(host => startServer([place.config, '--host', host, '--data', join(place.folder, host)])),
  );
}

const connect = (host = HOSTS[0]): Redis =>
  new Redis({ host, port, retryStrategy: () => null }).on('error', () => {});

/** Takes jobs until its connection ends. */
async function work(worker: number, received: string[]): Promise<void> {
  const client = connect(HOSTS[worker % HOSTS.length]);
  const pop = (): Promise<readonly string[] | null> =>
    worker % 2 === 0 ? client.brpop('jobs', 2) : client.blpop('urgent', 'jobs', 0);
  while (client.status !== 'end') {
    const [, job] = (await pop().catch(() => null)) ?? [];
    if (job !== undefined) received.push(job);
    await delay(WORK_MS);
  }
}

/** Returns the exit codes, in the order of the hosts. */
async function stopHosts(order: string): Promise<readonly (number | null)[]> {
  for (const group of order.split(' ')) {
    await Promise.all(
      servers.filter((_, host) => group.includes(String(host))).map(each => each.end('SIGTERM')),
    );
    await delay(100);
  }
  return Promise.all(servers.map(({ exited }) => exited));
}

export async function run(seed: number): Promise<void> {
  const order = ORDERS[seed % ORDERS.length] ?? '';
  const producer = connect();
  await producer
    .multi()
    .del('jobs')
    .rpush('jobs', ...Array.from({ length: JOBS }, (_, job) => job))
    .exec();
  producer.disconnect();
  const received: string[] = [];
  const workers = Array.from({ length: WORKERS }, (_, worker) => work(worker, received));
  await eventually('the first jobs', async () => (received.length > 2 * WORKERS ? true : undefined));
  const codes = await stopHosts(order);
  await Promise.all(workers);
  const stored = servers.map(server => /unresolved pops \((\d+)\)/.exec(server.output())?.[1] ?? 0);
  await startHosts();
  const reader = connect();
  const isComplete = async () => (received.length + (await reader.llen('jobs')) >= JOBS ? true : undefined);
  await eventually('all jobs', isComplete).catch(() => {});
  // A write at each host follows that host's return, so a doubled job would be in the list by now.
  for (const client of HOSTS.map(connect)) await client.incr('starts').finally(() => client.disconnect());
  const all = [...received, ...(await reader.lrange('jobs', 0, -1))];
  reader.disconnect();
  const { size } = new Set(all);
  const counts = `${received.length} received, ${JOBS - size} lost, ${all.length - size} doubled`;
  assert.ok(
    size === JOBS && all.length === JOBS && codes.every(code => code === 0),
    `order ${order}: ${counts}; stored pops ${stored.join(' ')}; exit codes ${codes.join(' ')}`,
  );
}

await startHosts();
