/**
 * The rows of the table of operations (`table.ts`).
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ClusterStatus } from '../../../src/contract/status/status.ts';
import { startCluster } from '../../../src/index.ts';
import { loadBackup } from '../../../src/ops/backup/load-backup.ts';
import { runCommand } from '../../helpers/run-command.ts';
import { eventually, RAFTKV } from '../../helpers/serve.ts';
import type { Cell, Row } from './table.ts';

const UNCONFIRMED = { kill: /no confirmation from node \d \(down/ };
/** A program may have chosen the node that dies. */
const LOST_NODE = /connection .*(closed|lost|reset)|cannot connect|ECONNRE|outcome unknown/i;
const NOT_TAKEN_OVER = /outcome unknown: .*Repeat the command/;

const until = (what: string, holds: () => boolean | Promise<boolean>): Promise<true> =>
  eventually(what, async () => (await holds()) || undefined);

const raftkv = ({ site }: Cell, ...words: readonly string[]): Promise<string> =>
  runCommand(site.folder, [process.execPath, RAFTKV, ...words]);

/** Asserts that the writers' keys keep their values for a moment after PAUSE has replied. */
async function pauses({ admin, counts }: Cell): Promise<void> {
  const keys = [...counts.keys()];
  try {
    assert.equal(await admin.call('client', 'pause', 600_000, 'write'), 'OK');
    const before = await admin.mget(...keys);
    await sleep(200);
    assert.deepEqual(await admin.mget(...keys), before);
  } finally {
    await admin.call('client', 'unpause');
  }
}

/** Prepares an operation that saves a file, which must have every write that was acknowledged before. */
const saves =
  (suffix: string, save: (cell: Cell, file: string) => Promise<unknown>): Row['prepare'] =>
  async (cell, id) =>
  async () => {
    const [file, acknowledged] = [join(cell.site.folder, id + suffix), [...cell.counts]];
    await save(cell, file);
    const store = loadBackup(file).state.databases.at(0);
    for (const [key, count] of acknowledged) assert.ok(Number(store.text(key) ?? 0) >= count, key);
    rmSync(file);
  };

const keysOf = (id: string): readonly string[] => Array.from({ length: 100 }, (_, at) => `${id}:${at}`);

