/**
 * Leader: remembers which part of the log the receivers of snapshots still need.
 *
 * A transfer can take longer than the time until the next snapshot. If the leader compacted its log as usual, the follower would need
 * another snapshot after each one, and would never catch up. A follower counts from the start of its transfer until it has the whole log,
 * or until it stops making progress.
 *
 * @module
 */
import type { RaftStatus } from '../../raft/status.ts';
import type { RaftId } from '../../raft/types/ids.ts';

interface SlowFollower {
  /** The follower has, or is receiving, everything up to this index. */
  index: number;
  progressTick: number;
}

export class SlowFollowers {
  readonly #followers = new Map<RaftId, SlowFollower>();
  readonly #giveUpTicks: number;

  /** @param giveUpTicks number of ticks without progress after which a follower no longer counts */
  constructor(giveUpTicks: number) {
    this.#giveUpTicks = giveUpTicks;
  }

  /** The log after this index is still needed. Infinity if no follower is slow. */
  get neededAfter(): number {
    return Math.min(...[...this.#followers.values()].map(({ index }) => index));
  }

  /** Call this at each tick of a transfer of the snapshot at `index`, and at its start. */
  receives(id: RaftId, index: number, nowTick: number): void {
    this.#followers.set(id, { index, progressTick: nowTick });
  }

  tick(nowTick: number, status: () => RaftStatus): void {
    if (this.#followers.size === 0) return;
    const { progress, lastIndex } = status();
    for (const [id, follower] of this.#followers) {
      const match = progress.find(member => member.id === id)?.match;
      if (match !== undefined && match > follower.index) {
        follower.index = match;
        follower.progressTick = nowTick;
      }
      const isStuck = nowTick - follower.progressTick >= this.#giveUpTicks;
      if (match === undefined || match === lastIndex || isStuck) this.#followers.delete(id);
    }
  }
}
