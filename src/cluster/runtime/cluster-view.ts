/**
 * This process's view of a cluster: the status of all nodes and links, and the addresses of the members.
 *
 * @module
 */

import { isFit } from '../../contract/status/node-health.ts';
import type { ClusterStatus, LinkStatus, LogEnd } from '../../contract/status/status.ts';
import type { Pace } from '../common/time/pace.ts';
import type { NodeAddress } from '../control/node-protocol.ts';
import { canServe } from '../control/status/can-serve.ts';
import { OtherClusters } from '../control/status/other-clusters.ts';
import type { NodeFacts, StatusBoard } from '../control/status/status-board.ts';
import type { Router } from '../router/router.ts';
import type { RunningNode } from '../supervisor/running-node.ts';
import type { Supervisor } from '../supervisor/supervisor.ts';
import type { OtherHosts } from './placement.ts';
import type { ProgressWatch } from './progress-watch.ts';
import type { Roster } from './roster.ts';

interface SeenCluster {
  readonly roster: Roster;
  readonly supervisor: Supervisor<RunningNode>;
  readonly router: Router;
  readonly board: StatusBoard;
  readonly pace: Pace;
  readonly progress: Pick<ProgressWatch, 'describe'>;
  /** Null: all nodes run in this process. */
  readonly others: () => OtherHosts | null;
  readonly logAtStart: (node: number) => LogEnd | undefined;
  readonly missingBytes: (node: number) => number | undefined;
}

export class ClusterView {
  readonly otherClusters = new OtherClusters();
  readonly #cluster: SeenCluster;

  constructor(cluster: SeenCluster) {
    this.#cluster = cluster;
  }

  status(): ClusterStatus {
    this.countRouted();
    const facts = this.#knownNodes().map(node => this.#facts(node));
    const links = this.#links(facts.map(({ node }) => node));
    const status = {
      ...this.#cluster.board.status(facts, links),
      ...this.#cluster.others()?.describe(),
      ...this.otherClusters.describe(),
      speed: this.#speed(),
    };
    const heldBackBy = this.#cluster.others()?.heldBackBy ?? [];
    return heldBackBy.length === 0 ? status : { ...status, heldBackBy };
  }

  /** A step of a followed command lets time pass in short slices. For its viewers, the cluster stays stopped. */
  #speed(): number {
    const { pace } = this.#cluster;
    return pace.stopsAt === 'followed' ? 0 : pace.speed;
  }

  /** Returns the leader that `status` shows. */
  leader(): number | null {
    return this.#cluster.board.leader(this.#knownNodes().map(node => this.#facts(node)));
  }

  /** Returns a text that changes with the state, the role, the leader and the membership of any node, with the hosts, and with the speed. */
  changeMark(): string {
    const marks = this.#knownNodes().map(node => {
      const raft = this.#cluster.board.lastReport(node)?.raft;
      const members = raft?.role === 'leader' ? `${raft.voters}/${raft.learners}/${raft.joint}` : '';
      return `${node} ${this.#facts(node).state} ${raft?.leader} ${raft?.term} ${members}`;
    });
    const hosts = this.#cluster.others()?.describe().hosts ?? [];
    return [...marks, ...hosts.map(({ name }) => name), this.#speed()].join(';');
  }

  /** Status of a node in this process, without the node's own report. */
  localFacts(node: number): NodeFacts {
    const { address, clock, diskFault, deviceChanges } = this.#cluster.roster.get(node);
    const supervised = this.#cluster.supervisor.describe(node);
    const isOutdated = supervised.state === 'faulty' && supervised.lastErrorCode === 'disk-outdated';
    const outdatedLog = isOutdated ? this.#cluster.logAtStart(node) : undefined;
    const missingBytes = supervised.state === 'faulty' ? this.#cluster.missingBytes(node) : undefined;
    return {
      node,
      host: address.host,
      port: address.port,
      clockOffsetMs: clock.offsetMs,
      diskFault: diskFault.kind === 'ok' ? null : diskFault.kind,
      mailboxDepth: this.#cluster.supervisor.process(node)?.mailbox.depth ?? 0,
      ...supervised,
      ...(supervised.state === 'up' && this.#cluster.progress.describe(node)),
      ...(diskFault.kind === 'slow' && { diskDelayMs: diskFault.delayMs }),
      deviceChanges,
      ...(missingBytes !== undefined && { missingBytes }),
      ...(outdatedLog !== undefined && { outdatedLog }),
      ...(clock.rate !== 1 && { clockRate: clock.rate }),
    };
  }

  /** Status of a link from a node in this process to any node. */
  localLink(from: number, to: number): LinkStatus {
    const isDown = this.#cluster.others()?.isReached(this.#cluster.roster.get(to).host) === false;
    return isDown ? { ...this.#routedLink(from, to), isDown } : this.#routedLink(from, to);
  }

  #routedLink(from: number, to: number): LinkStatus {
    return {
      from,
      to,
      faults: this.#cluster.router.faults(from, to),
      counters: this.#cluster.router.counters(from, to),
    };
  }

  /** All nodes except those that are just being added and have no thread yet. */
  #knownNodes(): readonly number[] {
    const started = new Set(this.#cluster.supervisor.nodes);
    return this.#cluster.roster.nodes.filter(
      node => started.has(node) || !this.#cluster.roster.isLocal(node),
    );
  }

  /** Addresses of all members. */
  addresses(): readonly NodeAddress[] {
    const known = new Set(this.#knownNodes());
    const status = this.status();
    // During an election, clients must keep the nodes at which they will find the next leader.
    const serving = status.nodes
      .filter(node => (status.leader === null ? isFit(node) : canServe(status, node)))
      .map(({ node }) => node);
    return this.#cluster.roster.nodes
      .map(node => this.#cluster.roster.get(node))
      .filter(({ record }) => !record.isRemoved)
      .map(({ address }) => {
        const report = this.#cluster.board.lastReport(address.node);
        return {
          ...address,
          isUp: known.has(address.node) && this.#facts(address.node).state === 'up',
          canServe: serving.includes(address.node),
          ...(report?.isFull === true && { isFull: true as const }),
          ...(report !== null && { room: report.room ?? { limitBytes: 0 } }),
        };
      });
  }

  #facts(node: number): NodeFacts {
    const others = this.#cluster.roster.isLocal(node) ? null : this.#cluster.others();
    return others === null ? this.localFacts(node) : others.facts(node);
  }

  #links(nodes: readonly number[]): readonly LinkStatus[] {
    const { router } = this.#cluster;
    return nodes.flatMap(from => {
      const others = this.#cluster.roster.isLocal(from) ? null : this.#cluster.others();
      return nodes.map(to => {
        // Every router has all faults. The rest must come from the sender's host, whose report may be half a second old.
        const reported = others?.link(from, to) ?? null;
        return router.layers.describe(
          reported === null ? this.localLink(from, to) : { ...reported, faults: router.faults(from, to) },
        );
      });
    });
  }

  countRouted(): void {
    const { messages, dropped } = this.#cluster.router.totals;
    this.#cluster.board.routed(messages, dropped);
  }
}
