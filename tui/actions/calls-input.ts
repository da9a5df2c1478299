/**
 * Keys of the window that lists the last calls of clients and their outcomes.
 *
 * @module
 */
import { COMMANDS, isCommandName } from '../../src/cluster/chaos/language/command-table.ts';
import { UNNAMED } from '../../src/cluster/chaos/language/execution/session-clients.ts';
import type { RecentCall } from '../../src/cluster/control/clients/recent-calls.ts';
import { callAsOf, shownTimeMs } from '../state/as-of.ts';
import type { EventLine } from '../state/event-lines.ts';
import { actionOf, isKeyCommand } from '../state/jobs.ts';
import { inCommandLanguage } from '../state/prompt/redis-lines.ts';
import type { SessionEvent } from '../state/session-event.ts';
import type { State } from '../state/state.ts';
import { type ActionHandler, only, type Transition } from '../state/step.ts';
import type { KeyPress } from '../terminal/input.ts';
import { movedBy } from './list-keys.ts';
import { openExplanation } from './open-explanation.ts';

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

function clientOf({ text }: EventLine): string {
  const action = actionOf(text);
  return (action?.kind === 'call' ? action.client : null) ?? UNNAMED;
}

/** The cluster also lists the typed commands, as calls of its own clients. It lists the outcome that the client saw, and not the fate. */
function isTyped(call: RecentCall, { atMs, reply, fate }: EventLine, name: string): boolean {
  if (call.clientName !== name || call.atMs < atMs) return false;
  if (call.atMs <= atMs + (reply?.elapsedMs ?? Number.POSITIVE_INFINITY) + START_MARGIN_MS) return true;
  // A node reads a call late if the node was paused, or if an earlier call of the client was open.
  if (name === UNNAMED || fate?.origin !== call.node) return false;
  return (
    call.outcome === 'unknown' ||
    (fate.outcome.kind === 'committed' && fate.outcome.entry.index === call.index)
  );
}

/** Renews the open list. Once the selection has left the first row, the rows stay in place, so that the user can reach a call under load. */
export function takeCalls(
  state: State,
  { calls: all, problem }: Extract<SessionEvent, { kind: 'calls' }>,
): State {
  const { mode } = state;
  if (mode.kind !== 'calls') return state;
  const calls = state.cursor === null ? all : all.flatMap(call => callAsOf(call, shownTimeMs(state)) ?? []);
  const own = ownCalls(state);
  const typed = own.map(line => ({ line, name: clientOf(line) }));
  const others = calls.filter(call => !typed.some(({ line, name }) => isTyped(call, line, name)));
  if (mode.at === 0) return { ...state, mode: { ...mode, own, calls: others, problem } };
  const listed = mode.calls ?? [];
  const renewed = listed.map(call => others.find(({ id }) => id === call.id) ?? call);
  return { ...state, mode: { ...mode, calls: listed.length === 0 ? others : renewed, problem } };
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
  const typed = own[mode.at];
  const call = calls[mode.at - own.length];
  if (key.name === 'enter' && typed !== undefined)
    return openExplanation(state, { kind: 'event', id: typed.id });
  // The details of a call tell its end.
  if (key.name === 'enter' && call !== undefined && (state.cursor === null || !call.isOpen))
    return openExplanation(state, { kind: 'call', id: call.id });
  return only(
    ['escape', 'q', 'L', 'ctrl-c'].includes(key.name) ? { ...state, mode: { kind: 'panels' } } : state,
  );
}
