/**
 * The time cursor: the one moment of the history that the header and all panels show.
 *
 * @module
 */
import type { RecordedElection } from '../../src/cluster/common/actions/recorded-election.ts';
import type { ReplayView } from '../../src/explain/view/activity-views.ts';

/** One stage of a recorded election. */
export interface StageAt {
  readonly record: RecordedElection;
  readonly at: number;
}

export interface Cursor extends ReplayView {
  /** Playback speed: seconds of the recording per second. */
  readonly speed: number;
  /** Set if the moment is a stage of an election. `sinceMs`: when its messages began to travel, in milliseconds since the epoch. */
  readonly stage?: StageAt & { readonly sinceMs: number };
  /** Set while the user has not chosen the moment: a slow replay has begun by itself, or `f` has frozen the view. */
  readonly cause?: 'slow-replay' | 'freeze';
}

interface WithCursor {
  readonly cursor: Cursor | null;
}

/** Whether the screen shows a trace, which contains no keys, load or timers. */
export const isRecorded = ({ cursor }: WithCursor): boolean => cursor !== null && cursor.isLive !== true;

export const isSlowReplay = ({ cursor }: WithCursor): boolean => cursor?.cause === 'slow-replay';

/** Whether the user has left the present. A slow replay belongs to what is happening now, so its captions and their keys stay. */
export const isLookingBack = (state: WithCursor): boolean => state.cursor !== null && !isSlowReplay(state);
