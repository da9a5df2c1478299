/**
 * Detects changes of role, leader and term, and notifies the affected parts of the driver.
 *
 * @module
 */
import type { RaftId } from '../../raft/types/ids.ts';
import type { Role } from '../../raft/types/ready.ts';
import type { NodeParts } from './node-parts.ts';

type Parts = Pick<
  NodeParts,
  | 'environment'
  | 'machine'
  | 'options'
  | 'clock'
  | 'raft'
  | 'decisions'
  | 'tracer'
  | 'watch'
  | 'proposals'
  | 'reads'
  | 'snapshots'
  | 'logClock'
  | 'membership'
  | 'transfer'
>;

export class RoleChanges {
  readonly #parts: Parts;
  #role: Role;
  #leader: RaftId;
  #term: number;

  constructor(parts: Parts) {
    this.#parts = parts;
    this.#role = parts.raft.role;
    this.#leader = parts.raft.leader;
    this.#term = parts.raft.term;
  }

  /** Call this after any change to the core, and before results that depend on it are handed out. */
  notice(): void {
    const { raft, tracer, options, clock, proposals, reads, snapshots, transfer, machine, logClock } =
      this.#parts;
    const { role, leader, term } = raft;
    tracer.reign(term, role === 'leader', this.#parts.decisions);
    if (role === this.#role && leader === this.#leader && term === this.#term) return;
    if (role !== this.#role) this.#roleChanged(this.#role, role, term);
    const isNewLeader = leader !== this.#leader || term !== this.#term;
    this.#role = role;
    this.#leader = leader;
    this.#term = term;
    if (!isNewLeader) return;
    if (role === 'leader') logClock.lead();
    proposals.leaderChanged(leader, term, clock.tick + options.heartbeatTicks);
    reads.leaderChanged();
    snapshots.leaderChanged();
    transfer.leaderIs(leader, machine.lastApplied);
  }

  #roleChanged(before: Role, role: Role, term: number): void {
    const { watch, membership, environment, decisions } = this.#parts;
    const isTransfer = watch.isCalled;
    watch.roleChanged();
    if (before === 'leader') {
      membership.abandon();
      // The node may already be in a newer term than the one that it led.
      environment.event({ code: 'step-down', ...decisions.stepDownIn(this.#term) });
    }
    if (role === 'leader') environment.event({ code: 'leader', term });
    if (role === 'candidate') environment.event({ code: 'campaign', term, isTransfer });
  }
}
