/**
 * Which messages the panel shows, and which one is selected.
 *
 * @module
 */
import { MESSAGE_FILTERS, type MessageFilter } from '../../../src/explain/view/link-messages.ts';
import { isRoutine, type SeenMessage } from '../../../src/explain/view/messages.ts';
import type { LinkAt } from '../../../src/explain/view/selected.ts';
import { isForeign } from '../../../src/explain/view/status-facts.ts';
import type { State } from '../state.ts';

/** Returns all filters: the fixed ones, then one for each message type that was seen on the link. */
export function messageFilters({ messages }: State): readonly MessageFilter[] {
  const kinds = new Set(messages?.messages.map(({ kind }) => kind));
  return [...MESSAGE_FILTERS, ...[...kinds].sort().map(kind => `only ${kind}` as const)];
}

/** Returns the messages that pass the current filter. */
export function shownMessages({ messages, messageFilter }: State): readonly SeenMessage[] {
  const all = messages?.messages ?? [];
  switch (messageFilter) {
    case 'all':
      return all;
    case 'without heartbeats':
      return all.filter(({ kind }) => !isRoutine(kind));
    case 'lost or held':
      return all.filter(({ fate }) => fate !== 'delivered');
    default:
      return all.filter(({ kind }) => messageFilter === `only ${kind}`);
  }
}

/** Returns the selected message, or the newest one if none is selected. */
export function selectedMessage(state: State): SeenMessage | null {
  const shown = shownMessages(state);
  return shown.find(({ sequence }) => sequence === state.message) ?? shown.at(-1) ?? null;
}

/** Returns the link whose messages are on the screen, or null if there is none. */
export function watchedLink({ focus, link, mode, cursor, status }: State): LinkAt | null {
  if (focus !== 'messages' || mode.kind === 'help') return null;
  // A recording of raftkv nodes contains no messages.
  if (isForeign(status)) return link;
  return cursor === null && link.from !== link.to ? link : null;
}

export function openMessages(state: State, link: LinkAt): State {
  const last = (state.status?.nodes.length ?? 1) - 1;
  if (Math.max(link.from, link.to) > last) {
    return { ...state, toast: { kind: 'bad', line: '', text: `there are nodes 0 to ${last}` } };
  }
  if (link.from === link.to && !isForeign(state.status)) {
    return { ...state, toast: { kind: 'note', line: '', text: 'a node does not send messages to itself' } };
  }
  return { ...state, link, focus: 'messages', message: null, mode: { kind: 'panels' } };
}
