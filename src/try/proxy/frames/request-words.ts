/**
 * Decodes the arguments of a complete request.
 *
 * @module
 */
import { splitInline } from '../../../cluster/gateway/resp/inline.js';
import { ProtocolError } from '../../../cluster/gateway/resp/protocol-error.js';

const ASTERISK = 42;
const LF = 10;
const CR = 13;
const DIGIT_0 = 48;

/** Returns the command name and its arguments with one character per byte. Empty if the server will not answer the request. */
export function wordsOf(frame: Buffer): string[] {
  if (frame[0] !== ASTERISK) return inlineWords(frame);
  const words: string[] = [];
  let position = frame.indexOf(LF) + 1;
  while (position < frame.length) {
    let length = 0;
    for (position++; frame[position] !== LF; position++)
      if (frame[position] !== CR) length = length * 10 + (frame[position] ?? 0) - DIGIT_0;
    const start = position + 1;
    words.push(frame.toString('latin1', start, start + length));
    position = start + length + 2;
  }
  return words;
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
export const requestOf = (args: readonly string[]): Buffer =>
  Buffer.from(`*${args.length}\r\n${args.map(arg => `$${arg.length}\r\n${arg}\r\n`).join('')}`, 'latin1');
