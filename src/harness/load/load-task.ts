/**
 * Runs the part of a load that belongs to one thread: its clients, until the time is over. Runs in a worker thread.
 *
 * @module
 */
import { setMaxListeners } from 'node:events';
import type { NodeAddress } from '../../base/client/index.ts';
import { LoadRandom } from '../../base/load-random.ts';
import type { Access } from '../../contract/faults/controls.ts';
import type { ConnectInThread } from '../cluster-under-test.ts';
import { READS } from '../history/history.ts';
import { HistoryWriter } from '../history/history-file.ts';
import { type KeyDistribution, KeySpace } from '../workloads/key-space.ts';
import type { Draw, Workload, WorkloadCall } from '../workloads/workload.ts';
import type { WorkloadName } from '../workloads/workload-names.ts';
import { WORKLOADS } from '../workloads/workloads.ts';
import { LatencyCounts } from './latency-counts.ts';
import { type LoadClient, outcomeOf } from './load-client.ts';
import { LoadCounters } from './load-counters.ts';
import { type Backlog, runOpenLoop } from './open-loop.ts';
import { type RecordedOperation, type SocketClientOptions, socketClient } from './socket-client.ts';

/** Plain data, because it is sent to a thread. */
export interface LoadTask {
  readonly nodes: readonly NodeAddress[];
  /** Indexes of the nodes to which the clients may connect. Undefined: all. */
  readonly clientNodes: readonly number[] | undefined;
  /** Numbers of the clients in this thread. */
  readonly clientNumbers: readonly number[];
  /** Increment of a client number after an unknown outcome. */
  readonly clients: number;
  readonly workloads: readonly WorkloadName[];
  readonly phase: string;
  readonly readShare: number;
  readonly stale: boolean;
  readonly valueBytes: number;
  readonly distribution: KeyDistribution;
  readonly swap: Draw['swap'];
  /** Prefix of every key. */
  readonly prefix: string;
  /** Number of writes to each key, by family of workloads. */
  readonly writes: Readonly<Record<string, SharedArrayBuffer>>;
  /** Calls per second of each client. Null: each client makes the next call as soon as the last one has returned. */
  readonly ratePerClient: number | null;
  readonly isOpenLoop: boolean;
  readonly allMove: boolean;
  /** Number of the client that stays at the first of `clientNodes`. Null: the clients move. */
  readonly firstPlaced: number | null;
  readonly durationMs: number;
  readonly timeoutMs: number;
  readonly access: Access;
  readonly seed: number;
  readonly historyPath: string;
  /** Value of `process.hrtime` at the start of the run. */
  readonly zeroNs: bigint;
  readonly counters: SharedArrayBuffer;
  readonly latencies: SharedArrayBuffer;
}

/** Outside an open loop, a client that falls behind its rate catches up by at most this much. */
const MAX_BACKLOG_MS = 1_000;
const ABANDON_POLL_MS = 100;

/** @param connect default: the clients open sockets */
export async function runLoad(task: LoadTask, connect?: ConnectInThread): Promise<readonly Backlog[]> {
  const writer = new HistoryWriter(task.historyPath);
  const counters = new LoadCounters(task.counters);
  const abandoning = new AbortController();
  const { signal } = abandoning;
  setMaxListeners(0, signal);
  const timer =
    connect === undefined
      ? setInterval(() => counters.abandoned && abandoning.abort(), ABANDON_POLL_MS)
      : undefined;
  try {
    const clients = task.clientNumbers.map(number =>
      openClient(number, task, writer, counters, { connect, signal }),
    );
    if (task.isOpenLoop && task.ratePerClient !== null)
      return await runOnSchedule(clients, task.ratePerClient * clients.length, task, counters);
    await Promise.all(clients.map(client => runAlone(client, task, counters)));
    return [];
  } finally {
    clearInterval(timer);
    writer.close();
  }
}

interface TaskClient {
  readonly number: number;
  readonly client: LoadClient;
  /** Draws the next call. @param lateMs time since the call was due */
  readonly next: (lateMs?: number) => WorkloadCall;
}

