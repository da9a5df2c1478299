/**
 * Makes the script of a draft: adds the check of the history, and has the simulator try every line.
 *
 * @module
 */

import { messageOf } from '../../../base/text/errors.ts';
import { ControlError } from '../../common/rpc/control-error.ts';
import { checkHistory } from '../language/execution/check-history.ts';
import type { ExecutionContext } from '../language/execution/execution-context.ts';
import type { Caller } from '../language/execution/session-clients.ts';
import type { Draft, DraftLine, Recording, TryDraft } from '../language/session-recording.ts';
import { recordingOf } from './recorded-script.ts';

const LINEARIZABLE = 'expect linearizable';

/** A check of a running workload would stop that workload, so the simulated runs alone judge it. */
async function isViolated(context: ExecutionContext, caller: Caller): Promise<boolean> {
  if (context.hasWorkload || caller.role !== 'client' || !caller.clients.hasCalls) return false;
  try {
    const { holds, isUndecided } = await checkHistory('linearizable', context, caller);
    return !holds && isUndecided !== true;
  } catch (error) {
    // Some clusters have no checker.
    if (error instanceof ControlError) return false;
    throw error;
  }
}

/** Without this check, a script would expect a stale reply, and pass. */
export function withHistoryCheck(draft: Draft, hasFailed: boolean): Draft {
  const last = draft.lines.at(-1);
  if (last?.text === LINEARIZABLE || draft.lines.some(({ text }) => text === 'expect not linearizable'))
    return draft;
  const check: DraftLine = {
    text: LINEARIZABLE,
    role: 'history',
    isAdded: true,
    ...(hasFailed && { hasFailed }),
  };
  return { ...draft, lines: [...draft.lines, check] };
}

export async function finishRecording(
  path: string,
  draft: Draft,
  context: ExecutionContext,
  caller: Caller,
  tryDraft: TryDraft | undefined,
): Promise<Recording> {
  const checked = withHistoryCheck(draft, await isViolated(context, caller));
  if (context.anyMessage) return recordingOf(path, checked, 'it does not run your program');
  const trial = await tryDraft?.(checked).catch(messageOf);
  return recordingOf(path, checked, trial ?? 'this cluster has no simulator');
}
