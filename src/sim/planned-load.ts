/**
 * The clients of a plan. They are the harness's workloads at the real gateways, and the harness judges their history.
 *
 * @module
 */

import type { GuaranteeName } from '../harness/guarantees/guarantees.ts';
import type { Operation } from '../harness/history/history.ts';
import { judgeHistory } from '../harness/judge.ts';
import { MemoryLoad } from '../harness/load/memory-load.ts';
import { isProbeWorkload } from '../harness/workloads/workload-names.ts';
import { Violation, type ViolationKind } from './checks/violation.ts';
import type { Machine } from './machine/machine.ts';
import { TRAVEL_MS } from './machine/memory-network.ts';
import { workloadsOf } from './plan/plan.ts';

export type Invocation = Omit<Operation, 'ok' | 'returnNs'>;

/** Follows the calls, to draw them. */
export interface CallListener {
  sent(call: Invocation, node: number): void;
  ended(operation: Operation): void;
}

/** Mean pause between two probes of a scene, for each workload with probes. A run with few such workloads tries them more often. */
const PROBE_PAUSE_MS = 800;
const CALLS_PER_NODE = 2;
/** Each write with an unknown outcome can double the work of the checker for its key. */
const OPEN_WRITES_PER_KEY = 8;
/** A limit in steps keeps the run deterministic. */
const CHECK_LIMITS = { maxSteps: 1_000_000 };

/** Every other guarantee has the kind `guarantee-broken`. */
const KINDS: Partial<Record<GuaranteeName, ViolationKind>> = {
  linearizability: 'not-linearizable',
  'at-most-once': 'token-twice',
  'exactly-once': 'token-twice',
  'connection-order': 'wrong-order',
  'blocked-order': 'wrong-order',
  'message-order': 'wrong-order',
  'no-message-gap': 'message-missed',
};

export class PlannedLoad {
  listener: CallListener | null = null;
  /** Why `check` could not decide whether the history is linearizable. */
  doubt: string | null = null;
  readonly #machine: Machine;
  readonly #load: MemoryLoad;

  constructor(machine: Machine) {
    const { plan, time, coverage, connect } = machine;
    this.#machine = machine;
    this.#load = new MemoryLoad({
      seed: plan.seed,
      nodes: plan.nodes + plan.spares,
      connect,
      sleep: time.sleep,
      nowNs: () => Math.round(time.now() * 1e6),
      timeoutMs: plan.workload.timeoutMs,
      keys: plan.workload.registers,
      openWritesPerKey: OPEN_WRITES_PER_KEY,
      callsPerNode: CALLS_PER_NODE,
      store: { arrivalMs: TRAVEL_MS, mayStrain: plan.workload.observers !== true },
      onCall: (call, node) => this.listener?.sent(call, node),
      onRecord: operation => {
        if (operation.ok === 'unknown') coverage.add('operation-unknown');
        else coverage.add(operation.ok ? 'operation-ok' : 'operation-refused');
        this.listener?.ended(operation);
      },
    });
  }

  get history(): readonly Operation[] {
    return this.#load.history;
  }

  start(): void {
    const { workload } = this.#machine.plan;
    if (workload.clients === 0) return;
    const workloads = workloadsOf(workload);
    this.#load.start({
      workloads,
      clients: workload.clients,
      rate: workload.operationsPerSecond,
      readShare: 0.5,
      probePauseMs: PROBE_PAUSE_MS * workloads.filter(isProbeWorkload).length,
    });
  }

  /** Ends the calls, and then reads every key. Resolves with a key whose read no node has answered. */
  async finish(): Promise<string | null> {
    await this.#load.stop();
    return this.#load.readAll();
  }

  /** @throws Violation */
  check(): void {
    const { logTimes, time } = this.#machine;
    if (logTimes.wasLost || logTimes.hasLagged) this.#load.distrustClocks();
    for (const verdict of judgeHistory(this.#load.history, CHECK_LIMITS).guarantees) {
      if (verdict.guarantee === 'linearizability' && verdict.status === 'not-tested')
        this.doubt = verdict.reason;
      if (verdict.status !== 'broken') continue;
      const message = `${verdict.guarantee}: ${verdict.proofs[0]?.explanation}`;
      throw new Violation(KINDS[verdict.guarantee] ?? 'guarantee-broken', time.now(), message);
    }
  }
}
