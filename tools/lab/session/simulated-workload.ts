/**
 * Runs the workload of a script in virtual time. It uses the workloads of the harness, connections to the gateways, and the checker.
 *
 * @module
 */

import { LoadRandom } from '../../../src/base/load-random.js';
import type {
  HistoryFinding,
  WorkloadCounts,
  WorkloadRunner,
  WorkloadSettings,
} from '../../../src/cluster/chaos/language/workload.js';
import { checkLinearizable, type Operation } from '../../../src/harness/check.js';
import { READS } from '../../../src/harness/history/history.js';
import {
  type Evidence,
  linearizableFinding,
  lostWritesFinding,
  unreadFinding,
} from '../../../src/harness/load/history-verdict.js';
import { BACKOFF_MS, LoadClient, performCall, staysWithNode } from '../../../src/harness/load/load-client.js';
import { KeySpace } from '../../../src/harness/workloads/key-space.js';
import type { Workload, WorkloadCall } from '../../../src/harness/workloads/workload.js';
import { WORKLOADS, type WorkloadName } from '../../../src/harness/workloads/workloads.js';
import type { SimulatedGateways } from '../../../src/sim/cluster/simulated-gateways.js';
import type { VirtualTime } from '../../../src/sim/cluster/virtual-time.js';
import type { SimulatedNode } from '../../../src/sim/nodes/simulated-node.js';

const TIMEOUT_MS = 600;
const VALUE_BYTES = 8;
/** Pause of a client between two calls. Without it, virtual time would never advance. */
const THINKING_MS = 2;

interface Source {
  readonly workload: Workload;
  readonly keys: KeySpace;
}

export interface WorkloadParts {
  readonly nodes: () => readonly SimulatedNode[];
  readonly gateways: SimulatedGateways;
  readonly time: VirtualTime;
  readonly seed: number;
}

export class SimulatedWorkload implements WorkloadRunner {
  readonly history = null;
  readonly #parts: WorkloadParts;
  readonly #operations: Operation[] = [];
  readonly #finalReads: Operation[] = [];
  readonly #sources = new Map<WorkloadName, Source>();
  #settings: WorkloadSettings | null = null;
  #running: Promise<unknown> = Promise.resolve();
  #isStopped = true;
  #calls = 0;
  #lastClient = 0;

  constructor(parts: WorkloadParts) {
    this.#parts = parts;
  }

  get isRunning(): boolean {
    return this.#settings !== null;
  }

  async start(settings: WorkloadSettings): Promise<void> {
    this.#settings = settings;
    this.#begin(settings);
  }

  #begin(settings: WorkloadSettings): void {
    const sources = settings.workloads.map(name => this.#sourceOf(name as WorkloadName));
    this.#isStopped = false;
    this.#running = Promise.all(
      Array.from({ length: settings.clients }, (_, place) => this.#client(place, settings, sources)),
    );
  }

  #sourceOf(name: WorkloadName): Source {
    const known = this.#sources.get(name);
    if (known !== undefined) return known;
    const { family, keys, writesPerKey, create } = WORKLOADS[name];
    const writes = KeySpace.memory(keys);
    const source = {
      workload: create(),
      keys: new KeySpace({ prefix: `w:${family}:`, keys, distribution: 'uniform', writesPerKey, writes }),
    };
    this.#sources.set(name, source);
    return source;
  }

  async #client(place: number, settings: WorkloadSettings, sources: readonly Source[]): Promise<void> {
    const { nodes, gateways, time, seed } = this.#parts;
    const count = nodes().filter(({ life }) => life !== 'idle').length;
    const random = new LoadRandom(seed, ++this.#lastClient);
    const gapMs = settings.rate === null ? THINKING_MS : (1_000 * settings.clients) / settings.rate;
    const client = new LoadClient({
      number: this.#lastClient,
      nextNumber: () => ++this.#lastClient,
      nodes: count,
      node: place % count,
      stays: staysWithNode(place, count),
      connect: async at => {
        const node = nodes()[at];
        const connection = node === undefined ? null : gateways.connect(node, TIMEOUT_MS);
        if (settings.stale === true) await connection?.execute(['READONLY']);
        return connection;
      },
      sleep: time.sleep,
      nowNs: this.#nowNs,
      record: operation => this.#operations.push(operation),
    });
    await client.run({
      isOver: () => this.#isStopped,
      pauseMs: () => Math.min(1_000, -Math.log(1 - random.next()) * gapMs),
      next: () => this.#next(random, sources, settings),
    });
  }

  #next(random: LoadRandom, sources: readonly Source[], { readShare }: WorkloadSettings): WorkloadCall {
    const source = sources[random.below(sources.length)];
    if (source === undefined) throw new RangeError('a load needs a workload');
    this.#calls += 1;
    const { workload, keys } = source;
    return workload.next({
      random,
      keys,
      token: `c${this.#calls}`,
      readShare,
      valueBytes: VALUE_BYTES,
      swap: 'ifeq',
    });
  }

  readonly #nowNs = (): number => Math.round(this.#parts.time.now() * 1e6);

  #count(wanted: Operation['ok']): number {
    return this.#operations.filter(({ ok }) => ok === wanted).length;
  }

  #evidence(): Evidence {
    const writes = this.#operations.filter(({ op }) => !READS.has(op));
    return {
      calls: this.#operations.length,
      acknowledged: this.#count(true),
      writes: writes.length,
      acknowledgedWrites: writes.filter(({ ok }) => ok === true).length,
    };
  }

  async stop(): Promise<WorkloadCounts> {
    await this.#settle();
    this.#settings = null;
    return { ok: this.#count(true), failed: this.#count(false), unknown: this.#count('unknown') };
  }

  async checkLinearizable(): Promise<HistoryFinding> {
    await this.#settle();
    const finding = this.#check();
    this.#goOn();
    return finding;
  }

  /** Reads every key at the end. If an acknowledged write is missing, the history is not linearizable. */
  async checkNothingLost(): Promise<HistoryFinding> {
    await this.#settle();
    const unread = await this.#readAll();
    const finding = this.#check();
    this.#goOn();
    if (unread !== null) return unreadFinding(unread);
    return finding.holds ? lostWritesFinding([], this.#evidence()) : finding;
  }

  /** @returns a key that could not be read, or null if all were read */
  async #readAll(): Promise<string | null> {
    const { nodes, gateways, time } = this.#parts;
    for (const { workload, keys } of this.#sources.values()) {
      for (const key of keys.touched()) {
        for (const call of [...(workload.moreFinalReads?.(key) ?? []), workload.finalRead(key)]) {
          let isRead = false;
          for (const node of [...nodes(), ...nodes()]) {
            const connection = gateways.connect(node, 2 * TIMEOUT_MS);
            if (connection === null) continue;
            const operation = await performCall(call, connection, ++this.#lastClient, this.#nowNs);
            this.#finalReads.push(operation);
            isRead = operation.ok === true;
            connection.close();
            if (isRead) break;
            await time.sleep(BACKOFF_MS);
          }
          if (!isRead) return key;
        }
      }
    }
    return null;
  }

  #check(): HistoryFinding {
    return linearizableFinding(
      checkLinearizable([...this.#operations, ...this.#finalReads]),
      this.#evidence(),
    );
  }

  async close(): Promise<void> {
    this.#isStopped = true;
    this.#settings = null;
  }

  #goOn(): void {
    if (this.#settings !== null) this.#begin(this.#settings);
  }

  async #settle(): Promise<void> {
    this.#isStopped = true;
    await this.#running;
  }
}
