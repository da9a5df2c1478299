/**
 * Holds a really full volume at a former leader for ten minutes, on real threads, under reads and beside clients that misbehave. Checks
 * progress, memory and the recovery.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { test } from 'uvu';
import { type ClientConnection, connect, plain } from '../../../src/base/client/index.ts';
import { inspectData, problemsOf } from '../../../src/cluster/data/inspect-data.ts';
import { type Cluster, startCluster } from '../../../src/index.ts';
import { PATIENTLY } from '../../helpers/hang-limit.ts';
import { eventually } from '../../helpers/serve.ts';
import { mountSmallVolume } from '../../helpers/small-volume.ts';
import { type ThreadMemory, Threads } from './thread-memory.ts';
import { CHANGING_PREFIX, CHANNEL, LARGE_KEY, TroublesomeClients } from './troublesome-clients.ts';

const FAULT_MS = 600_000;
/** The threads compile their code and fill their caches in this time. */
const WARM_UP_MS = 15_000;
const MIB = 1024 * 1024;
const VOLUME_MB = 48;
const VICTIM = 0;
/** Each read at the victim starts a round of heartbeats. Several readers keep the rate up on a busy machine. */
const READERS = 8;
const READ_EVERY_MS = 20;
const WRITE_EVERY_MS = 100;
const MESSAGE = 'm'.repeat(16 * 1024);
/** A pause of this length is a stall, also on a busy machine. */
const STALL_MS = 30_000;
/** A node closes a stalled reader after a minute. */
const CLOSES_READERS_MS = 180_000;
/** What a thread may add once, for compiled code and for buffers that it reuses. */
const SLACK_BYTES = 8 * MIB;
/** A thread that adds this much in each half of the fault has a leak. */
const LEAK_BYTES = 2 * MIB;
/** What the heap of the victim may hold only because of its full disk. */
const HELD_BYTES = MIB;
/** The victim may go on accepting entries, up to 64 MiB. Each of them may keep this much memory. */
const UNSTORED = { maxBytes: 128 * MIB, entryBytes: 2 * MESSAGE.length, entryHeapBytes: 1024 };
/** What the readers of one node may hold within the stated limits: two subscribers with 32 MiB, and two pipelines with 32 MiB of replies. */
const READERS_BYTES = 128 * MIB;
/** A busy machine must not cause elections. */
const CONFIG = { electionTimeoutMinMs: 2_000, electionTimeoutMaxMs: 3_000, rpcTimeoutMs: 5_000 };

/** A healthy client that repeats its work, and notes the longest time without a success. */
class Worker {
  successes = 0;
  readonly #running: Promise<void>;
  #longestPauseMs = 0;
  #succeededAtMs = performance.now();
  #isStopped = false;

  constructor(port: number, everyMs: number, work: (client: ClientConnection) => Promise<boolean>) {
    this.#running = this.#run(port, everyMs, work);
  }

  get longestPauseMs(): number {
    return Math.max(this.#longestPauseMs, performance.now() - this.#succeededAtMs);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#running;
  }

  async #run(port: number, everyMs: number, work: (client: ClientConnection) => Promise<boolean>) {
    let client: ClientConnection | null = null;
    for (; !this.#isStopped; await delay(everyMs)) {
      client ??= await connect({ host: '127.0.0.1', port, timeoutMs: STALL_MS }).catch(() => null);
      if (client !== null && (await work(client))) {
        this.#longestPauseMs = this.longestPauseMs;
        this.#succeededAtMs = performance.now();
        this.successes++;
      } else {
        client?.close();
        client = null;
      }
    }
    client?.close();
  }
}

/** Writes a counter at a healthy node, and reads it at the victim. */
class Load {
  readonly writer: Worker;
  readonly readers: readonly Worker[];
  /** These stay while the other tracking clients come and go. */
  readonly #trackers: readonly Worker[];
  acknowledged = 0;
  staleReads = 0;

