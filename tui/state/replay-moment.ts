/**
 * What the ring shows of a slow replay at one moment: that of an election or a repair, or else that of a write.
 *
 * @module
 */
import type { FollowedMessage } from '../../src/cluster/common/reasons/fact.ts';
import { type ElectionStage, electionStages } from '../../src/explain/view/election-stages.ts';
import { standsStill } from '../../src/explain/view/status-facts.ts';
import { type ElectionMoment, electionAtCursor } from './election-replay.ts';
import { deletedWritesText } from './event-lines.ts';
import type { State } from './state.ts';
import { type PlayedStage, playedWrite } from './write-replay.ts';

export interface ReplayMoment extends PlayedStage {
  /** The texts for which the ring leaves room, so that the nodes stay in their places. */
  readonly texts: readonly string[];
  readonly arrived: readonly FollowedMessage[];
  /** Null in the replay of a write or of a trace. */
  readonly election: ElectionMoment | null;
}

function momentOf(election: ElectionMoment, state: State): ReplayMoment {
  const { travelling, arrived } = election.stage;
  const { lines } = (state.present ?? state).events;
  const textOf = ({ text, facts: [fact] }: ElectionStage): string =>
    fact?.kind === 'deleted'
      ? `${text.slice(0, -1)}${deletedWritesText(lines, fact.first, fact.last)}.`
      : text;
  const [text, texts] = [textOf(election.stage), electionStages(election.record).map(textOf)];
  return { text, texts, travelling, arrived, share: election.share, election };
}

/** Returns null if nothing is played. */
export function replayMomentOf(state: State): ReplayMoment | null {
  const { status, phase, cursor } = state;
  const election = electionAtCursor(state);
  if (election !== null) return momentOf(election, state);
  const text = cursor?.text;
  if (text !== undefined)
    return { text, texts: [text], travelling: [], arrived: [], share: 1, election: null };
  if (status === null || phase.kind !== 'running' || cursor !== null) return null;
  if ((status.speed ?? 1) !== 1 || standsStill(status)) return null;
  const write = playedWrite(state);
  return write === null ? null : { ...write, texts: [write.text], arrived: [], election: null };
}
