/**
 * Runs concurrent clients in worker threads. All clients write to the same history.
 *
 * @module
 */

import type { Piscina } from 'piscina';
import type { NodeAddress } from '../../base/client/index.js';
import type { Access } from '../../contract/faults/controls.js';
import type { ConnectInThread } from '../cluster-under-test.js';
import { HistoryWriter } from '../history/history-file.js';
import { openThreadPool } from '../thread-pool.js';
import { accountKeysOf } from '../workloads/bank.js';
import { listKeysOf } from '../workloads/blocking-queue.js';
import { type KeyDistribution, KeySpace } from '../workloads/key-space.js';
import type { Draw, Workload } from '../workloads/workload.js';
import {
  type AnyWorkloadName,
  loadWorkloadsIn,
  WORKLOAD_NAMES,
  type WorkloadName,
} from '../workloads/workload-names.js';
import { WORKLOADS } from '../workloads/workloads.js';
import { readKeys } from './final-reads.js';
import type { Evidence } from './history-verdict.js';
import { LoadCounters, type LoadCounts } from './load-counters.js';
import { keySpaceOf, type LoadTask, runLoad } from './load-task.js';
import type { Backlog } from './open-loop.js';
import { socketClient } from './socket-client.js';

export interface LoadOptions {
  readonly nodes: readonly NodeAddress[];
  readonly clients: number;
  readonly seed: number;
  /** File to which the history is appended. */
  readonly historyPath: string;
  readonly timeoutMs: number;
  readonly distribution?: KeyDistribution;
  readonly valueBytes?: number;
  readonly swap?: Draw['swap'];
  readonly access: Access;
  readonly threads?: number;
  /** Threads that outlive this load, and so keep their optimized code. Default: the load has its own. */
  readonly keptThreads?: LoadThreads | undefined;
  /** If present, the clients run in this thread and use these connections. */
  readonly connect?: ConnectInThread | undefined;
}

export interface PhaseOptions {
  readonly name: string;
  /** The load leaves the workloads of probes to its caller. */
  readonly workloads: readonly AnyWorkloadName[];
  readonly durationMs: number;
  readonly readShare: number;
  /** Calls per second of all clients together. Default: each client makes the next call as soon as the last one has returned. */
  readonly rate?: number;
  /** Whether the clients keep the schedule of `rate` however far they fall behind (`open-loop.ts`). Default: they skip calls. */
  readonly isOpenLoop?: boolean;
  /** Whether every client leaves its node after a failure. Default: one in four stays (`staysWithNode`). */
  readonly allMove?: boolean;
  readonly valueBytes?: number;
  readonly clients?: number;
  /** Indexes of the nodes to which the clients may connect. Default: all. */
  readonly clientNodes?: readonly number[] | undefined;
  /** Set if clients read from their own node without contacting the leader. Such reads may be stale. */
  readonly stale?: boolean;
}

const DEFAULT_VALUE_BYTES = 16;
/** Few threads by default: one core is enough for thousands of calls per second, and the cluster needs the others. */
const DEFAULT_THREADS = 2;
/** Only the clients of one thread share their due calls. So an open loop takes a further thread only for each this many calls a second. */
const OPEN_LOOP_RATE_PER_THREAD = 2_000;
/** Phases can run at the same time. */
const MAX_PHASES_AT_ONCE = 4;
/** Client numbers grow by this step after an unknown outcome. It is larger than the client numbers of all phases. */
const CLIENT_STEP = 1_000_000;

function openPool({
  threads = DEFAULT_THREADS,
  clients,
}: Pick<LoadOptions, 'threads' | 'clients'>): Piscina<LoadTask, readonly Backlog[]> {
  return openThreadPool<LoadTask, readonly Backlog[]>({
    filename: new URL('../../../workers/load.js', import.meta.url).href,
    minThreads: Math.min(threads, clients),
    maxThreads: threads,
    // A thread that waits for its next task must still serve its sockets.
    atomics: 'disabled',
    concurrentTasksPerWorker: MAX_PHASES_AT_ONCE,
  });
}

export type LoadThreads = ReturnType<typeof openPool>;

/** Opens threads that several loads use one after the other. */
export const openLoadThreads = (): LoadThreads => openPool({ clients: DEFAULT_THREADS });

/** A run with several phases that use the same keys. */
export class Load {
  /** Prefix of every key of the run. */
  readonly prefix: string;
  readonly #options: LoadOptions;
  /** Null if the clients run in this thread. */
  readonly #pool: Piscina<LoadTask, readonly Backlog[]> | null;
  readonly #zeroNs = process.hrtime.bigint();
  readonly #writes: Readonly<Record<string, SharedArrayBuffer>>;
  readonly #counters = new LoadCounters();
  /** Number of client numbers used so far. Each phase gets new ones. */
  #numbers = 0;

