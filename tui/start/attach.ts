/**
 * Connects to a running cluster through the gateways of its nodes.
 *
 * @module
 */

import {
  ClientError,
  ClusterClient,
  controlPortsOf,
  type NodeAddress,
  plain,
} from '../../src/base/client/index.ts';
import { objectOfReply } from '../../src/base/client/json-reply.ts';
import type { ClientAccess } from '../../src/base/config/client-access.ts';
import { AttachedControls } from '../../src/cluster/chaos/remote/attached-controls.ts';
import { executeRemotely } from '../../src/cluster/chaos/remote/remote-command.ts';
import { withRemoteRecordings } from '../../src/cluster/chaos/remote-recordings.ts';
import { LONGEST_TIMER_MS } from '../../src/cluster/common/time/real-time.ts';
import type { ClusterHandle, CommandResult, Sender } from '../../src/cluster/control/handle.ts';
import type { ClusterStatus } from '../../src/contract/status/status.ts';
import { HeldClients } from './held-clients.ts';
import { HeldSpeed } from './held-speed.ts';

/** Minimum interval between status requests: at most five a second, because each status over TCP costs the replying node time. */
const POLL_INTERVAL_MS = 200;
const STATUS_TIMEOUT_MS = 2_000;
/** Timeout of commands. It is long because of commands such as `wait until`. */
const COMMAND_TIMEOUT_MS = 10 * 60_000;

const NOT_SENT: CommandResult = { kind: 'failed', text: 'not sent', code: 'ending' };

async function fetchStatus(client: ClusterClient): Promise<ClusterStatus> {
  const reply = plain(await client.command(['RAFT', 'STATUS']));
  if (typeof reply !== 'string') throw new ClientError('protocol', 'RAFT STATUS did not answer with text');
  const status = objectOfReply(reply) as Partial<ClusterStatus>;
  if (!Array.isArray(status.nodes) || !Array.isArray(status.links) || !Array.isArray(status.events)) {
    throw new ClientError('protocol', 'there is no raftkv cluster with its control at this address');
  }
  return status as ClusterStatus;
}

/**
 * @param holdsSpeed whether stopped or slowed time ends with this program
 * @throws ClientError if no node replies, or if the reply is not from a raftkv cluster
 */
export async function attach(
  address: NodeAddress,
  access: ClientAccess,
  holdsSpeed: boolean,
): Promise<ClusterHandle> {
  const first = new ClusterClient({ ...access, nodes: [address], timeoutMs: STATUS_TIMEOUT_MS });
  const initial = await fetchStatus(first).finally(() => first.close());
  // The user may kill the first node from this program. Another node then replies.
  const others = initial.nodes.map(node => ({ host: node.host, port: node.port }));
  const isOther = (node: NodeAddress): boolean => node.port !== address.port;
  const control = await controlPortsOf(initial, access);
  const nodes = [...control, address, ...others.filter(isOther)];
  // Behind a tunnel, no control port answers, and the addresses in the status lead nowhere.
  return new AttachedCluster(nodes, access, control, holdsSpeed);
}

