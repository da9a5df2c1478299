/**
 * Runs real threads through pauses, kills, restarts and link faults. Afterwards every node serves, every mailbox is empty,
 * and the process has given back its memory, descriptors and threads.
 *
 * The seed decides the faults and the writes, but not the timing of the threads. `TEST_SEED=N` chooses another seed.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { existsSync, readdirSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { test } from 'uvu';
import { Random } from '../../../src/base/random.ts';
import { ClusterThreads } from '../../../src/cluster/library/cluster-threads.ts';
import type { Cluster } from '../../../src/index.ts';
import { PATIENTLY } from '../../helpers/hang-limit.ts';
import { inLongForm, isLong } from '../../helpers/long-form.ts';
import { eventually } from '../../helpers/serve.ts';
import { STABLE_ELECTIONS } from '../../helpers/stable-elections.ts';
import { testSeed } from '../../helpers/test-seed.ts';
import { getSurely, putSurely, withCluster, withDirectory } from '../cluster-helpers.ts';

const SEED = testSeed();
const NODES = [0, 1, 2];
const CONFIG = { ...STABLE_ELECTIONS, idleCores: 'sleep', snapshotEntries: 40, rpcTimeoutMs: 1_000 } as const;

interface Roles {
  readonly leader: number;
  readonly follower: number;
  readonly other: number;
}

/** Each fault is a list of commands. `WRITE` stands for some acknowledged writes. */
const WRITE = 'write';
const FAULTS: readonly ((roles: Roles) => readonly string[])[] = [
  ({ leader, follower }) => [`pause ${follower}`, WRITE, `restart ${leader}`, `resume ${follower}`],
  ({ leader, follower }) => [`pause ${leader}`, WRITE, `restart ${follower}`, `resume ${leader}`],
  ({ follower }) => [`pause ${follower}`, WRITE, `kill ${follower}`, WRITE, `revive ${follower}`],
  ({ leader, follower }) => [`clog ${leader} ${follower}`, WRITE, `restart ${follower}`, 'heal'],
  ({ leader, other }) => [`kill ${leader},${other}`, `revive ${other}`, WRITE, `revive ${leader}`],
  ({ leader, follower, other }) => [
    `loss ${leader} ${follower} 0.3`,
    `duplicate ${leader} ${other} 0.5`,
    `reorder ${other} ${leader} 0.5`,
    WRITE,
    'heal',
  ],
];

