/**
 * Encodes commands as RESP.
 *
 * @module
 */
import { ClientError } from './client-error.ts';
import type { TextEncoding } from './decode-reply.ts';

/** Text is sent in the client's encoding, bytes are sent unchanged. */
export type ClientArgument = string | number | bigint | Uint8Array;

/** Encodes a command as a RESP array of bulk strings. */
export function encodeRequest(args: readonly ClientArgument[], encoding: TextEncoding): Buffer {
  if (args.length === 0) throw new ClientError('bad-argument', 'a command needs a name');
  const parts: Uint8Array[] = [];
  // Each buffer costs more than the rest of a small request, so all text up to a binary or large argument shares one.
  let text = `*${args.length}\r\n`;
  for (const arg of args) {
    const value = arg instanceof Uint8Array ? arg : String(arg);
    text += `$${Buffer.byteLength(value, encoding)}\r\n`;
    if (typeof value === 'string' && text.length + value.length <= MAX_JOINED_CHARACTERS) {
      text += `${value}\r\n`;
    } else {
      parts.push(
        Buffer.from(text, encoding),
        typeof value === 'string' ? Buffer.from(value, encoding) : value,
      );
      text = '\r\n';
    }
  }
  const last = Buffer.from(text, encoding);
  return parts.length === 0 ? last : Buffer.concat([...parts, last]);
}

const MAX_JOINED_CHARACTERS = 4096;