class AttachedCluster implements ClusterHandle {
  readonly #access: ClientAccess;
  readonly #followsHosts: boolean;
  #nodes: readonly NodeAddress[];
  #watch: ClusterClient;
  /** A connection answers in order, so each running command has one of its own. */
  readonly #controls = new Set<ClusterClient>();
  readonly #idle: ClusterClient[] = [];
  readonly #timers = new Set<NodeJS.Timeout>();
  /** The control ports of all hosts. */
  #hosts: readonly NodeAddress[];
  readonly #heldSpeed: HeldSpeed | null;
  readonly #heldClients = new HeldClients(
    (line, plannedMs) => this.#ask(line, plannedMs),
    line => this.#tellNodes(line),
  );
  #isStopping = false;
  #isStopped = false;

  constructor(
    nodes: readonly NodeAddress[],
    access: ClientAccess,
    hosts: readonly NodeAddress[],
    holdsSpeed: boolean,
  ) {
    this.#nodes = nodes;
    this.#access = access;
    this.#followsHosts = hosts.length > 0;
    this.#hosts = hosts;
    this.#heldSpeed = holdsSpeed
      ? new HeldSpeed(
          line => this.#ask(line),
          line => this.#askHosts(line),
        )
      : null;
    this.#watch = this.#newWatch();
  }

  #newWatch(): ClusterClient {
    return new ClusterClient({ ...this.#access, nodes: this.#nodes, timeoutMs: STATUS_TIMEOUT_MS });
  }

  #newControl(extraMs = 0): ClusterClient {
    const timeoutMs = Math.min(LONGEST_TIMER_MS, COMMAND_TIMEOUT_MS + extraMs);
    const times = { timeoutMs, deadlineMs: STATUS_TIMEOUT_MS };
    return new ClusterClient({ ...this.#access, nodes: this.#nodes, ...times });
  }

  #close(control: ClusterClient): void {
    control.close();
    this.#controls.delete(control);
  }

  execute(typed: string, sender?: Sender): Promise<CommandResult> {
    return withRemoteRecordings(async line => {
      const maySend = (await this.#heldSpeed?.allows(line)) ?? true;
      return maySend && !this.#isStopping ? this.#heldClients.execute(line, sender) : NOT_SENT;
    })(typed);
  }

  async #askHosts(line: string): Promise<void> {
    if (this.#hosts.length <= 1) return;
    await Promise.all(this.#hosts.map(host => new AttachedControls([host], this.#access).execute(line)));
  }

  /** Sends a line to every node, unless this program uses a control port, which no fault pauses. */
  #tellNodes(line: string): void {
    if (this.#followsHosts) return;
    for (const node of this.#nodes) {
      const times = { timeoutMs: STATUS_TIMEOUT_MS, deadlineMs: STATUS_TIMEOUT_MS };
      const client = new ClusterClient({ ...this.#access, nodes: [node], ...times });
      const close = (): void => this.#close(client);
      this.#controls.add(client);
      executeRemotely(client, line).then(close, close);
    }
  }

  async #ask(line: string, plannedMs = 0): Promise<CommandResult> {
    if (this.#isStopped) return NOT_SENT;
    // A timeout closes the connection, which ends `random`. So a long command gets a connection with a longer timeout.
    const isLong = plannedMs > COMMAND_TIMEOUT_MS / 2;
    const control = isLong ? this.#newControl(plannedMs) : (this.#idle.pop() ?? this.#newControl());
    this.#controls.add(control);
    const outcome = await executeRemotely(control, line).finally(() => {
      if (isLong) this.#close(control);
      else this.#idle.push(control);
    });
    if (outcome.kind === 'result') return outcome.result;
    const text = outcome.error.message.replace(/^ERR /, '');
    const { code } = outcome.error;
    return outcome.kind === 'unknown'
      ? { kind: 'failed', text: `outcome unknown: ${text}`, code, isUnanswered: true }
      : { kind: 'failed', text, code };
  }

  async status(): Promise<ClusterStatus> {
    const watch = this.#watch;
    const status = await fetchStatus(watch);
    if (this.#followsHosts && watch === this.#watch && !this.#isStopped) this.#followHosts(status);
    return status;
  }

  /** Adds the control ports of new hosts, because all hosts of the first status may leave. */
  #followHosts({ hosts, control = [] }: ClusterStatus): void {
    const added = control.filter(({ host }) => this.#nodes.every(known => known.host !== host));
    if (hosts === undefined || added.length === 0) return;
    this.#nodes = [...this.#nodes, ...added];
    this.#hosts = control;
    this.#watch.close();
    this.#watch = this.#newWatch();
    for (const idle of this.#idle.splice(0)) this.#close(idle);
  }

  subscribe(listener: (status: ClusterStatus) => void, intervalMs: number): () => void {
    let isBusy = false;
    const poll = async (): Promise<void> => {
      if (isBusy || this.#isStopped) return;
      isBusy = true;
      try {
        listener(await this.status());
      } catch {
        // No node replies at the moment. The display keeps the last status, and the next poll tries all nodes again.
      } finally {
        isBusy = false;
      }
    };
    const timer = setInterval(() => void poll(), Math.max(POLL_INTERVAL_MS, intervalMs));
    this.#timers.add(timer);
    void poll();
    return () => {
      clearInterval(timer);
      this.#timers.delete(timer);
    };
  }

  /** Closes the connections. The cluster keeps running, and its time goes on. */
  async stop(): Promise<void> {
    this.#isStopping = true;
    await Promise.all([this.#heldClients.release(), this.#heldSpeed?.release()]);
    this.#isStopped = true;
    for (const timer of this.#timers) clearInterval(timer);
    this.#watch.close();
    for (const control of this.#controls) control.close();
  }
}
