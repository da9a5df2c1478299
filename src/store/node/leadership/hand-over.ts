/**
 * Leader: passes the leadership on. A handover chooses the first voter that answers a roll call, and then starts a transfer to that voter.
 *
 * @module
 */

import type { RaftId } from '../../raft/types/ids.ts';
import type { Checkpoints } from '../apply/checkpoints.ts';
import { type ControlDone, type ControlResult, controlFailed } from '../control.ts';
import { RollCall, type RollCallParts } from '../membership/roll-call.ts';
import { type NodeIndex, nodeOf } from '../peer-id.ts';
import type { Successors } from './successors.ts';

/** Time limit of a transfer, in election timeouts. The target catches up, stores its term, and collects the votes. */
export const TRANSFER_ELECTIONS = 3;

interface Parts extends RollCallParts {
  readonly checkpoints: Pick<Checkpoints, 'isOutvoted'>;
  readonly transfer: Transfer;
  readonly successors: Successors;
}

interface Request {
  readonly excluded: readonly NodeIndex[];
  readonly rollCall: RollCall;
  readonly term: number;
  readonly startTick: number;
  readonly done: ControlDone;
}

export class HandOver {
  readonly #parts: Parts;
  #request: Request | null = null;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Whether the leader is still looking for a successor. */
  get isPending(): boolean {
    return this.#request !== null;
  }

  /** Replaces an earlier handover or transfer. `done` is called when the successor leads. */
  start(excluded: readonly NodeIndex[], done: ControlDone): void {
    const { raft, clock } = this.#parts;
    this.#fail(controlFailed('refused', 'another handover was asked for'));
    // Cancel a transfer in progress by naming the leader itself as the target. During a transfer, the leader rejects all proposals, and so
    // would drop the entry of the roll call.
    raft.transferLeadership(raft.id);
    const rollCall = new RollCall(this.#parts);
    this.#request = { excluded, rollCall, term: raft.term, startTick: clock.tick, done };
  }

  /** Call this in each turn. */
  work(): void {
    if (this.#request === null) return;
    const { raft, checkpoints, transfer, successors, clock, options } = this.#parts;
    const { excluded, rollCall, term, startTick, done } = this.#request;
    if (raft.role !== 'leader' || raft.term !== term) {
      this.#fail(controlFailed('not-leader', 'leadership was lost'));
      return;
    }
    const candidates = raft.configuration.voters.filter(
      id => id !== raft.id && !excluded.includes(nodeOf(id)) && !checkpoints.isOutvoted(id),
    );
    if (candidates.length === 0 || rollCall.hasTimedOut) {
      this.#fail(controlFailed('refused', 'no other voter can take over'));
      return;
    }
    const present = rollCall.poll().filter(id => candidates.includes(id));
    // A voter whose transfer has failed may be the fastest one. The other voters get half an election timeout to answer.
    const hasWaited = 2 * (clock.tick - startTick) >= options.electionTicks;
    const eligible = successors.leastTried(hasWaited ? present : candidates);
    const successor = present.find(id => eligible.includes(id));
    if (successor === undefined) return;
    this.#request = null;
    transfer.start(successor, clock.tick + TRANSFER_ELECTIONS * options.electionTicks, done);
    successors.offer(successor);
  }

  abandon(why: string): void {
    this.#fail(controlFailed('stopping', why));
  }

  #fail(result: ControlResult): void {
    const request = this.#request;
    this.#request = null;
    request?.done(result);
  }
}

/** A leadership transfer that an operator requested, until it succeeds or its timeout expires. */
export class Transfer {
  #target: RaftId | null = null;
  #done: ControlDone | null = null;
  #deadlineTick = 0;

  get isPending(): boolean {
    return this.#done !== null;
  }

  start(target: RaftId, deadlineTick: number, done: ControlDone): void {
    // The earlier target may already have got its `TimeoutNow`.
    this.#end(controlFailed('timeout', 'another transfer was asked for'));
    this.#target = target;
    this.#done = done;
    this.#deadlineTick = deadlineTick;
  }

  /** Call this when the known leader changes. */
  leaderIs(leader: RaftId, applied: number): void {
    if (leader === this.#target) this.#end({ ok: true, index: applied });
  }

  tick(nowTick: number): void {
    if (nowTick < this.#deadlineTick) return;
    this.#end(controlFailed('timeout', 'the target did not take over within the time limit'));
  }

  abandon(): void {
    this.#end(controlFailed('stopping', 'the node stops'));
  }

  #end(result: Parameters<ControlDone>[0]): void {
    const done = this.#done;
    this.#target = null;
    this.#done = null;
    done?.(result);
  }
}
