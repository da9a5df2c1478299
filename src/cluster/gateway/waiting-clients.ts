/**
 * Clients of this gateway that wait for an element (BLPOP and similar commands), and the path of their commands into the log.
 *
 * @module
 */
import type { RecordPlace } from '../../store/engine/engine.js';
import { DISMISSED, type Place, WaitingRoom } from '../../store/engine/waiting/waiting-room.js';
import type { SubmitResult, WaitingStore } from '../../store/engine/waiting/waiting-store.js';
import { AppliedState } from '../../store/kv/applied-state.js';
import type { Command, Waiting } from '../../store/kv/execution/command.js';
import { error, isErrorReply, type Reply } from '../../store/kv/replies/reply.js';
import type { Supply } from '../../store/kv/state-machine.js';
import type { ChangeObserver } from '../../store/kv/store/change-observer.js';
import type { Batches } from './batching/batches.js';
import { type RecordOutcome, submitRecord } from './batching/submit-record.js';
import type { ClientState } from './client-state.js';
import type { KeyWatch } from './key-watch.js';
import { detached } from './wire-text.js';

const NO_KEY_CHANGES = error('ERR this engine does not tell which keys change, so nobody can wait for one');

export interface WaitingParts {
  readonly batches: Batches;
  readonly watch: KeyWatch;
  readonly supply: (key: string, database: number) => Supply | null;
  /** Runs a read-only command, name first. */
  readonly look: (words: readonly string[], database: number) => Reply;
  /** Returns the record that the replica is executing; null if there is none. */
  readonly place: () => RecordPlace | null;
  readonly catchUp: WaitingStore['catchUp'];
  readonly level: () => number;
  readonly requestTimeoutMs: number;
}

export class WaitingClients implements ChangeObserver {
  readonly needsOnlyKeys = true;
  readonly #parts: WaitingParts;
  readonly #watch: KeyWatch;
  /** Waiting clients by database. */
  readonly #rooms = new Map<number, WaitingRoom>();
  /** A context without keys. An error of a command in this context is an error in its arguments. */
  readonly #nowhere = new AppliedState().context;

  constructor(parts: WaitingParts) {
    this.#parts = parts;
    this.#watch = parts.watch;
  }

  get count(): number {
    return this.#sum(({ size }) => size);
  }

  /** Number of blocked clients. Once a client is counted here, another program can write the element for which the client waits. */
  get blocked(): number {
    return this.#sum(({ settled }) => settled);
  }

  /** Number of keys for which clients wait. */
  get keyCount(): number {
    return this.#sum(({ keyCount }) => keyCount);
  }

  /** Number of pops and returns of elements whose outcome is unknown yet. */
  get underWay(): number {
    return this.#sum(({ underWay }) => underWay);
  }

  /** Begins no further pop until `drain`. Returns false if no client has ever used a blocking command. */
  hold(): boolean {
    for (const room of this.#rooms.values()) room.isHeld = true;
    return this.#rooms.size > 0;
  }

  drain(isDraining = true): void {
    for (const room of this.#rooms.values()) room.drain(isDraining);
  }

  /**
   * Runs a blocking command. The promise never resolves if the client disconnects first (see `ClientState.place`). It resolves with undefined if
   * the node drains and the client gets no reply.
   */
  wait(
    state: ClientState,
    command: Command,
    waiting: Waiting,
    words: readonly string[],
  ): Promise<Reply | undefined> | Reply {
    const args = words.map(detached);
    const wrong = waiting.type === 'stream' ? null : command.execute(this.#nowhere, args);
    if (isErrorReply(wrong)) return wrong;
    const timeoutMs = waiting.timeoutMs(args);
    if (isErrorReply(timeoutMs)) return timeoutMs;
    if (!this.#watch.isOffered) return NO_KEY_CHANGES;
    return new Promise(resolve => {
      // This must happen before the first look at the keys. Otherwise a change in between would be missed.
      this.#watch.set(this, true);
      const place = this.#roomOf(state.database).enter(
        { command, waiting, args, timeoutMs: timeoutMs ?? 0 },
        reply => {
          state.place = null;
          this.#rest();
          resolve(reply === DISMISSED ? undefined : reply);
        },
      );
      state.place = {
        unblock: withError => place.unblock(withError),
        leave: () => {
          place.leave();
          this.#rest();
        },
      } satisfies Place;
    });
  }

  keyChanged(key: string, _event: string, _cause: string, database: number): void {
    this.#rooms.get(database)?.keyChanged(key);
  }

  allChanged(): void {
    for (const room of this.#rooms.values()) room.allChanged();
  }

  undone(): void {
    this.allChanged();
  }

  #roomOf(database: number): WaitingRoom {
    const room = this.#rooms.get(database) ?? new WaitingRoom(storeOf(this.#parts, database));
    this.#rooms.set(database, room);
    return room;
  }

  #sum(figure: (room: WaitingRoom) => number): number {
    let total = 0;
    for (const room of this.#rooms.values()) total += figure(room);
    return total;
  }

  #rest(): void {
    if (this.count === 0) this.#watch.set(this, false);
  }
}

function storeOf(parts: WaitingParts, database: number): WaitingStore {
  const { batches, supply, look, place, catchUp, level, requestTimeoutMs } = parts;
  return {
    level,
    requestTimeoutMs,
    supply: key => supply(key, database),
    look: words => look(words, database),
    catchUp,
    submit: (encode, words, done) =>
      submitRecord(batches, encode, words, outcome => done(resultOf(outcome)), database),
    soon: action => queueMicrotask(() => behindEntry(place, action)),
    later: (delayMs, action) => {
      const timer = setLongTimeout(delayMs, action);
      return () => timer.cancel();
    },
  };
}

/**
 * Runs `action` after the log entry that the replica is applying. A read in the middle of a transaction would force the replica to execute
 * the rest of the transaction at once.
 */
function behindEntry(place: WaitingParts['place'], action: () => void): void {
  const index = place()?.index;
  const check = (): void => {
    if (index !== undefined && place()?.index === index) setImmediate(check);
    else action();
  };
  check();
}

function resultOf(outcome: RecordOutcome): SubmitResult {
  if (outcome === null) return { kind: 'refused' };
  if (outcome.kind === 'done') return { kind: 'reply', reply: outcome.reply };
  if (outcome.kind === 'refused' && outcome.code === 'stopping') return { kind: 'ended' };
  return { kind: outcome.kind };
}

/** The longest delay of a timer in Node. A timer with a longer delay would end immediately. */
const LONGEST_TIMEOUT_MS = 2 ** 31 - 1;

function setLongTimeout(delayMs: number, action: () => void): { cancel(): void } {
  let timer: NodeJS.Timeout;
  const run = (leftMs: number): void => {
    const stepMs = Math.min(leftMs, LONGEST_TIMEOUT_MS);
    timer = setTimeout(() => (leftMs > stepMs ? run(leftMs - stepMs) : action()), stepMs);
    timer.unref();
  };
  run(delayMs);
  return { cancel: () => clearTimeout(timer) };
}
