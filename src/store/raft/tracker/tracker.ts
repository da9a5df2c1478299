/**
 * The members from this node's point of view: configuration, progress of each member, and the votes of the current election.
 *
 * @module
 */

import type { RaftId } from '../types/ids.ts';
import type { ConfState } from '../types/snapshot.ts';
import { EMPTY_CONFIGURATION, type Membership } from './changer.ts';
import type { Progress } from './progress.ts';
import { type AckedIndexes, jointCommitted, jointVote, type VoteOutcome } from './quorum.ts';

export class Tracker implements AckedIndexes {
  readonly #self: RaftId;
  #byId: ReadonlyMap<RaftId, Progress> = new Map();
  readonly #votes = new Map<RaftId, boolean>();
  configuration: ConfState = EMPTY_CONFIGURATION;
  /** All members, including this node, in order of id. */
  members: readonly Progress[] = [];
  /** Voters of both halves in order of id. */
  voters: readonly RaftId[] = [];
  /** This node's own progress. Undefined if this node is not a member. */
  self: Progress | undefined;

  constructor(self: RaftId) {
    this.#self = self;
  }

  /** Replaces the membership. */
  adopt(membership: Membership): void {
    const { configuration } = membership;
    this.configuration = configuration;
    this.#byId = membership.progress;
    this.members = [...membership.progress.values()].sort((a, b) => a.id - b.id);
    for (const progress of this.members) {
      progress.isLearner = configuration.learners.includes(progress.id);
    }
    const voters = new Set([...configuration.voters, ...configuration.outgoing]);
    this.voters = [...voters].sort((a, b) => a - b);
    this.self = membership.progress.get(this.#self);
  }

  get membership(): Membership {
    return { configuration: this.configuration, progress: this.#byId };
  }

  get(id: RaftId): Progress | undefined {
    return this.#byId.get(id);
  }

  isVoter(id: RaftId): boolean {
    return this.voters.includes(id);
  }

  /** Returns whether this node is the only voter and there is no outgoing half. */
  get isSoleVoter(): boolean {
    const { voters, outgoing } = this.configuration;
    return voters.length === 1 && voters[0] === this.#self && outgoing.length === 0;
  }

  ackedIndex(id: RaftId): number | undefined {
    return this.#byId.get(id)?.match;
  }

  /** Highest index that a quorum has. */
  committedIndex(): number {
    return jointCommitted(this.configuration, this);
  }

  /** Returns whether a quorum of voters has replied since the last check. Learners do not count. */
  isQuorumActive(): boolean {
    const isActive = (id: RaftId): boolean => this.#byId.get(id)?.recentActive === true;
    return jointVote(this.configuration, isActive) === 'won';
  }

  forgetVotes(): void {
    this.#votes.clear();
  }

  /** Returns whether a member has granted or rejected its vote in the current election. */
  hasReplied(id: RaftId): boolean {
    return this.#votes.has(id);
  }

  /** The voters that have granted their vote in the current election. */
  get grantedVotes(): readonly RaftId[] {
    return this.voters.filter(id => this.#votes.get(id) === true);
  }

  /** Records a vote. Only the first reply of each member counts. @returns the outcome so far */
  recordVote(id: RaftId, granted: boolean): VoteOutcome {
    if (!this.#votes.has(id)) this.#votes.set(id, granted);
    return jointVote(this.configuration, voter => this.#votes.get(voter));
  }
}
