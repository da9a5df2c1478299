/**
 * The election that a fault of the user, a lesson or a step of the tour has caused. An election takes milliseconds, so the ring plays
 * its recorded messages again, slowly.
 *
 * @module
 */
import type { RecordedElection } from '../../src/cluster/common/actions/recorded-election.ts';
import { decisiveStage, type ElectionStage, electionStages } from '../../src/explain/view/election-stages.ts';
import { standsStill } from '../../src/explain/view/status-facts.ts';
import { isGuided } from './guided.ts';
import type { ElectionReplay, State } from './state.ts';

const STAGE_MS = 1_200;
const BRIEF_STAGE_MS = 400;
const LAST_STAGE_MS = 2_000;
/** A class reads the sentences for the first time. */
const LESSON_MS_PER_CHARACTER = 35;
/** Share of a stage in which its messages travel. */
const TRAVEL_SHARE = 0.6;
/** A replay gets no ticks while the ring is hidden. If it is this late, it does not continue. */
const HIDDEN_LIMIT_MS = 5_000;

export const replayOf = (record: RecordedElection, nowMs: number): ElectionReplay => ({
  record,
  at: 0,
  sinceMs: nowMs,
  state: 'playing',
});

export type ElectionContext = Pick<State, 'tour'> &
  Partial<Pick<State, 'election' | 'lesson' | 'status' | 'view' | 'frozen' | 'present'>>;

/** Returns the replay if the ring can show it. While the user slows or stops time, the ring shows the present. */
export function availableElection(context: ElectionContext): ElectionReplay | null {
  const { election = null, status, view, frozen, present } = context;
  if (status == null || view !== 'overview' || frozen === true || present != null) return null;
  return isGuided(context) || ((status.speed ?? 1) === 1 && !standsStill(status)) ? election : null;
}

/** Whether a replay has begun and has not ended. */
export const isElectionOpen = (election: ElectionReplay | null): boolean =>
  election !== null && election.state !== 'ended';

/** The tour plays only up to the decisive stage. */
const lastStage = ({ tour }: State, record: RecordedElection): number =>
  tour === null ? electionStages(record).length - 1 : decisiveStage(record);

const lengthMs = (stage: ElectionStage | undefined): number =>
  stage?.isBrief === true ? BRIEF_STAGE_MS : STAGE_MS;

/** Moves the replay one stage forward or back. After the last stage, it ends. */
export function withElectionStep(state: State, step: 1 | -1, nowMs: number): State {
  const { election } = state;
  if (election === null) return state;
  const at = election.state === 'ended' ? election.at : Math.max(0, election.at + step);
  if (at > lastStage(state, election.record)) return withElectionEnded(state);
  return { ...state, election: { ...election, at, sinceMs: nowMs } };
}

export function withElectionEnded(state: State): State {
  const { election } = state;
  if (election === null) return state;
  return { ...state, election: { ...election, at: lastStage(state, election.record), state: 'ended' } };
}

/** Moves a playing replay to its next stage when the time has come. */
export function withElectionAt(state: State, nowMs: number): State {
  const { election } = state;
  if (election?.state !== 'playing') return state;
  const { record, at, sinceMs } = election;
  const stage = electionStages(record)[at];
  const isRead = state.lesson !== null && stage?.isBrief === false;
  const lateMs =
    nowMs -
    sinceMs -
    Math.max(
      at >= lastStage(state, record) ? LAST_STAGE_MS : lengthMs(stage),
      isRead ? LESSON_MS_PER_CHARACTER * stage.text.length : 0,
    );
  if (lateMs < 0) return state;
  return lateMs > HIDDEN_LIMIT_MS ? withElectionEnded(state) : withElectionStep(state, 1, nowMs);
}

export interface ElectionMoment {
  readonly record: RecordedElection;
  readonly stage: ElectionStage;
  /** Share of their way that the travelling messages have covered. */
  readonly share: number;
}

export function playedElection(state: State): ElectionMoment | null {
  const election = availableElection(state);
  if (election === null || election.state === 'ended') return null;
  const stage = electionStages(election.record)[election.at];
  if (stage === undefined) return null;
  const share = (state.nowMs - election.sinceMs) / (TRAVEL_SHARE * lengthMs(stage));
  return { record: election.record, stage, share: Math.max(0, Math.min(1, share)) };
}

/** The tour waits on the decisive stage. The past and a trace show that stage at once. */
export function electionOfTour(state: State): ElectionMoment | null {
  const record = state.tour?.election;
  if (record === undefined) return null;
  const played = playedElection(state);
  if (played?.record === record) return played;
  const stage = electionStages(record)[decisiveStage(record)];
  return stage === undefined ? null : { record, stage, share: 1 };
}
