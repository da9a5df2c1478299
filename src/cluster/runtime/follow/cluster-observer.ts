/**
 * Asks the nodes of this process for their state, while a command or an election is followed.
 *
 * @module
 */

import { isPassable } from '../../../contract/link-faults.ts';
import type { ClusterStatus, NodeStatus } from '../../../contract/status/status.ts';
import type { Observation, ObservationQuery } from '../../../store/node/status/observation.ts';
import type { NodeDecision } from '../../../store/node/trace/decision-log.ts';
import type { Decided, Stall } from '../../common/reasons/fact.ts';
import type { Timers } from '../../common/time/cluster-time.ts';
import type { RunningNode } from '../../supervisor/running-node.ts';
import type { Moment } from './story.ts';

/** A node that does not reply within this time keeps its last report. */
const REPLY_LIMIT_MS = 2_000;
/** Maximum number of rounds in which the observer waits for busy nodes, and the pause between two rounds. */
const MAX_ROUNDS = 200;
const ROUND_GAP_MS = 1;
/** The messages of a node and its report take different ways. After a second idle round, the router has all those messages. */
const IDLE_ROUNDS = 2;

export interface ObservedCluster {
  readonly status: () => ClusterStatus;
  /** Returns null if the node is not up. */
  readonly runningNode: (node: number) => RunningNode | null;
  readonly later: Timers['later'];
}

function stallsOf(nodes: readonly NodeStatus[]): Moment['stalls'] {
  const stalls = new Map<number, Stall>();
  for (const { node, state, diskFault, health } of nodes) {
    const isFull = diskFault === 'full' || health?.state === 'disk-full';
    if (state === 'paused') stalls.set(node, 'paused');
    else if (state === 'up' && isFull) stalls.set(node, 'disk-full');
  }
  return stalls;
}

/** Returns the parts of a moment that the status knows. */
export function majorityOf({
  nodes,
  links,
  leader,
  quorum,
}: ClusterStatus): Omit<Moment, 'nodes' | 'decisions' | 'answer'> {
  const isOpen = (from: number, to: number): boolean => {
    const faults = links[from * nodes.length + to]?.faults;
    return from === to || faults === undefined || isPassable(faults);
  };
  const members = nodes.filter(({ state }) => state !== 'removed');
  const running = members.filter(({ state }) => state === 'up').map(({ node }) => node);
  const reached = leader === null ? [] : running.filter(node => isOpen(leader, node) && isOpen(node, leader));
  const voters = nodes[leader ?? running[0] ?? 0]?.raft?.voters ?? members.map(({ node }) => node);
  const hasMajority = reached.filter(node => voters.includes(node)).length >= quorum;
  return { running, stalls: stallsOf(nodes), leader: hasMajority ? leader : null, reached, quorum, voters };
}

/** Whether some running node is connected to a majority. */
export const canElect = (status: ClusterStatus): boolean =>
  status.nodes.some(
    ({ node, state }) => state === 'up' && majorityOf({ ...status, leader: node }).leader !== null,
  );

export class ClusterObserver {
  readonly #cluster: ObservedCluster;
  readonly #reports = new Map<number, Observation>();
  /** The decisions since the last call of `takeMoment`, by their JSON. */
  readonly #decisions = new Map<string, Decided>();

  constructor(cluster: ObservedCluster) {
    this.#cluster = cluster;
  }

  /** Returns the newest reports, the current status, and the decisions since the previous call. */
  takeMoment(): Omit<Moment, 'answer'> {
    const decisions = [...this.#decisions.values()];
    this.#decisions.clear();
    return { ...majorityOf(this.#cluster.status()), nodes: new Map(this.#reports), decisions };
  }

  /** Asks each running node once. Resolves with true if all of them are idle. */
  async ask(queryFor: (node: number) => ObservationQuery): Promise<boolean> {
    const asked = this.#cluster.status().nodes.map(async ({ node }) => {
      const query = { ...queryFor(node), decisionsAfter: this.#reports.get(node)?.decisionMark };
      const call = this.#cluster.runningNode(node)?.rpc.call('observe', [query], REPLY_LIMIT_MS);
      const report = await call?.catch(() => undefined);
      if (report !== undefined) this.#reports.set(node, report);
      for (const decision of report?.decisions ?? []) this.#addDecision(node, decision);
      return report?.isIdle ?? true;
    });
    return (await Promise.all(asked)).every(Boolean);
  }

  /** Asks until the nodes have handled all their messages. Call this only while time stands still. */
  async askUntilIdle(queryFor: (node: number) => ObservationQuery): Promise<void> {
    let idleRounds = 0;
    for (let round = 0; round < MAX_ROUNDS; round++) {
      idleRounds = (await this.ask(queryFor)) ? idleRounds + 1 : 0;
      if (idleRounds === IDLE_ROUNDS) return;
      await new Promise<void>(resolve => this.#cluster.later(resolve, ROUND_GAP_MS));
    }
  }

  #addDecision(node: number, decision: NodeDecision): void {
    // Merge the decisions of several nodes only if they are the same reaction to one sender, such as votes for one candidate.
    const isReaction = 'candidate' in decision || 'leader' in decision;
    const key = JSON.stringify([decision, isReaction ? null : node]);
    const nodes = new Set([...(this.#decisions.get(key)?.nodes ?? []), node]);
    this.#decisions.set(key, { ...decision, nodes: [...nodes] });
  }
}
