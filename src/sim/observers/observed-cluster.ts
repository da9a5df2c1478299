/**
 * What the observers of a run use: the nodes, a way to send commands, and a timer.
 *
 * @module
 */
import { appendCommand } from '../../store/kv/admission.js';
import { BatchBuilder } from '../../store/kv/batch/batch-builder.js';
import { commandNamed } from '../../store/kv/commands/all-commands.js';
import { PUBLISH } from '../../store/kv/commands/channel-commands.js';
import type { Reply } from '../../store/kv/replies/reply.js';
import { Violation, type ViolationKind } from '../checks/violation.js';
import type { Clients } from '../clients/clients.js';
import type { EventQueue } from '../event-queue.js';
import type { SimulatedNode } from '../nodes/simulated-node.js';
import type { FaultName, Plan } from '../plan/plan.js';
import { exponential, pick, type Random, randomFor } from '../random.js';

/** Number of the random stream, different from those of the other clients. */
const OBSERVERS_STREAM = 2_000_000;

export interface ObservedParts {
  readonly plan: Plan;
  readonly queue: EventQueue;
  readonly clients: Clients;
  readonly nodes: readonly SimulatedNode[];
  readonly report: (violation: Violation) => void;
}

export class ObservedCluster {
  readonly parts: ObservedParts;
  readonly #random: Random;
  /** Time at which the faults have ended. Null until then. */
  stoppedAtMs: number | null = null;

  constructor(parts: ObservedParts) {
    this.parts = parts;
    this.#random = randomFor(parts.plan.seed, 'clients', OBSERVERS_STREAM);
  }

  get nowMs(): number {
    return this.parts.queue.nowMs;
  }

  get isStopped(): boolean {
    return this.stoppedAtMs !== null;
  }

  plans(...kinds: readonly FaultName[]): boolean {
    return this.parts.plan.faults.some(({ kind }) => kinds.includes(kind));
  }

  /** Calls `action` at random times until the faults end, each time with a random node that takes new work. */
  every(meanMs: number, action: (node: SimulatedNode) => void): void {
    this.parts.queue.after(exponential(this.#random, meanMs), () => {
      if (this.isStopped) return;
      const up = this.parts.nodes.filter(({ driver }) => driver !== null && driver.phase !== 'draining');
      if (up.length > 0) action(pick(this.#random, up));
      this.every(meanMs, action);
    });
  }

  /**
   * Sends a command to a node. `replied` is called only if the node executes it in time.
   * @param next arguments of a second call of a write command, in the same batch
   */
  send(
    node: SimulatedNode,
    words: readonly string[],
    replied: (reply: Reply) => void,
    next?: readonly string[],
  ): void {
    const { driver } = node;
    const command = words[0] === PUBLISH.name ? PUBLISH : commandNamed(words[0] ?? '');
    if (driver === null || command === undefined) return;
    const request = (id: number): void => {
      if (command.access === 'read') {
        driver.read(id, [words], 'linearizable');
        return;
      }
      const builder = new BatchBuilder();
      appendCommand(builder, command, words.slice(1));
      if (next !== undefined) appendCommand(builder, command, next);
      driver.submit(id, builder);
    };
    this.parts.clients.requestAt(
      node.index,
      request,
      result => result.kind === 'reply' && replied(result.reply),
    );
    node.wake();
  }

  fail(kind: ViolationKind, message: string): void {
    this.parts.report(new Violation(kind, this.nowMs, message));
  }
}
