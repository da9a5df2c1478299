/**
 * Linearizable reads without log entries (dissertation 6.4). The leader notes the commit index when a read arrives. It may answer the read
 * at this index once a quorum has confirmed, after the arrival, that it is still the leader.
 *
 * Each request gets the next *position*. Heartbeats carry the position of the newest request. A reply that echoes a position confirms that
 * request and all earlier ones. A position is never used twice, so a late reply cannot confirm a later read.
 *
 * @module
 */

import { type AckedIndexes, jointCommitted, type VoterHalves } from './tracker/quorum.ts';
import type { RaftId } from './types/ids.ts';

export interface ReadRequest {
  /** Node that sent the request and gets the reply. */
  readonly from: RaftId;
  readonly context: string;
}

export interface PendingRead extends ReadRequest {
  /** Commit index when the request arrived. */
  readonly index: number;
  readonly position: number;
}

/** Maximum number of requests that wait at one leader. Further requests are dropped, and the requesting node retries. */
const MAX_WAITING = 1 << 16;

const NO_READS: readonly PendingRead[] = [];

export class ReadOnly implements AckedIndexes {
  #pending: PendingRead[] = [];
  /** Newest position assigned so far. */
  #newest = 0;
  readonly #acked = new Map<RaftId, number>();
  /** Requests that wait until the leader commits the first entry of its own term. */
  #early: ReadRequest[] = [];

  /** Position that heartbeats carry, or 0 if nothing waits for confirmation. */
  get heartbeatPosition(): number {
    return this.#pending.length === 0 ? 0 : this.#newest;
  }

  get isFull(): boolean {
    return this.#pending.length + this.#early.length >= MAX_WAITING;
  }

  get isWaiting(): boolean {
    return this.#pending.length > 0;
  }

  /** Returns whether the newest waiting request of the same node has the same context. */
  isWaitingFor({ from, context }: ReadRequest): boolean {
    return this.#pending.findLast(read => read.from === from)?.context === context;
  }

  defer(request: ReadRequest): void {
    this.#early.push(request);
  }

  takeDeferred(): readonly ReadRequest[] {
    if (this.#early.length === 0) return NO_READS;
    const early = this.#early;
    this.#early = [];
    return early;
  }

  /** Queues a request. `self` confirms it at once. */
  add(request: ReadRequest, index: number, self: RaftId): void {
    const position = ++this.#newest;
    this.#acked.set(self, position);
    this.#pending.push({ from: request.from, context: request.context, index, position });
  }

  ackedIndex(id: RaftId): number | undefined {
    return this.#acked.get(id);
  }

  /** Records that `id` echoed `position`. @returns the requests that are now confirmed, in order of arrival */
  acknowledge(id: RaftId, position: number, quorum: VoterHalves): readonly PendingRead[] {
    if (this.#pending.length === 0) return NO_READS;
    this.#acked.set(id, Math.max(position, this.#acked.get(id) ?? 0));
    const confirmed = jointCommitted(quorum, this);
    const reads = countUpTo(this.#pending, confirmed);
    return reads === 0 ? NO_READS : this.#pending.splice(0, reads);
  }

  /** Drops all waiting requests when leadership ends, because they can no longer be confirmed. Positions continue, so that none is used twice. */
  reset(): void {
    this.#pending = [];
    this.#early = [];
    this.#acked.clear();
  }
}

function countUpTo(items: readonly { readonly position: number }[], position: number): number {
  let count = 0;
  for (const item of items) {
    if (item.position > position) break;
    count += 1;
  }
  return count;
}
