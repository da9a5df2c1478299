/**
 * Holds back the events of a record that may still be undone: notifications, published messages, wake-ups and the lines of MONITOR.
 *
 * The events are no part of the replicated state, so their limit cannot stop the record. Above the limit, the observer learns only that it has
 * missed events.
 *
 * @module
 */
import { shrinkable } from '../../thresholds.ts';
import { SEEN_IN_A_STEP } from '../pausing.ts';
import type { ChangeObserver } from './change-observer.ts';

/** The store makes a new copy of the key for each event. From this length on, the events of one key share one copy. */
let LONG_KEY = 64;
/** Number of events from which an observer that needs only the changed keys gets each key once. */
let MANY_EVENTS = 1024;
/** Memory of the events of one record: as much as Redis keeps for a subscriber that does not read. */
const HELD_BYTES_MAX = 32 * 1024 * 1024;
const EVENT_BYTES = 128;
const NO_ARGUMENTS: readonly string[] = [];

shrinkable(size => {
  LONG_KEY = size(LONG_KEY, 4);
  MANY_EVENTS = size(MANY_EVENTS, 2);
});

const bytesOf = (words: readonly string[]): number => words.reduce((sum, word) => sum + 16 + word.length, 0);

export class HeldEvents implements ChangeObserver {
  observer: ChangeObserver;
  #events: ((observer: ChangeObserver) => void)[] = [];
  #bytes = 0;
  #hasMessages = false;
  /** Arguments of the last event. The events of one command share them. */
  #args: readonly string[] = [];
  /** Each key with a bit for each database in which its change is held. */
  #keys: Map<string, { readonly key: string; databases: number }> | null = null;

  constructor(observer: ChangeObserver) {
    this.observer = observer;
  }

  keyChanged(key: string, event: string, cause: string, database: number, args: readonly string[]): void {
    if (this.#bytes > HELD_BYTES_MAX) return;
    if (this.#events.length >= MANY_EVENTS && this.observer.needsOnlyKeys === true) {
      const known = this.#known(key);
      if ((known.databases & (1 << database)) !== 0) return;
      known.databases |= 1 << database;
    }
    const shared = this.#shared(key);
    const kept = this.observer.needsOnlyKeys === true ? NO_ARGUMENTS : args;
    const bytes = kept === this.#args ? 0 : bytesOf(kept);
    this.#args = kept;
    this.#hold(bytes, observer => observer.keyChanged(shared, event, cause, database, kept));
  }

  keyEvent(key: string, event: string, database: number): void {
    if (this.observer.needsOnlyKeys === true || this.#bytes > HELD_BYTES_MAX) return;
    const shared = this.#shared(key);
    this.#hold(0, observer => observer.keyEvent?.(shared, event, database));
  }

  allChanged(): void {
    this.#hold(0, observer => observer.allChanged());
  }

  published(channel: string, message: string, isShard: boolean): void {
    if (this.observer.published === undefined) return;
    this.#hasMessages = true;
    this.#hold(channel.length + message.length, observer => observer.published?.(channel, message, isShard));
  }

  called(words: readonly string[], database: number, origin?: number): void {
    if (this.observer.called === undefined) return;
    this.#hold(bytesOf(words), observer => observer.called?.(words, database, origin));
  }

  get scriptRead(): ChangeObserver['scriptRead'] {
    return this.observer.scriptRead;
  }

  get willRun(): ChangeObserver['willRun'] {
    return this.observer.willRun;
  }

  get lookedUp(): ChangeObserver['lookedUp'] {
    return this.observer.lookedUp;
  }

  get willChange(): ChangeObserver['willChange'] {
    return this.observer.willChange;
  }

  get willChangeAll(): ChangeObserver['willChangeAll'] {
    return this.observer.willChangeAll;
  }

  /** Passes all events on, in their order. */
  release(keepAlive: () => void): void {
    if (this.#bytes > HELD_BYTES_MAX) {
      this.observer.overflowed?.(this.#hasMessages);
      this.observer.allChanged();
    }
    let count = 0;
    for (const send of this.#events) {
      send(this.observer);
      if (++count % SEEN_IN_A_STEP === 0) keepAlive();
    }
  }

  #hold(bytes: number, send: (observer: ChangeObserver) => void): void {
    this.#bytes += EVENT_BYTES + bytes;
    if (this.#bytes <= HELD_BYTES_MAX) {
      this.#events.push(send);
      return;
    }
    this.#events = [];
    this.#keys = null;
  }

  #shared(key: string): string {
    return key.length < LONG_KEY ? key : this.#known(key).key;
  }

  #known(key: string): { readonly key: string; databases: number } {
    this.#keys ??= new Map();
    if (!this.#keys.has(key)) this.#bytes += key.length;
    const known = this.#keys.get(key) ?? { key, databases: 0 };
    this.#keys.set(key, known);
    return known;
  }
}
