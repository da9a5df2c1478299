/**
 * The stage of an election at the cursor. An election takes milliseconds, so its replay gives each stage time to be read.
 *
 * @module
 */

import { isDeepStrictEqual } from 'node:util';
import type { RecordedElection } from '../../src/cluster/common/actions/recorded-election.ts';
import { type Fact, isRepair } from '../../src/cluster/common/reasons/fact.ts';
import type { ClusterStatus } from '../../src/contract/status/status.ts';
import { type ElectionStage, electionStages } from '../../src/explain/view/election-stages.ts';
import { statusAtStage } from '../../src/explain/view/stage-status.ts';
import { lineAsOf } from './as-of.ts';
import type { StageAt } from './cursor.ts';
import type { EventLine, EventLines } from './event-lines.ts';
import type { ClusterView } from './picture.ts';
import type { State } from './state.ts';

const STAGE_MS = 1_200;
const BRIEF_STAGE_MS = 400;
const LAST_STAGE_MS = 2_000;
/** A class reads the sentences for the first time. */
const LESSON_MS_PER_CHARACTER = 35;
/** Share of a stage in which its messages travel. */
const TRAVEL_SHARE = 0.6;

const lengthMs = ({ isBrief }: ElectionStage): number => (isBrief ? BRIEF_STAGE_MS : STAGE_MS);

/** Returns how long a playing replay stays at a stage. */
export function stayMs({ record, at }: StageAt, isLast: boolean, isLesson: boolean): number {
  const stage = electionStages(record)[at];
  if (stage === undefined) return 0;
  const readingMs = isLesson && !stage.isBrief ? LESSON_MS_PER_CHARACTER * stage.text.length : 0;
  return Math.max(isLast ? LAST_STAGE_MS : lengthMs(stage), readingMs);
}

export interface ElectionMoment {
  readonly record: RecordedElection;
  readonly stage: ElectionStage;
  /** Share of their way that the travelling messages have covered. */
  readonly share: number;
}

export function electionAtCursor({ cursor, nowMs }: State): ElectionMoment | null {
  if (cursor?.stage === undefined) return null;
  const { record, at, sinceMs } = cursor.stage;
  const stage = electionStages(record)[at];
  if (stage === undefined) return null;
  const share = sinceMs === 0 ? 1 : (nowMs - sinceMs) / (TRAVEL_SHARE * lengthMs(stage));
  return { record, stage, share: Math.max(0, Math.min(1, share)) };
}

/** Whether a line reports a step of an election or a repair that its node has not made yet; null: the line is about something else. */
function isAhead(
  { node, detail, campaign }: EventLine,
  status: ClusterStatus,
  stage: StageAt,
): boolean | null {
  const { raft = null, inferred } = status.nodes[node ?? -1] ?? {};
  const isToldLater = (isIt: (fact: Fact) => boolean): boolean | null => {
    const isOwn = (fact: Fact): boolean => isRepair(fact) && fact.nodes.includes(node ?? -1) && isIt(fact);
    const at = electionStages(stage.record).findIndex(({ facts }) => facts.some(isOwn));
    return at < 0 ? null : at > stage.at;
  };
  const { role, term = 0 } = raft ?? inferred ?? {};
  switch (detail?.code) {
    case 'campaign':
      return term < detail.term;
    case 'vote': {
      const lacksVotes =
        role === 'candidate' && (raft?.votesGranted.length ?? 0) < (campaign?.supporters.length ?? 1);
      return term < detail.term || (term === detail.term && lacksVotes);
    }
    case 'leader':
      return term < detail.term || (term === detail.term && role === 'candidate');
    case 'step-down':
      return term < detail.term || (term === detail.term && role === 'leader');
    case 'entries-deleted':
      return isToldLater(fact => fact.kind === 'deleted' && isDeepStrictEqual(fact.first, detail.first));
    case 'caught-up':
      return isToldLater(fact => fact.kind === 'caught-up' && fact.index === detail.index);
    default:
      return null;
  }
}

/** Takes from later events what had happened at a stage. The stages of one round or turn have the same time, so their order decides for their lines. */
function eventsAt(events: EventLines, status: ClusterStatus, stage: StageAt): EventLines {
  const end = events.lines.findIndex(line => isAhead(line, status, stage) === true);
  const lines = events.lines.flatMap((line, at) => {
    const isLater = isAhead(line, status, stage);
    if (isLater !== null) return isLater ? [] : line;
    return end >= 0 && at > end ? [] : (lineAsOf(line, status.atMs) ?? []);
  });
  return { ...events, lines };
}

/** Turns a view from about the time of an election into the view at one of its stages. */
export function viewAtStage(
  { picture, events }: Pick<ClusterView, 'picture' | 'events'>,
  { record, at }: StageAt,
): Pick<ClusterView, 'picture' | 'events'> {
  const stage = electionStages(record)[at];
  if (stage === undefined || picture.status === null) return { picture, events };
  const status = statusAtStage(picture.status, stage);
  const samples = picture.samples.filter(({ atMs }) => atMs + picture.stoppedMs <= status.atMs);
  const leaderSinceMs = status.leader === picture.status.leader ? picture.leaderSinceMs : status.atMs;
  return {
    picture: { ...picture, status, samples, leaderSinceMs, waitingSinceMs: null },
    events: eventsAt(events, status, { record, at }),
  };
}