export const ROWS: readonly Row[] = [
  {
    name: 'CLIENT LIST',
    prepare: async (cell, id) => {
      await cell.connectAll(id);
      return async () => {
        const list = String(await cell.admin.call('client', 'list'));
        for (const node of [0, 1, 2])
          assert.ok(node === cell.killed || list.includes(`name=${id}-${node} `), list);
      };
    },
  },
  {
    name: 'CLIENT KILL',
    excused: UNCONFIRMED,
    prepare: async cell => {
      const victims = await cell.connectAll();
      for (const victim of victims) await victim.subscribe('news');
      return async () => {
        assert.equal(await cell.admin.call('client', 'kill', 'type', 'pubsub'), victims.length);
        await until('closed connections', () => victims.every(({ status }) => status === 'end'));
      };
    },
  },
  {
    name: 'CLIENT UNBLOCK',
    prepare: async (cell, id) => {
      const worker = await cell.connect(cell.spare);
      const [workerId, popped] = [await worker.client('ID'), worker.blpop(id, 0).catch(String)];
      const look = await cell.connect(cell.spare);
      await until('the wait', async () => /blocked_clients:1/.test(await look.info('clients')));
      return async () => {
        assert.equal(await cell.admin.call('client', 'unblock', workerId, 'error'), 1);
        assert.match(String(await popped), /UNBLOCKED/);
      };
    },
  },
  {
    name: 'CLIENT PAUSE',
    excused: UNCONFIRMED,
    prepare: async cell => () => pauses(cell),
  },
  {
    name: 'CLIENT PAUSE after a write has timed out',
    needs: 'virtual',
    isLong: true,
    excused: UNCONFIRMED,
    prepare: async (cell, id) => {
      const [{ admin }, writer] = [cell, await cell.connect(cell.spare)];
      await cell.chaos(`clog ${cell.spare} ${await cell.leader()}`);
      await assert.rejects(writer.set(id, 'late'), /TIMEOUT/);
      return async () => {
        const reply = await admin.call('client', 'pause', 600_000, 'write').catch(String);
        const before = await admin.get(id);
        await cell.chaos('heal');
        await sleep(1_000);
        const after = await admin.get(id);
        await admin.call('client', 'unpause');
        if (reply === 'OK') assert.equal(after, before);
        else assert.match(String(reply), /no confirmation from node/);
      };
    },
  },
  {
    name: 'MONITOR',
    prepare: async (cell, id) => {
      const [monitor, writer] = [await cell.admin.monitor(), await cell.connect(cell.spare)];
      const seen: string[] = [];
      monitor.on('monitor', (_time, [, key, value]: string[]) => key === id && seen.push(value ?? ''));
      return async () => {
        try {
          for (const value of ['1', '2', '3']) await writer.set(id, value);
          await until('the last write', () => seen.includes('3'));
          assert.deepEqual(seen, ['1', '2', '3']);
        } finally {
          monitor.disconnect();
        }
      };
    },
  },
  {
    name: 'a snapshot',
    prepare: async (cell, id) => {
      await cell.admin.set(id, 1);
      const indexOf = async (): Promise<number> =>
        (await cell.status()).nodes[cell.home]?.raft?.snapshotIndex ?? 0;
      const before = await indexOf();
      return async () => {
        await cell.chaos(`snapshot ${cell.home}`);
        await until('a newer snapshot', async () => (await indexOf()) > before);
      };
    },
  },
  {
    name: 'a transfer of the leadership',
    excused: { kill: NOT_TAKEN_OVER, loss: NOT_TAKEN_OVER },
    prepare: async cell => {
      const leader = await cell.leader();
      const successor = [0, 1, 2].find(node => node !== leader && node !== cell.home);
      return async () => {
        await cell.chaos(`transfer ${successor}`);
        await until('the new leader', async () => (await cell.status()).leader === successor);
      };
    },
  },
  {
    name: 'raftkv status',
    needs: 'programs',
    prepare: async cell => async () => {
      const { nodes }: ClusterStatus = JSON.parse(await raftkv(cell, 'status', '--json'));
      assert.equal(nodes.length, 3);
      for (const { node, state } of nodes)
        assert.ok(node === cell.killed || state === 'up', `${node} is ${state}`);
    },
  },
  {
    name: 'raftkv backup',
    needs: 'programs',
    excused: { kill: LOST_NODE },
    prepare: saves('.backup', (cell, file) => raftkv(cell, 'backup', file)),
  },
  {
    name: 'redis-cli --rdb, twice at once',
    needs: 'programs',
    prepare: saves('.rdb', ({ site, home }, file) =>
      Promise.all(
        [file, 'other.rdb'].map(name =>
          runCommand(site.folder, ['redis-cli', '-p', String(site.ports[home]), '--rdb', name]),
        ),
      ),
    ),
  },
  {
    name: 'raftkv migrate',
    needs: 'programs',
    prepare: async (cell, id) => {
      const keys = keysOf(id);
      const source = await startCluster({ nodes: 1, threads: 'one' });
      await source.command(['MSET', ...keys.flatMap(key => [key, key])]);
      const urls = [(await source.status()).nodes[0]?.port, cell.site.ports[cell.home]].map(
        port => `redis://127.0.0.1:${port}`,
      );
      return async () => {
        await raftkv(cell, 'migrate', ...urls, '--match', `${id}:*`).finally(() => source.stop());
        assert.deepEqual(await cell.admin.mget(...keys), keys);
      };
    },
  },
  {
    name: 'raftkv undo',
    needs: 'programs',
    excused: { kill: LOST_NODE },
    prepare: async (cell, id) => {
      const keys = keysOf(id);
      await cell.admin.mset(keys.flatMap(key => [key, key]));
      const since = String((await cell.status()).commit);
      await cell.admin.del(...keys);
      return async () => {
        await raftkv(cell, 'undo', '--data', 'data', '--match', 'DEL', '--since', since, '--apply');
        assert.deepEqual(await cell.admin.mget(...keys), keys);
      };
    },
  },
];
