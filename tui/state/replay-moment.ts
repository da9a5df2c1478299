/**
 * What the ring shows of a slow replay at one moment: that of an election, or else that of a write.
 *
 * @module
 */
import type { FollowedMessage } from '../../src/cluster/common/reasons/fact.ts';
import { electionStages } from '../../src/explain/view/election-stages.ts';
import { standsStill } from '../../src/explain/view/status-facts.ts';
import {
  type ElectionMoment,
  electionOfTour,
  isElectionOpen,
  playedElection,
  withElectionAt,
} from './election-replay.ts';
import type { State } from './state.ts';
import { playedWrite, withWriteAt } from './write-replay.ts';

export interface ReplayMoment {
  readonly text: string;
  /** The texts for which the ring leaves room, so that the nodes stay in their places. */
  readonly texts: readonly string[];
  readonly travelling: readonly FollowedMessage[];
  readonly arrived: readonly FollowedMessage[];
  /** Share of their way that the travelling messages have covered. */
  readonly share: number;
  /** Null in the replay of a write or of a trace. */
  readonly election: ElectionMoment | null;
}

function momentOf(election: ElectionMoment | null): ReplayMoment | null {
  if (election === null) return null;
  const { text, travelling, arrived } = election.stage;
  const texts = electionStages(election.record).map(stage => stage.text);
  return { text, texts, travelling, arrived, share: election.share, election };
}

/** Returns null if nothing is played. */
export function replayMomentOf(state: State): ReplayMoment | null {
  const { status, phase, frozen, present, tour } = state;
  const { text } = state.replay ?? {};
  if (text !== undefined)
    return { text, texts: [text], travelling: [], arrived: [], share: 1, election: null };
  if (status === null || phase.kind !== 'running') return null;
  if (tour?.election !== undefined) return momentOf(electionOfTour(state));
  const election = momentOf(playedElection(state));
  if (election !== null) return election;
  if ((status.speed ?? 1) !== 1 || frozen || present !== null || standsStill(status)) return null;
  const write = playedWrite(state);
  return write === null ? null : { ...write, texts: [write.text], arrived: [], election: null };
}

/** The replay of a write waits while an election is played, because the election decides what becomes of the write. */
export const withReplayAt = (state: State, nowMs: number): State =>
  isElectionOpen(state.election) ? withElectionAt(state, nowMs) : withWriteAt(state, nowMs);
