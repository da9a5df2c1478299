/**
 * A state machine with its own log, to which tests send commands.
 *
 * @module
 */
import { appendCommand, checkCommand } from '../../../src/store/kv/admission.ts';
import type { AppliedBatch } from '../../../src/store/kv/applied-batch.ts';
import { AppliedState } from '../../../src/store/kv/applied-state.ts';
import { encodeTimeTick, stampTime } from '../../../src/store/kv/batch/batch.ts';
import { BatchBuilder } from '../../../src/store/kv/batch/batch-builder.ts';
import { commandNamed } from '../../../src/store/kv/commands/all-commands.ts';
import { SELECT } from '../../../src/store/kv/commands/databases.ts';
import { NEWEST_LEVEL } from '../../../src/store/kv/level.ts';
import type { Limits } from '../../../src/store/kv/limits.ts';
import { unknownCommand } from '../../../src/store/kv/replies/error-replies.ts';
import { OK, type Reply } from '../../../src/store/kv/replies/reply.ts';
import { Restorer } from '../../../src/store/kv/snapshot/snapshot-restorer.ts';
import { StateMachine } from '../../../src/store/kv/state-machine.ts';
import { DATABASE_COUNT, Databases } from '../../../src/store/kv/store/databases.ts';

export type Words = readonly string[];

export const START_MS = 1_700_000_000_000;

export class Replica {
  readonly machine: StateMachine;
  readonly builder: BatchBuilder;
  /** The initial databases. A snapshot replaces them. */
  readonly databases: Databases;
  nowMs = START_MS;
  /** The batch that was applied last, for use with other replicas. */
  lastBatch: Uint8Array = new Uint8Array();
  /** The database selected with SELECT. */
  database = 0;
  /** If false, batches have no sequence number, so the state does not record which of them had deferred records. */
  numbersBatches = true;
  epoch = 1;
  readonly #level: number;
  #sequence = 0;

  /** @param level level that the cluster has reached */
  constructor(limits?: Limits, level = NEWEST_LEVEL, databases = DATABASE_COUNT) {
    this.databases = new Databases(databases);
    const state = new AppliedState(this.databases);
    state.level = level;
    this.machine = new StateMachine(state);
    this.builder = new BatchBuilder(limits);
    this.#level = level;
  }

  /**
   * Applies the contents of the builder as the next log entry, with a timestamp.
   *
   * @param between as in `apply`
   */
  applyBuilt(between?: () => void): AppliedBatch {
    const data = this.builder.finish(1, this.epoch, this.numbersBatches ? ++this.#sequence : 0, this.#level);
    stampTime(data, this.nowMs);
    return this.apply(data, between);
  }

  /** @param between called in each pause; if undefined, the entry is applied without pauses */
  apply(data: Uint8Array, between?: () => void): AppliedBatch {
    this.lastBatch = data;
    const steps = between === undefined ? Number.POSITIVE_INFINITY : 1;
    let applied = this.machine.apply(this.machine.lastApplied + 1, 1, data, steps);
    while (applied.outcome === 'paused') {
      between?.();
      applied = this.machine.resume(steps);
    }
    return applied;
  }

  /** Runs several valid commands as one batch. */
  runAll(commands: readonly Words[]): readonly Reply[] {
    this.builder.database = this.database;
    for (const words of commands) appendWords(this.builder, words);
    return this.applyBuilt().replies;
  }

  /** Runs one command as a batch. Returns its reply, or the error that keeps the command out of the log. */
  run(...words: Words): Reply {
    const [name = '', ...args] = words;
    const command = commandNamed(name);
    if (command === undefined) return unknownCommand(name, args);
    const refusal = checkCommand(command, args);
    if (refusal !== null) return refusal;
    const reply = this.runAll([words])[0] ?? null;
    if (command === SELECT && reply === OK) this.database = Number(args[0]);
    return reply;
  }

  read(...words: Words): Reply {
    return this.machine.readWords(words, 0, this.database);
  }

  /** Restarts from a snapshot of this replica. */
  restart(): void {
    this.restore(takeChunks(this.machine, 64 * 1024));
  }

  /** Restarts from the snapshot of another replica. */
  restore(chunks: readonly Uint8Array[]): void {
    const restorer = new Restorer();
    for (const chunk of chunks) restorer.push(chunk);
    this.machine.restore(restorer.finish());
  }

  /** Advances the log time. */
  tick(milliseconds: number): void {
    this.nowMs += milliseconds;
    this.apply(encodeTimeTick(this.nowMs));
  }
}

export function appendWords(builder: BatchBuilder, words: Words): void {
  const [name = '', ...args] = words;
  const command = commandNamed(name);
  if (command === undefined) throw new Error(`no command ${name}`);
  appendCommand(builder, command, args);
}

/** Returns a complete snapshot of `machine` in chunks of `chunkBytes`. */
export function takeChunks(machine: StateMachine, chunkBytes: number): Uint8Array[] {
  const cursor = machine.beginSnapshot();
  const chunks: Uint8Array[] = [];
  for (;;) {
    const chunk = cursor.next(chunkBytes);
    if (chunk === null) return chunks;
    chunks.push(chunk);
  }
}
