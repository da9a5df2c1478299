/**
 * Computes membership changes: applies a change to a configuration and to the progress of its members.
 *
 * The functions are pure: they leave their arguments unchanged and return new values. The only exception is `Progress.isLearner`, which
 * `Membership.adopt` sets when the caller adopts the result.
 *
 * @module
 */
import type { ConfChange, ConfChangeOperation } from '../types/conf-change.ts';
import { RaftError } from '../types/errors.ts';
import { NONE, type RaftId } from '../types/ids.ts';
import type { ConfState } from '../types/snapshot.ts';
import { Progress, type WindowLimits } from './progress.ts';

export const EMPTY_CONFIGURATION: ConfState = {
  voters: [],
  outgoing: [],
  learners: [],
  learnersNext: [],
  autoLeave: false,
};

export const isJoint = (configuration: ConfState): boolean => configuration.outgoing.length > 0;

/** A configuration and the progress of each member. */
export interface Membership {
  readonly configuration: ConfState;
  readonly progress: ReadonlyMap<RaftId, Progress>;
}

export interface ChangeContext extends WindowLimits {
  /** Last index of the log. Replication to a new member begins there. */
  readonly lastIndex: number;
}

const ascending = (ids: Iterable<RaftId>): readonly RaftId[] => [...ids].sort((a, b) => a - b);

/** A membership while a change is being applied to it. */
class Draft {
  readonly voters: Set<RaftId>;
  outgoing: Set<RaftId>;
  readonly learners: Set<RaftId>;
  readonly learnersNext: Set<RaftId>;
  autoLeave: boolean;
  readonly progress: Map<RaftId, Progress>;
  readonly #context: ChangeContext;

  constructor(membership: Membership, context: ChangeContext) {
    const { configuration } = membership;
    this.voters = new Set(configuration.voters);
    this.outgoing = new Set(configuration.outgoing);
    this.learners = new Set(configuration.learners);
    this.learnersNext = new Set(configuration.learnersNext);
    this.autoLeave = configuration.autoLeave;
    this.progress = new Map(membership.progress);
    this.#context = context;
  }

  run(operations: readonly ConfChangeOperation[]): void {
    for (const { kind, id } of operations) {
      if (id === NONE) continue;
      if (kind === 'add-voter') this.#addVoter(id);
      else if (kind === 'add-learner') this.#addLearner(id);
      else if (kind === 'remove') this.#remove(id);
    }
    if (this.voters.size === 0) throw new RaftError('invalid-conf-change', 'removed all voters');
  }

  track(id: RaftId): void {
    if (this.progress.has(id)) return;
    const next = Math.max(this.#context.lastIndex, 1);
    const progress = new Progress(id, next, this.#context);
    // A new member counts as active at first. Otherwise the next quorum check would count it as dead.
    progress.recentActive = true;
    this.progress.set(id, progress);
  }

  #addVoter(id: RaftId): void {
    this.track(id);
    this.learners.delete(id);
    this.learnersNext.delete(id);
    this.voters.add(id);
  }

  #addLearner(id: RaftId): void {
    if (this.learners.has(id)) return;
    this.track(id);
    this.voters.delete(id);
    // The member still votes in the outgoing half. It becomes a learner when the cluster leaves joint consensus.
    if (this.outgoing.has(id)) this.learnersNext.add(id);
    else this.learners.add(id);
  }

  #remove(id: RaftId): void {
    this.voters.delete(id);
    this.learners.delete(id);
    this.learnersNext.delete(id);
    if (!this.outgoing.has(id)) this.progress.delete(id);
  }

  finish(): Membership {
    const configuration: ConfState = {
      voters: ascending(this.voters),
      outgoing: ascending(this.outgoing),
      learners: ascending(this.learners),
      learnersNext: ascending(this.learnersNext),
      autoLeave: this.autoLeave,
    };
    return { configuration, progress: this.progress };
  }
}

function differences(before: readonly RaftId[], after: ReadonlySet<RaftId>): number {
  const kept = before.filter(id => after.has(id)).length;
  return before.length - kept + (after.size - kept);
}

/**
 * Changes at most one voter, without joint consensus.
 * @throws RaftError `invalid-conf-change`, as do the other functions here
 */
export function changeSimply(
  membership: Membership,
  operations: readonly ConfChangeOperation[],
  context: ChangeContext,
): Membership {
  if (isJoint(membership.configuration)) {
    throw new RaftError('invalid-conf-change', "can't apply simple config change in joint config");
  }
  const draft = new Draft(membership, context);
  draft.run(operations);
  if (differences(membership.configuration.voters, draft.voters) > 1) {
    const message = 'more than one voter changed without entering joint config';
    throw new RaftError('invalid-conf-change', message);
  }
  return draft.finish();
}

/** Enters joint consensus (paper, section 6): decisions then need both the old and the new majority. */
export function enterJoint(
  membership: Membership,
  operations: readonly ConfChangeOperation[],
  autoLeave: boolean,
  context: ChangeContext,
): Membership {
  if (isJoint(membership.configuration)) {
    throw new RaftError('invalid-conf-change', 'config is already joint');
  }
  if (membership.configuration.voters.length === 0) {
    throw new RaftError('invalid-conf-change', "can't make a zero-voter config joint");
  }
  const draft = new Draft(membership, context);
  draft.outgoing = new Set(draft.voters);
  draft.run(operations);
  draft.autoLeave = autoLeave;
  return draft.finish();
}

/** Leaves joint consensus: decisions then need only the new majority. */
export function leaveJoint(membership: Membership, context: ChangeContext): Membership {
  if (!isJoint(membership.configuration)) {
    throw new RaftError('invalid-conf-change', "can't leave a non-joint config");
  }
  const draft = new Draft(membership, context);
  for (const id of draft.learnersNext) draft.learners.add(id);
  draft.learnersNext.clear();
  for (const id of draft.outgoing) {
    if (!draft.voters.has(id) && !draft.learners.has(id)) draft.progress.delete(id);
  }
  draft.outgoing.clear();
  draft.autoLeave = false;
  return draft.finish();
}

/** Applies a committed change. Its transition and its number of operations decide whether it uses joint consensus. */
export function applyChange(membership: Membership, change: ConfChange, context: ChangeContext): Membership {
  const { transition, operations } = change;
  if (transition === 'auto' && operations.length === 0) return leaveJoint(membership, context);
  if (transition !== 'auto' || operations.length > 1) {
    return enterJoint(membership, operations, transition !== 'explicit', context);
  }
  return changeSimply(membership, operations, context);
}

/** Returns a membership with exactly the given configuration and fresh progress for each member. */
export function restoreMembership(configuration: ConfState, context: ChangeContext): Membership {
  const draft = new Draft({ configuration, progress: new Map() }, context);
  for (const ids of [configuration.voters, configuration.outgoing, configuration.learners]) {
    for (const id of ids) draft.track(id);
  }
  return draft.finish();
}
