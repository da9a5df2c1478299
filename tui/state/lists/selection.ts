import { longestLog, oldestReported } from '../../../src/explain/view/log-terms.ts';
import type { EntryAt, LinkAt } from '../../../src/explain/view/selected.ts';
import type { EventLine } from '../event-lines.ts';
import { selectLines } from '../event-lines.ts';
import type { State } from '../state.ts';
import { listedLinks } from './link-list.ts';
import { selectedMessage, shownMessages } from './message-list.ts';
import { listedNodes } from './node-list.ts';

/** Larger than the length of any list: moves to the first or last item. */
export const FAR = 100_000;

function clamp(value: number, max: number): number {
  return Math.max(0, Math.min(max, value));
}

/** Returns the selected entry in the log panel. Returns null if the panel is not focused or there is no log. */
export function entryCursor({ focus, status, node, entry }: State): EntryAt | null {
  if (focus !== 'log' || status === null) return null;
  const end = status.nodes[node]?.raft?.lastIndex ?? 0;
  const index = entry === null ? end : Math.min(Math.max(entry, oldestReported(status)), longestLog(status));
  return index < 1 ? null : { node, index };
}

function moveEntry(state: State, right: number): State {
  const at = entryCursor(state);
  if (at === null || state.status === null) return state;
  const last = longestLog(state.status);
  const index = Math.max(oldestReported(state.status), at.index + right);
  // At the end of the node's own log, the cursor follows new entries.
  const end = state.status.nodes[state.node]?.raft?.lastIndex ?? last;
  return {
    ...state,
    entry: right > 0 && index >= Math.min(last, end) && index <= end ? null : Math.min(index, last),
  };
}

/** Selects another receiver, and skips the sender itself. */
function moveReceiver({ from, to }: LinkAt, right: number, last: number): LinkAt {
  const next = clamp(to + right, last);
  if (next !== from) return { from, to: next };
  const beyond = next + Math.sign(right);
  return beyond < 0 || beyond > last ? { from, to } : { from, to: beyond };
}

function moveMessage(state: State, down: number): State {
  const shown = shownMessages(state);
  const selected = selectedMessage(state);
  const at = shown.findIndex(({ sequence }) => sequence === selected?.sequence);
  const next = clamp(at + down, Math.max(0, shown.length - 1));
  // At the newest message, the selection follows new messages again.
  const message = next >= shown.length - 1 && down > 0 ? null : (shown[next]?.sequence ?? null);
  return { ...state, message };
}

/** Returns the item `by` positions further in a list. If the current item is not in the list, the count starts before the first item. */
function moveIn(items: readonly number[], item: number, by: number): number {
  return items[clamp(items.indexOf(item) + by, items.length - 1)] ?? item;
}

function moveNode(state: State, down: number): State {
  if (state.status === null) return state;
  const listed = listedNodes(state, state.status).map(({ node }) => node);
  return { ...state, node: moveIn(listed, state.node, down) };
}

/** Moves the selection by a number of lines and columns. */
export function moveSelection(state: State, down: number, right: number): State {
  if (state.mode.kind === 'help' || state.mode.kind === 'text') {
    return { ...state, mode: { ...state.mode, scroll: Math.max(0, state.mode.scroll + down) } };
  }
  const last = (state.status?.nodes.length ?? 1) - 1;
  switch (state.focus) {
    case 'links': {
      if (state.status === null) return state;
      const { senders, receivers } = listedLinks(state, state.status);
      const { from, to } = state.link;
      return { ...state, link: { from: moveIn(senders, from, down), to: moveIn(receivers, to, right) } };
    }
    case 'messages':
      if (right === 0) return moveMessage(state, down);
      return { ...state, link: moveReceiver(state.link, right, last), message: null };
    case 'events': {
      const max = Math.max(0, selectLines(state.events.lines, state.query).length - 1);
      return { ...state, eventScroll: clamp(state.eventScroll - down, max) };
    }
    case 'store': {
      const max = Math.max(0, (state.store?.keys.length ?? 1) - 1);
      return { ...state, storeScroll: clamp(state.storeScroll + down, max) };
    }
    case 'clients': {
      const max = Math.max(0, (state.clients?.clients.length ?? 1) - 1);
      return { ...state, client: clamp(state.client + down, max) };
    }
    case 'log':
      if (Math.abs(down) === FAR) return moveEntry(state, down);
      return right === 0 ? moveNode(state, down) : moveEntry(state, right);
    case 'nodes':
      return moveNode(state, down + right);
    case 'roles':
    case 'load':
    case 'session':
      return moveNode(state, down);
  }
}

/** Returns null if there is no event. */
export function selectedEvent({
  events,
  query,
  eventScroll,
}: Pick<State, 'events' | 'query' | 'eventScroll'>): EventLine | null {
  return selectLines(events.lines, query).at(-1 - eventScroll) ?? null;
}
