/**
 * Sends commands to the cluster. Typed commands and keys use the same function, so both appear in the events.
 *
 * @module
 */

import { READ_COMMANDS, WRITE_COMMANDS } from '../../src/base/command-names.ts';
import { maskLogin } from '../../src/base/text/secrets.ts';
import { print } from '../../src/cluster/chaos/language/print.ts';
import { MAX_COMMAND_CHARACTERS } from '../../src/cluster/common/events/event-text.ts';
import { changeOf, mayWrite } from './command-changes.ts';
import { addCommand, shownLine } from './event-lines.ts';
import { timeEffectOf, willStandStill } from './expected-speed.ts';
import { withoutFinishedRecord } from './following.ts';
import { actionOf, isKeyCommand, type Job, plannedMs } from './jobs.ts';
import type { State } from './state.ts';
import type { Effect, Transition } from './step.ts';
import { rememberBefore } from './undoable-commands.ts';
import { keyOf, withoutCommittedWrite, withWrite } from './write-replay.ts';

/** Maximum number of commands without a reply. Further commands are rejected with a message. */
export const MAX_RUNNING = 1000;

export const READ_ONLY = 'read-only mode (--readonly): commands do not work';

/** Returns the reason why a command is not sent, or null if it can be sent. */
function refusal({ jobs, facts }: State, line: string): string | null {
  if (facts.isReadOnly && changeOf(line) !== 'nothing') return `not sent: ${READ_ONLY}`;
  return jobs.length >= MAX_RUNNING ? `not sent: ${MAX_RUNNING} commands are already waiting` : null;
}

const isFollowed = ({ status, jobs }: State): boolean => status !== null && willStandStill(status, jobs);

/**
 * Sends commands in their order. Each one appears in the events at once, and its reply is added later.
 *
 * @param follows whether the first one waits for the reply to the previous command, as the lines of a paste do
 */
export function send(state: State, lines: readonly string[], nowMs: number, follows = false): Transition {
  const effects: Effect[] = [];
  let next = state;
  for (const line of lines) {
    const text = refusal(next, line);
    if (text !== null) {
      next = { ...next, toast: { kind: 'bad', line: maskLogin(line), text } };
      continue;
    }
    const id = next.events.nextId;
    const action = actionOf(line);
    const echo =
      state.facts.isAttached && action !== null
        ? maskLogin(print(action)).slice(0, MAX_COMMAND_CHARACTERS + 1)
        : undefined;
    const waits = follows || effects.length > 0;
    // A line of a paste may wait for a write that needs steps, so no key may count on that line.
    const timeEffect = waits && next.jobs.length > 0 ? null : timeEffectOf(action);
    const job: Job = {
      id,
      line: shownLine(line),
      startedMs: nowMs,
      takesMs: plannedMs(action),
      ...(isKeyCommand(action) ? { isKeyCommand: true } : {}),
      ...(timeEffect === null ? {} : { timeEffect }),
    };
    const setsSpeed = timeEffect?.kind === 'speed' || timeEffect?.kind === 'resume';
    next = {
      ...withoutFinishedRecord(next),
      events: addCommand(next.events, line, nowMs, {
        ...(echo === undefined ? {} : { echo }),
        ...(mayWrite(action) ? { isWrite: true } : {}),
      }),
      jobs: [...next.jobs, job],
      waitingSteps: setsSpeed ? [] : next.waitingSteps,
      eventScroll: 0,
      welcome: false,
      toast: isKeyCommand(action) ? null : next.toast,
    };
    const key = keyOf(action, WRITE_COMMANDS);
    if (key !== null) next = withWrite(next, key, nowMs);
    else if (isFollowed(next))
      next = { ...next, followedKey: keyOf(action, READ_COMMANDS) ?? next.followedKey };
    effects.push({ kind: 'execute', id, line, ...(waits ? { follows: true } : {}) });
  }
  return { state: next, effects };
}

/** Whether a command changes more than keys or the speed. */
export function isFault(line: string): boolean {
  const action = actionOf(line);
  const movesTime = (timeEffectOf(action)?.kind ?? 'nodes') !== 'nodes';
  return action !== null && !isKeyCommand(action) && !movesTime && changeOf(line) !== 'nothing';
}

/** The last caption of a script stays until the user moves on. */
export const withoutEndedLesson = (state: State): State =>
  state.lesson?.state === 'ended' ? { ...state, lesson: null } : state;

/** Sends commands that the user has requested directly. They can be undone. */
export function sendUndoable(
  state: State,
  lines: readonly string[],
  nowMs: number,
  follows = false,
): Transition {
  const sent = send(rememberBefore(withoutEndedLesson(state), lines), lines, nowMs, follows);
  if (sent.effects.length === 0) return { ...sent, state: { ...sent.state, undo: state.undo } };
  if (!lines.some(isFault)) return sent;
  const interruption = state.tour === null ? [] : [{ kind: 'tour', move: 'interrupt' } as const];
  return {
    state: { ...withoutCommittedWrite(sent.state), lastReplay: null },
    effects: [...interruption, ...sent.effects],
  };
}
