/**
 * Leader: decides whether a snapshot may leave. The receiver gets the leader's data, so later audits count that data twice. A wrong leader and
 * its copy would then outvote a right node.
 *
 * @module
 */
import type { Raft } from '../../raft/raft.js';
import type { RaftId } from '../../raft/types/ids.js';
import type { Checkpoints } from '../apply/checkpoints.js';
import type { RoundTrips } from '../clock/round-trips.js';
import type { ResolvedOptions } from '../driver-options.js';
import type { Host } from '../host.js';
import { appendEmptyEntry } from '../membership/roll-call.js';
import { nodeOf } from '../peer-id.js';

export interface SnapshotAuditParts {
  readonly raft: Raft;
  readonly checkpoints: Checkpoints;
  readonly roundTrips: RoundTrips;
  readonly host: Host;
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
    const { raft, checkpoints, host } = this.#parts;
    const { voters } = raft.configuration;
    const isTied = checkpoints.comparison?.isTie === true && voters.length > 1;
    if (isTied && !this.#hasReportedTie) host.event({ code: 'snapshot-withheld', to: nodeOf(to) });
    this.#hasReportedTie = isTied;
    if (isTied) return false;
    const hasWitness = voters.some(id => id !== raft.id && id !== to);
    if (!hasWitness || this.#isAudited(index) || this.#lacksMajority) return true;
    if (!checkpoints.isAwaited) this.#begin(index);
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

  #begin(index: number): void {
    const { raft, checkpoints, options } = this.#parts;
    // An idle log would not show whether a majority works.
    if (raft.commitIndex === raft.lastIndex) appendEmptyEntry(raft);
    checkpoints.request(() => {
      this.#audited = { index, untilTick: this.#nowTick + options.electionTicks };
    });
  }
}
