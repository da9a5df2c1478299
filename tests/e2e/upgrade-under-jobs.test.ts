/**
 * Upgrades three hosts from the last release to this version while BullMQ works, and goes back again. `max_level` holds the format level
 * meanwhile. A second upgrade then lets the level rise. Both versions execute the same scripts, so their states must stay equal.
 *
 * @module
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Queue, Worker } from 'bullmq';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { connect, type NodeAddress, plain } from '../../src/base/client/index.ts';
import { endpointsOf } from '../../src/base/config/cluster-config.ts';
import { loadConfig } from '../../src/base/config/load-config.ts';
import type { ClusterStatus } from '../../src/contract/status/status.ts';
import { NEWEST_LEVEL } from '../../src/store/kv/level.ts';
import { freePorts } from '../helpers/free-ports.ts';
import { HANG_MS } from '../helpers/hang-limit.ts';
import { isLong } from '../helpers/long-form.ts';
import { releasedBuild } from '../helpers/released-build.ts';
import { RELEASES } from '../helpers/releases.ts';
import { eventually, PATIENT_REQUESTS, type Server, startServer, workspace } from '../helpers/serve.ts';

const PORT = await freePorts(10);
const HOSTS = ['127.0.0.1', '127.0.0.2', '127.0.0.3'];
/** Enough for the new version to translate the scripts. */
const JOBS_A_STEP = isLong ? 2000 : 250;
const PRODUCERS = 4;

async function statusAt(node: NodeAddress): Promise<ClusterStatus> {
  using client = await connect({ ...node, timeoutMs: HANG_MS });
  return JSON.parse(String(plain(await client.command(['RAFT', 'STATUS'])))) as ClusterStatus;
}

async function levelAt(node: NodeAddress): Promise<number> {
  using client = await connect({ ...node, timeoutMs: HANG_MS });
  return Number(/raft_level:(\d+)/.exec(String(plain(await client.command(['INFO']))))?.[1]);
}

const release = RELEASES.at(-1);
const released = releasedBuild(release?.commit ?? '');
if (released === null) process.stdout.write('the last release is missing: not tried\n');

(released === null ? test.skip : test)(
  'a rolling upgrade, the way back and a rise of the level lose no job, and keep the states equal',
  async () => {
    const space = workspace(1, PORT, [PATIENT_REQUESTS]);
    const config = join(space.folder, 'hosts.txt');
    const settings = readFileSync(space.config, 'utf8').replace('localhost', HOSTS.join(' '));
    writeFileSync(config, `${settings}\nmax_level: ${release?.level}\n`);
    const endpoints = endpointsOf(loadConfig({ path: config }).config);
    const start = (host: string, build: string | null): Promise<Server> =>
      startServer([config, '--host', host, '--data', join(space.folder, host)], {
        environment: { RAFTKV_LINK_SECRET: 'the-Secret-of-the-hosts' },
        ...(build === null ? {} : { build }),
      });
    const servers = await Promise.all(HOSTS.map(host => start(host, released)));

    // The producers and the worker are at different hosts, and reconnect when their host returns.
    const connectionTo = (node: number) => ({
      ...endpoints[node],
      retryStrategy: () => 100,
      maxRetriesPerRequest: null,
    });
    const queue = new Queue('mails', { connection: connectionTo(0) }).on('error', () => {});
    const done = new Set<number>();
    const options = {
      connection: connectionTo(1),
      concurrency: 8,
      lockDuration: 2000,
      stalledInterval: 3000,
      maxStalledCount: 100,
    };
    const worker = new Worker<number>('mails', async job => void done.add(job.data), options).on(
      'error',
      () => {},
    );
    const added: number[] = [];
    let next = 0;
    let isProducing = false;
    const produce = async (): Promise<void> => {
      while (isProducing) {
        while (isProducing && added.length - done.size > JOBS_A_STEP) await sleep(20);
        const number = next++;
        // A job without a confirmation may be absent.
        await queue.add('mail', number).then(
          () => added.push(number),
          () => {},
        );
      }
    };
    const moreJobs = (): Promise<unknown> => {
      const count = done.size + JOBS_A_STEP;
      return eventually('more jobs are done', async () => done.size >= count || undefined);
    };
    const isEmpty = async (): Promise<true | undefined> =>
      (await queue.getJobCountByTypes('waiting', 'active')) === 0 || undefined;
    /** Returns the hashes of all nodes, if they are of the same recent entry. */
    const hashesAfter = async (index: number): Promise<readonly string[] | undefined> => {
      const { nodes } = await statusAt(endpoints[2] as NodeAddress);
      const areAligned = nodes.every(
        ({ hashedIndex }) => hashedIndex >= index && hashedIndex === nodes[0]?.hashedIndex,
      );
      return areAligned ? nodes.map(({ stateHash }) => stateHash) : undefined;
    };

    try {
      for (const [round, build] of [null, released, null].entries()) {
        const mayRise = round === 2;
        if (mayRise) writeFileSync(config, settings);
        for (const [at, host] of HOSTS.entries()) {
          // On a slow machine, all steps together take longer than the runner lets a file be silent.
          process.stdout.write(`round ${round + 1}: restarting ${host}\n`);
          isProducing = true;
          const producers = Array.from({ length: PRODUCERS }, produce);
          await moreJobs();
          await servers[at]?.end('SIGTERM');
          servers[at] = await start(host, build);
          const level = mayRise && host === HOSTS.at(-1) ? NEWEST_LEVEL : release?.level;
          await eventually(
            `format level ${level}`,
            async () => (await levelAt(endpoints[2] as NodeAddress)) === level || undefined,
          );
          await moreJobs();
          isProducing = false;
          await Promise.all(producers);
          await eventually('the queue is empty', isEmpty);
          const { nodes } = await statusAt(endpoints[2] as NodeAddress);
          const index = Math.max(...nodes.map(({ raft }) => raft?.applied ?? 0));
          const hashes = await eventually('all hosts have hashed the same entry', () => hashesAfter(index));
          assert.equal(
            hashes,
            HOSTS.map(() => hashes[0]),
          );
          assert.equal(
            added.filter(number => !done.has(number)),
            [],
            'each confirmed job is done',
          );
        }
      }
    } finally {
      isProducing = false;
      await Promise.all([worker.close(true), queue.close()]);
      await Promise.all(servers.map(server => server.end('SIGTERM')));
      space.remove();
    }
  },
);

test.run();
