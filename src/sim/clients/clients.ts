/**
 * The clients of a run. Each sends one operation after the other to random nodes. Writes that must take effect exactly once are sent in sessions,
 * with retries.
 *
 * @module
 */
import type { Operation } from '../../harness/history/history.js';
import { BatchBuilder } from '../../store/kv/batch/batch-builder.js';
import { commandNamed } from '../../store/kv/commands/all-commands.js';
import type { NodeDriver } from '../../store/node/driver.js';
import type { Outcome } from '../../store/node/requests/outcome.js';
import { type EntryId, Violation } from '../checks/violation.js';
import type { SimulationCoverage } from '../coverage.js';
import type { EventQueue } from '../event-queue.js';
import type { Plan } from '../plan/plan.js';
import { exponential, pick, type Random, randomFor } from '../random.js';
import { JobWorker } from './job-worker.js';
import { PipeliningClient } from './pipelining-client.js';
import {
  type AttemptResult,
  type ClientServices,
  type Invocation,
  OPERATION_KINDS,
  type OperationKind,
  RETRY_PAUSE_MS,
  type Reachable,
  SimulatedClient,
  type WorkloadKey,
} from './simulated-client.js';
import { typeCommand } from './type-commands.js';

/** A node whose keys are read at the end of a run. Its driver may have ended by then. */
interface ReadTarget {
  readonly index: number;
  readonly driver: NodeDriver | null;
  wake(): void;
}

const JOB_WORKERS = 3;
/** Client number of the final reads at node 0. */
const LAST_READER = 1000;

/** Follows the calls of the history, to draw them. */
interface CallObserver {
  /** Called for each attempt. */
  sent(call: Invocation, node: number): void;
  /** Called before `ended`, with the entry that the node reported with its reply. */
  done(call: Invocation, entry: EntryId): void;
  ended(operation: Operation): void;
}

interface Attempt {
  readonly call: Invocation | undefined;
  readonly node: number;
  readonly deadlineMs: number;
  readonly settle: (result: AttemptResult) => void;
}

function keysOf({ workload }: Plan): WorkloadKey[] {
  const registers = Array.from({ length: workload.registers }, (_, i) => ({
    key: `r${i}`,
    kind: 'put' as const,
  }));
  return [
    ...registers,
    { key: 'a0', kind: 'append' },
    { key: 'a1', kind: 'append' },
    { key: 'c0', kind: 'incr' },
  ];
}

export class Clients implements ClientServices {
  readonly history: Operation[] = [];
  /** The keys that the clients use. Endless runs replace them regularly, so that each key has a short history. */
  keys: readonly WorkloadKey[];
  /** Returns the value of the write with this number. Appended values need an end mark, so that `checkTokens` can separate them. */
  valueText = (number: number): string => `v${number};`;
  readonly #open = new Map<number, Invocation>();
  /** Called for every call that has ended, in this order. */
  onRecord: ((operation: Operation) => void) | null = null;
  observer: CallObserver | null = null;
  readonly #plan: Plan;
  readonly #queue: EventQueue;
  readonly #coverage: SimulationCoverage;
  readonly #reachable: () => readonly Reachable[];
  readonly #attempts = new Map<number, Attempt>();
  readonly #all: readonly SimulatedClient[];
  readonly #workers: readonly JobWorker[];
  readonly #acknowledged = new Set<string>();
  #batches = 0;
  #values = 0;
  #isTimed = false;
  #stopped = false;

