/**
 * A cluster whose nodes are processes of another program: its links, gateways, supervisor and status.
 *
 * A subclass starts the processes and carries their messages.
 *
 * @module
 */

import { controlEndpointsOf, endpointsOf } from '../../../base/config/cluster-config.ts';
import { Watchdog } from '../../../base/system/watchdog.ts';
import { messageOf } from '../../../base/text/errors.ts';
import type { ClusterStatus } from '../../../contract/status/status.ts';
import type { ClusterAction, ConnectionAnswer, KvResult } from '../../common/actions/action.ts';
import type { SharedCertificates } from '../../common/certificates/shared-certificates.ts';
import { ControlError } from '../../common/rpc/control-error.ts';
import { MACHINE_TIME } from '../../common/time/cluster-time.ts';
import { ClientBoard } from '../../control/clients/client-board.ts';
import type { CommandResult } from '../../control/handle.ts';
import type { NodeAddress } from '../../control/node-protocol.ts';
import { StatusBoard } from '../../control/status/status-board.ts';
import { DropSampler } from '../../router/drop-sampler.ts';
import type { MessageLanguage } from '../../router/message-language.ts';
import { Router } from '../../router/router.ts';
import type { RuntimeSpec } from '../../runtime/runtime-protocol.ts';
import { lifecycleDetail } from '../../supervisor/lifecycle-detail.ts';
import { type LifecycleEvent, type SupervisedProcess, Supervisor } from '../../supervisor/supervisor.ts';
import { GatewayHub, type ProcessEngine, ProcessGateway } from './process-gateway.ts';

export interface ProcessClusterOptions {
  readonly spec: RuntimeSpec;
  /** Executes a command of an operator who is connected to a gateway. */
  readonly execute: (line: string) => Promise<CommandResult>;
  /** Creates an engine that uses only this node. */
  readonly createEngine: (node: number) => ProcessEngine;
  /** Maximum size of a value in this program, even if the config allows more. */
  readonly maxValueBytes: number;
  /** Directory that the watchdog removes when this process has ended. Null: the data stays. */
  readonly temporaryDirectory: string | null;
  /** Command that every node runs, if the user has chosen it. */
  readonly program?: string;
  /** Default: the messages of Raft. */
  readonly language?: MessageLanguage;
}

const NOT_STARTED = { state: 'starting', sinceMs: 0, restarts: 0, lastError: null } as const;

export abstract class ProcessCluster<Process extends SupervisedProcess> {
  readonly router: Router;
  readonly supervisor: Supervisor<Process>;
  readonly board: StatusBoard;
  readonly clients: ClientBoard;
  protected readonly gateways: readonly ProcessGateway[];
  protected readonly watchdog: Watchdog;
  readonly #addresses: NodeAddress[];
  #isServing = false;

  constructor(options: ProcessClusterOptions) {
    const { spec, execute, createEngine, maxValueBytes, temporaryDirectory, program, language } = options;
    const { config, seed, users } = spec;
    this.watchdog = new Watchdog(temporaryDirectory);
    this.board = new StatusBoard(
      {
        startedAtMs: Date.now(),
        seed,
        durable: spec.dataDirectory !== null,
        electionTimeoutMs: config.electionTimeoutMaxMs,
        heartbeatMs: config.heartbeatMs,
        control: controlEndpointsOf(config),
        ...(program === undefined ? {} : { program }),
      },
      Date.now,
    );
    this.clients = new ClientBoard({
      seed,
      checkNode: node => void this.gatewayOf(node),
      gateways: () => this.gateways.flatMap(({ clients }) => clients ?? []),
      emit: (node, detail) => this.board.event(node, detail),
    });
    const drops = new DropSampler(
      Date.now,
      loss => this.board.event(loss.from, loss),
      from => this.router.cutFrom(from),
    );
    this.router = new Router({
      size: spec.nodes,
      seed,
      now: MACHINE_TIME.runningMs,
      schedule: MACHINE_TIME.later,
      onDrop: drop => drops.add(drop),
      ...(language === undefined ? {} : { language }),
    });
    this.#addresses = endpointsOf(config).map(({ host, port }, node) => ({ node, host, port }));
    const hub = new GatewayHub();
    this.gateways = Array.from(
      { length: spec.nodes },
      (_, node) =>
        new ProcessGateway({
          node,
          createEngine: () => createEngine(node),
          maxValueBytes,
          isDurable: spec.dataDirectory !== null,
          config,
          users,
          addresses: this.#addresses,
          admin: { execute, status: async () => this.status() },
          hub,
          board: this.clients,
          report: message => this.board.event(node, { code: 'gateway-problem', message }),
        }),
    );
    this.supervisor = new Supervisor<Process>({
      launch: node => this.launch(node),
      policy: spec.restartPolicy,
      now: Date.now,
      onEvent: (node, event) => this.#onEvent(node, event),
    });
  }

