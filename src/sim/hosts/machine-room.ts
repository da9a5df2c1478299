/**
 * The machines of a simulation of hosts, with their network, a client that writes and reads, and power losses at random times.
 *
 * @module
 */

import zlib from 'node:zlib';
import { type CommandOutcome, connect } from '../../base/client/connection.ts';
import { plain } from '../../base/client/index.ts';
import { type ClusterConfig, DEFAULT_CONFIG } from '../../base/config/cluster-config.ts';
import { BugWatch, bugError } from '../../base/text/bug-log.ts';
import { afterMicrotasks, VirtualTime } from '../machine/virtual-time.ts';
import { pick, type Random, randomFor } from '../random.ts';
import { HostChecks } from './host-checks.ts';
import { HostDisk } from './host-disk.ts';
import { Server, type ServerStart, type WatchedNode } from './server.ts';

const WRITE_EVERY_MS = 300;
const FAULT_EVERY_MS = 2_000;
/** Long enough that the hosts notice some of the cuts. */
export const LONGEST_FAULT_MS = 2_500;
/** Share of the TCP writes that arrive in pieces. */
const SPLIT_WRITES = 0.05;
const POLL_MS = 100;
const WITHIN_MS = 60_000;

const CONFIG: ClusterConfig = {
  ...DEFAULT_CONFIG,
  nodesPerServer: 1,
  heartbeatMs: 200,
  electionTimeoutMinMs: 600,
  electionTimeoutMaxMs: 1_000,
  rpcTimeoutMs: 2_400,
  // A new or sleeping node often gets the list in a snapshot.
  snapshotEntries: 20,
  idleCores: 'sleep',
  dataLimitMb: 0,
};

/** The links compress in other threads, which know no virtual time. */
const inThisThread =
  (convert: typeof zlib.deflateRawSync) =>
  (bytes: Buffer, options: zlib.ZlibOptions, done: zlib.CompressCallback) =>
    setImmediate(done, null, convert(bytes, options));
const ZLIB = { deflateRaw: inThisThread(zlib.deflateRawSync), inflateRaw: inThisThread(zlib.inflateRawSync) };

/** A machine with its service. */
export interface Machine extends ServerStart {
  /** Whether the service starts again after a power loss. */
  isEnabled: boolean;
  server: Server | null;
}

export class MachineRoom {
  readonly time: VirtualTime;
  readonly checks = new HostChecks();
  /** Draws the steps of a run. Whatever depends on timing draws from `noise`, so a seed keeps its steps when the hosts change. */
  readonly random: Random;
  readonly noise: Random;
  readonly machines: Machine[] = [];
  /** The keys of all acknowledged writes. */
  readonly acknowledged: string[] = [];
  hasFaults = false;
  hasClient = true;
  /** The value of the writes until one is acknowledged. */
  firstValue = 'value';
  readonly #readers: Random;
  #writes = 0;
  #addresses = 0;

  constructor(seed: number) {
    this.time = new VirtualTime(seed, afterMicrotasks, [[zlib, ZLIB]]);
    this.time.sockets.splitWrites(SPLIT_WRITES, randomFor(seed, 'network'));
    this.random = randomFor(seed, 'plan');
    this.noise = randomFor(seed, 'faults');
    this.#readers = randomFor(seed, 'clients');
  }

  /** Runs `work` in virtual time, which passes only in `run` and `until`. @throws HostViolation */
  async operate(work: () => Promise<void>): Promise<void> {
    const { signal: bug } = new BugWatch();
    const onBug = (): void => this.checks.crashed(bugError(bug.reason));
    bug.addEventListener('abort', onBug);
    process.on('unhandledRejection', this.checks.crashed);
    try {
      void this.#write();
      this.#injectFault();
      await this.time.within(work);
    } finally {
      // Node.js reports such a rejection only between two rounds of its real event loop.
      await new Promise(resolve => setImmediate(resolve));
      process.off('unhandledRejection', this.checks.crashed);
      bug.removeEventListener('abort', onBug);
    }
    if (this.checks.violation !== null) throw this.checks.violation;
  }

  /** The order of the addresses is random, and none is used twice. */
  newAddress(): string {
    return `127.0.${this.random.below(10)}.${++this.#addresses}`;
  }

