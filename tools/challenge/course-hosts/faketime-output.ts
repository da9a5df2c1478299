/**
 * Removes the 16 bytes that Go puts before each write to standard output and standard error if a program has the tag `faketime`.
 *
 * @module
 */
import type { LineReader } from '../protocol/line-reader.ts';

const HEADER = /\0\0PB[\s\S]{12}/g;
const CUT_HEADER = /\0(?:\0(?:P(?:B[\s\S]{0,11})?)?)?$/;

/** Returns a listener for the chunks of one stream. */
export function faketimeReader(lines: Pick<LineReader, 'add'>): (chunk: Buffer) => void {
  let rest = '';
  return chunk => {
    const text = (rest + chunk.toString('latin1')).replace(HEADER, '');
    rest = CUT_HEADER.exec(text.slice(-16))?.[0] ?? '';
    lines.add(Buffer.from(text.slice(0, text.length - rest.length), 'latin1'));
  };
}
