/**
 * Accounts for every item of a list on which clients block. A client can only say that a pop with an unknown outcome may have taken an item.
 * This check asks each dying node which pops it had really claimed, so an idle client at a dead node must swallow no item.
 *
 * @module
 */
import { ClientConnection } from '../../base/client/connection.ts';
import { plain } from '../../base/client/reply.ts';
import { isArrayReply } from '../../store/kv/replies/reply.ts';
import { Violation } from '../checks/violation.ts';
import type { SimulatedNode } from '../machine/simulated-node.ts';
import type { ObservedCluster } from './observed-cluster.ts';

const LIST = 'jobs';
/** Mean time between two pushes, and between two pops, of one client. */
const MEAN_PAUSE_MS = 400;
const LONGEST_WAIT_MS = 2500;
const SHARE_WHO_LEAVE = 0.2;
/** Longer than any run, because a client that gives up may lose the item that is on its way. */
const NO_TIMEOUT_MS = 2 ** 30;

export class BlockingConsumers {
  readonly #cluster: ObservedCluster;
  readonly #taken = new Set<string>();
  readonly #acknowledged = new Set<string>();
  /** Number of unresolved pops at nodes that ended. Each of them may have removed an item that no client received. */
  #lostWithNodes = 0;
  #items = 0;

  constructor(cluster: ObservedCluster) {
    this.#cluster = cluster;
  }

  start(): void {
    const { machine } = this.#cluster;
    const meanMs = MEAN_PAUSE_MS / machine.plan.workload.takers;
    this.#cluster.every(meanMs, node => this.#give(node));
    this.#cluster.every((1 - SHARE_WHO_LEAVE) * meanMs, node => this.#take(node));
    machine.listen({
      ending: (_, gateway) => {
        this.#lostWithNodes += gateway.unresolved().commands.filter(command => command.includes(LIST)).length;
      },
    });
  }

  /** @throws Violation `taken-twice`, `item-lost` */
  check(): void {
    const { machine, nowMs } = this.#cluster;
    const left = machine.group.leader()?.machine?.readWords(['LRANGE', LIST, '0', '-1']) ?? null;
    for (const item of isArrayReply(left) ? left : []) this.#found(String(item));
    const lost = [...this.#acknowledged].filter(item => !this.#taken.has(item));
    if (lost.length <= this.#lostWithNodes) return;
    const why = `${this.#lostWithNodes} can have ended with nodes that died`;
    throw new Violation(
      'item-lost',
      nowMs,
      `acknowledged, and neither taken nor there: ${lost.join(' ')}; ${why}`,
    );
  }

  async #give(node: SimulatedNode): Promise<void> {
    const item = `i${++this.#items}`;
    if ((await this.#cluster.send(node, ['RPUSH', LIST, item])) !== undefined) this.#acknowledged.add(item);
  }

  async #take({ index }: SimulatedNode): Promise<void> {
    const { machine, random } = this.#cluster;
    const socket = machine.socketTo(index);
    const connection = new ClientConnection(socket, NO_TIMEOUT_MS, 'utf8');
    const waitMs = 1 + random.below(LONGEST_WAIT_MS);
    // A client that leaves closes only its own direction, so it still gets a reply that is on its way.
    if (random.chance(SHARE_WHO_LEAVE)) machine.time.queue.after(random.below(waitMs), () => socket.end());
    const outcome = await connection.execute(['BLPOP', LIST, String(waitMs / 1000)]);
    connection.close();
    const reply = outcome.kind === 'ok' ? plain(outcome.reply) : null;
    if (!Array.isArray(reply)) return;
    machine.coverage.add('item-taken');
    this.#found(String(reply[1]));
  }

  #found(item: string): void {
    if (this.#taken.has(item))
      throw new Violation(
        'taken-twice',
        this.#cluster.nowMs,
        `${item} was taken twice, or taken and is still there`,
      );
    this.#taken.add(item);
  }
}
