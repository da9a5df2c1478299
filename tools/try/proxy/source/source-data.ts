/**
 * The data that `--from` has read from a running server, as the commands that write it to an empty store.
 *
 * @module
 */
import type { TargetServer } from '../open-server.ts';
import type { StoreLock } from '../store-lock.ts';

export interface SourceOptions {
  readonly server: TargetServer;
  /** Null: all databases. */
  readonly database: number | null;
  /** Pattern of the keys, as for SCAN. Null: all keys. */
  readonly match: string | null;
}

/** All texts have one character per byte. */
export interface SourceKey {
  readonly database: number;
  readonly key: string;
  /** As TYPE prints it. */
  readonly type: string;
  /** The time that was left when the key was read. 0: the key does not expire. */
  readonly ttlMs: number;
  /** The reply of DUMP, or the commands that build the value if the key was read in parts. */
  readonly value: string | readonly (readonly string[])[];
}

export interface SourceData {
  /** The database in which the clients of the private store begin. */
  readonly firstDatabase: number;
  /** Null if the copy needs no password. */
  readonly lock: StoreLock | null;
  readonly keys: readonly SourceKey[];
  /** The code of each function library. */
  readonly libraries: readonly string[];
  /** What the user must know about the copy, one line each. */
  readonly notes: readonly string[];
}
