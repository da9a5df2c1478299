/**
 * Runs a workload on own nodes: the load, the removal of all faults, the final reads and the verdict.
 *
 * @module
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { LoadRandom } from '../../../src/base/load-random.ts';
import type { NodeWorkloadName } from '../../../src/harness/workloads/node-workload-names.ts';
import { canonical, isOk, type NodeCall } from '../checkers/call.ts';
import {
  type Before,
  FIGURES,
  type Figure,
  faultOf,
  isAnswered,
  malformedAnswers,
  neverAcknowledged,
  quantile,
  type RuleViolation,
  result,
  thinEvidence,
  type WorkloadCheck,
} from '../checkers/check-result.ts';
import { DEFAULT_LEVEL, type LevelName } from '../checkers/transactions/levels.ts';
import type { ClientPort, MessageCounts, Past } from '../protocol/client-port.ts';
import type { Json } from '../protocol/message.ts';
import { createWorkload } from './create-workload.ts';
import { NodeClient } from './node-client.ts';
import { AdaptivePace, type Pace, steadyPace } from './pace.ts';
import { isDueToStalls, StallLog, stallText } from './stalls.ts';
import type { Workload, WorkloadShape } from './workload.ts';

export interface WorkloadOptions extends Omit<WorkloadShape, 'first'> {
  readonly workload: NodeWorkloadName;
  readonly durationMs: number;
  readonly seed: number;
  /** Number of clients. Default: two per node. */
  readonly clients?: number;
  /** Operations per second of all clients together. Default: as many as the nodes can handle. */
  readonly rate?: number;
  /** Maximum of this rate. Default: that of the workload. */
  readonly highestRate?: number;
  /** Timeout of requests. Default: as published. */
  readonly timeoutMs?: number;
  /** Mean latency of messages between nodes. The default timeout is at least ten times as long, as in Maelstrom. */
  readonly latencyMs?: number;
  /** Time 0 of the calls, in nanoseconds of `process.hrtime`. Default: the start of the workload. */
  readonly zeroNs?: bigint;
  /** Consistency level for transactions. Default `strict-serializable`. */
  readonly level?: LevelName;
  /** Share of the calls that must be acknowledged, from 0 to 1. Default: no minimum. */
  readonly availability?: number;
  /** Called after the load: removes all faults and restarts all nodes. Absent if there were no faults. */
  readonly heal?: () => Promise<void>;
  /** Pause before the final reads. Default: none. Maelstrom waits 10 s. */
  readonly settleMs?: number;
  /** Maximum time until all nodes must have the same data after the faults are removed. Default 10 s, as in Maelstrom. */
  readonly convergeMs?: number;
  /** Waits for all of `convergeMs` and then judges the first answered read, as Maelstrom does. Default: reads until the result is right. */
  readonly readsOnce?: boolean;
  /** Ends the load early. */
  readonly signal?: AbortSignal;
  /** Called for each finished operation. */
  readonly onCall?: (call: NodeCall) => void;
}

export interface WorkloadResult extends WorkloadCheck {
  /** Whether every rule was kept and there were enough replies for a verdict. */
  readonly ok: boolean;
  readonly calls: readonly NodeCall[];
  /** Time 0 of the calls, in nanoseconds of `process.hrtime`. */
  readonly zeroNs: number;
}

const CONVERGE_MS = 10_000;
const ROUNDS = 20;
const CLIENTS_PER_NODE = 2;
const LATENCIES_PER_TIMEOUT = 10;

/**
 * Runs a workload on own nodes and checks their replies against its rules.
 *
 * ```ts
 * const { ok, faults } = await runWorkload(port, { workload: 'g-set', durationMs: 5_000, seed: 1 });
 * ```
 *
 * Rejects only if `port` or `heal` rejects. The result lists the faults of the nodes.
 */
export async function runWorkload(port: ClientPort, options: WorkloadOptions): Promise<WorkloadResult> {
  const past = await port.past();
  // For a new cluster, rules that were broken during the start count too.
  const brokenBefore = past.firstNew === 0 ? 0 : (await port.brokenRules()).length;
  const countsBefore = await port.counts();
  const run = new WorkloadRun(port, options, past);
  const { counts, checked } = await run.run();
  const { calls, stalls } = run;
  const brokenRules = (await port.brokenRules()).slice(brokenBefore);
  const found = [
    faultOf('broken-rule', brokenRules, text => ({ text, calls: [] })),
    malformedAnswers(calls),
    ...checked.faults,
    notAvailable(calls, options.availability ?? 0),
    neverAcknowledged(calls),
  ].filter(fault => fault !== null);
  const excused = found.filter(fault => isDueToStalls(fault, calls, stalls.stalls));
  const faults = found.filter(fault => !excused.includes(fault));
  const figures = [...checked.figures, ...figuresOf(calls, countsBefore, counts)];
  const undecided =
    excused.length > 0 ? stallText(excused, stalls.stalls) : (checked.undecided ?? thinEvidence(calls));
  return {
    faults,
    figures,
    undecided,
    ok: faults.length === 0 && undecided === null,
    calls,
    zeroNs: run.zeroNs,
  };
}

