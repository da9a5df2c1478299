/**
 * Runs the workload of a script in virtual time. It uses the workloads of the harness, connections to the gateways, and the checker.
 *
 * @module
 */

import type {
  HistoryFinding,
  WorkloadCounts,
  WorkloadRunner,
  WorkloadSettings,
} from '../../../src/cluster/chaos/language/workload.ts';
import { checkLinearizable, type Operation } from '../../../src/harness/check.ts';
import { lostWritesOf } from '../../../src/harness/guarantees/lost-writes-of.ts';
import { READS } from '../../../src/harness/history/history.ts';
import {
  type Evidence,
  linearizableFinding,
  lostWritesFinding,
  unreadFinding,
} from '../../../src/harness/load/history-verdict.ts';
import { SIMULATED_CLIENT_RATE } from '../../../src/harness/load/load-client.ts';
import { MemoryLoad } from '../../../src/harness/load/memory-load.ts';
import { checkCalls } from '../../../src/harness/script-calls/check-calls.ts';
import type { WorkloadName } from '../../../src/harness/workloads/workload-names.ts';
import type { Machine } from '../../../src/sim/machine/machine.ts';
import { nanosecondsOf } from './logs/call-log.ts';

export class SimulatedWorkload implements WorkloadRunner {
  readonly history = null;
  readonly checkCalls = checkCalls;
  readonly #load: MemoryLoad;
  /** Without the final reads. */
  readonly #operations: Operation[] = [];
  #settings: WorkloadSettings | null = null;

  constructor({ plan, runtime, time, connect }: Machine) {
    this.#load = new MemoryLoad({
      seed: plan.seed,
      get nodes() {
        return runtime.roster.size;
      },
      connect,
      sleep: time.sleep,
      nowNs: () => nanosecondsOf(time.now()),
      onRecord: operation => {
        if (operation.phase !== 'final') this.#operations.push(operation);
      },
    });
  }

  get isRunning(): boolean {
    return this.#settings !== null;
  }

  async start(settings: WorkloadSettings): Promise<void> {
    this.#settings = settings;
    this.#goOn();
  }

  #count(wanted: Operation['ok']): number {
    return this.#operations.filter(({ ok }) => ok === wanted).length;
  }

  acknowledged(): number {
    return this.#count(true);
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
    await this.#load.stop();
    this.#settings = null;
    return { ok: this.#count(true), failed: this.#count(false), unknown: this.#count('unknown') };
  }

  async checkLinearizable(): Promise<HistoryFinding> {
    await this.#load.stop();
    const finding = linearizableFinding(checkLinearizable(this.#load.history), this.#evidence());
    this.#goOn();
    return finding;
  }

  /** Only the final reads count, because a stale read on the way has lost nothing. */
  async checkNothingLost(): Promise<HistoryFinding> {
    await this.#load.stop();
    const unread = await this.#load.readAll();
    this.#goOn();
    if (unread !== null) return unreadFinding(unread);
    const lost = lostWritesOf(keys => {
      for (const operation of this.#load.history) keys.take(operation, operation.phase === 'final');
    });
    return lostWritesFinding(lost, this.#evidence());
  }

  async close(): Promise<void> {
    void this.#load.stop();
    this.#settings = null;
  }

  #goOn(): void {
    const settings = this.#settings;
    if (settings === null) return;
    const rate = settings.rate ?? settings.clients * SIMULATED_CLIENT_RATE;
    this.#load.start({ ...settings, rate, workloads: settings.workloads as WorkloadName[] });
  }
}
