/**
 * Runs the workload of a script in the background. There is one history across all pauses, and the history can be checked while the cluster continues
 * to run.
 *
 * @module
 */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Piscina } from 'piscina';
import type { NodeAddress } from '../base/client/index.ts';
import { threadEntry } from '../base/system/entries.ts';
import type { Access } from '../contract/faults/controls.ts';
import type { CheckResult } from './check.ts';
import { checkHistoryFile } from './check-file.ts';
import type { ConnectInThread } from './cluster-under-test.ts';
import {
  countedFrom,
  type HistoryVerdict,
  linearizableFinding,
  lostWritesFinding,
  unreadFinding,
} from './load/history-verdict.ts';
import type { Percentile } from './load/latency-counts.ts';
import { Load } from './load/load.ts';
import { SIMULATED_CLIENT_RATE } from './load/load-client.ts';
import type { LoadCounts } from './load/load-counters.ts';
import { findLostWrites, type LostWrite } from './lost-writes.ts';
import { pause } from './pause.ts';
import { checkCalls } from './script-calls/check-calls.ts';
import { openThreadPool } from './thread-pool.ts';
import type { WorkloadName } from './workloads/workload-names.ts';

/** Checks a history file in a separate thread, for callers that must not block their own. Virtual time cannot wait for another thread. */
class HistoryChecker {
  readonly #path: string;
  readonly #isInThisThread: boolean;
  #pool: Piscina<string, readonly LostWrite[]> | null = null;

  constructor(path: string, isInThisThread: boolean) {
    this.#isInThisThread = isInThisThread;
    this.#path = path;
  }

  /** @throws the same errors as `checkHistoryFile` */
  check(zeroNs: number): Promise<CheckResult> {
    return checkHistoryFile(this.#path, { threads: 1, zeroNs, isInThisThread: this.#isInThisThread });
  }

  async lostWrites(): Promise<readonly LostWrite[]> {
    if (this.#isInThisThread) return findLostWrites(this.#path);
    this.#pool ??= openThreadPool({
      filename: threadEntry('check').href,
      maxThreads: 1,
    });
    return this.#pool.run(this.#path, { name: 'lostWrites' });
  }

  async close(): Promise<void> {
    await this.#pool?.destroy();
  }
}

export interface ScriptWorkloadOptions {
  /** Returns the addresses of the current members. Without `node`, a member's position is its number. */
  readonly members: () => readonly (NodeAddress & { readonly node?: number })[];
  readonly seed: number;
  /** `start` calls a function, which may throw. The checks of a script's own calls need no login. */
  readonly access: Access | (() => Access);
  /** Present if the nodes are simulated. */
  readonly connect?: ConnectInThread;
}

interface Settings {
  readonly workloads: readonly WorkloadName[];
  readonly clients: number;
  readonly rate: number | null;
  readonly readShare: number;
  readonly stale?: true;
  readonly via?: readonly number[];
}

const TIMEOUT_MS = 600;
const LONGEST_MS = 24 * 3_600_000;
/** The clients stop after this many calls, because each call needs about 150 bytes of disk space. */
const MAX_CALLS = 2_000_000;
/** Maximum wait for the first reply after the clients have started. A cluster without a leader does not reply. */
const FIRST_CALL_MS = 2_000;
const FIRST_CALL_POLL_MS = 5;
const WATCH_INTERVAL_MS = 250;

export class ScriptWorkload {
  readonly checkCalls = checkCalls;
  readonly history: { readonly path: string; readonly zeroMs: number };
  readonly #folder = mkdtempSync(join(tmpdir(), 'raftkv-workload-'));
  readonly #load: Load;
  readonly #isSimulated: boolean;
  readonly #used = new Set<WorkloadName>();
  readonly #members: ScriptWorkloadOptions['members'];
  readonly #readAccess: () => Access;
  #access: Access = {};
  /** The addresses that the running clients have. */
  #known: readonly NodeAddress[] = [];
  #isClosed = false;
  #settings: Settings | null = null;
  #running: Promise<unknown> | null = null;
  /** Checks run one after the other, because each of them stops the clients. */
  #checks: Promise<unknown> = Promise.resolve();
  #watchTimer: NodeJS.Timeout | null = null;
  /** The calls of earlier workloads, which do not count for the latency of this one. */
  #earlierLatencies: Int32Array | null = null;

  constructor({ members, seed, access, connect }: ScriptWorkloadOptions) {
    this.#members = members;
    this.#readAccess = typeof access === 'function' ? access : () => access;
    const currentAccess = (): Access => this.#access;
    this.#isSimulated = connect !== undefined;
    const path = join(this.#folder, 'history.jsonl');
    writeFileSync(path, '');
    this.#load = new Load({
      get nodes() {
        return members();
      },
      clients: 1,
      seed,
      historyPath: path,
      timeoutMs: TIMEOUT_MS,
      get access() {
        return currentAccess();
      },
      connect,
    });
    this.history = { path, zeroMs: this.#load.zeroMs };
  }

  get isRunning(): boolean {
    return this.#settings !== null;
  }

