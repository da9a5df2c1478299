/**
 * Tells how far a failed test got. An unfinished Raft mostly omits a step, so its RPCs show no forbidden one.
 *
 * @module
 */
import { eventsIn } from '../test-events.ts';
import { commandProgress } from './command-progress.ts';
import { electionProgress } from './election-progress.ts';
import { recordedRunOf } from './recorded-run.ts';

const NO_AGREEMENT = /\bone\((.+?)…?\) failed to reach agreement/;
const NO_LEADER = /expected one leader/;

/**
 * Returns lines of text, or none if the tester has another complaint or the recording is incomplete.
 *
 * @param lines the events of the run
 */
export function progressOf(complaint: string, lines: readonly string[]): readonly string[] {
  const command = NO_AGREEMENT.exec(complaint)?.[1];
  if (command === undefined && !NO_LEADER.test(complaint)) return [];
  const run = recordedRunOf(eventsIn(lines));
  const isComplete = run.voteRequests.length > 0 && !run.events.some(({ kind }) => kind === 'full');
  if (!isComplete) return [];
  return command === undefined ? electionProgress(run) : commandProgress(command, run);
}
