/**
 * Formats a recorded reply as a short line, as redis-cli would print it. No code reads these lines.
 *
 * @module
 */
import { shorten } from '../../base/text/shorten.ts';
import type { Reply } from '../../store/kv/replies/reply.ts';
import { MAX_REPLY_CHARACTERS, type RecordedReply, recordedReply } from './recorded-reply.ts';

export const replyText = (reply: Reply): string => recordedReplyText(recordedReply(reply));

export function recordedReplyText(reply: RecordedReply): string {
  const text = textOf(reply);
  return shorten(text, MAX_REPLY_CHARACTERS);
}

function textOf(reply: RecordedReply): string {
  switch (reply.type) {
    case 'nil':
      return '(nil)';
    case 'string':
      return JSON.stringify(reply.value);
    case 'status':
      return reply.isCut ? `${reply.value}…` : reply.value;
    case 'boolean':
      return `(${reply.value})`;
    case 'integer':
    case 'double':
    case 'error':
      return `(${reply.type}) ${reply.value}`;
    case 'array': {
      const { items, length } = reply;
      return `[${items.map(textOf).join(', ')}${length > items.length ? `, … ${length} in all` : ''}]`;
    }
  }
}
