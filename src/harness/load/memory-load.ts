/**
 * Runs any workloads in this thread, and keeps their history in memory. The caller provides the connections and the clock, so in virtual time the
 * seed decides every call.
 *
 * @module
 */
import { LoadRandom } from '../../base/load-random.ts';
import type { Operation } from '../history/history.ts';
import { runNote } from '../history/run-notes.ts';
import type { Connect } from '../probes/connection-pool.ts';
import { ProbeRunner } from '../probes/probe-runner.ts';
import { RAFTKV, type StoreTraits } from '../probes/store-traits.ts';
import { KeySpace } from '../workloads/key-space.ts';
import type { Workload, WorkloadCall } from '../workloads/workload.ts';
import { type AnyWorkloadName, loadWorkloadsIn, type WorkloadName } from '../workloads/workload-names.ts';
import { WORKLOADS } from '../workloads/workloads.ts';
import { readKeys, writtenKeysOf } from './final-reads.ts';
import { LoadClient, type LoadClientOptions, staysWithNode } from './load-client.ts';

export interface MemoryOperation extends Operation {
  /** Marks the reads of `readAll`. */
  readonly phase?: 'final';
}

export interface MemoryLoadOptions extends Pick<LoadClientOptions<unknown>, 'onCall' | 'callsPerNode'> {
  readonly seed: number;
  readonly nodes: number;
  readonly connect: Connect;
  readonly sleep: (ms: number) => Promise<unknown>;
  readonly nowNs: () => number;
  readonly timeoutMs?: number;
  /** Number of keys that each workload uses at the same time. Default: the workload's own. */
  readonly keys?: number;
  /** A key is replaced when so many of its writes are open or have an unknown outcome, so that the checker can decide its history. Default: no limit. */
  readonly openWritesPerKey?: number;
  /** Default: those of raftkv. */
  readonly store?: Partial<StoreTraits>;
  readonly onRecord?: (operation: MemoryOperation) => void;
}

export interface MemoryLoadSettings {
  readonly workloads: readonly AnyWorkloadName[];
  readonly clients: number;
  /** Calls per second of all clients together, without the probes. Null: each client pauses only briefly. */
  readonly rate: number | null;
  readonly readShare: number;
  readonly stale?: boolean;
  /** The nodes to which the clients may connect. Default: all. */
  readonly via?: readonly number[] | undefined;
  /** Mean pause between two probes of a scene. */
  readonly probePauseMs?: number;
}

const TIMEOUT_MS = 600;
const VALUE_BYTES = 8;
/** Pause of a client between two calls. Without it, virtual time would never advance. */
const THINKING_MS = 2;
const LONGEST_PAUSE_MS = 1_000;

interface Source {
  readonly workload: Workload;
  readonly keys: KeySpace;
}

export class MemoryLoad {
  readonly history: MemoryOperation[] = [];
  readonly #options: MemoryLoadOptions;
  readonly #sources = new Map<WorkloadName, Source>();
  /** For each key, the number of writes that are open or have an unknown outcome. */
  readonly #openWrites = new Map<string, number>();
  #clients: Promise<unknown> = Promise.resolve();
  #probes: ProbeRunner | null = null;
  #isStopped = true;
  #starts = 0;
  #calls = 0;
  #lastClient = 0;

  constructor(options: MemoryLoadOptions) {
    this.#options = options;
  }

