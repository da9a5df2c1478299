/** @module A line of text, followed by a line with its CRC-32 in hexadecimal. */
import { checksum } from './checksum.ts';

const sealOf = (line: string): string =>
  checksum(new TextEncoder().encode(line)).toString(16).padStart(8, '0');

export const sealedLine = (line: string): Uint8Array =>
  new TextEncoder().encode(`${line}\n${sealOf(line)}\n`);

/** Returns the first line, or null if it does not match its checksum. */
export function unsealedLine(bytes: Uint8Array): string | null {
  const text = new TextDecoder().decode(bytes);
  const line = text.slice(0, Math.max(0, text.indexOf('\n')));
  return text.startsWith(`\n${sealOf(line)}\n`, line.length) ? line : null;
}
