/**
 * Converts stored bytes to readable text. Keys and values are strings with one character per byte (latin1). Most of
 * them contain UTF-8 text.
 *
 * @module
 */
import { READABLE } from './text/printable.ts';

const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** The length is limited, because a longer match needs too much stack. */
const UNPRINTABLE = new RegExp(
  String.raw`(${READABLE})|["\\\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Cs}\p{Cn}\p{Co}]{1,4096}`,
  'gu',
);
const ESCAPES: Readonly<Record<string, string>> = {
  '\n': '\\n',
  '\r': '\\r',
  '\t': '\\t',
  '"': '\\"',
  '\\': '\\\\',
};
/** An incomplete character at the end of a text. */
const CUT_CHARACTER = /(?:[\xc2-\xdf]|[\xe0-\xef][\x80-\xbf]?|[\xf0-\xf4][\x80-\xbf]{0,2})$/;

/** Returns the UTF-8 bytes of a text, with one character per byte. */
export const bytesOfText = (text: string): string => Buffer.from(text, 'utf8').toString('latin1');

/** Decodes UTF-8 bytes. Returns null if the bytes are not valid UTF-8. */
export function textOfBytes(bytes: string): string | null {
  try {
    return decoder.decode(Buffer.from(bytes, 'latin1'));
  } catch {
    return null;
  }
}

/** Like `textOfBytes`, but for the beginning of a longer text, whose last character may be incomplete. */
export const textOfStart = (bytes: string): string | null =>
  textOfBytes(bytes) ?? textOfBytes(bytes.replace(CUT_CHARACTER, ''));

export const escapeByte = (byte: string): string => `\\x${byte.charCodeAt(0).toString(16).padStart(2, '0')}`;

const BYTE_ESCAPES = Array.from({ length: 256 }, (_, code) => String.fromCharCode(code)).map(
  byte => ESCAPES[byte] ?? escapeByte(byte),
);

/**
 * Formats bytes for use between double quotes. Valid text stays readable, and `\xHH` replaces each byte that is not
 * text or cannot be displayed.
 */
export function printBytes(bytes: string): string {
  const text = textOfBytes(bytes);
  if (text === null) return bytes.replace(/[^ !#-[\]-~]{1,4096}/g, escapeBytes);
  if (/^[ !#-[\]-~]*$/.test(text)) return text;
  return text.replace(UNPRINTABLE, (run, readable?: string) => readable ?? escapeBytes(bytesOfText(run)));
}

/** A value may have megabytes of such bytes, so this writes into one buffer. */
function escapeBytes(bytes: string): string {
  const escaped = new Uint8Array(4 * bytes.length);
  let length = 0;
  for (let at = 0; at < bytes.length; at++) {
    const text = BYTE_ESCAPES[bytes.charCodeAt(at)] ?? '';
    for (let place = 0; place < text.length; place++) escaped[length++] = text.charCodeAt(place);
  }
  return decoder.decode(escaped.subarray(0, length));
}

const SHOWN_CHARACTERS = 64;

/** Quotes the beginning of a key for a message. */
export function shownKey(key: string): string {
  const text = textOfBytes(key);
  const more = (text ?? key).length > SHOWN_CHARACTERS ? '…' : '';
  return text === null
    ? `"${printBytes(key.slice(0, SHOWN_CHARACTERS))}"${more}`
    : `${JSON.stringify(text.slice(0, SHOWN_CHARACTERS))}${more}`;
}
