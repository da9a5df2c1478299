/**
 * Provides the status of a simulated cluster in the same form as that of a real cluster.
 *
 * @module
 */

import { type NodeFacts, StatusBoard } from '../../cluster/control/status/status-board.js';
import { PERFECT_LINK } from '../../contract/link-faults.js';
import type { ClusterStatus, LinkStatus, NodeState } from '../../contract/status/status.js';
import { NONE } from '../../store/raft/types/ids.js';
import { trueUnixMs } from '../nodes/simulated-clock.js';
import type { Lifecycle, SimulatedNode } from '../nodes/simulated-node.js';
import type { Plan } from '../plan/plan.js';
import type { Simulation } from '../simulation.js';

export const STATES: Readonly<Record<Lifecycle, NodeState>> = {
  idle: 'removed',
  up: 'up',
  paused: 'paused',
  down: 'down',
  lost: 'faulty',
  removed: 'removed',
};

const NO_COUNTERS = { sent: 0, delivered: 0, dropped: 0, delayed: 0, duplicated: 0, bytes: 0 };

/** Faults of a node's clock and disk, with the names of the status. */
export interface Trouble {
  readonly clockOffsetMs: number;
  readonly clockRate: number;
  readonly diskFault: string | null;
}

const NO_TROUBLE: Trouble = { clockOffsetMs: 0, clockRate: 1, diskFault: null };

export class SimulatedBoard {
  readonly board: StatusBoard;
  readonly #simulation: Simulation;
  readonly #troubles = new Map<number, Trouble>();
  readonly #restarts = new Map<number, number>();
  readonly #since = new Map<number, number>();
  /** The nodes that stay down after an error until somebody revives them. */
  readonly #faulty = new Set<number>();
  /** The leader and the term of each node after its last turn. */
  readonly #reigns = new Map<number, { readonly leader: number; readonly term: number }>();

  constructor(simulation: Simulation, plan: Plan) {
    this.#simulation = simulation;
    this.board = new StatusBoard(
      {
        startedAtMs: trueUnixMs(0),
        seed: plan.seed,
        durable: true,
        electionTimeoutMs: plan.tickMs * plan.electionTicks,
        heartbeatMs: plan.tickMs * (plan.driverSettings?.heartbeatTicks ?? 1),
      },
      () => trueUnixMs(simulation.queue.nowMs),
    );
  }

  /** Number of nodes. Spare nodes count only after they have joined. */
  get size(): number {
    return 1 + this.#simulation.group.nodes.findLastIndex(({ life }) => life !== 'idle');
  }

  /** Must be called when a node starts or ends. */
  changed(node: number): void {
    this.#since.set(node, trueUnixMs(this.#simulation.queue.nowMs));
  }

  /** Call this after each turn of a node. Like a real node, it reports a change of its leader at once. */
  turned(index: number): void {
    const node = this.#simulation.group.nodes[index];
    if (node?.driver == null) return;
    const { leader, term } = node.driver;
    const last = this.#reigns.get(index);
    if (last?.leader === leader && last.term === term) return;
    this.#reigns.set(index, { leader, term });
    if (leader !== NONE) this.#report(node);
  }

  leftDown(node: number, error: Error): void {
    this.#faulty.add(node);
    this.board.event(node, { code: 'faulty', error: error.message, mayBeEntry: false });
  }

  restarted(node: number): void {
    this.#faulty.delete(node);
    this.#restarts.set(node, (this.#restarts.get(node) ?? 0) + 1);
  }

  trouble(node: number): Trouble {
    return this.#troubles.get(node) ?? NO_TROUBLE;
  }

  setTrouble(node: number, changes: Partial<Trouble>): void {
    this.#troubles.set(node, { ...this.trouble(node), ...changes });
  }

  status(): ClusterStatus {
    const nodes = this.#simulation.group.nodes.slice(0, this.size);
    for (const node of nodes) this.#report(node);
    return this.board.status(
      nodes.map(node => this.#factsOf(node)),
      this.#links(),
    );
  }

  #report({ index, driver, running }: SimulatedNode): void {
    // A paused node does not report. For a node that is down, its last report stays.
    if (driver === null || running === null) return;
    const status = driver.status();
    this.board.report(index, {
      raft: status.raft,
      heapBytes: 0,
      busy: 0,
      mailboxDepth: status.mailboxDepth,
      clients: 0,
      keys: status.keys,
      dataBytes: status.dataBytes,
      stateHash: driver.stateHash,
      hashedIndex: status.raft.applied,
      syncMsP50: 0,
      syncMsP99: 0,
      writes: status.writes,
      reads: status.reads,
      writeLatency: null,
    });
  }

  #factsOf({ index, life }: SimulatedNode): NodeFacts {
    const { clockOffsetMs, clockRate, diskFault } = this.trouble(index);
    return {
      node: index,
      host: 'simulated',
      port: 0,
      state: life === 'down' && this.#faulty.has(index) ? 'faulty' : STATES[life],
      sinceMs: this.#since.get(index) ?? trueUnixMs(0),
      restarts: this.#restarts.get(index) ?? 0,
      lastError: null,
      clockOffsetMs,
      ...(clockRate === 1 ? {} : { clockRate }),
      diskFault,
      mailboxDepth: 0,
    };
  }

  #links(): readonly LinkStatus[] {
    const { network } = this.#simulation;
    const nodes = Array.from({ length: this.size }, (_, node) => node);
    return nodes.flatMap(from =>
      nodes.map(to => ({
        from,
        to,
        faults: from === to ? PERFECT_LINK : network.faults(from, to),
        counters: { ...NO_COUNTERS, sent: network.sent(from, to), dropped: network.dropped(from, to) },
      })),
    );
  }
}
