/**
 * The interface between a caller (gateway, harness, KV panel) and the store.
 *
 * A caller submits batches and gets exactly one outcome for each. An outcome is certain (`done`, `refused`) or `unknown`. A `refused` batch
 * was not executed and never will be.
 *
 * @module
 */

import type { BatchBuilder } from '../kv/batch/batch-builder.ts';
import type { ChannelListener } from '../kv/execution/channel-listener.ts';
import type { Reply } from '../kv/replies/reply.ts';
import type { Keyspace, RecordPlace, Supply } from '../kv/state-machine.ts';
import type { ChangeObserver } from '../kv/store/change-observer.ts';
import type { Tally } from '../kv/store/tally.ts';
import type { WaitListener } from '../kv/waiters/wait-records.ts';
import type { Activity } from '../node/phase.ts';
import type {
  BatchId,
  CommandArguments,
  Outcome,
  ReadConsistency,
  RefusalCode,
} from '../node/requests/outcome.ts';

export type { BatchId, CommandArguments, Keyspace, Outcome, ReadConsistency, RecordPlace, RefusalCode };

export interface LeaderHint {
  readonly node: number;
  readonly host: string;
  readonly port: number;
}

export interface LastLeader {
  readonly node: number;
  readonly term: number;
}

export interface LogProgress {
  /** Index of the last entry that is completely applied. */
  readonly appliedIndex: number;
  /** Index of the last entry that the replica has begun to apply. */
  readonly lastApplied: number;
}

export interface WriteCopies {
  /** Number of other nodes that have certainly stored the write. */
  readonly others: number;
  /** False if the nodes keep their logs in memory. */
  readonly isOnDisk: boolean;
}

/** Keeps a node from sending its writes to any leader. */
export interface WriteHold {
  /** Whether the node is still in the term in which the hold has begun. */
  isInSameTerm(): boolean;
  /** @param mustGiveUp whether the waiting writes end as `refused` or `unknown`, and are never sent again */
  end(mustGiveUp: boolean): void;
}

/** A message of PUBLISH or SPUBLISH. */
export interface ChannelMessage {
  readonly channel: string;
  readonly text: string;
  readonly isShard: boolean;
}

/** A channel or a pattern with subscribers. */
export interface Topic {
  readonly name: string;
  readonly isPattern: boolean;
}

export interface MessageListener {
  topics(): readonly Topic[];
  published(message: ChannelMessage): void;
  /** Called when messages are lost to this listener. */
  missed(): void;
}

/** Carries messages between all gateways of a store that has no log of ours. */
export interface MessageBus {
  /** Returns null if the listener gets every message of these topics from now on, or else `missed`. Otherwise returns the reason. */
  obstacleTo(topics: readonly Topic[]): string | null;
  /** Resolves when the engine is closed. */
  listen(listener: MessageListener): Promise<void>;
  /** Resolves with null when the message is on its way to all subscribers, and otherwise with the error. */
  publish(message: ChannelMessage): Promise<Reply>;
  /** Call this when subscriptions have changed. Resolves when the listener has got all acknowledged messages, or the attempt has failed. */
  catchUp(joined: readonly Topic[]): Promise<void>;
  /** Call this when a subscription has ended. */
  left(): void;
}

