/**
 * The time cursor: the one moment of the history that the header and all panels show.
 *
 * @module
 */
import type { RecordedElection } from '../../src/cluster/common/actions/recorded-election.ts';

/** One stage of a recorded election. */
export interface StageAt {
  readonly record: RecordedElection;
  readonly at: number;
}

export interface Cursor {
  readonly atMs: number;
  readonly endMs: number;
  readonly isPlaying: boolean;
  /** What the nodes of a trace have just reported, in the words of the page. */
  readonly text?: string | undefined;
  /** Whether this is the past of a cluster that is still running. Times are then times of day. */
  readonly isLive?: boolean;
  /** Playback speed: seconds of the recording per second. */
  readonly speed: number;
  /** Set if the moment is a stage of an election. `sinceMs`: when its messages began to travel, in milliseconds since the epoch. */
  readonly stage?: StageAt & { readonly sinceMs: number };
  /** Whether a slow replay has chosen the moment, and not the user. */
  readonly isSlowReplay?: boolean;
}

interface WithCursor {
  readonly cursor: Cursor | null;
}

/** Whether the screen shows a trace, which contains no keys, load or timers. */
export const isRecorded = ({ cursor }: WithCursor): boolean => cursor !== null && cursor.isLive !== true;

export const isSlowReplay = ({ cursor }: WithCursor): boolean => cursor?.isSlowReplay === true;

/** Whether the user has left the present. A slow replay belongs to what is happening now, so its captions and their keys stay. */
export const isLookingBack = (state: WithCursor): boolean => state.cursor !== null && !isSlowReplay(state);
