/**
 * What a sentinel sees: the leader as the master, and the other nodes as its replicas.
 *
 * @module
 */
import { isHealthy } from '../announced-nodes.ts';
import type { NodeEndpoint } from '../config/options.ts';

/** Followers report a new leader a moment after its election. Until then, they do not count as down. */
const NEW_LEADER_GRACE_MS = 1000;

export interface SeenNode extends NodeEndpoint {
  /** Absent if the sentinel does not know how far the node has applied the log. */
  readonly appliedIndex?: number | undefined;
}

/** What the nodes have reported. */
export interface Reports {
  readonly nodes: readonly SeenNode[];
  readonly leader: number | null;
  /** The node to name as the master while there is no leader. */
  readonly lastLeader: number | null;
  readonly term: number;
}

export interface WatchedNode extends SeenNode {
  /** Time for which the sentinel has seen that clients cannot use the node. Null if they can. */
  readonly downMs: number | null;
}

export interface Topology {
  readonly nodes: readonly WatchedNode[];
  /** The leader, or else the last one, which is then down. */
  readonly master: number | null;
  readonly term: number;
}

/** How one sentinel presents the topology. */
export interface Sentinel {
  /** Name of the master. */
  readonly name: string;
  readonly node: number;
  /** Returns the node with the address that the client gets. */
  readonly announce: (node: WatchedNode) => WatchedNode;
  /** Returns the port at which a node answers as a sentinel. */
  readonly portOf: (node: NodeEndpoint) => number;
}

export class SentinelWatch {
  readonly #downSinceMs = new Map<number, number>();
  #master: number | null = null;
  #lookedAtMs = Number.NEGATIVE_INFINITY;
  #grace = { endMs: 0, formerMaster: null as number | null };

  look({ nodes, leader, lastLeader, term }: Reports): Topology {
    const nowMs = performance.now();
    const master = leader ?? lastLeader;
    if (master !== this.#master && nowMs - this.#lookedAtMs < NEW_LEADER_GRACE_MS)
      this.#grace = { endMs: nowMs + NEW_LEADER_GRACE_MS, formerMaster: this.#master };
    this.#master = master;
    this.#lookedAtMs = nowMs;
    const watched = nodes.map(each => {
      const { node, isUp = true } = each;
      const mayLag =
        nowMs < this.#grace.endMs && node !== this.#grace.formerMaster && !this.#downSinceMs.has(node);
      const isWell = (leader !== null || node !== master) && (isHealthy(each) || (isUp && mayLag));
      if (isWell) this.#downSinceMs.delete(node);
      return {
        ...each,
        downMs: isWell ? null : Math.round(nowMs - this.#downSinceMs.getOrInsert(node, nowMs)),
      };
    });
    return { nodes: watched, master: nodes.some(({ node }) => node === master) ? master : null, term };
  }
}

export const quorumOf = (nodes: readonly NodeEndpoint[]): number => Math.floor(nodes.length / 2) + 1;

export const countUp = (nodes: readonly NodeEndpoint[]): number =>
  nodes.filter(({ isUp }) => isUp !== false).length;