  constructor(ports: readonly number[]) {
    this.writer = new Worker(ports[VICTIM + 1] ?? 0, WRITE_EVERY_MS, client => this.#write(client));
    this.readers = Array.from(
      { length: READERS },
      () => new Worker(ports[VICTIM] ?? 0, READ_EVERY_MS, client => this.#read(client)),
    );
    const track = async (client: ClientConnection) =>
      (await client.execute(['CLIENT', 'TRACKING', 'ON'])).kind === 'ok';
    this.#trackers = ports.map(port => new Worker(port, 1_000, track));
  }

  async stop(): Promise<void> {
    await Promise.all([this.writer, ...this.readers, ...this.#trackers].map(worker => worker.stop()));
  }

  async #write(client: ClientConnection): Promise<boolean> {
    const [count] = await Promise.all([
      client.execute(['INCR', 'counter']),
      client.execute(['PUBLISH', CHANNEL, MESSAGE]),
      client.execute(['SET', CHANGING_PREFIX.padEnd(1024, String(this.acknowledged % 10)), '1']),
    ]);
    if (count.kind === 'ok') this.acknowledged = Number(plain(count.reply));
    return count.kind === 'ok';
  }

  async #read(client: ClientConnection): Promise<boolean> {
    const least = this.acknowledged;
    const read = await client.execute(['GET', 'counter']);
    if (read.kind === 'ok' && Number(plain(read.reply)) < least) this.staleReads++;
    return read.kind === 'ok';
  }
}

interface Sample {
  readonly threads: readonly ThreadMemory[];
  /** Number of entries that the victim has accepted, but not applied. */
  readonly unstoredEntries: number;
}

async function sample(cluster: Cluster, threads: Threads): Promise<Sample> {
  const measured = await threads.measure();
  const { lastIndex = 0, applied = 0 } = (await cluster.status()).nodes[VICTIM]?.raft ?? {};
  return { threads: measured, unstoredEntries: lastIndex - applied };
}

/** Heap and buffers count apart, because a leader under load has one or two buffers of 1 MiB in use at any moment. */
const growthOf = (before: ThreadMemory, now: ThreadMemory): number =>
  Math.max(now.heapBytes - before.heapBytes, now.bufferBytes - before.bufferBytes);
const isVictim = ({ thread }: ThreadMemory): boolean => thread.endsWith(`node-${VICTIM}`);
const heapOfVictim = ({ threads }: Sample): number => threads.find(isVictim)?.heapBytes ?? assert.fail();
const inMib = (bytes: number): string => (bytes / MIB).toFixed(1);

function print(when: string, memory: readonly ThreadMemory[]): void {
  const each = memory.map(
    ({ thread, heapBytes, bufferBytes }) => `${thread} ${inMib(heapBytes)}+${inMib(bufferBytes)}`,
  );
  process.stdout.write(`${when}: MiB of heap+buffers: ${each.join(', ')}\n`);
}

/** Returns the threads that have more than `allowedBytes` above their earlier memory. */
function growths(before: Sample, after: Sample, allowedBytes: number) {
  assert.deepEqual(
    after.threads.map(({ thread }) => thread),
    before.threads.map(({ thread }) => thread),
    'a thread has restarted',
  );
  const accepted = Math.max(0, after.unstoredEntries - before.unstoredEntries);
  const unstoredBytes = Math.min(UNSTORED.maxBytes, accepted * UNSTORED.entryBytes);
  const hasGrown = (now: ThreadMemory, at: number): boolean =>
    growthOf(before.threads[at] ?? now, now) > allowedBytes + (isVictim(now) ? unstoredBytes : 0);
  return after.threads.filter(hasGrown).map(({ thread }) => thread);
}

async function fillVolume(cluster: Cluster, ballast: string): Promise<void> {
  assert.throws(() => writeFileSync(ballast, Buffer.alloc(VOLUME_MB * MIB)), /ENOSPC/);
  // The node may have reserved space for its log. Further fillers would make each probe of the next leader as large as it can be.
  await eventually('the disk is full', async () => {
    await cluster.put('filler', MESSAGE.repeat(4)).catch(() => {});
    return (await cluster.status()).nodes[VICTIM]?.health?.state === 'disk-full' || undefined;
  });
  await cluster.waitFor(
    ({ leader, nodes }) =>
      leader !== null && leader !== VICTIM && nodes[VICTIM]?.health?.state === 'disk-full',
    PATIENTLY,
  );
}

async function endure(cluster: Cluster, threads: Threads, ballast: string): Promise<void> {
  await eventually('the victim leads', async () => {
    await cluster.execute(`transfer ${VICTIM}`);
    return (await cluster.status()).leader === VICTIM || undefined;
  });
  assert.ok((await cluster.put(LARGE_KEY, 'v'.repeat(64 * 1024))).ok);
  const ports = (await cluster.status()).nodes.map(({ port }) => port);
  const load = new Load(ports);
  const troublesome = new TroublesomeClients(ports);
  /** Returns the memory with the troublesome clients, and the memory after they have left. */
  const runFor = async (name: string, ms: number) => {
    troublesome.start();
    await delay(ms);
    const busy = await sample(cluster, threads);
    troublesome.stop();
    // A node releases a connection and its subscriptions within its timeouts.
    await delay(CONFIG.rpcTimeoutMs);
    const quiet = await sample(cluster, threads);
    print(`${name}, busy`, busy.threads);
    print(`${name}, quiet`, quiet.threads);
    return { busy, quiet };
  };
  try {
    await runFor('before the fault', WARM_UP_MS);
    await fillVolume(cluster, ballast);
    const short = await runFor('after a tenth of the fault', FAULT_MS / 10);
    const half = await runFor('in the middle of the rest', 0.45 * FAULT_MS);
    const long = await runFor('after the whole fault', 0.45 * FAULT_MS);
    const { writer, readers } = load;
    const { nodes } = await cluster.status();
    const reads = readers.reduce((sum, { successes }) => sum + successes, 0);
    const closed = nodes.map(({ gateway }) => gateway?.slowReadersClosed ?? 0);
    process.stdout.write(
      `${writer.successes} writes, ${reads} reads, ${troublesome.visits} visits, slow readers closed: ${closed}\n`,
    );
    assert.ok(short.quiet.threads.length > ports.length, 'the test measures each node and the runtime');
    assert.equal(nodes[VICTIM]?.health?.state, 'disk-full');
    if (FAULT_MS >= CLOSES_READERS_MS) assert.ok(Math.max(...closed) > 0, 'no reader has stalled');
    const grownFirst = growths(short.quiet, half.quiet, LEAK_BYTES);
    const leaking = growths(half.quiet, long.quiet, LEAK_BYTES).filter(thread => grownFirst.includes(thread));
    assert.deepEqual(leaking, []);
    assert.deepEqual(growths(short.quiet, long.quiet, SLACK_BYTES), []);
    assert.deepEqual(growths(short.quiet, long.busy, READERS_BYTES), []);

    rmSync(ballast);
    const reached = (await cluster.status()).commit;
    await cluster.waitFor(({ nodes }) => (nodes[VICTIM]?.raft?.applied ?? 0) >= reached, PATIENTLY);
    const recovered = await runFor('after the recovery', 1_000);
    // Compiled code hides a small leak from the comparisons above, but it does not end with the fault.
    const heldBytes = heapOfVictim(long.quiet) - heapOfVictim(recovered.quiet);
    const allowedBytes = HELD_BYTES + long.quiet.unstoredEntries * UNSTORED.entryHeapBytes;
    assert.ok(heldBytes < allowedBytes, `the full disk has held ${inMib(heldBytes)} MiB of heap`);
    assert.deepEqual(growths(short.quiet, recovered.quiet, SLACK_BYTES), []);
    for (const { longestPauseMs } of [writer, ...readers])
      assert.ok(longestPauseMs < STALL_MS, `a healthy client was not served for ${longestPauseMs} ms`);
    assert.equal(load.staleReads, 0);
  } finally {
    troublesome.stop();
    await load.stop();
  }
  for (const line of ['expect converged within 120s', `transfer ${VICTIM}`, 'put after 1']) {
    const { kind, text } = await cluster.execute(line);
    assert.equal(kind, 'done', `${line}: ${text}`);
  }
  assert.ok(Number((await cluster.get('counter')).value) >= load.acknowledged);
}

const folder = mkdtempSync(join(tmpdir(), 'raftkv-endurance-'));
const volume = join(folder, `node-${VICTIM}`);
mkdirSync(volume);
const unmount = mountSmallVolume(volume, VOLUME_MB);
if (unmount === null) rmSync(folder, { recursive: true });

(unmount === null ? test.skip : test)(
  'a volume that stays full stops no client, and exhausts no thread',
  async () => {
    const threads = new Threads();
    try {
      const cluster = await startCluster({ nodes: 3, dataDirectory: folder, config: CONFIG });
      try {
        await endure(cluster, threads, join(volume, 'ballast'));
      } finally {
        await cluster.stop();
      }
      assert.deepEqual(problemsOf(inspectData(folder)), []);
    } finally {
      threads.close();
      unmount?.();
      rmSync(folder, { recursive: true, force: true });
    }
  },
);

test.run();
