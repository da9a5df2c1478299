/**
 * Decodes the arguments of a complete request.
 *
 * @module
 */
import { decodeReply } from '../../../../src/base/client/decode-reply.ts';
import { encodeRequest } from '../../../../src/base/client/request.ts';
import { splitInline } from '../../../../src/cluster/gateway/resp/inline.ts';
import { ProtocolError } from '../../../../src/cluster/gateway/resp/protocol-error.ts';

const ASTERISK = 42;

/** Returns the command name and its arguments with one character per byte. Empty if the server will not answer the request. */
export function wordsOf(frame: Buffer): string[] {
  if (frame[0] !== ASTERISK) return inlineWords(frame);
  // A request has the form of a reply: an array of bulk strings.
  const words = decodeReply(frame, { encoding: 'latin1' });
  return Array.isArray(words) ? words : [];
}

/** A line that Redis cannot read has no words: the server answers it with an error and closes the connection. */
function inlineWords(frame: Buffer): string[] {
  try {
    return splitInline(frame.toString('latin1').trimEnd());
  } catch (error) {
    if (error instanceof ProtocolError) return [];
    throw error;
  }
}

/** @param args command name first, with one character per byte */
export const requestOf = (args: readonly string[]): Buffer => encodeRequest(args, 'latin1');
