/**
 * The built-in engine: the Raft node in the same thread.
 *
 * The gateway and the operator's commands share one node. Each has its own engine with its own batch ids.
 *
 * @module
 */

import type { BatchBuilder } from '../kv/batch/batch-builder.ts';
import type { ChannelListener } from '../kv/execution/channel-listener.ts';
import type { Reply } from '../kv/replies/reply.ts';
import type { Keyspace, RecordPlace, Supply } from '../kv/state-machine.ts';
import type { ChangeObserver } from '../kv/store/change-observer.ts';
import { DATABASE_COUNT } from '../kv/store/databases.ts';
import type { Tally } from '../kv/store/tally.ts';
import type { WaitListener } from '../kv/waiters/wait-records.ts';
import type { Activity } from '../node/phase.ts';
import type {
  BatchId,
  CommandArguments,
  Engine,
  LastLeader,
  LeaderHint,
  LogProgress,
  Outcome,
  ReadConsistency,
  WriteCopies,
  WriteHold,
} from './engine.ts';

import { LatencyHistogram } from './latency-histogram.ts';

/** Interface that the engines need from a node. Each submitted batch gets exactly one outcome later, with the same id. */
export interface EmbeddedNode {
  submit(id: BatchId, batch: BatchBuilder): void;
  read(
    id: BatchId,
    commands: readonly CommandArguments[],
    consistency: ReadConsistency,
    database: number,
    predecessor?: number,
  ): void;
  lastSequence(): number | null;
  fence(): void;
  holdWrites(): WriteHold;
  /** Sets the observer of the node. There is only one; a new one replaces it. */
  observe(observer: ChangeObserver | null): void;
  place(): RecordPlace | null;
  allows(activity: Activity): boolean;
  listenToWaits(listener: WaitListener): void;
  listenToChannels(listener: ChannelListener): void;
  subscribedNodes(): readonly number[] | null;
  progress(): LogProgress;
  copies(): WriteCopies;
  unixMs(): number;
  supply(key: string, database: number): Supply | null;
  look(words: CommandArguments, database: number): Reply;
  keyspace(): readonly Keyspace[];
  tally(): Readonly<Tally>;
  leader(): LeaderHint | null;
  lastLeader(): LastLeader | null;
  keyEvents(): string | null;
  level(): number;
  describe(): Readonly<Record<string, unknown>>;
}

interface PendingBatch {
  readonly id: BatchId;
  readonly settle: (outcome: Outcome) => void;
  readonly isWrite: boolean;
  readonly startedAtMs: number;
}

export class EmbeddedEngines {
  readonly #node: EmbeddedNode;
  readonly #now: () => number;
  readonly #pending = new Map<BatchId, PendingBatch>();
  #lastId = 0;
  /** Number of commands executed since the start. */
  writes = 0;
  reads = 0;
  /** Time from submission to outcome, recorded once per command. */
  readonly writeLatency = new LatencyHistogram();

  /** `now` returns the milliseconds of a monotonic clock. */
  constructor(node: EmbeddedNode, now: () => number) {
    this.#node = node;
    this.#now = now;
  }

  get pendingCount(): number {
    return this.#pending.size;
  }

  /** Creates an engine for another caller. */
  open(): Engine {
    let listener: (outcome: Outcome) => void = () => {};
    const settle = (outcome: Outcome): void => listener(outcome);
    return {
      submit: (id, batch) => this.#node.submit(this.#expect(id, settle, true), batch),
      read: (id, commands, consistency, database = 0, predecessor) =>
        this.#node.read(this.#expect(id, settle, false), commands, consistency, database, predecessor),
      lastSequence: () => this.#node.lastSequence(),
      fence: () => this.#node.fence(),
      holdWrites: () => this.#node.holdWrites(),
      databases: DATABASE_COUNT,
      onOutcome: next => {
        listener = next;
      },
      observe: observer => {
        this.#node.observe(observer);
        return true;
      },
      place: () => this.#node.place(),
      allows: activity => this.#node.allows(activity),
      listenToWaits: listener => this.#node.listenToWaits(listener),
      listenToChannels: listener => this.#node.listenToChannels(listener),
      subscribedNodes: () => this.#node.subscribedNodes(),
      progress: () => this.#node.progress(),
      copies: () => this.#node.copies(),
      unixMs: () => this.#node.unixMs(),
      supply: (key, database) => this.#node.supply(key, database),
      look: (words, database) => this.#node.look(words, database),
      keyspace: () => this.#node.keyspace(),
      tally: () => this.#node.tally(),
      leader: () => this.#node.leader(),
      lastLeader: () => this.#node.lastLeader(),
      keyEvents: () => this.#node.keyEvents(),
      level: () => this.#node.level(),
      describe: () => this.#node.describe(),
    };
  }

  /** Passes an outcome of the node to the caller that submitted the batch. */
  settle(outcome: Outcome): void {
    const pending = this.#pending.get(outcome.id);
    if (pending === undefined) return;
    this.#pending.delete(outcome.id);
    if (outcome.kind === 'done') this.#count(pending, outcome.replies.length);
    pending.settle({ ...outcome, id: pending.id });
  }

  #expect(id: BatchId, settle: (outcome: Outcome) => void, isWrite: boolean): BatchId {
    this.#lastId++;
    this.#pending.set(this.#lastId, { id, settle, isWrite, startedAtMs: this.#now() });
    return this.#lastId;
  }

  #count(pending: PendingBatch, commands: number): void {
    if (!pending.isWrite) {
      this.reads += commands;
      return;
    }
    this.writes += commands;
    this.writeLatency.record(this.#now() - pending.startedAtMs, commands);
  }
}
