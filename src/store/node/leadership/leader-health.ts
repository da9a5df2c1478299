/**
 * Leader: gives up the leadership if its disk takes no writes or keeps trailing the majority, or if its data is wrong.
 *
 * @module
 */
import type { Raft } from '../../raft/raft.js';
import type { ResolvedOptions } from '../driver-options.js';
import type { Host } from '../host.js';
import { nodeOf } from '../peer-id.js';
import type { Phases } from '../phase.js';
import type { ReadService } from '../reads/read-service.js';
import type { DiskLag } from './disk-lag.js';
import type { HandOver } from './hand-over.js';

/** A leader transfers its leadership if its disk has finished nothing for this many election timeouts. */
const STALL_ELECTIONS = 2;

interface Parts {
  readonly raft: Raft;
  readonly host: Pick<Host, 'event'>;
  readonly options: ResolvedOptions;
  readonly phases: Phases;
  readonly pipeline: { readonly isFull: boolean; stalledTicks(nowTick: number): number };
  readonly reads: Pick<ReadService, 'forfeitLease'>;
  readonly handOver: HandOver;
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
    this.#handOverIfStuck(nowTick);
    const { options, handOver, diskLag, phases, host } = this.#parts;
    if (nowTick < this.#nextHandOverTick || handOver.isPending) return;
    const lagMs = diskLag.takeLagMs();
    if (lagMs === null && !phases.differs) return;
    if (lagMs !== null) host.event({ code: 'disk-slow', lagMs: Math.round(lagMs) });
    // An attempt holds writes back, so attempts have pauses between them.
    this.#nextHandOverTick = nowTick + 2 * options.electionTicks;
    handOver.start([], () => {});
  }

  /**
   * Transfers leadership if this leader's disk accepts no writes, because clients would get no reply to their writes. The transfer needs a
   * majority whose disks have stored entries that this disk has not. If too many disks are full, this node stays the leader, so that reads
   * continue. Retried every election timeout.
   */
  #handOverIfStuck(nowTick: number): void {
    const { pipeline, options, raft, host, reads } = this.#parts;
    const { electionTicks } = options;
    const isStalled = pipeline.stalledTicks(nowTick) > STALL_ELECTIONS * electionTicks;
    if ((!isStalled && !pipeline.isFull) || nowTick < this.#nextHandOverTick) return;
    this.#nextHandOverTick = nowTick + electionTicks;
    const { configuration, progress } = raft.status();
    const { voters } = configuration;
    const stored = progress.find(({ id }) => id === raft.id)?.match ?? 0;
    const able = progress
      .filter(one => (one.recentActive || one.isSpared) && voters.includes(one.id) && one.match > stored)
      .sort((a, b) => b.match - a.match);
    const [target] = able;
    // Votes must be written to disk too. Without a majority that can do so, the cluster would have no leader.
    if (target === undefined || able.length * 2 <= voters.length) return;
    host.event({ code: 'disk-transfer', to: nodeOf(target.id) });
    reads.forfeitLease();
    raft.transferLeadership(target.id);
  }
}
