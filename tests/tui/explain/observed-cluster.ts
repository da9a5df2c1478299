/**
 * Runs real nodes under virtual time behind the real router. Tests see the cluster like the terminal UI, through its status and the
 * messages of its links.
 *
 * @module
 */

import { StatusBoard } from '../../../src/cluster/control/status/status-board.ts';
import { Router } from '../../../src/cluster/router/router.ts';
import type { LinkFaults } from '../../../src/contract/link-faults.ts';
import type { ClusterStatus, NodeState } from '../../../src/contract/status/status.ts';
import type { ControlRequest } from '../../../src/store/node/control.ts';
import { nodeIndex } from '../../../src/store/node/peer-id.ts';
import type { Frame, MessageKind } from '../../../src/store/node/wire/frame.ts';
import {
  Cluster,
  type ClusterOptions,
  ELECTION_TICKS,
  HEARTBEAT_TICKS,
  TICK_MS,
} from '../../store/node/cluster.ts';

const LATENCY_MS = 1;
const WRITE_LIMIT_MS = 3_000;

export class ObservedCluster extends Cluster {
  readonly router: Router;
  readonly #board: StatusBoard;
  readonly #states: NodeState[];
  readonly #told: number[];

  constructor(size: number, options: Omit<ClusterOptions, 'size'> = {}) {
    super({ ...options, size });
    const now = (): number => this.nowMs;
    const schedule = (action: () => void, delayMs: number): (() => void) => {
      let isWanted = true;
      this.at(delayMs, () => isWanted && action());
      return () => {
        isWanted = false;
      };
    };
    const onDrop = ({
      from,
      to,
      kind,
      reason,
    }: {
      from: number;
      to: number;
      kind: string | null;
      reason: string;
    }) =>
      this.#board.event(from, { code: 'message-lost', message: String(kind), from, to, reason, others: 0 });
    this.router = new Router({ size, seed: 1, now, schedule, onDrop });
    const electionTimeoutMs = (2 * ELECTION_TICKS - 1) * TICK_MS;
    const facts = {
      startedAtMs: now(),
      seed: 1,
      durable: true,
      electionTimeoutMs,
      heartbeatMs: HEARTBEAT_TICKS * TICK_MS,
    };
    this.#board = new StatusBoard(facts, now);
    this.#states = this.nodes.map(() => 'up');
    this.#told = this.nodes.map(() => 0);
    for (const { node } of this.nodes) this.#attach(node);
  }

  #attach(node: number): void {
    this.router.attach(node, frame => {
      this.at(LATENCY_MS, () => {
        const { driver } = this.member(node);
        if (driver === null) return;
        driver.receive(frame);
        this.turn(node);
      });
      return true;
    });
  }

  protected override transmit(frame: Frame): void {
    this.onFrame?.(frame);
    this.router.receive(frame);
  }

  stop(...nodes: readonly number[]): void {
    for (const node of nodes) {
      this.#report(node);
      this.kill(node);
      this.router.detach(node);
      this.#states[node] = 'down';
    }
  }

  revive(...nodes: readonly number[]): void {
    for (const node of nodes) {
      if (this.#states[node] !== 'down') continue;
      this.start(node);
      this.#attach(node);
      this.#states[node] = 'up';
    }
  }

  get all(): readonly number[] {
    return this.nodes.map(({ node }) => node);
  }

  /** Sets the faults of the links between these nodes. */
  fault(from: readonly number[], to: readonly number[], faults: Partial<LinkFaults>): void {
    for (const one of from)
      for (const other of to) if (one !== other) this.router.setFaults(one, other, faults);
  }

  filter(from: readonly number[], to: readonly number[], ...kinds: readonly MessageKind[]): void {
    this.fault(from, to, { filtered: kinds });
  }

  isolate(...nodes: readonly number[]): void {
    this.fault(nodes, this.all, { drop: 1 });
    this.fault(this.all, nodes, { drop: 1 });
  }

  override heal(): void {
    this.fault(this.all, this.all, { drop: 0, filtered: [], clogged: false, delayMs: 0 });
  }

  remove(node: number): void {
    this.control(this.awaitLeader(), { kind: 'remove', node: nodeIndex(node) });
    this.stop(node);
    this.#states[node] = 'removed';
  }

  order(node: number, request: ControlRequest): void {
    this.driver(node).control(request, () => {});
    this.at(0, () => this.turn(node));
  }

  /**
   * Makes the node a candidate until it leads.
   *
   * @returns false if it was not elected
   */
  elects(node: number, withinMs = 5_000): boolean {
    const endMs = this.nowMs + withinMs;
    while (this.nowMs < endMs) {
      if (this.driver(node).role === 'leader') return true;
      this.order(node, { kind: 'campaign' });
      this.run(TICK_MS * HEARTBEAT_TICKS);
    }
    return false;
  }

  /** Allows only these nodes to request votes, and blocks heartbeats that would keep other nodes from voting. */
  vacate(...candidates: readonly number[]): void {
    for (const from of this.all) {
      for (const to of this.all) {
        if (from === to || candidates.includes(from)) continue;
        const { filtered } = this.router.faults(from, to);
        const kinds: readonly MessageKind[] = ['PreVote', 'RequestVote', 'Heartbeat', 'AppendEntries'];
        this.router.setFaults(from, to, { filtered: [...new Set([...filtered, ...kinds])] });
      }
    }
  }

  /**
   * Writes through any running node.
   *
   * @returns whether the write was acknowledged
   */
  commits(): boolean {
    const node = this.nodes.find(({ driver }) => driver !== null)?.node;
    if (node === undefined) return false;
    const endMs = this.nowMs + WRITE_LIMIT_MS;
    while (this.nowMs < endMs) {
      const leader = this.leader();
      const outcome = this.awaitOutcome(this.submit(leader ?? node, ['set', 'probe', '1']));
      if (outcome.kind === 'done') return true;
    }
    return false;
  }

  status(): ClusterStatus {
    for (const { node, driver, details } of this.nodes) {
      if (driver !== null) this.#report(node);
      for (const detail of details.slice(this.#told[node])) this.#board.event(node, detail);
      this.#told[node] = details.length;
    }
    const nodes = this.nodes.map(({ node }) => ({
      node,
      host: 'localhost',
      port: 5001 + node,
      state: this.#states[node] ?? 'down',
      sinceMs: this.nowMs,
      restarts: 0,
      lastError: null,
      clockOffsetMs: 0,
      diskFault: null,
      mailboxDepth: 0,
    }));
    const links = this.all.flatMap(from =>
      this.all.map(to => ({
        from,
        to,
        faults: this.router.faults(from, to),
        counters: this.router.counters(from, to),
      })),
    );
    return this.#board.status(nodes, links);
  }

  #report(node: number): void {
    const { raft, keys, dataBytes, writes, reads } = this.driver(node).status();
    this.#board.report(node, {
      raft,
      keys,
      dataBytes,
      writes,
      reads,
      heapBytes: 0,
      busy: 0,
      mailboxDepth: 0,
      clients: 0,
      stateHash: '',
      hashedIndex: 0,
      syncMsP50: 0,
      syncMsP99: 0,
      writeLatency: null,
    });
  }

  /** Returns the messages in both directions. They are recorded from the first call on. */
}
