/**
 * The side of a node that faces its clients. It opens the gateway, and passes writes, reads and backups to the driver.
 *
 * @module
 */
import { type HealthProblem, isDiskProblem } from '../../contract/status/node-health.ts';
import type { EmbeddedEngines } from '../../store/engine/embedded.ts';
import type { LastLeader } from '../../store/engine/engine.ts';
import type { ControlRequest, ControlResult } from '../../store/node/control.ts';
import type { NodeDriver } from '../../store/node/driver.ts';
import type { GatewayMessage } from '../../store/node/environment.ts';
import { nodeOf } from '../../store/node/peer-id.ts';
import { NONE, type RaftId } from '../../store/raft/types/ids.ts';
import { clientLimits } from '../common/threads/client-limits.ts';
import { SIMULATED_SYSTEM } from '../common/threads/system-facts.ts';
import { Backups } from './backups.ts';
import type { ClusterLimit } from './cluster-limit.ts';
import { FormerLeader } from './former-leader.ts';
import { ForwardedReads } from './forwarded-reads.ts';
import type { IdleCores } from './idle-cores.ts';
import { KvCalls } from './kv-calls.ts';
import { type ClientRequests, nodeEngines } from './node-engines.ts';
import type { NodeGateway, OpenNodeGateway, OtherGateways } from './node-gateway.ts';
import type { NodeLoop } from './node-loop.ts';
import type { NodeResources } from './node-resources.ts';

interface ServiceParts extends NodeResources {
  readonly driver: NodeDriver;
  readonly loop: NodeLoop;
  readonly clusterLimit: ClusterLimit;
  readonly control: (request: ControlRequest) => Promise<ControlResult>;
  readonly trouble: (isMemoryFull: boolean) => HealthProblem | undefined;
}

export class ClientService {
  readonly engines: EmbeddedEngines;
  readonly kv: KvCalls;
  /** Null until the port is open. */
  gateway: NodeGateway | null = null;
  readonly #parts: ServiceParts;
  readonly #cores: IdleCores | null | undefined;
  readonly #forwarded: ForwardedReads;
  readonly #backups: Backups;
  readonly #formerLeader: FormerLeader;
  #takeGatewayMessage: (message: GatewayMessage) => void = () => {};
  /** `NodeDriver.readDelegate` after the last turn. */
  #readDelegate: RaftId = NONE;
  #lastLeader: LastLeader | null = null;

