/**
 * An engine for tests of a frontend. It runs the real state machine on one node, applies commands immediately, and can produce any outcome.
 *
 * @module
 */

import type {
  BatchId,
  CommandArguments,
  Engine,
  Keyspace,
  LeaderHint,
  LogProgress,
  Outcome,
  ReadConsistency,
  RefusalCode,
} from '../../src/store/engine/engine.ts';
import { AppliedState } from '../../src/store/kv/applied-state.ts';
import { stampTime } from '../../src/store/kv/batch/batch.ts';
import type { BatchBuilder } from '../../src/store/kv/batch/batch-builder.ts';
import type { ChannelListener } from '../../src/store/kv/execution/channel-listener.ts';
import { NEWEST_LEVEL } from '../../src/store/kv/level.ts';
import type { Reply } from '../../src/store/kv/replies/reply.ts';
import { type RecordPlace, StateMachine, type Supply } from '../../src/store/kv/state-machine.ts';
import type { ChangeObserver } from '../../src/store/kv/store/change-observer.ts';
import { DATABASE_COUNT } from '../../src/store/kv/store/databases.ts';
import type { Tally } from '../../src/store/kv/store/tally.ts';
import type { WaitListener } from '../../src/store/kv/waiters/wait-records.ts';

/**
 * `execute`: normal operation. `refuse`: commands are not executed. `lose`: commands are executed, but their outcome is reported as
 * unknown. `hold`: commands are executed when `release` is called. `hold-outcome`: commands are executed immediately, but their outcome is
 * reported when `release` is called.
 */
export type EngineMode =
  | { readonly kind: 'execute' | 'lose' | 'hold' | 'hold-outcome' }
  | { readonly kind: 'refuse'; readonly code: RefusalCode };

export class MemoryEngine implements Engine {
  readonly machine: StateMachine;
  mode: EngineMode = { kind: 'execute' };
  hint: LeaderHint | null = { node: 0, host: '127.0.0.1', port: 0 };
  /** Number of received batches and reads. */
  writeBatches = 0;
  readBatches = 0;
  largestBatchBytes = 0;
  readonly consistencies = new Set<ReadConsistency>();
  #listener: (outcome: Outcome) => void = () => undefined;
  #sequence = 0;
  readonly #held: (() => Outcome)[] = [];

  constructor(level = NEWEST_LEVEL) {
    const state = new AppliedState();
    state.level = level;
    this.machine = new StateMachine(state);
  }

  submit(id: BatchId, batch: BatchBuilder): void {
    this.writeBatches++;
    this.largestBatchBytes = Math.max(this.largestBatchBytes, batch.byteLength);
    const data = batch.finish(1, 1, ++this.#sequence, this.machine.level);
    this.#run(id, () => {
      stampTime(data, this.unixMs());
      const applied = this.machine.apply(this.machine.lastApplied + 1, 1, data);
      if (applied.outcome !== 'applied') throw new Error(`batch ${id} was ${applied.outcome}`);
      return { kind: 'done', id, replies: applied.replies, index: this.machine.lastApplied, term: 1 };
    });
  }

  readonly databases = DATABASE_COUNT;

  read(id: BatchId, commands: readonly CommandArguments[], consistency: ReadConsistency, database = 0): void {
    this.readBatches++;
    this.consistencies.add(consistency);
    this.#run(id, () => {
      const replies = this.machine.inPipeline(() =>
        commands.map(words => this.machine.readWords(words, this.unixMs(), database)),
      );
      return { kind: 'done', id, replies, index: this.machine.lastApplied, term: 1 };
    });
  }

  onOutcome(listener: (outcome: Outcome) => void): void {
    this.#listener = listener;
  }

  unixMs(): number {
    return Date.now();
  }

  observe(observer: ChangeObserver | null): boolean {
    this.machine.observe(observer);
    return true;
  }

  listenToWaits(listener: WaitListener): void {
    this.machine.listenToWaits({ origin: 1, epoch: 1 }, listener);
  }

  listenToChannels(listener: ChannelListener): void {
    this.machine.listenToChannels(1, listener);
  }

  progress(): LogProgress {
    return this.machine;
  }

  place(): RecordPlace | null {
    return this.machine.place;
  }

  tally(): Readonly<Tally> {
    return this.machine.tally;
  }

  supply(key: string, database: number): Supply | null {
    return this.machine.supplyOf(key, database);
  }

  look(words: CommandArguments, database: number): Reply {
    return this.machine.readWords(words, this.unixMs(), database);
  }

  keyspace(): readonly Keyspace[] {
    return this.machine.keyspace;
  }

  leader(): LeaderHint | null {
    return this.hint;
  }

  level(): number {
    return this.machine.level;
  }

  describe(): Readonly<Record<string, unknown>> {
    return { term: 1, applied: this.machine.lastApplied, state: 'leader' };
  }

  get heldCount(): number {
    return this.#held.length;
  }

  /** Executes or reports everything that was held, oldest first. */
  release(): void {
    for (const run of this.#held.splice(0)) this.#listener(run());
  }

  #run(id: BatchId, execute: () => Outcome): void {
    const { mode } = this;
    switch (mode.kind) {
      case 'hold':
        this.#held.push(execute);
        return;
      case 'hold-outcome': {
        const outcome = execute();
        this.#held.push(() => outcome);
        return;
      }
      case 'refuse':
        this.#later({ kind: 'refused', id, code: mode.code, message: 'refused by the test' });
        return;
      case 'lose':
        execute();
        this.#later({ kind: 'unknown', id, message: 'lost by the test' });
        return;
      case 'execute':
        this.#later(execute());
    }
  }

  #later(outcome: Outcome): void {
    queueMicrotask(() => this.#listener(outcome));
  }
}
