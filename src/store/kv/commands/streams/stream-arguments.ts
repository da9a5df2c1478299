/**
 * Arguments and replies that several stream commands share.
 *
 * @module
 */
import { type ErrorReply, error, type Reply } from '../../replies/reply.ts';
import type { StreamEntry } from '../../values/stream/packed-entries.ts';
import {
  FIRST_ID,
  formatId,
  LAST_ID,
  MAX_SEQUENCE,
  nextId,
  parseUint64,
  previousId,
  type StreamId,
  streamId,
} from '../../values/stream/stream-id.ts';

export const INVALID_ID = error('ERR Invalid stream ID specified as stream command argument');
const INVALID_START = error('ERR invalid start ID for the interval');
const INVALID_END = error('ERR invalid end ID for the interval');

/** Parses `ms-sequence`, or `ms` alone, which stands for the first or last id of that millisecond. Returns null if the text is neither. */
export function parseId(text: string, missingSequence: 'first' | 'last' = 'first'): StreamId | null {
  const dash = text.indexOf('-');
  const ms = parseUint64(dash < 0 ? text : text.slice(0, dash));
  const missing = missingSequence === 'first' ? 0 : MAX_SEQUENCE;
  const sequence = dash < 0 ? missing : parseUint64(text.slice(dash + 1));
  return ms === null || sequence === null ? null : streamId(ms, sequence);
}

/** Also accepts `-`, `+`, and `(` before an id that is excluded from the range. */
export function parseRangeStart(text: string): StreamId | ErrorReply {
  if (!isOpen(text)) return parseEdge(text, 'first');
  const id = parseId(text.slice(1));
  return id === null ? INVALID_ID : (nextId(id) ?? INVALID_START);
}

export function parseRangeEnd(text: string): StreamId | ErrorReply {
  if (!isOpen(text)) return parseEdge(text, 'last');
  const id = parseId(text.slice(1), 'last');
  return id === null ? INVALID_ID : (previousId(id) ?? INVALID_END);
}

export const isStreamId = (value: StreamId | ErrorReply): value is StreamId => typeof value === 'string';

export function entryReply({ id, names, values }: StreamEntry): readonly Reply[] {
  const fields: string[] = [];
  for (let at = 0; at < values.length; at++) fields.push(names[at] ?? '', values[at] ?? '');
  return [formatId(id), fields];
}

const isOpen = (text: string): boolean => text.length > 1 && text.startsWith('(');

function parseEdge(text: string, missingSequence: 'first' | 'last'): StreamId | ErrorReply {
  if (text === '-') return FIRST_ID;
  if (text === '+') return LAST_ID;
  return parseId(text, missingSequence) ?? INVALID_ID;
}
