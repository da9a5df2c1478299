/**
 * The clients and faults that the harness cannot have, because they look inside a node or depend on the true time.
 *
 * @module
 */

import { Restorer } from '../../store/kv/snapshot/snapshot-restorer.ts';
import type { StateMachine } from '../../store/kv/state-machine.ts';
import type { Machine } from '../machine/machine.ts';
import type { SimulatedNode } from '../machine/simulated-node.ts';
import { randomFor } from '../random.ts';
import { BlockingConsumers } from './blocking-consumers.ts';
import { ObservedCluster } from './observed-cluster.ts';
import { observeClocks, observeLocks, observeLongWork, observeTimeOrder } from './time-observers.ts';
import { scriptCommand, typeCommand } from './type-commands.ts';
import { observeSignals, observeSubscribers } from './waiting-observers.ts';

const BALANCE = '1000';
/** Time for which a stopped node stays down, and until an operator restarts a node whose data is damaged. */
const OPERATOR_MS = 600;

const MAX_TYPE_COMMANDS = 5;

export class Observers {
  readonly #machine: Machine;
  readonly #cluster: ObservedCluster;
  readonly #takers: BlockingConsumers;

  constructor(machine: Machine) {
    this.#machine = machine;
    this.#cluster = new ObservedCluster(machine);
    this.#takers = new BlockingConsumers(this.#cluster);
  }

  start(): void {
    const cluster = this.#cluster;
    const { plan, runtime } = this.#machine;
    if (plan.workload.takers > 0) this.#takers.start();
    this.#changeEveryType();
    if (plan.workload.observers !== true) return;
    // Wrong clocks may shift log time by more than these clients allow. `LogTimes` checks such runs.
    if (!cluster.plans('clock'))
      for (const observe of [observeLocks, observeClocks, observeSignals]) observe(cluster);
    observeTimeOrder(cluster);
    observeLongWork(cluster);
    observeSubscribers(cluster);
    this.#changeBits();
    // Stops a node as SIGTERM does. `BlockingConsumers` allows no lost item for a node that has drained.
    cluster.every(2000, node => this.#restartAfter(node, runtime.drain([node.index])));
    // A backup requests such an audit. It must raise no false alarm.
    cluster.every(1000, ({ index }) => runtime.ask(index, { kind: 'audit' }).catch(() => {}));
  }

  stop(): void {
    this.#cluster.isStopped = true;
  }

  healed(): void {
    this.#cluster.healedAtMs = this.#cluster.nowMs;
  }

  /** Whether all commands have ended, and no element waits for a client. */
  get isQuiet(): boolean {
    return this.#cluster.open === 0 && this.#machine.group.leader()?.machine?.hasReservedResults === false;
  }

  /** @throws Violation */
  check(): void {
    this.#takers.check();
  }

  /** Nobody checks the replies to these commands. The state hashes show whether all replicas have executed them in the same way. */
  #changeEveryType(): void {
    const cluster = this.#cluster;
    const { seed, workload } = this.#machine.plan;
    const random = randomFor(seed, 'types');
    const draw = () => Array.from({ length: 1 + random.below(MAX_TYPE_COMMANDS) }, () => typeCommand(random));
    if (workload.everyType || workload.collections)
      cluster.every(workload.everyType ? 40 : 200, node => cluster.send(node, ...draw()));
    if (workload.scripts) cluster.every(200, node => cluster.send(node, scriptCommand(random)));
  }

  /** A node that has found a changed bit answers no read with it. It must also start again, so the bit must be in no snapshot. */
  #changeBits(): void {
    const cluster = this.#cluster;
    const changed = new WeakSet<StateMachine>();
    const reported = new WeakSet<StateMachine>();
    cluster.every(4000, async ({ machine }) => {
      if (machine !== null && !changed.has(machine) && flipBalance(machine)) changed.add(machine);
    });
    this.#machine.explains = (node, { code }) => {
      if (code !== 'data-damaged' || node.machine === null || !changed.has(node.machine)) return false;
      reported.add(node.machine);
      void this.#restartAfter(node, this.#machine.time.sleep(OPERATOR_MS));
      return true;
    };
    cluster.every(300, async node => {
      const isReported = node.machine !== null && reported.has(node.machine);
      const value = await cluster.send(node, ['GET', 'balance']);
      if (value === null) await cluster.send(node, ['SETNX', 'balance', BALANCE]);
      else if (isReported && value !== undefined && value !== BALANCE)
        this.#machine.fail(
          'state-differs',
          `n${node.index} knows that its data is wrong, and answers ${value}`,
        );
    });
  }

  /** Restarts a node, unless it has ended meanwhile. */
  async #restartAfter(node: SimulatedNode, waited: Promise<unknown>): Promise<void> {
    const { runtime, time } = this.#machine;
    const { running } = node;
    await waited;
    if (node.running !== running) return;
    await runtime.supervisor.kill(node.index);
    await time.sleep(OPERATOR_MS);
    // Another fault may have revived or removed the node.
    await runtime.supervisor.revive(node.index).catch(() => {});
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
