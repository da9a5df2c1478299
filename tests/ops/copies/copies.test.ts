/**
 * Tests three rules on generated data, for `backup`, `restore` and `migrate`:
 *
 * 1. Exit 0 means that the copy is exact. Any other exit names the true cause, and a remedy that works.
 * 2. Without `--overwrite`, a command replaces or deletes only its own data. A finished file never changes.
 * 3. No identity repeats after a restore.
 *
 * A seed fixes the data and the faults, but not the timing of the servers.
 *
 * @module
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import { messageOf } from '../../../src/base/text/errors.ts';
import { isLongOrSearch } from '../../helpers/long-form.ts';
import { runOnPosix } from '../../helpers/needs-posix.ts';
import { hasEtcd } from '../../helpers/servers/etcd-members.ts';
import { skipFile } from '../../helpers/skip-file.ts';
import { testSeed } from '../../helpers/test-seed.ts';
import { isRedisInstalled } from '../../store/kv/redis-process.ts';
import { Terminal } from './command.ts';
import { Dice } from './data.ts';
import { MigrateRoute } from './migrate-route.ts';
import { throughBackup, throughRdb } from './restore-route.ts';
import { type StoreKind, type Stores, startStores } from './stores.ts';
import type { Trial } from './trial.ts';

type Route = readonly [name: string, run: (trial: Trial) => Promise<void>];

const migration = (from: StoreKind, to: StoreKind): Route => [
  `migrate from ${from} to ${to}`,
  trial => new MigrateRoute(trial, from, to).run(),
];

/** Consecutive seeds take the routes in turn. The cheap ones come more often. */
const ROUTES: readonly Route[] = [
  ['backup', throughBackup],
  migration('redis', 'raftkv'),
  migration('raftkv', 'redis'),
  ['RDB file of redis', trial => throughRdb(trial, 'redis')],
  migration('valkey', 'raftkv'),
  migration('raftkv', 'valkey'),
  ['backup', throughBackup],
  migration('etcd', 'raftkv'),
  migration('raftkv', 'etcd'),
  ['RDB file of valkey', trial => throughRdb(trial, 'valkey')],
  migration('redis', 'etcd'),
  migration('valkey', 'redis'),
  migration('redis', 'raftkv'),
  migration('raftkv', 'redis'),
  migration('valkey', 'raftkv'),
  migration('redis', 'valkey'),
];

const FIRST_SEED = testSeed(0);
/** The servers of the test helpers live for ten minutes. */
const STORES_LIFE_MS = 240_000;

const test = suite('copies');
const totals = new Map<string, number>();
let running: { readonly stores: Stores; readonly sinceMs: number } | null = null;
let spanMs = 1000;

async function currentStores(): Promise<Stores> {
  if (running !== null && performance.now() - running.sinceMs < STORES_LIFE_MS) return running.stores;
  await running?.stores.stop();
  running = null;
  running = { stores: await startStores(), sinceMs: performance.now() };
  return running.stores;
}

test.after(async () => {
  await running?.stores.stop();
  const lines = [...totals].map(([event, count]) => `${event}: ${count}`);
  process.stdout.write(`\n${lines.sort().join('\n')}\n`);
});

/** The first four routes have a backup, a migration in each direction and an RDB file. */
const TRIED_ROUTES = isLongOrSearch ? ROUTES.length : 4;

for (let seed = FIRST_SEED; seed < FIRST_SEED + TRIED_ROUTES; seed++) {
  const [name, run] = ROUTES[seed % ROUTES.length] as Route;
  test(`TEST_SEED=${seed}: ${name}`, async () => {
    const stores = await currentStores();
    const terminal = new Terminal(mkdtempSync(join(tmpdir(), 'raftkv-copies-')));
    const note = (event: string): void => {
      terminal.log.push(event);
      totals.set(event, (totals.get(event) ?? 0) + 1);
    };
    const startedAt = performance.now();
    try {
      await run({ dice: new Dice(seed), stores, terminal, spanMs, note });
      spanMs = Math.round(0.8 * spanMs + 0.2 * (performance.now() - startedAt));
    } catch (error) {
      const message = `${messageOf(error)}\n  ${terminal.log.join('\n  ')}`;
      throw new Error(message, { cause: error });
    } finally {
      await terminal.close();
      rmSync(terminal.folder, { recursive: true, force: true });
    }
  });
}

if (hasEtcd && isRedisInstalled(8) && isRedisInstalled('valkey'))
  runOnPosix(test, 'needs a fourth descriptor for each command');
else {
  process.stdout.write('skipped: needs etcd, Redis 8 and Valkey\n');
  skipFile('copies');
}