  /** Waits until all clients have started, and then for the first reply of any kind or a timeout of two seconds. */
  async start(settings: Settings): Promise<void> {
    this.#access = this.#readAccess();
    this.#earlierLatencies = this.#load.latencies.snapshot();
    const before = totalOf(this.#load.counts());
    const clients = this.#load.startedClients + settings.clients;
    this.#begin(settings);
    await this.#untilStarted(clients);
    const startedAt = performance.now();
    while (totalOf(this.#load.counts()) === before && performance.now() - startedAt < FIRST_CALL_MS) {
      await pause(FIRST_CALL_POLL_MS);
    }
  }

  /** On a busy machine, the threads of the clients can need several seconds to start. */
  async #untilStarted(clients: number): Promise<void> {
    let hasEnded = this.#isClosed;
    const end = (): void => {
      hasEnded = true;
    };
    void this.#running?.then(end, end);
    while (this.#load.startedClients < clients && !hasEnded) await pause(FIRST_CALL_POLL_MS);
  }

  #begin(settings: Settings): void {
    if (this.#isClosed) return;
    this.#settings = settings;
    this.#known = this.#members();
    const { workloads, clients, rate, readShare, stale = false, via } = settings;
    // A removed node has the position -1, where no client connects.
    const clientNodes = via?.map(wanted =>
      this.#members().findIndex(({ node }, at) => (node ?? at) === wanted),
    );
    for (const name of workloads) this.#used.add(name);
    this.#load.resume();
    if (readShare < 1) this.#load.startMarkers({ rate, hasClientFaults: true, clientNodes });
    const fullSpeed = this.#isSimulated ? { rate: clients * SIMULATED_CLIENT_RATE } : {};
    const pace = rate === null ? fullSpeed : { rate };
    const name = workloads.length === 1 ? String(workloads[0]) : 'mixed';
    const phase = { name, workloads, clients, readShare, stale, clientNodes, durationMs: LONGEST_MS };
    this.#running = this.#load.run({ ...phase, ...pace });
    // The error is reported by the code that stops the clients.
    this.#running.catch(() => undefined);
    this.#watchTimer ??= setInterval(() => {
      if (totalOf(this.#load.counts()) >= MAX_CALLS) this.#load.stop();
      else this.#followMembers();
    }, WATCH_INTERVAL_MS);
  }

  /** Starts the clients again if a member is new to them. They leave a removed node by themselves. */
  #followMembers(): void {
    const settings = this.#settings;
    const running = this.#running;
    // A node that has not opened its gateway may have no port yet.
    const isNew = ({ host, port }: NodeAddress): boolean =>
      port !== 0 && !this.#known.some(known => known.host === host && known.port === port);
    if (settings === null || running === null || !this.#members().some(isNew)) return;
    this.#known = this.#members();
    this.#load.stop();
    // A check or `stop` may take over meanwhile. They also report an error of the clients.
    Promise.all([running, this.#load.stopMarkers()]).then(
      () => {
        if (this.#running === running) this.#begin(settings);
      },
      () => undefined,
    );
  }

  async stop(): Promise<LoadCounts> {
    await this.#settle();
    this.#settings = null;
    return this.#load.counts();
  }

  /** @param nowMs the present time on the clock that a proof is to use; default: the time since the first workload */
  checkLinearizable(nowMs?: number): Promise<HistoryVerdict> {
    const zeroNs = nowMs === undefined ? 0 : Math.round(this.#load.nowNs() - nowMs * 1e6);
    return this.#paused(async checker =>
      countedFrom(zeroNs, linearizableFinding(await checker.check(zeroNs), this.#load.evidence())),
    );
  }

  checkNothingLost(): Promise<HistoryVerdict> {
    return this.#paused(async checker => {
      const [unread] = await this.#load.readAll([...this.#used]);
      if (unread !== undefined) return unreadFinding(unread);
      return lostWritesFinding(await checker.lostWrites(), this.#load.evidence());
    });
  }

  acknowledged(): number {
    return this.#load.counts().ok;
  }

  async latency(percent: number, window: (() => Promise<void>) | null): Promise<Percentile> {
    const { latencies } = this.#load;
    const since = window === null ? this.#earlierLatencies : latencies.snapshot();
    await window?.();
    return this.#paused(async () => latencies.percentile(percent, since));
  }

  async close(): Promise<void> {
    if (this.#watchTimer !== null) clearInterval(this.#watchTimer);
    this.#isClosed = true;
    this.#settings = null;
    // Calls in progress end with their threads. Their outcome is not needed any more.
    await this.#load.close();
    rmSync(this.#folder, { recursive: true, force: true });
  }

  /** Runs `work` while no call is in progress. Clients that were running are restarted afterwards. */
  #paused<Result>(work: (checker: HistoryChecker) => Promise<Result>): Promise<Result> {
    const result = this.#checks.then(async () => {
      const settings = this.#settings;
      await this.#settle();
      const checker = new HistoryChecker(this.history.path, this.#isSimulated);
      try {
        return await work(checker);
      } finally {
        await checker.close();
        if (settings !== null && this.#settings === settings) this.#begin(settings);
      }
    });
    this.#checks = result.catch(() => undefined);
    return result;
  }

  async #settle(): Promise<void> {
    this.#load.stop();
    const running = this.#running;
    this.#running = null;
    await Promise.all([running, this.#load.stopMarkers()]);
  }
}

const totalOf = ({ ok, failed, unknown }: LoadCounts): number => ok + failed + unknown;
