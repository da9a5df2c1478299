/**
 * Tests clusters that run one after the other in the same threads: the threads stay, and nothing else does.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { once } from 'node:events';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { suite } from 'uvu';
import { threadEntry } from '../../../src/base/system/entries.ts';
import { ClusterThreads } from '../../../src/cluster/library/cluster-threads.ts';
import type { Cluster, ClusterOptions } from '../../../src/index.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { eventually } from '../../helpers/serve.ts';
import { STABLE_ELECTIONS } from '../../helpers/stable-elections.ts';
import { ask, getSurely, portOf, putSurely, withDirectory } from '../cluster-helpers.ts';

const test = suite('clusters in kept threads');

interface Kept {
  start(options: ClusterOptions): Promise<Cluster>;
  /** Number of threads that were started for nodes. */
  threads(): number;
  readonly directory: string;
}

function withKeptThreads(use: (kept: Kept) => Promise<void>): Promise<void> {
  return withDirectory(async directory => {
    const starts = join(directory, 'starts');
    writeFileSync(starts, '');
    const program = `import { appendFileSync } from 'node:fs'; appendFileSync(${JSON.stringify(starts)}, '.'); await import('${threadEntry('node')}');`;
    const testNodeEntry = new URL(`data:text/javascript,${encodeURIComponent(program)}`);
    const threads = new ClusterThreads();
    try {
      await use({
        start: options => threads.startCluster({ config: STABLE_ELECTIONS, testNodeEntry, ...options }),
        threads: () => readFileSync(starts).length,
        directory,
      });
    } finally {
      await threads.close();
    }
  });
}

const CLIENT_LIMIT = 'CONFIG GET timeout';

test('a later cluster finds the threads of an earlier one, but none of its data, settings or ports', () =>
  withKeptThreads(async ({ start, threads }) => {
    const first = await start({ nodes: 2, seed: 0 });
    await putSurely(first, 'key', 'old');
    const port = await portOf(first, 0);
    const usual = await ask(port, CLIENT_LIMIT, HANG_MS);
    await ask(port, 'CONFIG SET timeout 77', HANG_MS);
    assert.notEqual(await ask(port, CLIENT_LIMIT, HANG_MS), usual);
    await first.stop();
    await assert.rejects(once(connect(port), 'connect'));
    await assert.rejects(first.status(), { code: 'node-gone' });

    const second = await start({ nodes: 3, seed: 0 });
    assert.equal(await getSurely(second, 'key'), null);
    assert.equal(await ask(await portOf(second, 0), CLIENT_LIMIT, HANG_MS), usual);
    await putSurely(second, 'key', 'new');
    await second.waitForConverged({ timeoutMs: HANG_MS });
    await second.stop();
    assert.equal(threads(), 3);
  }));

test('a killed node loses its memory and its connections without a reply, and keeps only its disk', () =>
  withKeptThreads(async ({ start, threads, directory }) => {
    const dataDirectory = join(directory, 'data');
    const cluster = await start({ nodes: 1, dataDirectory });
    await putSurely(cluster, 'key', 'durable');
    const port = await portOf(cluster, 0);
    const usual = await ask(port, CLIENT_LIMIT, HANG_MS);
    await ask(port, 'CONFIG SET timeout 77', HANG_MS);
    // This write waits for a sync that would take an hour.
    await cluster.setDisk(0, { kind: 'slow', delayMs: 3_600_000 });
    const lastIndex = async () => (await cluster.status()).nodes[0]?.raft?.lastIndex ?? 0;
    await cluster.waitForConverged({ timeoutMs: HANG_MS });
    const before = await lastIndex();
    const socket = connect(port).on('error', () => {});
    let replies = '';
    socket.on('data', bytes => {
      replies += bytes;
    });
    const closed = new Promise(resolve => socket.on('close', resolve));
    socket.write('SET pending 1\r\n');
    await eventually('the write is in the log', async () => (await lastIndex()) > before || undefined);

    await cluster.kill(0);
    await closed;
    assert.equal(replies, '');
    // A clean stop would have stored the hash of the state.
    assert.deepEqual(
      readdirSync(join(dataDirectory, 'node-0')).filter(name => name.includes('hash')),
      [],
    );
    await cluster.setDisk(0, { kind: 'ok' });
    await cluster.revive(0);
    assert.equal(await getSurely(cluster, 'key'), 'durable');
    assert.equal(await ask(await portOf(cluster, 0), CLIENT_LIMIT, HANG_MS), usual);
    await cluster.stop();
    assert.equal(readdirSync(join(dataDirectory, 'node-0')).filter(name => name.includes('hash')).length, 1);
    assert.equal(threads(), 1);
  }));

test('a node that is killed during a pause loses its thread, and restarts from its disk in memory', () =>
  withKeptThreads(async ({ start, threads }) => {
    const cluster = await start({ nodes: 1 });
    await putSurely(cluster, 'key', 'kept');
    await cluster.pause(0);
    await cluster.kill(0);
    await cluster.revive(0);
    assert.equal(await getSurely(cluster, 'key'), 'kept');
    await cluster.stop();
    assert.equal(threads(), 2);
  }));

test.run();