/** Counts like Maelstrom's `availability-checker`: every call that was refused, for any reason, counts as not available. */
function notAvailable(calls: readonly NodeCall[], min: number): RuleViolation | null {
  const missing = calls.filter(call => !isOk(call));
  const share = calls.length === 0 ? 1 : 1 - missing.length / calls.length;
  if (share >= min) return null;
  const wanted = min === 1 ? 'every call' : `${100 * min} % of the calls`;
  return faultOf('not-available', missing, call => ({
    text: `${wanted} must be acknowledged, ${(100 * share).toFixed(2)} % of ${calls.length} were`,
    calls: [call],
  }));
}

class WorkloadRun {
  readonly calls: NodeCall[] = [];
  readonly stalls: StallLog;
  readonly #port: ClientPort;
  readonly #options: WorkloadOptions;
  readonly #workload: Workload;
  readonly #clients: readonly NodeClient[];
  readonly #past: Past;
  readonly #pace: Pace;
  readonly #zeroNs: bigint;
  #lastNumber = 0;
  #before: Before | null = null;
  #keysOfOthers: ReadonlySet<string> = new Set();

  constructor(port: ClientPort, options: WorkloadOptions, past: Past) {
    const { workload, seed, clients = port.nodeIds.length * CLIENTS_PER_NODE, rate } = options;
    this.#port = port;
    this.#options = options;
    this.#past = past;
    this.#zeroNs = options.zeroNs ?? process.hrtime.bigint();
    this.stalls = new StallLog(() => this.#nowNs());
    this.#workload = createWorkload(workload, { ...options, first: past.firstNew });
    this.#pace =
      rate === undefined
        ? new AdaptivePace(clients, options.highestRate ?? this.#workload.rate)
        : steadyPace(rate);
    this.#clients = Array.from({ length: clients }, (_, index) =>
      this.#client(new LoadRandom(seed, index), index, call => {
        this.calls.push(call);
        this.#pace.record(call);
        options.onCall?.(call);
      }),
    );
  }

  get zeroNs(): number {
    return Number(this.#zeroNs);
  }

  async run(): Promise<{ readonly counts: MessageCounts; readonly checked: WorkloadCheck }> {
    try {
      await this.#greet();
      await this.#look();
      await this.#load();
      await this.#options.heal?.();
      await this.#pause(this.#options.settleMs ?? 0);
      // Messages during the final reads do not belong to any operation of the load.
      const counts = await this.#port.counts();
      return { counts, checked: await this.#finish() };
    } finally {
      this.stalls.stop();
    }
  }

  #nowNs(): number {
    return Number(process.hrtime.bigint() - this.#zeroNs);
  }

  async #pause(ms: number): Promise<void> {
    await sleep(ms, undefined, { signal: this.#options.signal }).catch(() => undefined);
  }

  async #greet(): Promise<void> {
    const greeting = this.#workload.greeting(this.#port.nodeIds);
    if (greeting !== null) await this.#port.greet(greeting, this.#workload.timeoutMs);
  }

  /** Reads the existing data of the nodes. Repeats this until they return the same data twice, or the time is over. */
  async #look(): Promise<void> {
    const { firstNew: first } = this.#past;
    if (first === 0 || !this.#workload.isCumulative) return;
    const { seed, convergeMs = CONVERGE_MS } = this.#options;
    const reported: NodeCall[] = [];
    const clients = this.#port.nodeIds.map((_, node) =>
      this.#client(new LoadRandom(seed, node), node, call => reported.push(call)),
    );
    const endsAt = performance.now() + convergeMs;
    let reads: readonly NodeCall[] = [];
    for (let same = 0; same < 2 && performance.now() < endsAt;) {
      reported.length = 0;
      await Promise.all(clients.map(client => client.final()));
      reads = [...reported];
      same = new Set(reads.map(({ output }) => elementsText(output))).size === 1 ? same + 1 : 0;
      await sleep(convergeMs / ROUNDS);
    }
    this.#before = { reads, first };
  }

  async #load(): Promise<void> {
    const { durationMs, seed, signal, rate } = this.#options;
    if (rate === 0) return this.#pause(durationMs);
    const endsAt = performance.now() + durationMs;
    const isOver = (): boolean => performance.now() >= endsAt || signal?.aborted === true;
    await Promise.all(
      this.#clients.map(async (client, index) => {
        const pace = new LoadRandom(seed, -1 - index);
        let nextAt = performance.now();
        while (!isOver()) {
          // The intervals are random, with the requested average. A client that falls behind does not catch up.
          const intervalMs = (1_000 * this.#clients.length) / this.#pace.rate;
          nextAt = Math.max(nextAt + 2 * intervalMs * pace.next(), performance.now() - 1_000);
          await sleep(Math.max(0, Math.min(nextAt, endsAt) - performance.now()));
          if (isOver()) break;
          await client.next();
        }
      }),
    );
  }

  /** Runs the final reads until all get a reply and the judge finds no fault, or the time is over. */
  async #finish(): Promise<WorkloadCheck> {
    const { readsOnce = false, convergeMs = CONVERGE_MS } = this.#options;
    if (this.calls.length === 0) return result([], [], 'no requests were sent, so nothing is proven');
    if (readsOnce) await this.#pause(convergeMs);
    const converges = this.#workload.converges && !readsOnce;
    this.#keysOfOthers = new Set((await this.#port.past()).keysOfOthers);
    const endsAt = performance.now() + convergeMs;
    for (let good = 0; good < (converges ? 2 : 1);) {
      const before = this.calls.length;
      await Promise.all(this.#clients.map(client => client.final()));
      const reported = this.calls.slice(before);
      if (reported.length === 0 || performance.now() >= endsAt) break;
      const isGood = converges
        ? this.#check().faults.length === 0
        : readsOnce
          ? reported.every(isOk)
          : isSeenBySomebody(reported);
      good = isGood ? good + 1 : 0;
      if (good === 0 || converges) await sleep(convergeMs / ROUNDS);
    }
    return this.#check();
  }

  #check(): WorkloadCheck {
    const { heal, level = DEFAULT_LEVEL } = this.#options;
    const hadFaults = heal !== undefined;
    const own =
      this.#keysOfOthers.size === 0 ? this.calls : this.calls.filter(call => !this.#isOfOthers(call));
    return this.stalls.excluding(() => this.#workload.check(own, { hadFaults, level, before: this.#before }));
  }

  /** Returns whether a command used the same key meanwhile. */
  #isOfOthers({ value }: NodeCall): boolean {
    const { key } = (value ?? {}) as { readonly key?: Json };
    return key !== undefined && this.#keysOfOthers.has(canonical(key));
  }

  #client(random: LoadRandom, index: number, record: (call: NodeCall) => void): NodeClient {
    const { nodeIds } = this.#port;
    const { timeoutMs, latencyMs = 0 } = this.#options;
    return new NodeClient({
      port: this.#port,
      workload: this.#workload,
      random,
      timeoutMs: timeoutMs ?? Math.max(this.#workload.timeoutMs, LATENCIES_PER_TIMEOUT * latencyMs),
      node: nodeIds[index % nodeIds.length] ?? '',
      newNumber: () => ++this.#lastNumber,
      nowNs: () => this.#nowNs(),
      record,
    });
  }
}

