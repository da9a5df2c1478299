/**
 * Executes the records of one log entry, with pauses. After each record, it serves the blocked clients.
 *
 * @module
 */
import type { TakenLock } from './applied-batch.ts';
import type { AppliedState } from './applied-state.ts';
import { BATCH_HEADER_BYTES, type BatchHeader } from './batch/batch.ts';
import { ByteReader } from './bytes/byte-reader.ts';
import type { PausingReply } from './execution/command.ts';
import { DEFERRED } from './execution/entry-budget.ts';
import { isSteps } from './execution/steps.ts';
import { ORDERED_LEVEL } from './level.ts';
import { passMicrosecond } from './log-time.ts';
import { LOOKAHEAD } from './lookahead.ts';
import type { Records } from './records.ts';
import type { Reply } from './replies/reply.ts';
import { mixNumber } from './values/content-hash.ts';

/** Work is measured in Lua steps. A long command is charged this many steps for each slice between two of its pauses. */
const STEPS_OF_A_SLICE = 200_000;
/** Lua steps that a short command is charged. Thousands of short commands in one batch also take long. */
const STEPS_OF_A_RECORD = 200;

/** A well-formed batch whose parts have all arrived. */
export interface WholeBatch {
  readonly header: BatchHeader;
  readonly data: Uint8Array;
  readonly view: DataView;
  readonly hasParity: boolean;
}

export class OpenEntry {
  readonly batch: WholeBatch;
  readonly replies: Reply[] = [];
  readonly locks: TakenLock[] = [];
  /** Whether a record has published a message. */
  hasPublished = false;
  readonly #state: AppliedState;
  readonly #records: Records;
  readonly #reader: ByteReader;
  /** Remaining steps of the current record; null between two records. */
  #steps: PausingReply | null = null;
  /** Random seed with which the entry continues after a pause. */
  #seed: number;
  /** Counts of changes and of published messages before the current record. */
  #changeCount: number;
  #publishedCount: number;
  #isServing = false;

  constructor(state: AppliedState, records: Records, batch: WholeBatch) {
    this.batch = batch;
    this.#state = state;
    this.#records = records;
    this.#reader = new ByteReader(batch.data, BATCH_HEADER_BYTES, batch.view);
    this.#seed = mixNumber(1, state.lastApplied);
    this.#changeCount = state.databases.shared.changeCount;
    this.#publishedCount = state.context.publishedCount;
  }

  get isFinished(): boolean {
    return this.replies.length >= this.batch.header.count;
  }

  /** Number of the record being executed. Null while blocked clients are served or keys expire, and after the last record. */
  get record(): number | null {
    return this.isFinished || this.#isServing ? null : this.replies.length;
  }

  /** Executes records until the entry ends, or until they have taken the time of `pauseSteps` steps of Lua. */
  execute(pauseSteps: number): void {
    const { context, databases } = this.#state;
    this.#state.enterBatch(this.batch.header, this.#seed);
    context.stepsSincePause = 0;
    databases.shared.isPaused = false;
    this.#tidy();
    while (!this.isFinished && context.stepsSincePause < pauseSteps) {
      if (this.#steps !== null) this.#step(this.#steps);
      else if (this.#isFull) this.deferRest();
      else this.#beginRecords(pauseSteps);
    }
    databases.shared.isPaused = this.#steps !== null;
    this.#state.lookahead.forget();
    this.#seed = context.seed;
  }

  /** Ends the entry without executing its remaining records. */
  deferRest(): void {
    while (!this.isFinished) this.replies.push(DEFERRED);
    const { level, origin, sequence } = this.batch.header;
    if (level >= ORDERED_LEVEL) this.#state.duplicates.markDeferred(origin, sequence);
  }

  get #isFull(): boolean {
    const { context } = this.#state;
    // A partial store, as in the etcd engine, executes a batch in several runs. It must not defer the rest of a run, because the next run
    // would overtake those records.
    return context.isAtomic && !context.isPartial && context.budget.isFull;
  }

  /** Executes the next few records, whose keys are looked up together. Ends early at a record that pauses. */
  #beginRecords(pauseSteps: number): void {
    const { lookahead, context } = this.#state;
    const { data, view, header } = this.batch;
    const count = Math.min(LOOKAHEAD, header.count - this.replies.length);
    context.select(header.database);
    lookahead.look(context.store.table, data, view, this.#reader.position, count);
    for (let i = 0; i < count; i++) {
      const mustStop = context.stepsSincePause >= pauseSteps || this.#steps !== null || this.#isFull;
      if (mustStop) break;
      // The previous record may have selected another database, or swapped this one.
      context.select(header.database);
      const hash = lookahead.hashOf(i, context.store.table.index);
      const begun = this.#records.begin(this.#reader, data, view, hash);
      context.stepsSincePause += STEPS_OF_A_RECORD;
      if (isSteps(begun)) {
        this.#steps = begun;
        // Run the first step at once: `Records` saves and restores the command's context only around pauses after the first step.
        this.#step(begun);
      } else this.#endRecord(begun);
    }
    if (!this.isFinished) this.#tidy();
  }

  /** Entries may move only between two commands, not between the steps of one command. */
  #tidy(): void {
    if (this.#steps === null) this.#state.databases.tidy();
  }

  /** Runs the next step of the current record. */
  #step(steps: PausingReply): void {
    const { done, value } = steps.next();
    this.#state.context.stepsSincePause += STEPS_OF_A_SLICE;
    this.#state.context.keepAlive();
    if (done !== true) return;
    this.#endRecord(value);
    this.#steps = null;
  }

  #endRecord(reply: Reply): void {
    const { context, databases, waiters } = this.#state;
    const { shared } = databases;
    const hasPublished = context.publishedCount !== this.#publishedCount;
    const ttlMs = context.locks.end(shared.changeCount - this.#changeCount);
    if (ttlMs !== null && !hasPublished) this.locks.push({ record: this.replies.length, ttlMs });
    if (hasPublished) this.hasPublished = true;
    shared.observer?.recordExecuted?.();
    if (waiters.dispatcher.hasReady) {
      this.#isServing = true;
      waiters.dispatcher.serve();
      this.#isServing = false;
    }
    if (context.hasReadTime) this.#passMicrosecond();
    this.replies.push(reply);
    this.#changeCount = shared.changeCount;
    this.#publishedCount = context.publishedCount;
    const { seed } = context;
    if (shared.observer?.recordEnded?.() === true) this.#state.enterBatch(this.batch.header, seed);
  }

  #passMicrosecond(): void {
    const state = this.#state;
    const { seed } = state.context;
    state.context.hasReadTime = false;
    this.#isServing = true;
    if (passMicrosecond(state, this.batch.header)) state.enterBatch(this.batch.header, seed);
    this.#isServing = false;
  }
}