  /** Call this before the start. */
  enableTls(certificates: SharedCertificates): void {
    for (const gateway of this.gateways) gateway.certificates = certificates;
  }

  /** Starts the process of a node. */
  protected abstract launch(node: number): Process;
  /** Called when a node starts, ends, pauses or resumes. */
  protected abstract changed(node: number, event: LifecycleEvent): void;
  /** Closes everything that carries messages between the processes, which have ended. */
  protected abstract closeNetwork(): Promise<void>;

  /** Returns the last lines that a node printed, or undefined if the status does not show them. */
  protected linesOf(_node: number): readonly string[] | undefined {
    return undefined;
  }

  /** Returns the gateway of a node. @throws ControlError `bad-node` */
  gatewayOf(node: number): ProcessGateway {
    const gateway = this.gateways[node];
    if (gateway === undefined) throw new ControlError('bad-node', `there is no node ${node}`);
    return gateway;
  }

  /** Executes a client command on the node. @throws ControlError `bad-node`, `node-down` */
  async kv(node: number, args: readonly string[]): Promise<KvResult> {
    const gateway = this.gatewayOf(node);
    if (this.supervisor.describe(node).state !== 'paused') this.supervisor.running(node);
    const result = await gateway.kv(args);
    if (result === null) throw new ControlError('node-down', `node ${node} is down`);
    // Other programs do not report the log position of a command.
    return { ...result, index: null, term: null };
  }

  /** @throws ControlError `bad-node`, `node-down` */
  async connection(node: number, action: ClusterAction<'connection'>): Promise<ConnectionAnswer> {
    const gateway = this.gatewayOf(node);
    if (this.supervisor.describe(node).state !== 'paused') this.supervisor.running(node);
    const answer = await gateway.connection(action);
    if (answer === null) throw new ControlError('node-down', `node ${node} is down`);
    const { result } = answer;
    return result === undefined ? answer : { ...answer, result: { ...result, index: null, term: null } };
  }

  /** Opens the gateways of all nodes that are up. From now on, each gateway opens when its node is up. */
  protected async serve(): Promise<void> {
    this.#isServing = true;
    const serving = this.gateways.filter((_, node) => this.supervisor.describe(node).state === 'up');
    await Promise.all(serving.map(gateway => gateway.open()));
  }

  async stop(): Promise<void> {
    this.clients.faults.dispose();
    await Promise.all(this.gateways.map(gateway => gateway.close()));
    await this.supervisor.stopAll();
    await this.closeNetwork();
    this.router.dispose();
    await this.watchdog.end();
  }

  status(): ClusterStatus {
    const { supervisor, router, board } = this;
    const nodes = this.gateways.map((_, node) => {
      const lines = this.linesOf(node);
      return {
        ...(supervisor.nodes.includes(node) ? supervisor.describe(node) : NOT_STARTED),
        node,
        host: this.#addresses[node]?.host ?? '',
        port: this.#addresses[node]?.port ?? 0,
        clockOffsetMs: 0,
        diskFault: null,
        mailboxDepth: 0,
        ...(lines === undefined ? {} : { lines }),
      };
    });
    const links = nodes.flatMap(({ node: from }) =>
      nodes.map(({ node: to }) =>
        router.layers.describe({
          from,
          to,
          faults: router.faults(from, to),
          counters: router.counters(from, to),
        }),
      ),
    );
    const { messages, dropped } = router.totals;
    board.routed(messages, dropped);
    return board.status(nodes, links);
  }

  #onEvent(node: number, event: LifecycleEvent): void {
    this.board.event(node, lifecycleDetail(event));
    const address = this.#addresses[node];
    const isUp = event.kind === 'up' || event.kind === 'resumed';
    if (address !== undefined) this.#addresses[node] = { ...address, isUp };
    this.changed(node, event);
    if (event.kind === 'paused' || event.kind === 'resumed') return;
    const gateway = this.gateways[node];
    if (event.kind !== 'up') void gateway?.close();
    else if (this.#isServing) {
      gateway?.open().catch((error: unknown) => {
        const why = messageOf(error);
        this.board.event(node, { code: 'gateway-closed', error: why });
      });
    }
  }
}
