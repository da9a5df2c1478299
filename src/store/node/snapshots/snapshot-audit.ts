/**
 * Leader: decides whether a snapshot may leave. The snapshot replaces the receiver's data, so the leader's data should be right. No doubt holds
 * back a snapshot on which commits depend.
 *
 * @module
 */
import type { Raft } from '../../raft/raft.ts';
import type { RaftId } from '../../raft/types/ids.ts';
import type { Checkpoints } from '../apply/checkpoints.ts';
import type { RoundTrips } from '../clock/round-trips.ts';
import type { ResolvedOptions } from '../driver-options.ts';
import type { Environment } from '../environment.ts';
import { appendEmptyEntry } from '../membership/roll-call.ts';
import { membersOf, nodeOf } from '../peer-id.ts';

/** Number of election timeouts between the empty entries of a leader that withholds a snapshot. */
const PROBE_ELECTIONS = 4;

export interface SnapshotAuditParts {
  readonly raft: Raft;
  readonly checkpoints: Checkpoints;
  readonly roundTrips: RoundTrips;
  readonly environment: Environment;
  readonly options: ResolvedOptions;
}

export class SnapshotAudit {
  readonly #parts: SnapshotAuditParts;
  /** Last audit before a transfer. It counts until `untilTick` also for newer snapshots, which may follow faster than audits. */
  #audited = { index: 0, untilTick: 0 };
  #nowTick = 0;
  #commitIndex = 0;
  /** Last tick at which this leader has committed an entry, or had none to commit. */
  #progressTick = 0;
  #nextProbeTick = 0;
  #hasReportedTie = false;

  constructor(parts: SnapshotAuditParts) {
    this.#parts = parts;
  }

  tick(nowTick: number): void {
    const { role, commitIndex, lastIndex } = this.#parts.raft;
    if (role !== 'leader' || commitIndex > this.#commitIndex || commitIndex === lastIndex)
      this.#progressTick = nowTick;
    this.#commitIndex = commitIndex;
    this.#nowTick = nowTick;
  }

  /** Starts an audit if one is needed. The core asks for the snapshot at `index` again after the next heartbeat. */
  allows(to: RaftId, index: number): boolean {
    const { raft, checkpoints, environment } = this.#parts;
    const isTied = checkpoints.comparison?.isTie === true && raft.configuration.voters.length > 1;
    // An audit needs at least four members. Only then can two members, besides this node and the receiver, outvote this node's hash.
    const needsAudit = membersOf(raft.configuration).size > 3 && !this.#isAudited(index);
    this.#hasReportedTie &&= isTied;
    if ((!isTied && !needsAudit) || this.#lacksMajority) return true;
    if (isTied && !this.#hasReportedTie) environment.event({ code: 'snapshot-withheld', to: nodeOf(to) });
    this.#hasReportedTie = isTied;
    this.#probeMajority();
    if (needsAudit && !checkpoints.isAwaited) this.#begin(index);
    return false;
  }

  #isAudited(index: number): boolean {
    if (!Number.isFinite(this.#parts.options.limits.auditTicks)) return true;
    return index <= this.#audited.index || this.#nowTick < this.#audited.untilTick;
  }

  /** Whether commits are overdue. An audit needs a commit, which may need the receiver of the snapshot. */
  get #lacksMajority(): boolean {
    const { options, roundTrips } = this.#parts;
    const commitTicks = options.heartbeatTicks + roundTrips.toMajorityMs / options.tickMs;
    return this.#nowTick - this.#progressTick >= 2 * commitTicks;
  }

  /** An idle log would not show whether a majority works. */
  #probeMajority(): void {
    const { raft, options } = this.#parts;
    if (raft.commitIndex < raft.lastIndex || this.#nowTick < this.#nextProbeTick) return;
    this.#nextProbeTick = this.#nowTick + PROBE_ELECTIONS * options.electionTicks;
    appendEmptyEntry(raft);
  }

  #begin(index: number): void {
    const { checkpoints, options } = this.#parts;
    checkpoints.request(() => {
      this.#audited = { index, untilTick: this.#nowTick + options.electionTicks };
    });
  }
}