  addMachine(
    address: string,
    config: Partial<ClusterConfig>,
    join: string | null = null,
    disk = new HostDisk(),
  ): Machine {
    const machine = { address, config: { ...CONFIG, ...config }, join, disk, isEnabled: false, server: null };
    this.machines.push(machine);
    return machine;
  }

  get servers(): readonly Server[] {
    return this.machines.flatMap(({ server }) => (server?.hasEnded === false ? [server] : []));
  }

  get nodes(): readonly WatchedNode[] {
    return this.servers.flatMap(({ nodes }) => [...nodes.values()]);
  }

  /** The leader with the highest term. */
  get leader(): WatchedNode | undefined {
    return this.nodes
      .filter(({ driver }) => driver.role === 'leader')
      .sort((one, other) => other.driver.term - one.driver.term)[0];
  }

  /** Starts the server, unless it runs. It ends by itself if it refuses its directory. */
  start(machine: Machine): void {
    machine.isEnabled = true;
    if (machine.server?.hasEnded !== false)
      machine.server = new Server(this.time, this.checks, { ...machine });
  }

  /** A crash ends only the server, so the disk keeps what is not synced. */
  kill(machine: Machine, end: 'power cut' | 'crash' = 'power cut'): void {
    machine.isEnabled = false;
    if (machine.server !== null) this.time.sockets.kill(machine.server, end);
    if (end === 'power cut') machine.disk.losePower();
  }

  /** Stops the server cleanly, and switches the machine off. */
  async stop(machine: Machine): Promise<void> {
    machine.server?.stop();
    await this.until(`${machine.address} stops`, () => machine.server?.hasEnded !== false);
    this.kill(machine);
  }

  /** @throws HostViolation */
  async run(ms: number): Promise<void> {
    const { time, checks } = this;
    await time.runUntil(time.now() + ms, () => checks.violation !== null).catch(checks.crashed);
    if (checks.violation !== null) throw checks.violation;
  }

  /** @throws HostViolation */
  async until(what: string, isDone: () => boolean, pollMs = POLL_MS): Promise<void> {
    const endMs = this.time.now() + WITHIN_MS;
    while (!isDone()) {
      if (this.time.now() > endMs)
        this.checks.fail('no-progress', `not within ${WITHIN_MS / 1000} s: ${what}`);
      await this.run(pollMs);
    }
  }

  async #write(): Promise<void> {
    this.time.queue.after(WRITE_EVERY_MS, () => void this.#write());
    if (!this.hasClient || this.nodes.length === 0) return;
    const key = `key-${++this.#writes}`;
    if (
      (
        await this.#callAnyNode(this.noise, [
          'SET',
          key,
          this.acknowledged.length === 0 ? this.firstValue : 'value',
        ])
      )?.kind !== 'ok'
    )
      return;
    this.acknowledged.push(key);
    const outcome = await this.#callAnyNode(this.#readers, ['GET', key]);
    if (outcome?.kind === 'ok' && plain(outcome.reply) === null)
      this.checks.fail('stale-read', `a read has missed the acknowledged ${key}`);
  }

  async #callAnyNode(random: Random, words: readonly string[]): Promise<CommandOutcome | undefined> {
    const addresses = this.servers.flatMap(server =>
      [...server.nodes.keys()].map(node => server.host.runtime.roster.get(node).address),
    );
    if (addresses.length === 0) return undefined;
    const client = await connect({ ...pick(random, addresses), timeoutMs: CONFIG.rpcTimeoutMs }).catch(
      () => null,
    );
    const outcome = await client?.execute(words);
    client?.close();
    return outcome;
  }

  #injectFault(): void {
    const { queue, sockets } = this.time;
    const { noise } = this;
    const durationMs = noise.unit() * LONGEST_FAULT_MS;
    queue.after(durationMs + 2 * noise.unit() * FAULT_EVERY_MS, () => this.#injectFault());
    const running = this.machines.filter(({ server }) => server?.hasEnded === false);
    if (!this.hasFaults || running.length === 0) return;
    const victim = pick(noise, running);
    const fault = pick(noise, ['cut links', 'crash', 'power cut'] as const);
    if (fault === 'cut links') sockets.isolate([victim.address]);
    else this.kill(victim, fault);
    victim.isEnabled = true;
    queue.after(durationMs, () => {
      if (fault === 'cut links') sockets.isolate([]);
      else if (victim.isEnabled) this.start(victim);
    });
  }
}
