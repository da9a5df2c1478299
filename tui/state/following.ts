/**
 * The write, read, election or repair that the user follows step by step while time stands still.
 *
 * @module
 */
import type { FollowEnd } from '../../src/cluster/common/actions/action.ts';
import type { Followed, WriteCopy } from '../../src/cluster/common/actions/followed.ts';
import type { CommandResult } from '../../src/cluster/control/handle.ts';
import { nodesToRepair } from '../../src/cluster/control/status/node-lag.ts';
import { keepsOffice } from '../../src/explain/texts/voting.ts';
import { standsStill } from '../../src/explain/view/status-facts.ts';
import { addSteps } from './event-lines.ts';
import { isGuided } from './guided.ts';
import type { State } from './state.ts';

export const NEXT_EVENT = 'step event';
export const DROP_MESSAGE = 'step drop';

export const isStopped = ({ status }: State): boolean => status !== null && standsStill(status);

/** Returns the record that the screen explains step by step; null: there is none. */
export function steppedRecord(state: State): Followed | null {
  const record = state.following?.record ?? null;
  const isLive = state.present === null && !isGuided(state) && state.phase.kind === 'running';
  if (record === null || !isLive || !isStopped(state)) return null;
  return record.id === state.dismissedRecord ? null : record;
}

/** Returns the entries that contain the followed write. */
export function followedCopies(state: State): readonly WriteCopy[] {
  const write = steppedRecord(state)?.write;
  return write?.entry == null ? [] : write.copies;
}

/** Adds the sentences of the explained record to the events. None is lost there if the next step replaces it at once. */
export function withStepLines(state: State): State {
  const record = steppedRecord(state);
  if (record === null) return state;
  return { ...state, events: addSteps(state.events, record, state.status?.atMs ?? state.nowMs) };
}

/** A finished record leaves the screen as soon as anything else moves the cluster. */
export function withoutFinishedRecord(state: State): State {
  const record = state.following?.record;
  return record?.isOver === true && record.id !== state.dismissedRecord
    ? { ...state, dismissedRecord: record.id }
    : state;
}

/** Whether the next step belongs to a command, to an election or to a repair. */
export function hasEventToFollow(state: State): boolean {
  const { following, status, jobs } = state;
  if (following === null || status === null || isGuided(state)) return false;
  const isUnfinished = following.record?.isOver === false;
  const hasWaitingCommand = jobs.some(({ isKeyCommand }) => isKeyCommand === true);
  return (
    isUnfinished || hasWaitingCommand || keepsOffice(status) === null || nodesToRepair(status).length > 0
  );
}

/** Returns the record in the reply to a step; null: the reply has none. */
export function recordIn(result: CommandResult): Followed | null {
  const end = result.kind === 'done' ? (result.data as Partial<FollowEnd> | null | undefined) : null;
  return end?.kind === 'event' ? (end.followed ?? null) : null;
}

/** Whether a polled record was overtaken by the reply to a step. */
export const isOlder = (polled?: Followed | null, shown?: Followed | null): boolean =>
  polled != null && polled.id === shown?.id && polled.step.number < shown.step.number;
