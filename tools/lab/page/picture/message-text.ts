/**
 * Says in a word or two what a message in transit carries.
 *
 * @module
 */

import { termIn } from '../../../../src/explain/view/log-columns.ts';
import { shortText } from '../../../../src/explain/view/short-command.ts';
import type { LiveView } from '../../session/lab-view.ts';
import { isQuiet, type LoggedFlight } from '../../session/logs/flight-log.ts';
import { commandsAt, entryText, isOwn } from './commands.ts';

export type Look = 'entries' | 'vote' | 'yes' | 'no' | 'other' | 'beat';

export interface MessageText {
  readonly look: Look;
  readonly label: string;
  /** The term whose colour the message has. */
  readonly term: number;
  /** Whether it carries a command of the user or of a story. */
  readonly isOwn: boolean;
}

const MAX_CHARACTERS = 14;

export function textOfMessage(flight: LoggedFlight, view: LiveView): MessageText {
  const { kind, from, fields } = flight;
  const sender = view.nodes.find(({ node }) => node === from);
  const term = Number(fields.term ?? 0) || (sender?.term ?? 0);
  const text = (look: Look, label: string): MessageText => ({ look, label, term, isOwn: false });
  const isForRead = Number(fields.readSequence) > 0;
  switch (kind) {
    case 'PreVote':
      return text('vote', 'pre-vote?');
    case 'RequestVote':
      return text('vote', 'vote?');
    case 'PreVoteReply':
      return text('other', fields.reject === true ? 'I would not' : 'I would');
    case 'RequestVoteReply':
      return fields.reject === true ? text('no', 'no') : text('yes', 'yes');
    case 'AppendEntries':
      return Number(fields.entries) > 0
        ? { ...text('entries', ''), ...carriedBy(flight, view) }
        : text('beat', '');
    case 'AppendEntriesReply':
      if (fields.index === 0) return text('other', `term ${term}`);
      return fields.reject === true ? text('no', 'no') : text('other', 'ok');
    case 'Heartbeat':
      return text('beat', isForRead ? 'still me?' : '');
    case 'HeartbeatReply':
      return text('beat', isForRead ? 'yes' : '');
    case 'SnapshotChunk':
      return text('entries', 'snapshot');
    case 'Propose': {
      const call = view.calls.findLast(({ node, end }) => node === from && end === null);
      return call === undefined
        ? text('entries', 'a write')
        : { ...text('entries', shortText(call.shownWords).slice(0, MAX_CHARACTERS)), isOwn: true };
    }
    default:
      return text(isQuiet(kind) ? 'beat' : 'other', '');
  }
}

/** Describes the entries of an AppendEntries, as far as the sender's log in the view has them. */
function carriedBy({ from, fields }: LoggedFlight, view: LiveView): Partial<MessageText> {
  const first = Number(fields.prevLogIndex) + 1;
  const last = first + Number(fields.entries) - 1;
  const sender = view.nodes.find(({ node }) => node === from);
  if (sender === undefined) return {};
  const isCarried = ({ index }: { readonly index: number }): boolean => index >= first && index <= last;
  const hasOwn = sender.entries
    .filter(isCarried)
    .some(({ index }) => commandsAt(sender, index).some(command => isOwn(command, view)));
  if (first < last) return { label: `entries ${first}–${last}`, isOwn: hasOwn };
  const term = termIn(sender, first);
  return {
    label: entryText(sender, first, view).slice(0, MAX_CHARACTERS),
    isOwn: hasOwn,
    ...(term === null ? {} : { term }),
  };
}
