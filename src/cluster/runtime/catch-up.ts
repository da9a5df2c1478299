/**
 * Waits for a node that is behind the leader. The time that this takes grows with the data, so only a lack of progress ends the wait.
 *
 * @module
 */
import { setTimeout as delay } from 'node:timers/promises';
import type { ClusterStatus, RaftStatus } from '../../contract/status/status.ts';
import { progressOf } from '../control/status/node-lag.ts';

/** Longest time without visible progress. A leader may first have to write a snapshot, and a follower to load it. */
export const STALL_LIMIT_MS = 60_000;
const POLL_MS = 20;

/** Returns the Raft state of the leader, or null if there is no leader. */
export const leadingRaft = ({ nodes, leader }: ClusterStatus): RaftStatus | null =>
  nodes.find(({ node }) => node === leader)?.raft ?? null;

/** Notices when a node comes closer to the leader. A node that only keeps its distance, or starts one transfer after another, does not. */
export class CatchUpMeter {
  readonly #node: number;
  #mostBytes = 0;
  #leastLag = Number.POSITIVE_INFINITY;
  #leastLagBytes = Number.POSITIVE_INFINITY;
  #term = 0;

  constructor(node: number) {
    this.#node = node;
  }

  /** Returns whether the node has come closer than ever before under this leader. */
  hasAdvanced(raft: RaftStatus | null): boolean {
    const member = raft === null ? undefined : progressOf(raft, this.#node);
    if (raft === null || member === undefined) return false;
    const bytes = member.snapshotBytes ?? 0;
    // A new leader starts the transfer again.
    if (raft.term !== this.#term) this.#mostBytes = bytes;
    this.#term = raft.term;
    // The log grows during a transfer, so the distance counts only after it.
    const lag = member.state === 'replicate' ? raft.lastIndex - member.match : Number.POSITIVE_INFINITY;
    // Many small new entries can outnumber the large old ones that arrive meanwhile.
    const lagBytes =
      (member.state === 'replicate' ? member.behindBytes : undefined) ?? Number.POSITIVE_INFINITY;
    const hasAdvanced = bytes > this.#mostBytes || lag < this.#leastLag || lagBytes < this.#leastLagBytes;
    this.#leastLagBytes = Math.min(this.#leastLagBytes, lagBytes);
    this.#mostBytes = Math.max(this.#mostBytes, bytes);
    this.#leastLag = Math.min(this.#leastLag, lag);
    return hasAdvanced;
  }
}

/** Resolves with true when `isDone` holds, and with false when `node` has made no progress for `stallLimitMs`. */
export async function whileCatchingUp(
  status: () => ClusterStatus,
  node: number,
  isDone: (status: ClusterStatus) => boolean,
  stallLimitMs: (status: ClusterStatus) => number = () => STALL_LIMIT_MS,
): Promise<boolean> {
  const meter = new CatchUpMeter(node);
  for (let advancedAtMs = performance.now(); ; await delay(POLL_MS)) {
    const now = status();
    if (isDone(now)) return true;
    if (meter.hasAdvanced(leadingRaft(now))) advancedAtMs = performance.now();
    else if (performance.now() - advancedAtMs > stallLimitMs(now)) return false;
  }
}
