/**
 * Has the cluster record the election or the repair that a fault of the user may cause, and passes the finished record to the screen.
 *
 * @module
 */
import { messageOf } from '../../src/base/text/errors.ts';
import {
  isFailed,
  isRepairStep,
  isWon,
  type RecordedElection,
} from '../../src/cluster/common/actions/recorded-election.ts';
import type { ClusterHandle, CommandResult } from '../../src/cluster/control/handle.ts';
import { beginRecording, readRecording } from '../../src/explain/view/record-election.ts';
import { type Poll, poll } from './poll.ts';

const LOOK_MS = 100;

export interface ElectionWatchContext {
  readonly handle: ClusterHandle;
  readonly replay: (record: RecordedElection) => void;
}

/** Sends its first request at once, so that the request precedes the fault. Ends by itself when the recording is over. */
export function watchElection({ handle, replay }: ElectionWatchContext): Poll {
  const execute = (line: string): Promise<CommandResult> =>
    handle.execute(line, 'tui').catch(error => ({ kind: 'failed', text: messageOf(error), code: 'stopped' }));
  const begun = beginRecording(execute, 'fault');
  let isStopped = false;
  const stop = (): void => {
    isStopped = true;
    looks.stop();
  };
  const looks = poll(LOOK_MS, async () => {
    const id = await begun;
    const record = id === null ? null : await readRecording(execute, id);
    if (isStopped || record?.isOver === false) return;
    stop();
    if (record === null) return;
    // The failed pre-votes of a few nodes are no election while a leader stays in office.
    const hasFailed = record.episodes.some(isFailed) && !record.hasLeader;
    if (record.episodes.some(one => isWon(one) || isRepairStep(one)) || hasFailed) replay(record);
  });
  return { stop };
}
