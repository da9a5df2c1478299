/**
 * Counts the time of the writes and reads that wait at this node.
 *
 * @module
 */
import type { StateMachine } from '../../kv/state-machine.ts';
import type { Raft } from '../../raft/raft.ts';
import { NONE } from '../../raft/types/ids.ts';
import type { ReadService } from '../reads/read-service.ts';
import type { Proposals } from '../writes/proposals.ts';

interface Parts {
  readonly raft: Raft;
  readonly machine: StateMachine;
  readonly proposals: Proposals;
  readonly reads: ReadService;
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
    const { raft, machine, proposals, reads } = this.#parts;
    // Requests that wait behind a long transaction have not failed, so that time does not count.
    if (machine.isWithinEntry || nowTick <= this.#peersBusyTick) {
      proposals.extendDeadlines();
      reads.extendDeadlines();
    }
    proposals.tick(nowTick, raft.leader === NONE ? 'no-leader' : 'overloaded');
    reads.tick(nowTick);
  }
}
