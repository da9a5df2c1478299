/**
 * Converts the text of a program to the stored bytes, and back.
 *
 * @module
 */

import { bytesOfText, textOfBytes } from '../../base/stored-text.ts';
import { InvalidValue } from '../../base/text/invalid-value.ts';
import type { RecordedReply } from '../../contract/calls/recorded-reply.ts';
import type { KvResult } from '../common/actions/action.ts';
import { ControlError } from '../common/rpc/control-error.ts';

/** `latin1`: one character per byte, so only characters up to U+00FF are supported. `utf8`: any text. */
export type TextEncoding = 'latin1' | 'utf8' | 'utf-8';

/** Accepts the names that Node.js has for both encodings. The default is `utf8`. @throws RangeError */
export function encodingNamed(name: string | null | undefined): TextEncoding {
  if (name === null || name === undefined) return 'utf8';
  if (/^utf-?8$/i.test(name)) return 'utf8';
  if (/^(?:latin1|binary|ascii)$/i.test(name)) return 'latin1';
  throw new InvalidValue(`encoding: expected utf8 or latin1, found ${name}`);
}

const BEYOND_LATIN1 = /[^\0-\xff]/;
const SHOWN_LENGTH = 40;

/** Returns a string with one character per byte. @throws ControlError `bad-value` for text that `latin1` cannot represent */
export function encodeArgument(given: string | Uint8Array, encoding: TextEncoding): string {
  if (typeof given !== 'string') {
    return Buffer.from(given.buffer, given.byteOffset, given.byteLength).toString('latin1');
  }
  if (encoding !== 'latin1') return bytesOfText(given);
  if (!BEYOND_LATIN1.test(given)) return given;
  const shown = given.length > SHOWN_LENGTH ? `${given.slice(0, SHOWN_LENGTH)}…` : given;
  throw new ControlError(
    'bad-value',
    `"${shown}" has characters beyond latin1: start the cluster without the option encoding, or pass bytes`,
  );
}

export function decodeResult(result: KvResult, encoding: TextEncoding): KvResult {
  if (encoding === 'latin1') return result;
  const { value, reply } = result;
  const decoded = reply === undefined ? result : { ...result, reply: decodeReply(reply) };
  if (value === null) return decoded;
  const bytes = Buffer.from(value, 'latin1');
  return { ...decoded, value: bytes.toString('utf8'), bytes };
}

/** A string that is not valid UTF-8 keeps one character per byte, because `reply` has no other copy of its bytes. */
function decodeReply(reply: RecordedReply): RecordedReply {
  if (reply.type === 'array') return { ...reply, items: reply.items.map(decodeReply) };
  return reply.type === 'string' ? { ...reply, value: textOfBytes(reply.value) ?? reply.value } : reply;
}
