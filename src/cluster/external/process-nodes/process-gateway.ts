/**
 * Access of Redis clients to a node that is a process. It consists of a gateway whose engine uses only this process, and the operator's
 * commands.
 *
 * If a node is cut off, clients at its gateway get only the replies that this node can give, so no linearizable reads.
 *
 * @module
 */

import type { ClusterConfig } from '../../../base/config/cluster-config.ts';
import type { UserAccount } from '../../../base/config/users.ts';
import type { Engine, LeaderHint } from '../../../store/engine/engine.ts';
import type { Limits } from '../../../store/kv/limits.ts';
import type { GatewayMessage } from '../../../store/node/environment.ts';
import { nodeIndex, raftIdOf } from '../../../store/node/peer-id.ts';
import type { ClusterAction, ConnectionAnswer, KvResult } from '../../common/actions/action.ts';
import type { SharedCertificates } from '../../common/certificates/shared-certificates.ts';
import { clientLimits } from '../../common/threads/client-limits.ts';
import { THIS_SYSTEM } from '../../common/threads/this-system.ts';
import type { ClientBoard, RunningGateway } from '../../control/clients/client-board.ts';
import { answerInTime } from '../../control/clients/client-timeout.ts';
import { runningGateway } from '../../control/clients/running-gateway.ts';
import type { ClusterHandle } from '../../control/handle.ts';
import type { NodeAddress } from '../../control/node-protocol.ts';
import type { NodeReport } from '../../control/status/node-report.ts';
import { Gateway } from '../../gateway/gateway.ts';
import { LocalClients } from '../../gateway/local-clients.ts';
import { KvCalls } from '../../node-worker/kv-calls.ts';
import type { OtherGateways } from '../../node-worker/node-gateway.ts';
import { CountingEngine } from './counting-engine.ts';

type Listener = (message: GatewayMessage) => void;

/** Connects the gateways in front of processes. They run in one thread, so no message between them is lost. */
export class GatewayHub {
  readonly #listeners = new Map<number, Listener>();
  #lastNumber = 0;

  /** Adds the gateway of `node`. It receives messages from its call of `listen` until `leave`. */
  join(node: number): OtherGateways {
    const from = nodeIndex(node);
    // The hub outlives the nodes, so its numbers never repeat.
    const self = { id: raftIdOf(from), epoch: 0 };
    return {
      broadcast: bytes => {
        const others = [...this.#listeners].filter(([other]) => other !== node);
        const number = ++this.#lastNumber;
        // Replies must arrive after the sender knows the number of its message.
        setImmediate(() => {
          for (const [, listener] of others) listener({ from, kind: 'message', number, asker: self, bytes });
        });
        return { number, to: others.map(([other]) => other) };
      },
      answer: ({ from: to, number, asker }, bytes) =>
        this.#listeners.get(to)?.({ from, kind: 'answer', number, asker, bytes }),
      listen: listener => this.#listeners.set(node, listener),
    };
  }

  leave(node: number): void {
    this.#listeners.delete(node);
  }
}

/** An engine that uses a single process. */
export interface ProcessEngine extends Engine {
  /** Sets the address at which clients reach the gateway of this engine. */
  setGateway(gateway: LeaderHint): void;
  /** Starts to monitor the process, if the engine does that. */
  start(): Promise<void>;
  close(): void;
}

export interface ProcessGatewayOptions {
  readonly node: number;
  /** Creates an engine. One is for the clients and one for the operator. */
  readonly createEngine: () => ProcessEngine;
  /** Maximum size of a value in this store, even if the config allows more. */
  readonly maxValueBytes: number;
  readonly config: ClusterConfig;
  readonly isDurable: boolean;
  readonly users: readonly UserAccount[];
  /** Addresses of the gateways. The array is updated in place. */
  readonly addresses: NodeAddress[];
  readonly admin: Pick<ClusterHandle, 'execute' | 'status'>;
  /** Connects all gateways. */
  readonly hub: GatewayHub;
  /** Clients of all nodes. */
  readonly board: ClientBoard;
  /** Reports a message to the operator of the server. */
  readonly report: (text: string) => void;
}

/** Upper limit of node numbers, which must be below it. */
const MAX_NODES = 256;

interface OpenedGateway {
  readonly gateway: Gateway;
  readonly engine: ProcessEngine;
  readonly counts: CountingEngine;
  readonly operator: ProcessEngine;
  readonly kv: KvCalls;
  readonly local: LocalClients;
  /** Number of this opening, which separates it from earlier ones in the record of calls. */
  readonly generation: number;
}

export class ProcessGateway {
  /** Null: clients connect without TLS. */
  certificates: SharedCertificates | null = null;
  readonly #options: ProcessGatewayOptions;
  #open: OpenedGateway | null = null;
  #lastGeneration = 0;
  #lastChange: Promise<unknown> = Promise.resolve();