/** Returns whether each request got a reply from at least one node. In some programs only the leader replies. */
function isSeenBySomebody(calls: readonly NodeCall[]): boolean {
  const questionOf = ({ value }: NodeCall): string => JSON.stringify(value);
  const reported = new Set(calls.filter(isAnswered).map(questionOf));
  return calls.every(call => reported.has(questionOf(call)));
}

/** Returns a text that does not depend on the order of the elements. */
const elementsText = (output: Json): string =>
  Array.isArray(output) ? output.map(canonical).sort().join() : canonical(output);

function figuresOf(
  calls: readonly NodeCall[],
  before: MessageCounts,
  after: MessageCounts,
): readonly Figure[] {
  const load = calls.filter(call => !call.isFinal);
  const answered = load.filter(isOk);
  const latencies = answered.map(({ callNs, returnNs }) => (returnNs - callNs) / 1e6).sort((a, b) => a - b);
  const seconds = load.reduce((last, { returnNs }) => Math.max(last, returnNs), 1) / 1e9;
  const perOperation = (count: keyof MessageCounts): number =>
    (after[count] - before[count]) / Math.max(1, load.length);
  const messages = [
    { name: FIGURES.betweenServers, value: perOperation('betweenServers'), unit: 'an operation' },
    { name: FIGURES.withServices, value: perOperation('withServices'), unit: 'an operation' },
  ];
  return [
    ...messages.filter(({ value }) => value > 0),
    { name: FIGURES.acknowledged, value: answered.length / seconds, unit: 'a second' },
    { name: 'latency, median', value: quantile(latencies, 0.5), unit: 'ms' },
    { name: 'latency, 95 %', value: quantile(latencies, 0.95), unit: 'ms' },
    { name: 'latency, 99 %', value: quantile(latencies, 0.99), unit: 'ms' },
  ];
}
