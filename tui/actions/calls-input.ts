/**
 * Keys of the window that lists the last calls of clients and their outcomes.
 *
 * @module
 */
import { COMMANDS, isCommandName } from '../../src/cluster/chaos/language/command-table.js';
import { UNNAMED } from '../../src/cluster/chaos/language/execution/session-clients.js';
import type { RecentCall } from '../../src/cluster/control/clients/recent-calls.js';
import { explainEvent } from '../explain/explain-event.js';
import type { EventLine } from '../state/event-lines.js';
import { actionOf, isKeyCommand } from '../state/jobs.js';
import { inCommandLanguage } from '../state/prompt/redis-lines.js';
import type { SessionEvent } from '../state/session-event.js';
import type { State } from '../state/state.js';
import { type ActionHandler, only, type Transition } from '../state/step.js';
import type { KeyPress } from '../terminal/input.js';
import { movedBy } from './list-keys.js';
import { openExplanation } from './open-explanation.js';

const MAX_OWN_CALLS = 50;
/** A line with `start` can end before its call has reached the node. */
const START_MARGIN_MS = 50;

/** Returns the commands on keys that the user has typed, newest first. */
const ownCalls = ({ events }: State): readonly EventLine[] =>
  events.lines
    .filter(({ kind, text }) => kind === 'you' && isOnKeys(text))
    .slice(-MAX_OWN_CALLS)
    .reverse();

function isOnKeys(line: string): boolean {
  const name = /\S+/.exec(inCommandLanguage(line))?.[0].toLowerCase() ?? '';
  return (isCommandName(name) && COMMANDS[name].group === 'KV') || isKeyCommand(actionOf(line));
}

/** The cluster also lists the typed commands, as calls of its own clients. It lists the outcome that the client saw, and not the fate. */
function isTyped({ clientName, atMs }: RecentCall, line: EventLine): boolean {
  const action = actionOf(line.text);
  const name = (action?.kind === 'call' ? action.client : null) ?? UNNAMED;
  const endMs = line.atMs + (line.reply?.elapsedMs ?? Number.POSITIVE_INFINITY) + START_MARGIN_MS;
  return clientName === name && atMs >= line.atMs && atMs <= endMs;
}

/** Adds the calls of the other clients to the open window. */
export function takeCalls(state: State, { calls, problem }: Extract<SessionEvent, { kind: 'calls' }>): State {
  const { mode } = state;
  if (mode.kind !== 'calls') return state;
  const others = calls.filter(call => !mode.own?.some(line => isTyped(call, line)));
  return { ...state, mode: { ...mode, calls: others, problem } };
}

export const openCalls: ActionHandler = state => ({
  state: { ...state, mode: { kind: 'calls', own: ownCalls(state), calls: null, at: 0 } },
  effects: [{ kind: 'read-calls' }],
});

export function callsKey(state: State, key: KeyPress): Transition {
  const { mode } = state;
  if (mode.kind !== 'calls') return only(state);
  const calls = mode.calls ?? [];
  const { own = [] } = mode;
  const at = movedBy(key, mode.at, own.length + calls.length);
  if (at !== null) return only({ ...state, mode: { ...mode, at } });
  const typed = state.events.lines.find(({ id }) => id === own[mode.at]?.id);
  if (key.name === 'enter' && typed !== undefined && state.status !== null)
    return openExplanation(state, explainEvent(typed, state.status));
  const call = calls[mode.at - own.length];
  if (key.name === 'enter' && call !== undefined) {
    const life = `call:${call.id}`;
    const lines = ['reading …'];
    return {
      state: {
        ...state,
        mode: { kind: 'text', title: `Call ${call.id}`, lines, scroll: 0, fromPrompt: false, life },
      },
      effects: [{ kind: 'read-life', life, sinceMs: call.atMs }],
    };
  }
  return only(
    ['escape', 'q', 'L', 'ctrl-c'].includes(key.name) ? { ...state, mode: { kind: 'panels' } } : state,
  );
}