  constructor(options: LoadOptions) {
    this.#options = options;
    this.prefix = `t${Date.now().toString(36)}${(options.seed >>> 0).toString(36)}`;
    this.#writes = Object.fromEntries(
      WORKLOAD_NAMES.map(name => [WORKLOADS[name].family, KeySpace.memory(WORKLOADS[name].keys)]),
    );
    this.#pool = options.connect === undefined ? (options.keptThreads ?? openPool(options)) : null;
  }

  /** Returns nanoseconds since the run began. The history uses this clock. */
  nowNs(): number {
    return Number(process.hrtime.bigint() - this.#zeroNs);
  }

  /** Returns the value of the machine's monotonic clock when the run began. */
  get zeroMs(): number {
    return Number(this.#zeroNs) / 1e6;
  }

  counts(): LoadCounts {
    return this.#counters.read();
  }

  evidence(): Evidence {
    return this.#counters.evidence();
  }

  /** Returns the number of clients, in all phases, that have started in their threads. */
  get startedClients(): number {
    return this.#counters.startedClients;
  }

  /** Stops the load. Clients finish their current call and make no more. */
  stop(): void {
    this.#counters.stop();
  }

  get isStopped(): boolean {
    return this.#counters.stopped;
  }

  /** Allows calls again, for later phases. */
  resume(): void {
    this.#counters.resume();
  }

  /** @returns the calls of an open loop that were not sent */
  async run(phase: PhaseOptions): Promise<readonly Backlog[]> {
    const { nodes, seed, timeoutMs, historyPath, distribution = 'uniform' } = this.#options;
    const clients = phase.clients ?? this.#options.clients;
    const first = this.#numbers;
    this.#numbers += clients;
    const numbers = Array.from({ length: clients }, (_, index) => first + index);
    const task: Omit<LoadTask, 'clientNumbers'> = {
      nodes,
      clientNodes: phase.clientNodes,
      clients: CLIENT_STEP,
      workloads: loadWorkloadsIn(phase.workloads),
      phase: phase.name,
      readShare: phase.readShare,
      stale: phase.stale ?? false,
      valueBytes: phase.valueBytes ?? this.#options.valueBytes ?? DEFAULT_VALUE_BYTES,
      distribution,
      swap: this.#options.swap ?? 'ifeq',
      prefix: this.prefix,
      writes: this.#writes,
      ratePerClient: phase.rate === undefined ? null : phase.rate / clients,
      allMove: phase.allMove ?? false,
      isOpenLoop: phase.isOpenLoop ?? false,
      durationMs: phase.durationMs,
      timeoutMs,
      access: this.#options.access,
      seed: (seed + first) | 0,
      historyPath,
      zeroNs: this.#zeroNs,
      counters: this.#counters.memory,
    };
    const pool = this.#pool;
    if (pool === null) return runLoad({ ...task, clientNumbers: numbers }, this.#options.connect);
    const useful =
      task.isOpenLoop && phase.rate !== undefined
        ? Math.ceil(phase.rate / OPEN_LOOP_RATE_PER_THREAD)
        : clients;
    const threads = Math.min(pool.options.maxThreads, clients, useful);
    const backlogs = await Promise.all(
      Array.from({ length: threads }, (_, thread) =>
        pool.run({ ...task, clientNumbers: numbers.filter((__, at) => at % threads === thread) }),
      ),
    );
    return backlogs.flat();
  }

  /**
   * Reads every written key once, after all other calls. The result shows whether acknowledged writes were lost.
   *
   * @returns the keys that could not be read; stops early when there are `maxUnread` of them
   */
  async readAll(
    workloads: readonly WorkloadName[],
    { maxUnread = Number.POSITIVE_INFINITY } = {},
  ): Promise<readonly string[]> {
    const writer = new HistoryWriter(this.#options.historyPath);
    const reader = socketClient({
      client: this.#numbers++,
      clients: CLIENT_STEP,
      nodes: this.#options.nodes,
      timeoutMs: this.#options.timeoutMs,
      phase: 'final',
      connect: this.#options.connect,
      access: this.#options.access,
      nowNs: () => this.nowNs(),
      record: operation => writer.write(operation),
    });
    try {
      return await readKeys(reader, this.#keySpaces(workloads), maxUnread);
    } finally {
      writer.close();
    }
  }

  /** Returns every key that the run may have created in the store. */
  storeKeys(workloads: readonly WorkloadName[]): readonly string[] {
    return this.#keySpaces(workloads).flatMap(({ keys, family }) =>
      keys.touched().flatMap(key => storedKeysOf(family, key)),
    );
  }

  async close(): Promise<void> {
    this.stop();
    if (this.#options.keptThreads === undefined) await this.#pool?.destroy();
  }

  #keySpaces(
    workloads: readonly WorkloadName[],
  ): { readonly keys: KeySpace; readonly family: string; readonly workload: Workload }[] {
    const byFamily = new Map(workloads.map(name => [WORKLOADS[name].family, name]));
    return [...byFamily].map(([family, name]) => {
      const keys = keySpaceOf(name, {
        prefix: this.prefix,
        distribution: this.#options.distribution ?? 'uniform',
        writes: this.#writes,
      });
      return { keys, family, workload: WORKLOADS[name].create() };
    });
  }
}

/** Returns the keys in the store that one key of the history stands for. */
function storedKeysOf(family: string, key: string): readonly string[] {
  if (family === 'bank') return accountKeysOf(key);
  return family === 'blocking' ? listKeysOf(key) : [key];
}
