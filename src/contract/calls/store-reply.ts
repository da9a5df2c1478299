/**
 * Converts a reply that the client has received to the form in which the store makes replies, so that one printer and one record serve both.
 *
 * @module
 */
import type { TextEncoding } from '../../base/client/decode-reply.ts';
import type { ClientReply } from '../../base/client/reply.ts';
import { bytesOfText } from '../../base/stored-text.ts';
import type { Reply } from '../../store/kv/replies/reply.ts';

/** @param encoding the encoding with which the client has decoded bulk strings */
export function storeReplyOf(reply: ClientReply, encoding: TextEncoding): Reply {
  switch (reply.kind) {
    case 'simple':
    case 'error':
      return reply;
    case 'bulk':
      return encoding === 'latin1' ? reply.text : bytesOfText(reply.text);
    case 'integer':
      return reply.value;
    case 'nil':
      return null;
    case 'array':
      return reply.items.map(item => storeReplyOf(item, encoding));
  }
}