function openClient(
  number: number,
  task: LoadTask,
  writer: HistoryWriter,
  counters: LoadCounters,
  { connect, signal }: Pick<SocketClientOptions, 'connect' | 'signal'>,
): TaskClient {
  const { zeroNs, clients, nodes, timeoutMs, phase, access, stale } = task;
  const latencies = new LatencyCounts(task.latencies);
  let hasFailed = false;
  let lateMs = 0;
  const client = socketClient({
    client: number,
    clients,
    nodes,
    clientNodes: task.clientNodes,
    alwaysMoves: task.allMove,
    place: task.firstPlaced === null ? undefined : number - task.firstPlaced,
    connect,
    signal,
    timeoutMs,
    phase,
    access,
    stale,
    nowNs: () => Number(process.hrtime.bigint() - zeroNs),
    record: operation => {
      const recorded: RecordedOperation = lateMs > 0 ? { ...operation, late_ms: lateMs } : operation;
      writer.write(recorded);
      counters.count(outcomeOf(operation));
      if (!READS.has(operation.op)) counters.countWrite(operation.ok === true);
      const { ok, error, callNs, returnNs } = operation;
      // A transaction that lost a race has its answer.
      latencies.count(returnNs !== null && (ok === true || error === 'conflict') ? returnNs - callNs : null);
      hasFailed = operation.ok !== true;
    },
  });
  const nextCall = callsOf(number, task);
  // At a node that is cut off, each write waits for its timeout. Without a read after it, a short run could miss the stale data of that node.
  const readShareAfterFailure = stale && task.readShare > 0 ? 1 : task.readShare;
  const next = (sinceDueMs = 0): WorkloadCall => {
    lateMs = sinceDueMs;
    return nextCall(hasFailed ? readShareAfterFailure : task.readShare);
  };
  counters.countStartedClient();
  return { number, client, next };
}

const paceOf = (rate: number | null, { seed }: LoadTask, client: number): Pace =>
  new Pace(rate, new LoadRandom(seed ^ 0x5bd1e995, client));

/** Runs an open loop, in which all clients of this thread share one schedule. */
async function runOnSchedule(
  clients: readonly TaskClient[],
  callsPerSecond: number,
  task: LoadTask,
  counters: LoadCounters,
): Promise<readonly Backlog[]> {
  const pace = paceOf(callsPerSecond, task, clients[0]?.number ?? 0);
  try {
    const backlog = await runOpenLoop({
      callsPerSecond,
      gapMs: () => pace.gapMs(),
      endsAtMs: performance.now() + task.durationMs,
      isStopped: () => counters.stopped,
      clients: clients.map(
        ({ client, next }) =>
          leave =>
            client.call(() => next(leave())),
      ),
    });
    return backlog === null ? [] : [backlog];
  } finally {
    for (const { client } of clients) client.close();
  }
}

async function runAlone(
  { number, client, next }: TaskClient,
  task: LoadTask,
  counters: LoadCounters,
): Promise<void> {
  const endsAt = performance.now() + task.durationMs;
  const pace = paceOf(task.ratePerClient, task, number);
  await client.run({
    isOver: () => performance.now() >= endsAt || counters.stopped,
    pauseMs: () => {
      const pauseMs = pace.pauseMs(performance.now());
      return pauseMs > 0 ? Math.min(pauseMs, Math.max(1, endsAt - performance.now())) : null;
    },
    next,
  });
}

/** Returns a function that creates the calls of one client. The client alternates between its workloads, and the seed determines the calls. */
function callsOf(number: number, task: LoadTask): (readShare: number) => WorkloadCall {
  const random = new LoadRandom(task.seed, number);
  const sources = task.workloads.map(name => ({
    workload: WORKLOADS[name].create() as Workload,
    keys: keySpaceOf(name, task),
  }));
  let sequence = 0;
  return readShare => {
    const source = sources[random.below(sources.length)];
    if (source === undefined) throw new RangeError('a load needs a workload');
    sequence += 1;
    return source.workload.next({
      random,
      keys: source.keys,
      token: `${task.phase[0] ?? ''}${number}-${sequence}`,
      readShare,
      valueBytes: task.valueBytes,
      swap: task.swap,
    });
  };
}

export function keySpaceOf(
  name: WorkloadName,
  { prefix, distribution, writes }: Pick<LoadTask, 'prefix' | 'distribution' | 'writes'>,
): KeySpace {
  const { family, keys, writesPerKey } = WORKLOADS[name];
  const memory = writes[family];
  if (memory === undefined) throw new RangeError(`no counts for keys of ${family}`);
  return new KeySpace({ prefix: `${prefix}:${family}:`, keys, distribution, writesPerKey, writes: memory });
}

/** Schedules calls at random times with a given average rate, independent of how long the calls take. */
class Pace {
  readonly #rate: number | null;
  readonly #random: LoadRandom;
  #nextAt: number | null = null;

  constructor(rate: number | null, random: LoadRandom) {
    this.#rate = rate;
    this.#random = random;
  }

  gapMs(): number {
    return this.#rate === null ? 0 : (-Math.log(1 - this.#random.next()) / this.#rate) * 1000;
  }

  pauseMs(now: number): number {
    if (this.#rate === null) return 0;
    this.#nextAt = Math.max((this.#nextAt ?? now) + this.gapMs(), now - MAX_BACKLOG_MS);
    return this.#nextAt - now;
  }
}