class FaultRun {
  readonly #cluster: Cluster;
  readonly #random = new Random(SEED);
  readonly #acknowledged = new Map<string, string>();
  readonly #lines: string[] = [];

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** Injects each fault once, in a random order. */
  async round(): Promise<void> {
    const order = FAULTS.map(fault => ({ fault, rank: this.#random.unit() })).sort((a, b) => a.rank - b.rank);
    try {
      for (const { fault } of order) {
        for (const line of fault(await this.#drawRoles())) await this.#execute(line);
        // A later restart would hide a mailbox that has lost places.
        await this.#checkNodes();
      }
      for (const [key, value] of this.#acknowledged) assert.equal(await getSurely(this.#cluster, key), value);
    } catch (cause) {
      throw new Error(`${cause}\nwith TEST_SEED=${SEED}, after: ${this.#lines.join('; ')}`, { cause });
    }
  }

  async #drawRoles(): Promise<Roles> {
    const leader = await this.#cluster.waitForLeader(PATIENTLY);
    const step = 1 + this.#random.below(2);
    return { leader, follower: (leader + step) % 3, other: (leader + 2 * step) % 3 };
  }

  async #execute(line: string): Promise<void> {
    this.#lines.push(line);
    if (line === WRITE) return this.#write();
    // The fault strikes while frames are under way.
    const unanswered = this.#cluster.put('unchecked', line);
    unanswered.catch(() => {});
    const result = await this.#cluster.execute(line);
    assert.equal(result.kind, 'done', result.text);
  }

  /** Small values take the ring, and large ones the port. */
  async #write(): Promise<void> {
    await this.#cluster.waitForLeader(PATIENTLY);
    for (let count = 0; count < 12; count++) {
      const key = `key-${this.#acknowledged.size}`;
      const value = key.padEnd(this.#random.below(count % 2 === 0 ? 20_000 : 200), '.');
      await putSurely(this.#cluster, key, value);
      this.#acknowledged.set(key, value);
    }
  }

  async #checkNodes(): Promise<void> {
    const cluster = this.#cluster;
    const key = `after-${this.#lines.length}`;
    await putSurely(cluster, key, 'served');
    for (const node of NODES) {
      assert.equal(await getSurely(cluster, key, node), 'served');
      await eventually(
        `the mailbox of node ${node} is empty`,
        async () => (await cluster.status()).nodes[node]?.mailboxDepth === 0 || undefined,
      );
    }
    const { nodes } = await cluster.waitForConverged(PATIENTLY);
    for (const { lastError, health } of nodes) assert.deepEqual([lastError, health?.state], [null, 'ok']);
  }
}

const usage = () => ({
  descriptors: readdirSync('/proc/self/fd').length,
  threads: readdirSync('/proc/self/task').length,
  memoryMb: Math.round(process.memoryUsage.rss() / 2 ** 20),
});
type Usage = ReturnType<typeof usage>;

/** Waits until the process uses at most `extra` more than before. */
async function assertReturned(before: Usage, extra: Partial<Usage>): Promise<void> {
  for (const name of ['descriptors', 'threads', 'memoryMb'] as const) {
    const limit = before[name] + (extra[name] ?? 0);
    await eventually(name, async () => usage()[name] <= limit || undefined).catch(() =>
      assert.fail(`${name} grew from ${before[name]} to ${usage()[name]}`),
    );
  }
}

async function survivesFaults(cluster: Cluster): Promise<void> {
  await cluster.waitForConverged(PATIENTLY);
  const before = usage();
  const run = new FaultRun(cluster);
  for (let round = 0; round < (isLong ? 5 : 1); round++) await run.round();
  // Each node may have opened a snapshot and another segment.
  await assertReturned(before, { descriptors: 2 * NODES.length, memoryMb: 120 });
}

async function inKeptThreads(use: (threads: ClusterThreads) => Promise<void>): Promise<void> {
  const threads = new ClusterThreads();
  try {
    await use(threads);
  } finally {
    await threads.close();
  }
}

/** Fails if memory grows with each repetition. `fill` writes 20 MB to the log. */
async function assertLevelsOff(
  repeat: (fill: (cluster: Cluster) => Promise<void>) => Promise<void>,
): Promise<void> {
  const fill = async (cluster: Cluster): Promise<void> => {
    for (let count = 0; count < 100; count++) await putSurely(cluster, 'key', 'x'.repeat(200_000));
  };
  for (let warmUp = 0; warmUp < 2; warmUp++) await repeat(fill);
  const before = usage();
  for (let count = 0; count < 9; count++) await repeat(fill);
  await assertReturned(before, { memoryMb: 100 });
}

const hasProc = existsSync('/proc/self/fd');
if (!hasProc) process.stdout.write('skipped: needs /proc\n');
const withProc = hasProc ? test : test.skip;

inLongForm(withProc)('a series frees the disks of its stopped clusters', () =>
  inKeptThreads(threads =>
    assertLevelsOff(async fill => {
      const cluster = await threads.startCluster({ nodes: 1, config: { idleCores: 'sleep' } });
      await fill(cluster);
      await cluster.stop();
    }),
  ),
);

test('a kept thread starts each cluster empty, and keeps the files of a node that restarts', () =>
  inKeptThreads(async threads => {
    for (let run = 0; run < 2; run++) {
      const cluster = await threads.startCluster({ nodes: 1, config: { idleCores: 'sleep' } });
      assert.equal(await getSurely(cluster, 'key0'), null);
      for (let start = 0; start < 2; start++) {
        await putSurely(cluster, `key${start}`, `run ${run}`);
        // The log begins new segments, which must not take the memory of the earlier ones.
        for (let count = 0; count < 45; count++) await putSurely(cluster, 'filler', 'x'.repeat(200_000));
        await cluster.kill(0);
        await cluster.revive(0);
        for (let key = 0; key <= start; key++)
          assert.equal(await getSurely(cluster, `key${key}`), `run ${run}`);
      }
      await cluster.stop();
    }
  }));

inLongForm(withProc)('a node in memory that restarts again and again leaves no removed files behind', () =>
  withCluster({ nodes: 1, config: { ...CONFIG, snapshotEntries: 100 } }, cluster =>
    assertLevelsOff(async fill => {
      await fill(cluster);
      await cluster.snapshot(0);
      await cluster.kill(0);
      await cluster.revive(0);
    }),
  ),
);

withProc('nodes with files, each start in a new thread', () =>
  withDirectory(async dataDirectory => {
    // The first asynchronous file operation starts the four threads of libuv, which never end.
    await stat('.');
    const before = usage();
    await withCluster({ seed: SEED, config: CONFIG, dataDirectory }, survivesFaults);
    await assertReturned(before, { memoryMb: 120 });
  }),
);

inLongForm(withProc)('nodes in memory, in the kept threads of a series', () =>
  inKeptThreads(async threads => {
    const cluster = await threads.startCluster({ nodes: NODES.length, seed: SEED, config: CONFIG });
    await survivesFaults(cluster);
    await cluster.stop();
  }),
);

test.run();