  constructor(parts: ServiceParts) {
    const { place, driver, machine, storage, addresses, clock, clusterLimit, control, trouble } = parts;
    const { spec, time } = place;
    const now = time.runningMs;
    this.#parts = parts;
    this.#formerLeader = new FormerLeader(spec.config.electionTimeoutMaxMs, () => clock.paced.monotonicMs());
    this.#cores = place.computer?.idleCores(spec.config.idleCores, why =>
      place.emit({ kind: 'event', detail: { code: 'cores-sleep', message: why } }),
    );
    this.engines = nodeEngines({
      trouble: () => trouble(clusterLimit.refusal() !== null),
      driver,
      machine,
      now,
      addresses,
      requests: this.#requests(),
      lastLeader: () => this.#lastLeader,
      isOnDisk: spec.disk.kind === 'real',
    });
    this.#forwarded = new ForwardedReads({
      node: spec.node,
      engine: this.engines.open(),
      others: this.#others(),
      later: (action, delayMs) => time.later(action, delayMs),
      timeoutMs: spec.config.rpcTimeoutMs,
      settle: outcome => this.engines.settle(outcome),
    });
    this.#backups = new Backups({
      storage,
      control,
      machine,
      clusterId: spec.clusterId,
      voters: () => driver.configuration.voters.length,
      differs: () => !driver.allows('copy'),
      readIndex: () => this.#forwarded.index,
      now,
    });
    this.kv = new KvCalls(this.engines.open(), clientLimits(spec.config), clusterLimit);
  }

  /** Opens the node's port. */
  async open(openNodeGateway: OpenNodeGateway): Promise<NodeGateway> {
    const { place, addresses, clusterLimit, sharing, machine, driver, loop } = this.#parts;
    this.gateway = await openNodeGateway({
      engine: this.engines.open(),
      spec: place.spec,
      system: place.computer?.system ?? SIMULATED_SYSTEM,
      addresses,
      admin: place.cluster,
      others: this.#others(),
      reportCalls: reports => place.emit({ kind: 'calls', reports }),
      backups: this.#backups,
      dataLimit: clusterLimit,
      sharing,
      dataBytes: () => machine.byteSize,
      onClosing: () => {
        // Other nodes in this thread could not answer meanwhile, and a follower would count time in which it reads no socket.
        if (!place.isShared && driver.role === 'leader') loop.turnIfLate();
      },
      report: text => place.emit({ kind: 'event', detail: { code: 'gateway-problem', message: text } }),
    });
    return this.gateway;
  }

  /** Takes a message from the gateway of another node. */
  receive(message: GatewayMessage): void {
    if (!this.#forwarded.take(message)) this.#takeGatewayMessage(message);
  }

  /** Forwards the reads that began before the disk was full, or before the node knew its leader. They would otherwise time out. */
  forwardWaitingReads(): void {
    const { driver } = this.#parts;
    const { readDelegate } = driver;
    if (readDelegate !== this.#readDelegate) this.#forwarded.refuseOrdered();
    this.#readDelegate = readDelegate;
    if (readDelegate === NONE) return;
    for (const read of driver.takeReads()) this.#forwarded.send(read, nodeOf(readDelegate), true);
  }

  /** Disconnects the clients of a former leader that can take no writes, and tells the gateway whether the disk is full. */
  updateGateway(): void {
    const { driver } = this.#parts;
    const { leader, term } = driver;
    if (leader !== NONE && term !== this.#lastLeader?.term) this.#lastLeader = { node: nodeOf(leader), term };
    if (this.#formerLeader.mustDisconnect(driver.role === 'leader', this.#takesWrites))
      this.#dismissClients();
    this.gateway?.setDiskFull(driver.isReadOnly);
  }

  /** Ends the backups that their clients have abandoned. */
  closeIdle(): void {
    this.#backups.closeIdle();
  }

  /** Stops the timers. The port and the files stay open. */
  release(): void {
    this.#cores?.release();
    this.#forwarded.close();
  }

  closeFiles(): void {
    this.#backups.close();
  }

  /** Passes the requests of clients to the driver, and schedules a turn for them. */
  #requests(): ClientRequests {
    const { place, disk, driver, loop } = this.#parts;
    const now = place.time.runningMs;
    return {
      submit: (id, batch) => {
        this.#cores?.called(now());
        disk.look();
        driver.submit(id, batch);
        loop.called();
      },
      read: (id, commands, consistency, database, predecessor) => {
        this.#cores?.called(now());
        const { readDelegate } = driver;
        const mustForward = readDelegate !== NONE && consistency !== 'stale' && predecessor === undefined;
        if (mustForward && this.#forwarded.send({ id, commands, database }, nodeOf(readDelegate))) return;
        driver.read(id, commands, consistency, database, predecessor);
        loop.called();
      },
      holdWrites: () => {
        const { term } = driver;
        driver.suspendWrites();
        return {
          isInSameTerm: () => driver.term === term,
          end: mustGiveUp => {
            driver.resumeWrites(mustGiveUp);
            loop.wake();
          },
        };
      },
    };
  }

  #others(): OtherGateways {
    const { driver, loop } = this.#parts;
    return {
      broadcast: bytes => {
        const reported = driver.broadcast(bytes);
        loop.wake();
        return reported;
      },
      answer: (question, bytes) => {
        driver.answer(question, bytes);
        loop.wake();
      },
      listen: listener => {
        this.#takeGatewayMessage = listener;
      },
    };
  }

  /** Whether a client's write can succeed at this node. Only the runtime can tell that the node is stalled; it then clears `canServe`. */
  readonly #takesWrites = (): boolean =>
    this.#parts.driver.leader !== NONE &&
    !isDiskProblem(this.#parts.trouble(false)) &&
    this.#parts.addresses.find(({ node }) => node === this.#parts.place.spec.node)?.canServe !== false;

  #dismissClients(): void {
    const count = this.gateway?.dismissClients() ?? 0;
    if (count > 0) this.#parts.place.emit({ kind: 'event', detail: { code: 'clients-dismissed', count } });
  }
}
