/**
 * Keys that slow the cluster down, stop it, and continue it step by step.
 *
 * @module
 */
import { keepsOffice } from '../../src/explain/texts/voting.ts';
import { type ExpectedTime, expectedTime } from '../state/expected-speed.ts';
import { DROP_MESSAGE, hasEventToFollow, NEXT_EVENT } from '../state/following.ts';
import { sendUndoable } from '../state/send.ts';
import type { State, StepKind } from '../state/state.ts';
import { type ActionHandler, note, only, type Transition, withEffect } from '../state/step.ts';

const SPEEDS = [1, 0.5, 0.2, 0.1, 0.05, 0.02, 0.01] as const;

const NO_SPEED = 'this cluster cannot be slowed down';

/** A `P` that comes this soon after the end of a slow replay was meant for that replay. */
const JUST_MISSED_MS = 2_000;

/** Sends the command that `line` returns for the expected speed. Null: no command. */
function atSpeed(line: (time: ExpectedTime) => string | null): ActionHandler {
  return (state, _key, { nowMs }) => {
    const { status } = state;
    if (status === null) return only(state);
    if (status.speed === undefined) return note(state, NO_SPEED);
    const sent = line(expectedTime(status, state.jobs));
    return sent === null ? only(state) : sendUndoable(state, [sent], nowMs);
  };
}

export const slower = atSpeed(({ speed }) => {
  const next = SPEEDS.find(one => one < speed);
  return next === undefined ? null : `speed ${next}`;
});

/** A stopped cluster continues at the slowest speed. */
export const faster = atSpeed(({ speed }) => {
  const next = SPEEDS.findLast(one => one > speed);
  return next === undefined ? null : `speed ${next}`;
});

const toggleTime = atSpeed(({ isStopped }) => (isStopped ? 'resume all' : 'speed 0'));

export const stopOrGoOn: ActionHandler = (state, key, around) => {
  const ranOutAtMs = state.lastReplay?.ranOutAtMs ?? Number.NEGATIVE_INFINITY;
  const isLate = key === 'P' && around.nowMs - ranOutAtMs < JUST_MISSED_MS;
  return isLate ? withEffect(state, { kind: 'replay', move: 'stage-back' }) : toggleTime(state, key, around);
};

function sendStep(state: State, kind: StepKind, nowMs: number): Transition {
  const { status } = state;
  if (status === null) return only(state);
  if (status.speed === undefined) return note(state, NO_SPEED);
  const send = (line: string): Transition => sendUndoable(state, [line], nowMs);
  switch (kind) {
    case 'event':
      return send(hasEventToFollow(state) ? NEXT_EVENT : 'step');
    case 'message':
      return send('step');
    case 'drop':
      return send(DROP_MESSAGE);
    case 'term': {
      // No node starts an election while a majority receives heartbeats of the leader.
      const leader = keepsOffice(status);
      if (leader === null) return send('step term');
      return note(
        state,
        `all nodes follow n${leader}, so the term does not change: kill the leader first (K)`,
      );
    }
  }
}

/** Sends the oldest waiting step, unless a command runs whose result decides what this step does. */
export function sendWaitingStep(state: State, nowMs: number): Transition {
  const [kind, ...waitingSteps] = state.waitingSteps;
  if (kind === undefined || state.jobs.some(({ timeEffect }) => timeEffect !== undefined)) return only(state);
  const sent = sendStep({ ...state, waitingSteps }, kind, nowMs);
  return sent.effects.length > 0 ? sent : only({ ...sent.state, waitingSteps: [] });
}

const stepping =
  (kind: StepKind): ActionHandler =>
  (state, _key, { nowMs }) =>
    sendWaitingStep({ ...state, waitingSteps: [...state.waitingSteps, kind] }, nowMs);

/** Steps to the next event of a waiting command or of an election, or else to the next message. */
export const stepEvent = stepping('event');
export const stepMessage = stepping('message');
export const stepTerm = stepping('term');
export const dropMessage = stepping('drop');