  constructor(options: ProcessGatewayOptions) {
    this.#options = options;
  }

  /** @throws GatewayError `port-in-use` */
  open(): Promise<void> {
    return this.#inTurn(() => this.#openNow());
  }

  /** Closes the port and gives up running commands. Their outcome is unknown. */
  close(): Promise<void> {
    return this.#inTurn(() => this.#closeNow());
  }

  /** Runs the action after the previous one, because a node may be started again while its port is still being closed. */
  #inTurn(action: () => Promise<void>): Promise<void> {
    const result = this.#lastChange.then(action);
    this.#lastChange = result.catch(() => {});
    return result;
  }

  async #openNow(): Promise<void> {
    if (this.#open !== null) return;
    const { node, createEngine, addresses, board } = this.#options;
    const engine = createEngine();
    const operator = createEngine();
    const counts = new CountingEngine(engine);
    const generation = ++this.#lastGeneration * MAX_NODES + node;
    const gateway = new Gateway(this.#gatewayOptions(generation), counts, this.#options.admin);
    const { clientFaults, recordsCalls, writeCounts } = board.forNewNode;
    gateway.clients.setClientFaults(clientFaults);
    gateway.clients.recordCalls(recordsCalls);
    gateway.clients.countWritesIn(writeCounts);
    const kv = new KvCalls(operator, this.#sizes());
    this.#open = {
      gateway,
      engine,
      counts,
      operator,
      kv,
      local: new LocalClients(node, gateway),
      generation,
    };
    try {
      await gateway.listen();
    } catch (error) {
      await this.#closeNow();
      throw error;
    }
    const { host } = this.#address();
    addresses[node] = { node, host, port: gateway.port };
    engine.setGateway({ node, host, port: gateway.port });
    void engine.start();
  }

  async #closeNow(): Promise<void> {
    const open = this.#open;
    this.#open = null;
    this.#options.hub.leave(this.#options.node);
    if (open === null) return;
    open.engine.close();
    open.operator.close();
    await open.gateway.close();
    this.#options.board.end(open.generation);
  }

  /** Null if the member is down. */
  get clients(): RunningGateway | null {
    return this.#open === null ? null : runningGateway(this.#open.gateway.clients);
  }

  report(): Pick<NodeReport, 'clients' | 'writes' | 'reads' | 'writeLatency' | 'gateway'> {
    const { gateway, counts } = this.#open ?? {};
    return {
      clients: gateway?.clientCount ?? 0,
      writes: counts?.writes ?? 0,
      reads: counts?.reads ?? 0,
      writeLatency: counts?.writeLatency.take() ?? null,
      ...(gateway === undefined ? {} : { gateway: gateway.counters() }),
    };
  }

  /** Returns null if the node is down. */
  async kv(args: readonly string[]): Promise<KvResult | null> {
    return (await this.#open?.kv.run(args)) ?? null;
  }

  /** Returns null if the node is down. */
  async connection(action: ClusterAction<'connection'>): Promise<ConnectionAnswer | null> {
    if (this.#open === null) return null;
    const { node, config } = this.#options;
    const answer = this.#open.local.perform(action);
    return answerInTime({ node, request: action.request, answer }, config.rpcTimeoutMs);
  }

  #address(): NodeAddress {
    const { node, addresses } = this.#options;
    return addresses[node] ?? { node, host: 'localhost', port: 0 };
  }

  #sizes(): Limits {
    const { config, maxValueBytes } = this.#options;
    return { ...clientLimits(config), valueBytes: Math.min(config.maxValueBytes, maxValueBytes) };
  }

  #gatewayOptions(generation: number): ConstructorParameters<typeof Gateway>[0] {
    const { config, users, addresses, hub, board, node, report } = this.#options;
    const tls = this.certificates;
    return {
      ...this.#address(),
      system: THIS_SYSTEM,
      listen: config.listen,
      nodes: addresses,
      users,
      sentinelName: config.sentinelName,
      hasSentinelPort: config.sentinelPort !== undefined,
      keyEvents: config.notifyKeyspaceEvents,
      isDurable: this.#options.isDurable,
      others: hub.join(node),
      reportCalls: reports => board.receive(node, generation, reports),
      notify: report,
      ...(tls === null ? {} : { tls }),
      limits: { clients: config.maxClients, sizes: this.#sizes() },
    };
  }
}
