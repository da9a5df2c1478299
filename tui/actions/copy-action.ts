/**
 * Copies the text of the selection with `y`, in a form that can be pasted into a shell, a script or a ticket.
 *
 * @module
 */

import { clockTime } from '../../src/base/display/format.ts';
import { textOfBytes } from '../../src/base/stored-text.ts';
import { fateText, messageText } from '../../src/explain/view/messages.ts';
import { selectedClient } from '../state/lists/clients.ts';
import { markedKey } from '../state/lists/key-list.ts';
import { selectedMessage } from '../state/lists/message-list.ts';
import { entryCursor, selectedEvent } from '../state/lists/selection.ts';
import type { State } from '../state/state.ts';
import { type ActionHandler, note } from '../state/step.ts';

/** Returns the text of the selected event. A command is copied as it was typed, a report with its time. */
function eventText(state: State): string | null {
  const event = selectedEvent(state);
  if (event === null) return null;
  if (event.kind === 'you') return event.text;
  return [clockTime(event.atMs), event.node === null ? '' : `n${event.node}`, event.text]
    .filter(Boolean)
    .join(' ');
}

function addressOf({ status, node }: State): string | null {
  const found = status?.nodes[node];
  return found === undefined ? null : `${found.host}:${found.port}`;
}

function linkLine({ status, link: { from, to } }: State): string | null {
  const link = status?.links[from * status.nodes.length + to];
  return link === undefined || from === to ? null : `edit ${from} ${to} ${link.faults.drop}`;
}

/** Returns null if nothing is selected. */
function selectedText(state: State): string | null {
  if (state.mode.kind === 'text') return state.mode.lines.join('\n');
  switch (state.focus) {
    case 'nodes':
    case 'roles':
      return addressOf(state);
    case 'log': {
      const at = entryCursor(state);
      return at === null ? null : `debug entry:${at.index} ${at.node}`;
    }
    case 'links':
      return linkLine(state);
    case 'events':
      return eventText(state);
    case 'store': {
      const key = markedKey(state)?.key;
      return key === undefined ? null : (textOfBytes(key) ?? key);
    }
    case 'messages': {
      const message = selectedMessage(state);
      if (message === null) return null;
      const { from, to, kind } = message;
      return `${from} to ${to}: ${kind} ${messageText(message)}, ${fateText(message)}`;
    }
    case 'clients':
      return selectedClient(state)?.address ?? null;
    case 'load':
    case 'session':
      return null;
  }
}

export const copy: ActionHandler = state => {
  const text = selectedText(state);
  if (text !== null) return { state, effects: [{ kind: 'copy', text }] };
  return note(state, 'nothing is selected that could be copied');
};
