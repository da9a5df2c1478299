/**
 * A membership change takes effect when its entry is applied (not when it is appended), or with a snapshot.
 *
 * @module
 */

import { advanceCommit } from './leader.ts';
import { proposeAsLeader } from './proposal.ts';
import { broadcastMissing } from './replication.ts';
import { stepDown } from './roles.ts';
import type { RaftState } from './state.ts';
import { applyChange, type Membership, restoreMembership } from './tracker/changer.ts';
import type { ConfChange } from './types/conf-change.ts';
import { EMPTY_DATA } from './types/entry.ts';
import { RaftError } from './types/errors.ts';
import { NONE } from './types/ids.ts';
import type { ConfState } from './types/snapshot.ts';

function switchTo(state: RaftState, membership: Membership): void {
  const { tracker, config } = state;
  tracker.adopt(membership);
  if (state.role !== 'leader') return;
  if (tracker.self === undefined || tracker.self.isLearner) {
    if (config.stepDownOnRemoval) stepDown(state, { why: 'removed' });
    return;
  }
  state.flow.endDeferral();
  // The new quorum may already have more entries. New members get their first probe.
  if (!advanceCommit(state)) broadcastMissing(state);
  if (!tracker.isVoter(state.transferee)) state.transferee = NONE;
}

/** Restores the membership from a snapshot or from the storage. */
export function restoreConfiguration(state: RaftState, configuration: ConfState): void {
  switchTo(state, restoreMembership(configuration, state.changeContext()));
}

/**
 * Applies a committed membership change.
 * @returns the new membership
 * @throws RaftError `invalid-conf-change`; nothing was changed then
 */
export function applyConfChange(state: RaftState, change: ConfChange): ConfState {
  switchTo(state, applyChange(state.tracker.membership, change, state.changeContext()));
  return state.tracker.configuration;
}

/** Leader: proposes to leave joint consensus, if the change that entered it is applied and requested this. */
export function leaveJointIfDue(state: RaftState): void {
  if (state.role !== 'leader' || !state.tracker.configuration.autoLeave) return;
  if (state.log.applied < state.pendingConfIndex) return;
  try {
    proposeAsLeader(state, [{ type: 'conf-change-v2', data: EMPTY_DATA }]);
  } catch (error) {
    // The proposal is dropped, for example during a leadership transfer. The next applied entry triggers a retry.
    if (!(error instanceof RaftError) || error.code !== 'proposal-dropped') throw error;
  }
}
