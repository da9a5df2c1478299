/**
 * One end of a migration: any store that executes commands.
 *
 * @module
 */
import { OperationFailed } from '../../base/console/cli-error.ts';

/** A reply without protocol types. Text has one character per byte, and arrays may be nested. */
export type PlainReply = string | number | bigint | null | readonly PlainReply[];

/** A command that begins with its name. Each character is one byte. */
export type CommandWords = readonly string[];

export interface StoreEnd {
  /** Name of the store in messages and checkpoints, without passwords. */
  readonly name: string;
  /** `run_id` of the server, which a restart of Redis changes, also one of a replica's master. Absent if the store does not tell. */
  readonly runId?: string | undefined;
  /** Other values that `runId` may have had without a restart, as before a failover. */
  readonly formerRunIds?: readonly string[];
  readonly isReplica?: boolean;
  /** Whether fields of hashes can have their own expiry time (Redis 7.4 and later). */
  readonly hasFieldDeadlines?: boolean;
  /** Whether the store lacks PEXPIRETIME, as Redis 6 does. An expiry is then computed from TIME and PTTL, and is not exact. */
  readonly lacksExpireTime?: boolean;
  /** What limits the size of a whole collection. Absent if the store limits only strings and elements. */
  readonly wholeKeyLimit?: string;
  /** Latest expiry time that the store can keep. Absent if it keeps all. */
  readonly lastDeadlineMs?: number;
  /** Time by which the store's clock is ahead of this machine's. Absent if the store does not tell. */
  readonly clockAheadMs?: number;
  /** Executes read-only commands in order. @throws OperationFailed if one of them fails */
  read(commands: readonly CommandWords[]): Promise<readonly PlainReply[]>;
  /** Executes commands that may be repeated, in order. @throws OperationFailed if one of them may not have been executed */
  write(commands: readonly CommandWords[]): Promise<void>;
  /** Returns the databases that have keys. Absent if the store has only one. @throws DataMissing if the store may lack or hide data */
  databases?(): Promise<readonly number[]>;
  /** Selects the database of the following commands. Returns false if there is no such database. Absent if the store has only one. */
  select?(database: number): Promise<boolean>;
  /** Returns the store's own counts of the selected database, which do not depend on the commands of the copy. Absent if the store has none. */
  census?(): Promise<Census>;
  /** Returns the settings that change what programs see. Null if the store hides them. Absent if it has none, as a file or etcd. */
  settings?(): Promise<StoreSettings | null>;
  /** Returns the function libraries. Absent if the store does not support them. @throws LibrariesHidden, OperationFailed */
  libraries?(on?: 'any' | 'all'): Promise<Libraries>;
  close(): void;
}

export interface StoreSettings {
  /** The letters of `notify-keyspace-events`. */
  readonly keyEvents: string;
  /** `maxmemory-policy`; null if the store evicts no key. */
  readonly eviction: string | null;
}

export interface Census {
  /** Number of keys without a TTL. Null if the store does not tell. */
  readonly lastingKeys: number | null;
  readonly hasExpiringFields: boolean;
}

/** Source code of the libraries by name. */
export type Libraries = ReadonlyMap<string, string>;

/** Thrown if a store may have libraries, but does not show them to this user. */
export class LibrariesHidden extends OperationFailed {}

/** Thrown if a store has rejected a write because of the size of a value. */
export class ValueTooLarge extends OperationFailed {}

/** Thrown if the connection has ended before a reply. The store may have stopped, but Redis also disconnects at a value that is too large. */
export class ConnectionClosed extends OperationFailed {}
