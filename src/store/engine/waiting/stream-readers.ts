/**
 * Clients of one node that wait in XREAD. They take nothing, so the log need not know them. The replica lets them read after each record that
 * changes their stream, so they see what they would see on Redis.
 *
 * @module
 */
import { NULL_ARRAY, type Reply } from '../../kv/replies/reply.ts';
import {
  type Answer,
  type BlockedRequest,
  DISMISSED,
  graceMs,
  isWrongType,
  type Place,
  retryDelayMs,
  UNBLOCKED,
} from './blocked-request.ts';
import { ClientsByKey } from './clients-by-key.ts';
import type { WaitingStore } from './waiting-store.ts';

interface Reader {
  readonly request: BlockedRequest;
  readonly keys: readonly string[];
  readonly answer: Answer;
  /** The words of the command, in which `$` is replaced. Null until this replica has caught up. */
  words: readonly string[] | null;
  isLate: boolean;
  cancelTimer: () => void;
}

export class StreamReaders {
  readonly #store: WaitingStore;
  readonly #readers = new ClientsByKey<Reader>();
  /** Keys that have changed since their readers have read. */
  readonly #changed = new Set<string>();

  constructor(store: WaitingStore) {
    this.#store = store;
  }

  get size(): number {
    return this.#readers.all.size;
  }

  /** Adds a client. `answer` is called once, unless the client leaves before. */
  enter(request: BlockedRequest, answer: Answer): Place {
    const keys = [...new Set(request.waiting.keys(request.args))];
    const reader: Reader = { request, keys, answer, words: null, isLate: false, cancelTimer: () => {} };
    this.#readers.add(reader);
    if (request.timeoutMs > 0)
      reader.cancelTimer = this.#store.later(request.timeoutMs, () => this.#timeIsUp(reader));
    this.#findStart(reader);
    return {
      isSettled: () => reader.words !== null,
      leave: () => this.#remove(reader),
      unblock: withError => this.#finish(reader, withError ? UNBLOCKED : NULL_ARRAY),
    };
  }

  dismiss(): void {
    for (const reader of this.#readers.all) this.#finish(reader, DISMISSED);
  }

  keyChanged(key: string): void {
    if (!this.#readers.has(key)) return;
    // A snapshot or an expiry changes keys outside of any record.
    if (this.#changed.size === 0) this.#store.soon(() => this.readChanged());
    this.#changed.add(key);
  }

  allChanged(): void {
    for (const key of this.#readers.keys()) this.keyChanged(key);
  }

  /** Lets the readers of the changed keys read. Returns false if no key has changed. */
  readChanged(): boolean {
    if (this.#changed.size === 0) return false;
    const readers = new Set([...this.#changed].flatMap(key => [...this.#readers.of(key)]));
    this.#changed.clear();
    for (const reader of readers) this.#read(reader, false);
    return true;
  }

  /** Before a client starts to read, this replica must know everything that any node acknowledged before the client arrived. */
  catchUp(done: (isCaughtUp: boolean, refusal?: Reply) => void, keys: readonly string[]): void {
    this.#store.catchUp(done, keys);
  }

  #findStart(reader: Reader): void {
    this.catchUp((isCaughtUp, cause) => {
      if (!this.#readers.all.has(reader)) return;
      const { command, waiting, args } = reader.request;
      if (!isCaughtUp) {
        const refusal = cause ?? this.#store.refusal();
        if (refusal === null) this.#store.later(retryDelayMs(1), () => this.#findStart(reader));
        else this.#finish(reader, refusal);
        return;
      }
      reader.words = [command.name, ...(waiting.fixed?.(args, words => this.#store.look(words)) ?? args)];
      this.#read(reader, true);
      if (reader.isLate) this.#finish(reader, NULL_ARRAY);
    }, reader.keys);
  }

  /** If the key is not a stream, a new client gets an error, while a client that already waits continues to wait. */
  #read(reader: Reader, isNew: boolean): void {
    if (reader.words === null) return;
    const reply = this.#store.look(reader.words);
    const waitsOn = reader.request.waiting.isNothing(reply) || (!isNew && isWrongType(reply));
    if (!waitsOn) this.#finish(reader, reply);
  }

  /** Before the client gets an empty reply, this replica catches up with everything that was acknowledged so far. */
  #timeIsUp(reader: Reader): void {
    reader.isLate = true;
    const end = (refusal?: Reply): void => {
      this.#read(reader, false);
      this.#finish(reader, refusal ?? NULL_ARRAY);
    };
    if (reader.words === null) reader.cancelTimer = this.#store.later(graceMs(this.#store), () => end());
    else this.#store.catchUp((_, refusal) => end(refusal));
  }

  /** Returns false if the client no longer waits. */
  #finish(reader: Reader, reply: Reply): boolean {
    if (!this.#readers.all.has(reader)) return false;
    this.#remove(reader);
    reader.answer(reply);
    return true;
  }

  #remove(reader: Reader): void {
    reader.cancelTimer();
    this.#readers.delete(reader);
  }
}
