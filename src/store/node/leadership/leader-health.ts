/**
 * Leader: gives up the leadership if its disk takes no writes or keeps trailing the majority, or if its data is wrong.
 *
 * @module
 */
import type { Raft } from '../../raft/raft.ts';
import type { ResolvedOptions } from '../driver-options.ts';
import type { Environment } from '../environment.ts';
import { appendEmptyEntry } from '../membership/roll-call.ts';
import { nodeOf } from '../peer-id.ts';
import type { Phases } from '../phase.ts';
import type { DiskLag } from './disk-lag.ts';
import type { HandOver } from './hand-over.ts';
import type { Successors } from './successors.ts';

/** A leader transfers its leadership if its disk has finished nothing for this many election timeouts. */
const STALL_ELECTIONS = 2;
/**
 * Election timeouts between two attempts. An attempt holds writes back. Its target may also need that long to finish an fsync and store its
 * term, and a second target would split the vote.
 */
const RETRY_ELECTIONS = 2;

interface Parts {
  readonly raft: Raft;
  readonly environment: Pick<Environment, 'event'>;
  readonly options: ResolvedOptions;
  readonly phases: Phases;
  readonly pipeline: { readonly isFull: boolean; stalledTicks(nowTick: number): number };
  readonly handOver: HandOver;
  readonly successors: Successors;
  readonly diskLag: DiskLag;
}

export class LeaderHealth {
  readonly #parts: Parts;
  #nextHandOverTick = 0;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Called once per heartbeat interval. */
  beat(nowTick: number): void {
    const { options, pipeline, handOver, diskLag, phases, environment } = this.#parts;
    if (nowTick < this.#nextHandOverTick) return;
    if (pipeline.isFull || pipeline.stalledTicks(nowTick) > STALL_ELECTIONS * options.electionTicks) {
      this.ensureUnstoredEntry();
      this.#handOverFromStuckDisk(nowTick);
      return;
    }
    if (handOver.isPending) return;
    const lagMs = diskLag.takeLagMs();
    if (lagMs === null && !phases.differs) return;
    if (lagMs !== null) environment.event({ code: 'disk-slow', lagMs: Math.round(lagMs) });
    this.#nextHandOverTick = nowTick + RETRY_ELECTIONS * options.electionTicks;
    handOver.start([], () => {});
  }

  /** The write that has failed may hold only a commit index. The followers then need a new entry to show that their disks work. */
  ensureUnstoredEntry(): void {
    const { raft } = this.#parts;
    if (raft.storedIndex === raft.lastIndex) appendEmptyEntry(raft);
  }

  /**
   * Transfers leadership, because this leader's disk accepts no writes and clients would get no reply. The transfer needs a
   * majority whose disks have stored entries that this disk has not. If too many disks are full, this node stays the leader, so that reads
   * continue. The leader retries with the next voter.
   */
  #handOverFromStuckDisk(nowTick: number): void {
    const { options, raft, environment, successors } = this.#parts;
    // The target may still be storing its term. A second target would campaign in the same term, and split the vote.
    if (raft.isTransferring) return;
    const { configuration, progress } = raft.status();
    const { voters } = configuration;
    const stored = progress.find(({ id }) => id === raft.id)?.match ?? 0;
    const able = progress
      .filter(
        one => (one.recentActive || one.isReplyOptional) && voters.includes(one.id) && one.match > stored,
      )
      .sort((a, b) => b.match - a.match);
    const [target] = successors.leastTried(able.map(({ id }) => id));
    // Votes must be written to disk too. Without a majority that can do so, the cluster would have no leader.
    if (target === undefined || able.length * 2 <= voters.length) return;
    this.#nextHandOverTick = nowTick + RETRY_ELECTIONS * options.electionTicks;
    environment.event({ code: 'disk-transfer', to: nodeOf(target) });
    successors.offer(target);
  }
}