  /** After `stop`, the load can start again with the same history. */
  start(settings: MemoryLoadSettings): void {
    const { workloads, clients, probePauseMs } = settings;
    const { seed, store, timeoutMs = TIMEOUT_MS } = this.#options;
    const sources = loadWorkloadsIn(workloads).map(name => this.#sourceOf(name));
    this.#isStopped = false;
    this.history.push(runNote('workloads', workloads));
    this.#clients = Promise.all(
      Array.from({ length: clients }, (_, place) => this.#run(place, settings, sources)),
    );
    this.#probes = new ProbeRunner({
      ...this.#options,
      workloads,
      timeoutMs,
      seed: seed + this.#starts,
      prefix: `p${this.#starts++}`,
      store: { ...RAFTKV, ...store },
      pauseMs: probePauseMs,
      record: operation => this.#record(operation),
    });
  }

  /** Resolves when every call has ended. @param graceMs time for the last probes to finish */
  async stop(graceMs?: number): Promise<void> {
    this.#isStopped = true;
    await Promise.all([this.#clients, this.#probes?.stop(graceMs)]);
  }

  /** Call this if the clocks of a majority are wrong at any time. The verdict then ignores how long a key has lived. */
  distrustClocks(): void {
    this.history.push(runNote('clocks', []));
  }

  /** Reads every written key. Call this after `stop`. @returns a key that could not be read, or null */
  async readAll(): Promise<string | null> {
    const reader = this.#open(0, { isFinal: true });
    const [unread = null] = await readKeys([reader], writtenKeysOf([...this.#sources.values()]));
    return unread;
  }

  #record(operation: MemoryOperation): void {
    this.history.push(operation);
    this.#options.onRecord?.(operation);
  }

  #sourceOf(name: WorkloadName): Source {
    const known = this.#sources.get(name);
    if (known !== undefined) return known;
    const { family, writesPerKey, create } = WORKLOADS[name];
    const keys = this.#options.keys ?? WORKLOADS[name].keys;
    const writes = KeySpace.memory(keys);
    const source = {
      workload: create(),
      keys: new KeySpace({ prefix: `w:${family}:`, keys, distribution: 'uniform', writesPerKey, writes }),
    };
    this.#sources.set(name, source);
    return source;
  }

  #open(place: number, { isFinal = false, isStale = false }, via?: readonly number[]): LoadClient {
    const nodes = via?.length ?? this.#options.nodes;
    const nodeAt = (at: number): number => via?.[at] ?? at;
    const { connect, sleep, nowNs, onCall, callsPerNode, timeoutMs = TIMEOUT_MS } = this.#options;
    return new LoadClient({
      number: ++this.#lastClient,
      nextNumber: () => ++this.#lastClient,
      nodes,
      node: place % nodes,
      stays: staysWithNode(place, nodes),
      connect: async at => {
        const connection = await connect(nodeAt(at), isFinal ? 2 * timeoutMs : timeoutMs);
        if (isStale) await connection?.execute(['READONLY']);
        return connection;
      },
      sleep,
      nowNs,
      onCall: onCall && ((call, at) => onCall(call, nodeAt(at))),
      callsPerNode,
      record: (operation, at) =>
        this.#record({ node: nodeAt(at), ...operation, ...(isFinal && { phase: 'final' }) }),
    });
  }

  async #run(place: number, settings: MemoryLoadSettings, sources: readonly Source[]): Promise<void> {
    const { clients, rate, readShare, stale = false } = settings;
    const client = this.#open(place, { isStale: stale }, settings.via);
    const random = new LoadRandom(this.#options.seed, this.#lastClient);
    const gapMs = rate === null ? THINKING_MS : (1_000 * clients) / rate;
    await client.run({
      isOver: () => this.#isStopped,
      pauseMs: () => Math.min(LONGEST_PAUSE_MS, -Math.log(1 - random.next()) * gapMs),
      next: () => {
        const source = random.any(sources);
        if (source === undefined) throw new RangeError('a load needs a workload');
        const { workload, keys } = source;
        const token = `c${++this.#calls}`;
        const call = workload.next({ random, keys, token, readShare, valueBytes: VALUE_BYTES, swap: 'ifeq' });
        return this.#counted(call, source);
      },
    });
  }

  /** Counts a write as open until its outcome is certain. */
  #counted(call: WorkloadCall, { workload, keys }: Source): WorkloadCall {
    const { openWritesPerKey } = this.#options;
    const { op, key } = call;
    if (openWritesPerKey === undefined || op === workload.finalRead(key).op) return call;
    const add = (count: number): number => {
      const open = (this.#openWrites.get(key) ?? 0) + count;
      this.#openWrites.set(key, open);
      return open;
    };
    if (add(1) >= openWritesPerKey) keys.retire(key);
    const perform: WorkloadCall['perform'] = async connection => {
      const outcome = await call.perform(connection);
      if (outcome.kind !== 'unknown') add(-1);
      return outcome;
    };
    return { ...call, perform };
  }
}
