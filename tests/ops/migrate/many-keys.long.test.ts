/**
 * Migrates a hundred thousand keys from a cluster of three nodes to an etcd with three members and back. Every key, type, value and
 * deadline must stay the same.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'uvu';
import { progressLine } from '../../../src/base/console/progress-line.ts';
import { startCluster } from '../../../src/index.ts';
import { MigrationCheckpoint } from '../../../src/ops/migrate/checkpoint.ts';
import { openEtcd } from '../../../src/ops/migrate/etcd-end.ts';
import { migrate } from '../../../src/ops/migrate/migration.ts';
import { openRedis } from '../../../src/ops/migrate/redis-end.ts';
import type { StoreEnd } from '../../../src/ops/migrate/store-end.ts';
import { fillStore, hashOfStore } from '../../helpers/migration-data.ts';
import { EtcdMembers, hasEtcd } from '../../helpers/servers/etcd-members.ts';

const KEYS = 100_000;
const say = (line: string): void => void process.stdout.write(`${line}\n`);

async function move(from: StoreEnd, to: StoreEnd, folder: string): Promise<string> {
  const startedAt = performance.now();
  const checkpoint = new MigrationCheckpoint(join(folder, 'checkpoint.json'), from.name, to.name);
  const progress = progressLine(process.stderr);
  const moved = await migrate({ from, to, checkpoint, progress, overwrite: false });
  progress.end();
  const seconds = (performance.now() - startedAt) / 1000;
  say(`${from.name} → ${to.name}: ${moved.keys} keys in ${seconds.toFixed(1)} s, sha256 ${moved.sha256}`);
  return moved.sha256;
}

async function thereAndBack(): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'raftkv-migrate-'));
  const [cluster, members] = await Promise.all([startCluster({ nodes: 3, seed: 5 }), EtcdMembers.start()]);
  try {
    const { nodes, leader } = await cluster.status();
    const { host, port } = nodes[leader ?? 0] ?? { host: 'localhost', port: 0 };
    const embedded = await openRedis({ host, port });
    const etcd = await openEtcd('etcd', { endpoints: members.endpoints });
    await fillStore(embedded, KEYS);
    const before = await hashOfStore(embedded, KEYS);
    const there = await move(embedded, etcd, folder);
    await embedded.write([['FLUSHALL']]);
    const back = await move(etcd, embedded, folder);
    const after = await hashOfStore(embedded, KEYS);
    embedded.close();
    etcd.close();
    assert.deepEqual([back, after], [there, before]);
  } finally {
    await Promise.all([cluster.stop(), members.stop()]);
    rmSync(folder, { recursive: true, force: true });
  }
}

(hasEtcd ? test : test.skip)('all keys return from etcd byte for byte (needs etcd)', thereAndBack);

test.run();
