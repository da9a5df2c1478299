/**
 * A client that sends bursts of `INCR` and `GET` to one node without waiting for replies, as a gateway does for a shared connection. Each burst
 * has a counter of its own, so every reply shows how many of its writes ran before.
 *
 * @module
 */
import { BatchBuilder } from '../../store/kv/batch/batch-builder.js';
import { DEFERRED } from '../../store/kv/execution/entry-budget.js';
import type { NodeDriver } from '../../store/node/driver.js';
import { Violation } from '../checks/violation.js';
import type { EventQueue } from '../event-queue.js';
import { exponential, pick, type Random } from '../random.js';
import { type AttemptResult, opcodeOf, type Reachable } from './simulated-client.js';

const PAUSE_MS = 500;
const GAP_MS = 2;
const REQUESTS = 8;
/** A burst deletes the counter of the burst this many before it, whose requests have long timed out. */
const KEPT_COUNTERS = 100;

const builder = new BatchBuilder();

interface PipelineServices {
  readonly stopped: boolean;
  requestAt(node: number, request: (id: number) => void, settle: (result: AttemptResult) => void): void;
}

interface Burst {
  readonly number: number;
  readonly target: Reachable;
  /** Sequence number of the last write, or 0. */
  predecessor: number;
  writes: number;
  /** For each number of writes, the lowest value that a read behind them has returned. */
  readonly lowestRead: Map<number, number>;
  readonly acknowledged: Set<number>;
}

const keyOf = (burst: number): string => `pipeline:${burst}`;

export class PipeliningClient {
  readonly #services: PipelineServices;
  readonly #reachable: () => readonly Reachable[];
  readonly #queue: EventQueue;
  readonly #random: Random;
  #bursts = 0;

  constructor(
    services: PipelineServices,
    reachable: () => readonly Reachable[],
    queue: EventQueue,
    random: Random,
  ) {
    this.#services = services;
    this.#reachable = reachable;
    this.#queue = queue;
    this.#random = random;
  }

  next(): void {
    this.#queue.after(exponential(this.#random, PAUSE_MS), () => {
      if (this.#services.stopped) return;
      this.next();
      const targets = this.#reachable().filter(({ driver }) => driver.lastSequence !== null);
      if (targets.length === 0) return;
      const target = pick(this.#random, targets);
      const number = ++this.#bursts;
      this.#send(
        { number, target, predecessor: 0, writes: 0, lowestRead: new Map(), acknowledged: new Set() },
        REQUESTS,
      );
    });
  }

  #send(burst: Burst, left: number): void {
    const { driver } = burst.target;
    if (left === 0 || this.#services.stopped || !this.#reachable().some(node => node.driver === driver))
      return;
    let isAccepted = true;
    if (this.#random.chance(0.4)) this.#read(burst, driver);
    else isAccepted = this.#write(burst, driver);
    burst.target.wake();
    if (isAccepted) this.#queue.after(exponential(this.#random, GAP_MS), () => this.#send(burst, left - 1));
  }

  /** Returns false if the node has refused the batch at once. No request can follow such a batch. */
  #write(burst: Burst, driver: NodeDriver): boolean {
    const position = ++burst.writes;
    const previous = driver.lastSequence;
    builder.append(opcodeOf('INCR'), [keyOf(burst.number)]);
    if (burst.predecessor > 0) builder.follow(burst.predecessor);
    else builder.append(opcodeOf('DEL'), [keyOf(burst.number - KEPT_COUNTERS)]);
    builder.followsReads = true;
    this.#services.requestAt(
      burst.target.node,
      id => driver.submit(id, builder),
      result => {
        if (result.kind !== 'reply' || result.reply === DEFERRED) return;
        if (result.reply !== position)
          this.#fail(burst, `INCR number ${position} returned ${JSON.stringify(result.reply)}`);
        burst.acknowledged.add(position);
        this.#checkReadsBehind(burst, position);
      },
    );
    burst.predecessor = driver.lastSequence ?? 0;
    return driver.lastSequence !== previous;
  }

  #read(burst: Burst, driver: NodeDriver): void {
    const { writes, predecessor, lowestRead } = burst;
    this.#services.requestAt(
      burst.target.node,
      id => driver.read(id, [['GET', keyOf(burst.number)]], 'lease', 0, predecessor),
      result => {
        if (result.kind !== 'reply') return;
        const value = typeof result.reply === 'string' ? Number(result.reply) : 0;
        if (value > writes) this.#fail(burst, `a GET behind ${writes} writes saw the later write ${value}`);
        lowestRead.set(writes, Math.min(value, lowestRead.get(writes) ?? value));
        this.#checkReadsBehind(burst, writes);
      },
    );
  }

  #checkReadsBehind(burst: Burst, writes: number): void {
    const value = burst.lowestRead.get(writes) ?? writes;
    if (value < writes && burst.acknowledged.has(writes))
      this.#fail(burst, `a GET behind ${writes} acknowledged writes saw only ${value}`);
  }

  /** Outcomes arrive within the turn of a node, so the violation gets an event of its own. */
  #fail({ number, target }: Burst, what: string): void {
    this.#queue.after(0, () => {
      throw new Violation(
        'wrong-order',
        this.#queue.nowMs,
        `${keyOf(number)} at node ${target.node}: ${what}`,
      );
    });
  }
}
