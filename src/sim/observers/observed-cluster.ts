/**
 * What the observers of a run use: a timer, and connections to the gateways.
 *
 * @module
 */
import { plain } from '../../base/client/reply.ts';
import type { Machine } from '../machine/machine.ts';
import type { SimulatedNode } from '../machine/simulated-node.ts';
import type { FaultName } from '../plan/plan.ts';
import { exponential, pick, type Random, randomFor } from '../random.ts';

/** Undefined: the command was refused, or its outcome is unknown. */
type Answer = ReturnType<typeof plain> | undefined;

export class ObservedCluster {
  readonly machine: Machine;
  readonly random: Random;
  isStopped = false;
  /** Time from which no running node has a fault. */
  healedAtMs = Number.POSITIVE_INFINITY;
  /** Number of actions that have begun and not ended. */
  open = 0;

  constructor(machine: Machine) {
    this.machine = machine;
    this.random = randomFor(machine.plan.seed, 'clients');
  }

  get nowMs(): number {
    return this.machine.time.now();
  }

  plans(...kinds: readonly FaultName[]): boolean {
    return this.machine.plan.faults.some(({ kind }) => kinds.includes(kind));
  }

  /** Starts `action` at random times until the safety phase ends, each time with a random node that takes new work. */
  every(meanMs: number, action: (node: SimulatedNode) => Promise<unknown>): void {
    const { time, group, failWith } = this.machine;
    time.queue.after(exponential(this.random, meanMs), () => {
      if (this.isStopped) return;
      this.every(meanMs, action);
      const up = group.nodes.filter(({ driver }) => driver !== null && driver.phase !== 'draining');
      if (up.length === 0) return;
      this.open++;
      action(pick(this.random, up)).then(() => this.open--, failWith);
    });
  }

  /** Sends commands in one pipeline of a new connection. Resolves with the reply to the first. */
  async send(node: SimulatedNode, ...commands: readonly (readonly string[])[]): Promise<Answer> {
    const connection = await this.machine.connect(node.index, this.machine.plan.workload.timeoutMs);
    if (connection === null) return undefined;
    connection.cork();
    const [outcome] = await Promise.all(commands.map(words => connection.execute(words)));
    connection.close();
    return outcome?.kind === 'ok' ? plain(outcome.reply) : undefined;
  }
}
