/**
 * Counts the time of the writes and reads that wait at this node.
 *
 * @module
 */
import type { StateMachine } from '../../kv/state-machine.ts';
import type { Raft } from '../../raft/raft.ts';
import { NONE } from '../../raft/types/ids.ts';
import type { RoundTrips } from '../clock/round-trips.ts';
import type { ReadService } from '../reads/read-service.ts';
import type { Proposals } from '../writes/proposals.ts';

/** A forwarded write needs two round trips. The third allows for a majority that is farther from the leader than this node. */
const FORWARDED_ROUND_TRIPS = 3;

interface Parts {
  readonly raft: Raft;
  readonly machine: StateMachine;
  readonly proposals: Proposals;
  readonly reads: ReadService;
  readonly roundTrips: RoundTrips;
  readonly tickMs: number;
}

export class RequestTimeouts {
  readonly #parts: Parts;
  /** Last tick at which other nodes may still execute long work that this node has ended. */
  #peersBusyTick = 0;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Stops the timeouts after this node has worked for `workedMs`, because a commit needs nodes that may take twice as long. */
  awaitSlowerPeers(workedMs: number, nowTick: number): void {
    this.#peersBusyTick = Math.max(this.#peersBusyTick, nowTick + Math.floor(workedMs / this.#parts.tickMs));
  }

  tick(nowTick: number): void {
    const { raft, machine, proposals, reads, roundTrips, tickMs } = this.#parts;
    // Requests that wait behind a long transaction have not failed, so that time does not count.
    if (machine.isWithinEntry || nowTick <= this.#peersBusyTick) {
      proposals.extendDeadlines();
      reads.extendDeadlines();
    }
    const travelMs = raft.leader === NONE ? 0 : FORWARDED_ROUND_TRIPS * roundTrips.toPeerMs(raft.leader);
    proposals.tick(
      nowTick,
      raft.id,
      raft.leader === NONE ? 'no-leader' : 'overloaded',
      Math.floor(travelMs / tickMs),
    );
    reads.tick(nowTick);
  }
}
