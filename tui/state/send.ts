/**
 * Sends commands to the cluster. Typed commands and keys use the same function, so both appear in the events.
 *
 * @module
 */
import { changeOf } from './command-changes.js';
import { addCommand } from './event-lines.js';
import type { State } from './state.js';
import type { Effect, Transition } from './step.js';
import { rememberBefore } from './undo.js';

/** Maximum number of commands without a reply. Further commands are rejected with a message. */
export const MAX_RUNNING = 1000;

export const READ_ONLY = 'read-only mode (--readonly): commands do not work';

/** Returns the reason why a command is not sent, or null if it can be sent. */
function refusal({ running, facts }: State, line: string): string | null {
  if (facts.isReadOnly && changeOf(line) !== 'nothing') return `not sent: ${READ_ONLY}`;
  return running >= MAX_RUNNING ? `not sent: ${MAX_RUNNING} commands are already waiting` : null;
}

/** Sends commands in their order. Each one appears in the events at once, and its reply is added later. */
export function send(state: State, lines: readonly string[], nowMs: number): Transition {
  const effects: Effect[] = [];
  let next = state;
  for (const line of lines) {
    const text = refusal(next, line);
    if (text !== null) {
      next = { ...next, toast: { kind: 'bad', line, text } };
      continue;
    }
    const id = next.events.nextId;
    next = {
      ...next,
      events: addCommand(next.events, line, nowMs),
      running: next.running + 1,
      eventScroll: 0,
      welcome: false,
    };
    effects.push({ kind: 'execute', id, line });
  }
  return { state: next, effects };
}

/** Sends commands that the user has requested directly. They can be undone. */
export function sendUndoable(state: State, lines: readonly string[], nowMs: number): Transition {
  const sent = send(rememberBefore(state, lines), lines, nowMs);
  return sent.effects.length > 0 ? sent : { ...sent, state: { ...sent.state, undo: state.undo } };
}
