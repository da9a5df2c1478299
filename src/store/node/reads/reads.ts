/**
 * Reads of this node's clients: collected, confirmed by the leader, and executed once this replica has applied enough of the log.
 *
 * All reads of a turn share one ReadIndex request, which is called a *context*. A context is never used twice, because an old confirmation
 * must not serve a new read. It therefore contains the raft id, the start count of the node and a counter. The confirmation of a context also
 * serves the reads of all earlier contexts, which began before it. So if replies are missing, the node repeats only its newest request.
 *
 * Reads become runnable in the order of their arrival. A state that is new enough for one read is new enough for all earlier reads.
 *
 * A read has no effect, so a read that times out is refused with certainty.
 *
 * @module
 */
import type { Exchange } from '../requests/exchange.ts';
import type { BatchId, CommandArguments } from '../requests/outcome.ts';

export interface PendingRead {
  readonly id: BatchId;
  readonly commands: readonly CommandArguments[];
  readonly database: number;
  /** Sequence number of this node's newest batch when the read arrived. */
  readonly lastSequence: number;
  /** Sequence number of a batch that must have its outcome first, or 0. */
  readonly predecessor: number;
  deadlineTick: number;
  /** The leader's log time, with microseconds, at some moment after the read arrived. The read must return no key that has expired by then. 0 if unknown. */
  timeMs: number;
}

interface Context {
  readonly name: string;
  /** Contexts are numbered from 1. */
  readonly number: number;
  readonly reads: readonly PendingRead[];
  /** Monotonic time just before the request was sent. The confirmation is valid for some moment after this time. */
  readonly startedMs: number;
}

interface ConfirmedReads {
  readonly index: number;
  /** Number of the context of these reads. Null for a read under a lease. */
  readonly number: number | null;
  readonly reads: readonly PendingRead[];
}

/** `asked`: the node waits for the reply to one of these contexts. `confirmed`: it waits until it has applied the log up to that index. */
export type ReadProgress =
  | { readonly state: 'asked'; readonly contexts: readonly string[] }
  | { readonly state: 'confirmed'; readonly index: number };

export interface ReadLimits {
  readonly contextsInFlight: number;
}

export class Reads {
  readonly #limits: ReadLimits;
  readonly #prefix: string;
  #fresh: PendingRead[] = [];
  /** Contexts without a reply, oldest first. */
  #contexts: Context[] = [];
  #lastNumber = 0;
  #confirmed: ConfirmedReads[] = [];
  #count = 0;

  /** @param prefix beginning of every context; no other node, and no other start of this node, may have it */
  constructor(limits: ReadLimits, prefix: string) {
    this.#limits = limits;
    this.#prefix = prefix;
  }

  get count(): number {
    return this.#count;
  }

