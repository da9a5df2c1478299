/**
 * The machines of a simulation of hosts, with their network, a client that writes, and power losses at random times.
 *
 * @module
 */
import { type ClusterConfig, DEFAULT_CONFIG } from '../../base/config/cluster-config.js';
import { DataDirectory } from '../../cluster/data/data-directory.js';
import { DataDirectoryError } from '../../cluster/data/data-directory-error.js';
import { takeLoggedAddress } from '../../cluster/hosts/logged-address.js';
import { appendCommand } from '../../store/kv/admission.js';
import { BatchBuilder } from '../../store/kv/batch/batch-builder.js';
import { commandNamed } from '../../store/kv/commands/all-commands.js';
import type { Outcome } from '../../store/node/requests/outcome.js';
import { EventQueue } from '../event-queue.js';
import { pick, type Random, randomFor } from '../random.js';
import { HostChecks, HostViolation } from './host-checks.js';
import { HostDisk } from './host-disk.js';
import type { HostNode } from './host-node.js';
import { type HostWorld, SimulatedHost } from './simulated-host.js';

const WRITE_EVERY_MS = 150;
const FAULT_EVERY_MS = 2_000;
const LONGEST_FAULT_MS = 1_500;
const POLL_MS = 100;
const WITHIN_MS = 120_000;

/** A machine with its service. */
export interface Machine {
  address: string;
  config: ClusterConfig;
  join: string | null;
  /** The files that state that the cluster exists. */
  statedBy?: readonly string[];
  disk: HostDisk;
  /** Whether the service starts again after a power loss. */
  isEnabled: boolean;
  server: SimulatedHost | null;
}

export class MachineRoom implements HostWorld {
  readonly queue = new EventQueue();
  readonly checks = new HostChecks();
  readonly random: Random;
  readonly machines: Machine[] = [];
  /** The keys of all acknowledged writes. */
  readonly acknowledged: string[] = [];
  hasFaults = false;
  /** Hosts that reach only each other. */
  island: ReadonlySet<string> = new Set();
  #writes = 0;
  #addresses = 0;

  constructor(seed: number) {
    this.random = randomFor(seed, 'faults');
    this.#write();
    this.#injectFault();
  }

  /** The order of the addresses is random, and none is used twice. */
  newAddress(): string {
    return `host-${this.random.below(10)}-${++this.#addresses}`;
  }

  addMachine(
    address: string,
    config: Partial<ClusterConfig>,
    join: string | null = null,
    disk = new HostDisk(),
  ): Machine {
    const machine = {
      address,
      config: { ...DEFAULT_CONFIG, ...config },
      join,
      disk,
      isEnabled: false,
      server: null,
    };
    this.machines.push(machine);
    return machine;
  }

  get servers(): readonly SimulatedHost[] {
    return this.machines.flatMap(({ server }) => (server?.isRunning === true ? [server] : []));
  }

  /** The leader with the highest term. */
  get leader(): HostNode | undefined {
    return this.servers
      .flatMap(({ leader }) => leader ?? [])
      .sort((one, other) => other.driver.term - one.driver.term)[0];
  }

  reach(from: SimulatedHost, address: string): SimulatedHost | null {
    if (this.island.has(from.address) !== this.island.has(address)) return null;
    return this.servers.find(server => server.address === address) ?? null;
  }

  /** Starts the server, unless it runs or refuses its directory. */
  start(machine: Machine): void {
    machine.isEnabled = true;
    if (machine.server?.isRunning === true) return;
    const { disk, address } = machine;
    if (disk.read() !== null) {
      const directory = DataDirectory.existing(disk);
      for (const { cluster } of this.servers)
        if (directory.host !== address) takeLoggedAddress(directory, address, cluster.identity());
    }
    try {
      machine.server = new SimulatedHost(this, { ...machine });
    } catch (error) {
      if (!(error instanceof DataDirectoryError)) throw error;
    }
  }

  /** A crash ends only the server, so the disk keeps what is not synced. A clean stop also switches the machine off. */
  stop(machine: Machine, end: 'power cut' | 'crash' | 'clean stop' = 'power cut'): void {
    machine.isEnabled = false;
    machine.server?.stop();
    if (end === 'clean stop') machine.server?.closeFiles();
    if (end !== 'crash') machine.disk.losePower();
  }

  /** Cuts these hosts off from all others. */
  isolate(addresses: readonly string[]): void {
    this.island = new Set(addresses);
    for (const server of this.servers) if (this.island.has(server.address)) server.dropLinks();
  }

  run(ms: number): void {
    const endMs = this.queue.nowMs + ms;
    while (this.queue.runNext(endMs));
  }

  /** @throws HostViolation */
  until(what: string, isDone: () => boolean, pollMs = POLL_MS): void {
    const endMs = this.queue.nowMs + WITHIN_MS;
    while (!isDone()) {
      if (this.queue.nowMs > endMs)
        throw new HostViolation('no-progress', `not within ${WITHIN_MS / 1000} s: ${what}`);
      this.run(pollMs);
    }
  }

  onOutcome({ kind, id }: Outcome): void {
    if (kind === 'done') this.acknowledged.push(`key-${id}`);
  }

  #write(): void {
    this.queue.after(WRITE_EVERY_MS, () => this.#write());
    const nodes = this.servers
      .flatMap(server => [...server.nodes.values()])
      .filter(({ isRunning }) => isRunning);
    const set = commandNamed('set');
    if (nodes.length === 0 || set === undefined) return;
    const node = pick(this.random, nodes);
    const batch = new BatchBuilder();
    appendCommand(batch, set, [`key-${++this.#writes}`, 'value']);
    node.driver.submit(this.#writes, batch);
    node.wake();
  }

  #injectFault(): void {
    this.queue.after(2 * this.random.unit() * FAULT_EVERY_MS, () => this.#injectFault());
    const running = this.machines.filter(({ server }) => server?.isRunning === true);
    if (!this.hasFaults || running.length === 0) return;
    const victim = pick(this.random, running);
    const durationMs = this.random.unit() * LONGEST_FAULT_MS;
    if (this.random.chance(0.5)) {
      this.isolate([victim.address]);
      const { island } = this;
      this.queue.after(durationMs, () => {
        if (this.island === island) this.isolate([]);
      });
      return;
    }
    victim.server?.stop();
    victim.disk.losePower();
    this.queue.after(durationMs, () => {
      if (victim.isEnabled) this.start(victim);
    });
  }
}