export interface Engine {
  /**
   * Executes the records in order, each of them completely or not at all. They become one log entry, or several transactions one after the
   * other. The engine takes ownership of the builder's bytes.
   */
  submit(id: BatchId, batch: BatchBuilder): void;
  /**
   * Executes read-only commands on one state of the store. `database` defaults to 0.
   *
   * @param predecessor see `lastSequence`
   */
  read(
    id: BatchId,
    commands: readonly CommandArguments[],
    consistency: ReadConsistency,
    database?: number,
    predecessor?: number,
  ): void;
  /**
   * Returns the sequence number of the last batch that the engine has accepted. Absent or null if the engine cannot keep requests in order.
   * Otherwise a caller can order its requests without waiting for their outcomes:
   *
   * - a batch after a batch with `BatchBuilder.follow`, and after all earlier reads with `BatchBuilder.followsReads`;
   * - a read after a batch with `predecessor`. The read also follows earlier reads with the same or no predecessor. 0 stands for no batch.
   *
   * Stale reads have no order.
   */
  readonly lastSequence?: () => number | null;
  /** Once a later batch is `done`, no earlier batch can be executed any more. Absent if the engine cannot promise that. */
  readonly fence?: () => void;
  /** Absent if the engine has no log. */
  readonly holdWrites?: () => WriteHold;
  /** Returns the versions of keys for WATCH, or an error. Absent if the commands of the store give these versions. */
  readonly watchVersions?: ((keys: readonly string[]) => Promise<Reply>) | undefined;
  /**
   * Returns how many copies each acknowledged write has. Absent if a majority of the configured nodes has it, and the engine knows no more.
   * A node applies an entry only after it has stored it, so its own copy is always among them.
   */
  readonly copies?: () => WriteCopies;
  /** Number of databases. */
  readonly databases: number;
  /** Called once per batch, never from within `submit` or `read`. */
  onOutcome(listener: (outcome: Outcome) => void): void;
  /**
   * Notifies one observer of every key that changes in this replica, when the change is applied. Null removes the observer.
   *
   * @returns false if this engine never notifies observers
   */
  observe(observer: ChangeObserver | null): boolean;
  /** Returns the record that this replica is executing, for use by an observer. Absent or null if there is none or the engine does not know it. */
  readonly place?: () => RecordPlace | null;
  /** Whether the phase of this node allows an activity (`node/phase.ts`). Absent if the engine has no phases. */
  readonly allows?: (activity: Activity) => boolean;
  /** Sets the listener for this node's blocked clients in the replicated state. Absent if the engine keeps none. */
  readonly listenToWaits?: (listener: WaitListener) => void;
  /** Sets the listener for the Pub/Sub records of the log. Absent if the engine has no log. */
  readonly listenToChannels?: (listener: ChannelListener) => void;
  /** Returns the nodes whose subscribers the replicated state counts. Absent or null if the state has no counts. */
  readonly subscribedNodes?: () => readonly number[] | null;
  /** Absent if the log carries the messages, or if all gateways of the store run in one thread. */
  readonly messages?: MessageBus | undefined;
  /** Returns how far this replica has applied the log. Absent if the engine has no log. */
  readonly progress?: () => LogProgress;
  /** Level that the store has reached. The gateway rejects commands of higher levels (`kv/level.ts`). */
  level(): number;
  /** Unix time in ms that this store uses to expire keys, as this node estimates it. It may have a fraction. */
  unixMs(): number;
  /** Returns the content at `key` in this replica. Absent or null if there is none, or if the engine cannot find out at once. */
  readonly supply?: (key: string, database: number) => Supply | null;
  /**
   * Executes a read-only command on the current state of this replica. `words` begins with the command name. Absent if the engine cannot do
   * this at once.
   */
  readonly look?: (words: CommandArguments, database: number) => Reply;
  /** Returns the number of keys in this replica. Absent if this engine does not count them. */
  readonly keyspace?: () => readonly Keyspace[];
  /** Returns counts of the results of reads. Absent if this engine does not count them. */
  readonly tally?: () => Readonly<Tally>;
  /** Node that accepts writes at present, or null if unknown. */
  leader(): LeaderHint | null;
  /** Returns the last leader that this node has known, also during an election. Absent or null if there is none. */
  readonly lastLeader?: () => LastLeader | null;
  /** Returns `notify-keyspace-events` as the log has it, or null if no client has set it. Absent if the engine has no log. */
  readonly keyEvents?: () => string | null;
  /** Description of this engine for INFO and `RAFT STATUS`, as data that can be written as JSON. */
  describe(): Readonly<Record<string, unknown>>;
}