  constructor(
    plan: Plan,
    queue: EventQueue,
    coverage: SimulationCoverage,
    reachable: () => readonly Reachable[],
  ) {
    this.#plan = plan;
    this.#queue = queue;
    this.#coverage = coverage;
    this.#reachable = reachable;
    this.keys = keysOf(plan);
    this.#all = Array.from(
      { length: plan.workload.clients },
      (_, id) => new SimulatedClient(id, this, plan, queue),
    );
    this.#workers = Array.from(
      { length: plan.workload.everyType ? JOB_WORKERS : 0 },
      (_, index) => new JobWorker(index, this, plan, queue),
    );
  }

  start(): void {
    for (const client of [...this.#all, ...this.#workers]) client.next();
    if (this.#plan.workload.everyType) new TypeWriter(this, this.#plan, this.#queue).next();
    if (this.#plan.workload.pipelines === true)
      new PipeliningClient(
        this,
        this.#reachable,
        this.#queue,
        randomFor(this.#plan.seed, 'pipelines'),
      ).next();
  }

  /** Starts no new operations. Operations in progress continue until they end. */
  stop(): void {
    this.#stopped = true;
  }

  get stopped(): boolean {
    return this.#stopped;
  }

  get busy(): number {
    return [...this.#all, ...this.#workers].filter(client => client.busy).length;
  }

  /** Kinds of operation that were never acknowledged. */
  get unacknowledged(): OperationKind[] {
    return OPERATION_KINDS.filter(kind => !this.#acknowledged.has(kind));
  }

  uniqueValue(): string {
    this.#values += 1;
    return this.valueText(this.#values);
  }

  called(call: Invocation): void {
    this.#open.set(call.client, call);
  }

  /** Calls without an outcome. Each may have taken effect already, or may still take effect. */
  get openCalls(): readonly Operation[] {
    return Array.from(this.#open.values(), call => ({ ...call, ok: 'unknown' as const, returnNs: null }));
  }

  record(operation: Operation): void {
    this.#open.delete(operation.client);
    this.history.push(operation);
    if (operation.ok === true) {
      this.#acknowledged.add(operation.op);
      this.#coverage.add('operation-ok');
    } else this.#coverage.add(operation.ok === false ? 'operation-refused' : 'operation-unknown');
    this.observer?.ended(operation);
    this.onRecord?.(operation);
  }

  retried(): void {
    this.#coverage.add('operation-retried');
  }

  /** Sends a batch or read to a random node that is up. `settle` is called exactly once, even if the node dies. */
  attempt(
    random: Random,
    request: (driver: NodeDriver, id: number) => void,
    settle: Attempt['settle'],
    call?: Invocation,
  ): void {
    const targets = this.#reachable();
    if (targets.length === 0) {
      settle({ kind: 'refused' });
      return;
    }
    const target = pick(random, targets);
    if (call !== undefined) this.observer?.sent(call, target.node);
    this.requestAt(target.node, id => request(target.driver, id), settle, call);
    target.wake();
  }

  /** Sends a batch or read to a specific node. The caller must wake this node afterwards. */
  requestAt(node: number, request: (id: number) => void, settle: Attempt['settle'], call?: Invocation): void {
    this.#batches += 1;
    const id = this.#batches;
    const deadlineMs = this.#queue.nowMs + this.#plan.workload.timeoutMs;
    this.#attempts.set(id, { call, node, deadlineMs, settle });
    request(id);
    if (!this.#isTimed) this.#awaitTimeout(deadlineMs);
  }

  /**
   * Starts the timer for timeouts. All attempts have the same timeout, so they expire in the order in which they were made, and one timer is enough.
   */
  #awaitTimeout(deadlineMs: number): void {
    this.#isTimed = true;
    this.#queue.at(deadlineMs, () => {
      this.#isTimed = false;
      for (const [id, attempt] of this.#attempts) {
        if (attempt.deadlineMs > this.#queue.nowMs) {
          this.#awaitTimeout(attempt.deadlineMs);
          return;
        }
        this.#settle(id, { kind: 'unknown' });
      }
    });
  }

  /** Reads `key` at one node, and retries until the node replies. */
  readAt(target: ReadTarget, key: string, done: () => void): void {
    const { driver } = target;
    const callNs = Math.round(this.#queue.nowMs * 1e6);
    if (driver === null) {
      done();
      return;
    }
    this.requestAt(
      target.index,
      id => driver.read(id, [['GET', key]], 'linearizable'),
      result => {
        if (result.kind !== 'reply') {
          this.#queue.after(RETRY_PAUSE_MS, () => this.readAt(target, key, done));
          return;
        }
        const output = typeof result.reply === 'string' ? result.reply : null;
        const returnNs = Math.round(this.#queue.nowMs * 1e6);
        this.record({
          client: LAST_READER + target.index,
          op: 'get',
          key,
          output,
          ok: true,
          callNs,
          returnNs,
        });
        done();
      },
    );
    target.wake();
  }

  outcome(outcome: Outcome): void {
    const { id } = outcome;
    switch (outcome.kind) {
      case 'done': {
        const call = this.#attempts.get(id)?.call;
        if (call !== undefined) this.observer?.done(call, { index: outcome.index, term: outcome.term });
        this.#settle(id, { kind: 'reply', reply: outcome.replies[0] ?? null });
        return;
      }
      case 'refused':
        this.#settle(id, { kind: 'refused' });
        return;
      case 'unknown':
        this.#settle(id, { kind: 'unknown' });
    }
  }

  /** Must be called when a node has died: its open requests will get no reply. */
  lost(node: number): void {
    for (const [id, attempt] of [...this.#attempts])
      if (attempt.node === node) this.#settle(id, { kind: 'unknown' });
  }

  #settle(id: number, result: AttemptResult): void {
    const attempt = this.#attempts.get(id);
    if (attempt === undefined) return;
    this.#attempts.delete(id);
    attempt.settle(result);
  }
}

/** Checks that no value contains the same token twice, however often the write was retried. */
export function checkTokens(history: readonly Operation[], atMs: number): void {
  const longest = new Map<string, string>();
  for (const { op, key, output } of history) {
    if (op !== 'get' || !key.startsWith('a') || typeof output !== 'string') continue;
    // The value is a prefix of one that was already checked.
    if (longest.get(key)?.startsWith(output) === true) continue;
    longest.set(key, output);
    const tokens = output.split(';').filter(token => token !== '');
    if (new Set(tokens).size < tokens.length) {
      throw new Violation('token-twice', atMs, `a token was appended twice to ${key}: ${output}`);
    }
  }
}

const PAUSE_MS = 20;
const MAX_COMMANDS = 5;

const builder = new BatchBuilder();

/**
 * A client that changes values of every type. Its replies are not checked. Instead, the state hashes of the replicas show whether all of them
 * executed its commands in the same way.
 */
class TypeWriter {
  readonly #services: ClientServices;
  readonly #queue: EventQueue;
  readonly #random: Random;

  constructor(services: ClientServices, plan: Plan, queue: EventQueue) {
    this.#services = services;
    this.#queue = queue;
    this.#random = randomFor(plan.seed, 'types');
  }

  next(): void {
    this.#queue.after(exponential(this.#random, PAUSE_MS), () => {
      if (!this.#services.stopped) this.#write();
    });
  }

  #write(): void {
    const commands = Array.from({ length: 1 + this.#random.below(MAX_COMMANDS) }, () =>
      typeCommand(this.#random),
    );
    this.#services.attempt(
      this.#random,
      (driver, id) => {
        for (const [name = '', ...args] of commands) {
          const command = commandNamed(name);
          if (command === undefined) throw new TypeError(`no command ${name}`);
          builder.append(command.opcode, args);
        }
        driver.submit(id, builder);
      },
      () => this.next(),
    );
  }
}
