/**
 * A client that caches what it reads: its tracking options, and the changes that it has not received yet.
 *
 * @module
 */
import type { RecordPlace } from '../../../store/engine/engine.ts';
import type { Reply } from '../../../store/kv/replies/reply.ts';
import type { Reader } from './tracked-keys.ts';

/**
 * Maximum number and total length of the changed keys to hold for a client. Above either, the client must invalidate its whole cache. This
 * limits the memory that a busy client needs.
 */
const MAX_CHANGES = 4096;
const MAX_CHANGED_BYTES = 4 * 1024 * 1024;

/** A command whose reply the client may cache. */
export interface CachedRead {
  /** The keys that the command names. */
  readonly keys: readonly string[];
  /** The `ARGV` of a script, which may read further keys. Null for any other command. */
  readonly scriptArgs: readonly string[] | null;
  /** Whether the reply may come from an earlier execution, as after a retry of RAFT.ONCE. */
  readonly mayBeOld: boolean;
}

/** The connection of a client that uses client-side caching. */
export interface CachingClient {
  readonly state: { readonly id: number; readonly isListening: boolean; tracking: TrackedClient | null };
  readonly protocol: 2 | 3;
  /** Whether the client can no longer receive messages. Its connection may still be open for a moment. */
  readonly hasEnded: boolean;
  /** Writes a message outside the order of the replies. Returns false if the client reads too slowly. */
  push(items: readonly Reply[]): boolean;
  /** Sends the changed keys as soon as no reply is outstanding that could contain an older value. */
  sendInvalidations(): void;
  /** Closes the connection of a client that reads too slowly. */
  cutOff(why?: string, error?: string): void;
}

export interface TrackingOptions {
  /** Whether the client is notified of every changed key that starts with one of `prefixes`, even if it has not read the key. */
  readonly isBroadcast: boolean;
  readonly prefixes: readonly string[];
  /**
   * The replies that the client caches: those of all reads, of reads after CLIENT CACHING YES, or of all reads except those after CLIENT
   * CACHING NO.
   */
  readonly keeps: 'all' | 'chosen' | 'unless-excluded';
  /** Whether the client is not notified of its own changes. */
  readonly noLoop: boolean;
  /** ID of the client that receives the notifications instead; 0 if this client receives them itself. */
  readonly redirect: number;
}

/** The records of one log entry from the first to the last that changed a key. */
interface Changers {
  readonly index: number;
  readonly first: number;
  readonly last: number;
}

export class TrackedClient {
  readonly client: CachingClient;
  readonly reader: Reader<TrackedClient> = { client: this, keyCount: 0 };
  /** The script calls of this client that have no outcome yet. */
  readonly scriptCalls: string[] = [];
  options: TrackingOptions;
  /** Whether the client has sent CLIENT CACHING for the next command or transaction. */
  isNextNamed = false;
  /** Whether the client that should receive the notifications has disconnected. */
  isRedirectBroken = false;
  /**
   * Changed keys, each with the records that changed it. Null if the change cannot be this client's alone, for example because several log
   * entries changed the key.
   */
  #changes = new Map<string, Changers | null>();
  #changedBytes = 0;
  #hasLostAll = false;

  constructor(client: CachingClient, options: TrackingOptions) {
    this.client = client;
    this.options = options;
  }

  get hasChanges(): boolean {
    return this.#hasLostAll || this.#changes.size > 0;
  }

  /** Whether the client caches the reply to the next command. */
  get keepsNext(): boolean {
    const { keeps, isBroadcast } = this.options;
    return !isBroadcast && (keeps === 'all' || (keeps === 'chosen') === this.isNextNamed);
  }

  /** @param place the record that changed the key; null if no client caused the change */
  keyChanged(key: string, place: RecordPlace | null): void {
    if (this.#hasLostAll) return;
    const before = this.#changes.get(key);
    if (before === undefined) this.#changedBytes += key.length;
    if (place === null || before === null || (before !== undefined && before.index !== place.index)) {
      this.#changes.set(key, null);
    } else {
      const { index, record } = place;
      this.#changes.set(key, { index, first: before?.first ?? record, last: record });
    }
    if (this.#changes.size > MAX_CHANGES || this.#changedBytes > MAX_CHANGED_BYTES) this.allChanged();
  }

  allChanged(): void {
    this.#hasLostAll = true;
    this.#changes = new Map();
    this.#changedBytes = 0;
  }

  /**
   * Called when `count` records of the log entry `index`, from record `first` on, belong to this client. With `noLoop` the client is not
   * notified of keys that only these records changed.
   */
  wrote(index: number, first: number, count: number): void {
    if (!this.options.noLoop) return;
    for (const [key, by] of this.#changes) {
      if (by?.index !== index || by.first < first || by.last >= first + count) continue;
      this.#changes.delete(key);
      this.#changedBytes -= key.length;
    }
  }

  /** Returns the changed keys that the client has not received yet, or null if the client must invalidate all keys. */
  takeChanges(): readonly string[] | null {
    const keys = this.#hasLostAll ? null : [...this.#changes.keys()];
    this.#hasLostAll = false;
    this.#changes = new Map();
    this.#changedBytes = 0;
    return keys;
  }
}
