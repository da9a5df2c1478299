/**
 * Starts nodes of a cluster and connects them with each other, the router and the status.
 *
 * @module
 */

import { deriveSeed } from '../../base/random.ts';
import type { SharedCertificates } from '../common/certificates/shared-certificates.ts';
import type { ClientBoard } from '../control/clients/client-board.ts';
import type { NodeAddress, NodeClusterApi, NodeSignal, NodeSpec } from '../control/node-protocol.ts';
import type { StatusBoard } from '../control/status/status-board.ts';
import type { Generation } from '../router/forwarding-table.ts';
import type { Router } from '../router/router.ts';
import type { LaunchNode, RunningNode } from '../supervisor/running-node.ts';
import type { SleepWatch } from '../supervisor/sleep-watch.ts';
import type { ClusterTrace } from './cluster-trace.ts';
import type { Roster } from './roster.ts';
import type { RuleBoard } from './rule-board.ts';
import type { RuntimeSpec } from './runtime-protocol.ts';

const CALL_TIMEOUT_MS = 10_000;
/**
 * Minimum report interval of a node. In large clusters, the interval is longer, so that all nodes together send about
 * 200 reports per second.
 */
const REPORT_INTERVAL_MS = 50;
const REPORTS_PER_SECOND = 200;

/** Signals that concern the cluster. The launcher itself passes on the calls of clients. */
export type ClusterSignal = Exclude<NodeSignal, { readonly kind: 'calls' }>;

export interface LauncherParts {
  readonly spec: RuntimeSpec;
  readonly clusterId: string;
  /** Level that the cluster has certainly reached. */
  readonly level: number;
  readonly roster: Roster;
  readonly rules: Pick<RuleBoard, 'broken'>;
  readonly router: Router;
  readonly board: StatusBoard;
  readonly clients: ClientBoard;
  readonly sleeps: SleepWatch;
  readonly trace: ClusterTrace | null;
  /** Memory of the process's `ForwardingTable`, `PassedTime` and `Pace`. */
  readonly forwarding: SharedArrayBuffer;
  readonly passedTime: SharedArrayBuffer;
  readonly pace: SharedArrayBuffer;
  readonly launchNode: LaunchNode;
  readonly hasOtherHosts: () => boolean;
  /** Whether the host has refused the files that the node has opened. */
  readonly isRefused: (node: number) => boolean;
  readonly api: NodeClusterApi;
  readonly addresses: () => readonly NodeAddress[];
  readonly onSignal: (node: number, signal: ClusterSignal) => void;
  readonly onExit: (node: number) => void;
}

export class NodeLauncher {
  /** Highest level that all members support. A leader may raise the cluster to this level. */
  allowedLevel: number;
  /** True while a client watches the status. */
  isWatched = false;
  /** Null: clients connect without TLS. */
  certificates: SharedCertificates | null = null;
  readonly #parts: LauncherParts;
  #lastGeneration: Generation = 0;
  /** Running nodes that are connected to each other. */
  readonly #serving = new Set<RunningNode>();

  constructor(parts: LauncherParts) {
    this.#parts = parts;
    this.allowedLevel = parts.level;
  }

  launch(node: number): RunningNode {
    let isAttached = false;
    const generation = ++this.#lastGeneration;
    const process = this.#parts.launchNode(
      {
        name: `node-${node}`,
        identity: { node, generation },
        forwarding: this.#parts.forwarding,
        spec: this.#nodeSpec(node),
        cluster: this.#parts.api,
        callTimeoutMs: CALL_TIMEOUT_MS,
      },
      {
        onFrame: frame => {
          // A node must not send anything before its directory is recorded as in use.
          if (isAttached) this.#parts.router.receive(frame);
        },
        onReady: () => {
          if (this.#parts.isRefused(node)) return;
          this.#parts.roster.markStarted(node);
          for (const peer of this.#serving) peer.connect(process);
          this.#serving.add(process);
          this.#parts.router.attach(node, frame => process.mailbox.post(frame), generation);
          isAttached = true;
          this.#parts.sleeps.add(process.sleeper);
        },
        onSignal: signal => {
          if (signal.kind === 'calls') this.#parts.clients.receive(node, generation, signal.reports);
          else this.#parts.onSignal(node, signal);
        },
        onOutput: line => this.#parts.board.event(node, { code: 'node-output', message: line }),
        onExit: exit => {
          this.#parts.router.detach(node);
          this.#parts.clients.end(generation);
          this.#serving.delete(process);
          this.#parts.sleeps.remove(process.sleeper);
          this.#parts.board.restarted(node);
          this.#parts.onExit(node);
          if (exit.reason !== 'stopped') this.#parts.trace?.node(node, 'crash');
        },
      },
    );
    process.setWatched(this.isWatched);
    return process;
  }

  #nodeSpec(node: number): NodeSpec {
    const { record, clock, diskFault } = this.#parts.roster.get(node);
    const interval = (1_000 * this.#parts.roster.size) / REPORTS_PER_SECOND;
    return {
      node,
      incarnation: record.incarnation,
      clusterId: this.#parts.clusterId,
      level: this.#parts.level,
      allowedLevel: this.allowedLevel,
      hasOtherHosts: this.#parts.hasOtherHosts(),
      founders: this.#parts.roster.founders,
      config: this.#parts.spec.config,
      hasGateway: this.#parts.spec.hasGateway,
      users: this.#parts.spec.users,
      ...(this.certificates !== null && { certificates: this.certificates.state }),
      firstDatabase: this.#parts.spec.firstDatabase ?? 0,
      isThrowaway: this.#parts.spec.isThrowaway ?? false,
      addresses: this.#parts.addresses(),
      disk: this.#parts.roster.disk(node),
      memory: this.#parts.spec.memory,
      seed: deriveSeed(this.#parts.spec.seed, node),
      traceFile: this.#parts.spec.traceFile,
      clock,
      passedTime: this.#parts.passedTime,
      pace: this.#parts.pace,
      diskFault,
      rules: this.#parts.rules.broken,
      reportIntervalMs: Math.max(REPORT_INTERVAL_MS, interval),
      ...this.#parts.clients.forNewNode,
    };
  }
}