  /** The contexts by number. A context counts as answered when its reads are executed. */
  get exchange(): Exchange {
    const sent = this.#lastNumber;
    if (this.#count === 0) return { sent, answered: sent };
    const oldest = this.#confirmed.find(group => group.number !== null) ?? this.#contexts[0];
    return { sent, answered: (oldest?.number ?? sent + 1) - 1 };
  }

  /** The newest context without a reply. Null if there is none. */
  get unconfirmed(): string | null {
    return this.#contexts.at(-1)?.name ?? null;
  }

  /** Returns whether a confirmed read needs entries after `index`. */
  needsMoreThan(index: number): boolean {
    return this.#confirmed.some(group => group.index > index);
  }

  add(read: PendingRead): void {
    this.#count += 1;
    this.#fresh.push(read);
  }

  /** Returns null if the read is unknown, or if its request has not been sent yet. */
  progressOf(id: BatchId): ReadProgress | null {
    const isWanted = (read: PendingRead): boolean => read.id === id;
    const position = this.#contexts.findIndex(({ reads }) => reads.some(isWanted));
    if (position >= 0)
      return { state: 'asked', contexts: this.#contexts.slice(position).map(({ name }) => name) };
    const group = this.#confirmed.find(({ reads }) => reads.some(isWanted));
    return group === undefined ? null : { state: 'confirmed', index: group.index };
  }

  /** Adds a read that may be executed once `index` is applied. That confirms all earlier reads too. */
  addConfirmed(read: PendingRead, index: number, timeMs: number): void {
    this.#count += 1;
    const earlier = [...this.#contexts.flatMap(({ reads }) => reads), ...this.#fresh];
    this.#contexts = [];
    this.#fresh = [];
    this.#confirm({ index, number: null, reads: [...earlier, read] }, timeMs);
  }

  #confirm(group: ConfirmedReads, timeMs: number): void {
    for (const read of group.reads) read.timeMs = timeMs;
    this.#confirmed.push(group);
  }

  /** Whether reads wait for a request, and another request may be in flight. */
  get needsContext(): boolean {
    return this.#fresh.length > 0 && !this.isWindowFull;
  }

  /** The reads that wait for a request. */
  get unsent(): readonly PendingRead[] {
    return this.#fresh;
  }

  get isWindowFull(): boolean {
    return this.#contexts.length >= this.#limits.contextsInFlight;
  }

  /** Returns the context of a new request for all reads that wait for one. */
  startContext(nowMs: number): string {
    this.#lastNumber += 1;
    const name = `${this.#prefix}${this.#lastNumber}`;
    this.#contexts.push({ name, number: this.#lastNumber, reads: this.#fresh, startedMs: nowMs });
    this.#fresh = [];
    return name;
  }

  /** @returns the time at which the confirmed context was created, or null if no read waits for that context */
  confirmed(context: string, index: number, timeMs: number): number | null {
    const position = this.#contexts.findIndex(({ name }) => name === context);
    const served = this.#contexts.splice(0, position + 1);
    for (const { number, reads } of served) this.#confirm({ index, number, reads }, timeMs);
    return served.at(-1)?.startedMs ?? null;
  }

  /** Removes and returns the reads that may be executed now. */
  takeRunnable(applied: number): readonly PendingRead[] {
    if (this.#confirmed.length === 0) return [];
    const runnable: PendingRead[] = [];
    const last = this.#confirmed.findLastIndex(({ index }) => index <= applied);
    for (const { reads } of this.#confirmed.splice(0, last + 1))
      for (const read of reads) runnable.push(read);
    this.#count -= runnable.length;
    return runnable;
  }

  /** Sends all requests again, because the node that received them is no longer the leader. */
  retryAll(): void {
    this.#fresh = [...this.#contexts.flatMap(({ reads }) => reads), ...this.#fresh];
    this.#contexts = [];
  }

  /** Gives every read one tick more. */
  extendDeadlines(): void {
    for (const { reads } of [{ reads: this.#fresh }, ...this.#contexts, ...this.#confirmed])
      for (const read of reads) read.deadlineTick += 1;
  }

  /** Removes and returns the reads whose deadline has passed. */
  tick(nowTick: number): readonly PendingRead[] {
    return this.takeWhere(read => read.deadlineTick <= nowTick);
  }

  /** Removes and returns the reads that arrived before the batch with this sequence number. */
  takeBefore(sequence: number): readonly PendingRead[] {
    return this.takeWhere(read => read.lastSequence < sequence);
  }

  /** Returns whether a waiting read passes the test. */
  some(isWanted: (read: PendingRead) => boolean): boolean {
    const groups = [...this.#confirmed, ...this.#contexts, { reads: this.#fresh }];
    return groups.some(({ reads }) => reads.some(isWanted));
  }

  /** Removes and returns the reads that pass the test, in the order of their arrival. */
  takeWhere(isWanted: (read: PendingRead) => boolean): readonly PendingRead[] {
    const taken: PendingRead[] = [];
    const keep = (read: PendingRead): boolean => {
      if (!isWanted(read)) return true;
      taken.push(read);
      return false;
    };
    const remaining = <Group extends Context | ConfirmedReads>(groups: readonly Group[]): Group[] =>
      groups
        .map(group => (group.reads.some(isWanted) ? { ...group, reads: group.reads.filter(keep) } : group))
        .filter(({ reads }) => reads.length > 0);
    this.#confirmed = remaining(this.#confirmed);
    this.#contexts = remaining(this.#contexts);
    this.#fresh = this.#fresh.filter(keep);
    this.#count -= taken.length;
    return taken;
  }

  /** Removes and returns all reads. */
  takeAll(): readonly PendingRead[] {
    const groups = [...this.#contexts, ...this.#confirmed];
    const all = [...groups.flatMap(group => group.reads), ...this.#fresh];
    this.#contexts = [];
    this.#confirmed = [];
    this.#fresh = [];
    this.#count = 0;
    return all;
  }
}
