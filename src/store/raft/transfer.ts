/**
 * Leadership transfer (dissertation 3.10): the leader first brings the target up to date, then tells it to start an election at once.
 *
 * @module
 */

import { sendAppend } from './replication.ts';
import type { RaftState } from './state.ts';
import type { Progress } from './tracker/progress.ts';
import { NONE } from './types/ids.ts';

function sendTimeoutNow(state: RaftState, target: Progress): void {
  state.leaseGivenUp = true;
  // The target asks for votes only after its fsync, so it gets a whole timeout. If the leader gave up earlier and appended an entry, the
  // target would depose the leader, and then lose the election with its shorter log.
  state.electionElapsed = 0;
  state.send({ type: 'TimeoutNow', from: state.id, to: target.id, term: state.term });
}

/** Leader: starts a transfer to `target` and replaces a transfer in progress. The leader rejects proposals until the transfer ends. */
export function startTransfer(state: RaftState, target: Progress): void {
  if (target.isLearner || target.id === state.transferee) return;
  state.transferee = NONE;
  if (target.id === state.id) return;
  // The target must catch up within one election timeout.
  state.electionElapsed = 0;
  state.transferee = target.id;
  state.flow.endDeferral(target);
  if (target.match === state.log.lastIndex) sendTimeoutNow(state, target);
  else sendAppend(state, target, true);
}

/** Called after each acknowledgement. If `progress` belongs to the transfer target and it has the whole log, tells it to start the election. */
export function continueTransfer(state: RaftState, progress: Progress): void {
  if (progress.id !== state.transferee || progress.match !== state.log.lastIndex) return;
  sendTimeoutNow(state, progress);
}
