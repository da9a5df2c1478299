/**
 * Leader: remembers the followers that have recently forwarded writes.
 *
 * Such a follower takes the replies for its clients from the entries that it applies. A snapshot has no replies, so a write that reaches the
 * follower within a snapshot ends as `unknown`. The leader therefore keeps its log for these followers. After a cut, their writes can arrive
 * before the leader has noticed what they lack.
 *
 * @module
 */
import type { Raft } from '../../raft/raft.ts';
import type { ProgressStatus } from '../../raft/status.ts';
import type { RaftId } from '../../raft/types/ids.ts';

export class Forwarders {
  readonly #raft: Raft;
  readonly #recentTicks: number;
  readonly #lastTicks = new Map<RaftId, number>();

  constructor(raft: Raft, recentTicks: number) {
    this.#raft = raft;
    this.#recentTicks = recentTicks;
  }

  add(id: RaftId, nowTick: number): void {
    this.#lastTicks.set(id, nowTick);
  }

  /** Returns the index after which they need the log. Infinity if the log can serve none of them. */
  neededAfter(nowTick: number): number {
    const served = this.#recent(nowTick).filter(member => !this.#needsSnapshot(member));
    return Math.min(...served.map(({ match }) => match));
  }

  /** Whether one of them needs a snapshot whose transfer has not begun. A newer snapshot would contain its writes. */
  awaitTransfer(nowTick: number): boolean {
    return this.#recent(nowTick).some(member => member.state !== 'snapshot' && this.#needsSnapshot(member));
  }

  #needsSnapshot({ match }: ProgressStatus): boolean {
    return match + 1 < this.#raft.firstIndex;
  }

  #recent(nowTick: number): readonly ProgressStatus[] {
    for (const [id, tick] of this.#lastTicks)
      if (nowTick - tick > this.#recentTicks) this.#lastTicks.delete(id);
    return this.#raft.status().progress.filter(({ id }) => this.#lastTicks.has(id));
  }
}
