/**
 * Checks what clients observe through the phases of a node: subscriptions after a start, `$` at a lagging node, blocking pops during a planned
 * stop, and reads after a bit in memory has changed.
 *
 * @module
 */

import { KeyWatch } from '../../cluster/gateway/key-watch.js';
import { commandNamed } from '../../store/kv/commands/all-commands.js';
import { isArrayReply } from '../../store/kv/replies/reply.js';
import { Restorer } from '../../store/kv/snapshot/snapshot-restorer.js';
import type { StateMachine } from '../../store/kv/state-machine.js';
import type { ChangeObserver } from '../../store/kv/store/change-observer.js';
import type { BlockingConsumers } from '../blocking-consumers.js';
import type { SimulatedNode } from '../nodes/simulated-node.js';
import { MessageObserver } from './message-observer.js';
import { ObservedCluster, type ObservedParts } from './observed-cluster.js';
import { observeClocks, observeLocks, observeLongWork } from './time-observers.js';
import { observeBlockedClients } from './waiting-observers.js';

const BALANCE = '1000';
const DRAIN_POLL_MS = 1;
const DRAIN_LIMIT_MS = 3000;
/** Time for which a stopped node stays down, and until an operator restarts a node whose data is damaged. */
const OPERATOR_MS = 600;

export interface ObserverParts extends ObservedParts {
  readonly takers: BlockingConsumers;
  /** Ends a node, and starts it again after `downMs`. */
  readonly restart: (node: SimulatedNode, downMs: number) => void;
}

export class Observers {
  readonly #parts: ObserverParts;
  readonly #cluster: ObservedCluster;
  readonly #messages: MessageObserver;
  readonly #watches = new Map<SimulatedNode, KeyWatch>();
  readonly #changed = new WeakSet<StateMachine>();
  /** The machines whose nodes have reported the changed bit. */
  readonly #reported = new WeakSet<StateMachine>();

  constructor(parts: ObserverParts) {
    this.#parts = parts;
    this.#cluster = new ObservedCluster(parts);
    this.#messages = new MessageObserver(this.#cluster);
  }

  start(): void {
    const cluster = this.#cluster;
    // Wrong clocks may shift log time by more than these clients allow. `LogTimes` checks such runs.
    if (!cluster.plans('clock')) for (const observe of [observeLocks, observeClocks]) observe(cluster);
    observeLongWork(cluster);
    this.#messages.start();
    observeBlockedClients(cluster, node => this.#parts.takers.waitingAt(node));
    this.#readNewEntries();
    this.#changeBits();
    cluster.every(2000, node => this.#stop(node));
    // A backup requests such an audit. It must raise no false alarm.
    cluster.every(1000, node => {
      node.driver?.control({ kind: 'audit' }, () => {});
      node.wake();
    });
  }

  stop(): void {
    this.#cluster.stoppedAtMs = this.#cluster.nowMs;
  }

  /** A subscriber connects as soon as a node has started. It must get no message that was acknowledged before. */
  started(node: SimulatedNode): void {
    const { driver, machine } = node;
    if (driver === null || machine === null) return;
    const observe = (observer: ChangeObserver | null): boolean => {
      machine.observe(observer);
      return true;
    };
    const watch = new KeyWatch({ observe, allows: activity => driver.allows(activity) });
    this.#messages.subscribe(node, watch);
    this.#watches.set(node, watch);
  }

  observe(node: SimulatedNode, observer: ChangeObserver, isListening: boolean): void {
    this.#watches.get(node)?.set(observer, isListening);
  }

  /** Called when a node reports damaged data. Returns whether a changed bit explains that. */
  foundDamage(node: SimulatedNode): boolean {
    const { driver, machine } = node;
    if (machine === null || !this.#changed.has(machine)) return false;
    this.#reported.add(machine);
    this.#parts.queue.after(OPERATOR_MS, () => node.running === driver && this.#parts.restart(node, 0));
    return true;
  }

  /** `XREAD BLOCK … $` returns no entry that was acknowledged before the call. */
  #readNewEntries(): void {
    const cluster = this.#cluster;
    const command = commandNamed('xread');
    const addedMs = new Map<string, number>();
    cluster.every(200, node =>
      cluster.send(node, ['xadd', 'feed', 'maxlen', '50', '*', 'f', 'v'], id =>
        addedMs.set(String(id), cluster.nowMs),
      ),
    );
    cluster.every(200, node => {
      if (command?.waiting === undefined) return;
      const askedMs = cluster.nowMs;
      const request = {
        command,
        waiting: command.waiting,
        args: ['block', '0', 'streams', 'feed', '$'],
        timeoutMs: 10_000,
      };
      this.#parts.takers.waitingAt(node)?.enter(request, 0, reply => {
        const texts = JSON.stringify(reply).match(/\d+-\d+/g) ?? [];
        const old = texts.find(id => (addedMs.get(id) ?? askedMs) < askedMs);
        if (old !== undefined)
          cluster.fail('old-news', `XREAD $ at n${node.index} returned the older entry ${old}`);
      });
    });
  }

  /** A node that has found a changed bit answers no read with it. It must also start again, so the bit must be in no snapshot. */
  #changeBits(): void {
    const cluster = this.#cluster;
    cluster.every(300, node => {
      const { machine } = node;
      if (machine === null) return;
      const isReported = this.#reported.has(machine);
      cluster.send(node, ['mget', 'balance'], reply => {
        const [value = null] = isArrayReply(reply) ? reply : [];
        if (value === null) cluster.send(node, ['setnx', 'balance', BALANCE], () => {});
        else if (isReported && value !== BALANCE)
          cluster.fail('state-differs', `n${node.index} knows that its data is wrong, and answers ${value}`);
      });
    });
    cluster.every(4000, ({ machine }) => {
      if (machine !== null && !this.#changed.has(machine) && flipBalance(machine)) this.#changed.add(machine);
    });
  }

  /** Stops a node as SIGTERM does. `BlockingConsumers` allows no lost item for a node that has drained. */
  #stop(node: SimulatedNode): void {
    const { queue, takers, restart } = this.#parts;
    const { driver } = node;
    const waiting = takers.waitingAt(node);
    const limitMs = queue.nowMs + DRAIN_LIMIT_MS;
    driver?.drain();
    waiting?.drain();
    const look = (): void => {
      if (node.running !== driver) return;
      if ((waiting?.unresolved.length ?? 0) > 0 && queue.nowMs < limitMs) queue.after(DRAIN_POLL_MS, look);
      else restart(node, OPERATOR_MS);
    };
    look();
  }
}

/** Changes one bit of the value of `balance`, as faulty memory would. Returns false if that is not possible now. */
function flipBalance(machine: StateMachine): boolean {
  if (machine.isSnapshotting || machine.isWithinEntry || machine.versionOf('balance') === 0) return false;
  // The machine does not expose its memory, so a copy of its state takes the bit.
  const restorer = new Restorer();
  const cursor = machine.beginSnapshot();
  for (let chunk = cursor.next(2 ** 20); chunk !== null; chunk = cursor.next(2 ** 20)) restorer.push(chunk);
  const state = restorer.finish();
  const store = state.databases.at(0);
  const { ref = 0 } = store.head('balance') ?? {};
  const { bytes } = store.table.log.chunkOf(ref);
  const at = store.table.log.valueStart(ref);
  bytes[at] = (bytes[at] ?? 0) ^ 8;
  machine.restore(state);
  return true;
}
