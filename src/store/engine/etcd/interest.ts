/**
 * A summary of a gateway's subscriptions, from which other gateways decide whether it needs a message. Its size is bounded, so it may also
 * match channels without a subscriber.
 *
 * ```
 * one bit for each bucket of channels, and then the literal beginnings of the patterns as a JSON array
 * ```
 *
 * @module
 */
import { crc32 } from 'node:zlib';
import type { Topic } from '../engine.ts';

/** A number is the bucket of a channel, and a text is the beginning of a pattern. */
export type Interest = ReadonlySet<number | string>;

const BITMAP_BYTES = 512;
const PREFIX_CHARACTERS_MAX = 64;
/** With more patterns, a gateway asks for all messages. */
const PREFIXES_MAX = 64;

const bucketOf = (channel: string): number => crc32(Buffer.from(channel, 'latin1')) % (8 * BITMAP_BYTES);
const prefixOf = (pattern: string): string =>
  pattern.slice(0, PREFIX_CHARACTERS_MAX).replace(/[*?[\\].*/s, '');

export const interestIn = (topics: readonly Topic[]): Interest =>
  new Set(topics.map(({ name, isPattern }) => (isPattern ? prefixOf(name) : bucketOf(name))));

export function encodeInterest(interest: Interest): Buffer {
  const bitmap = Buffer.alloc(BITMAP_BYTES);
  const prefixes: string[] = [];
  for (const each of interest) {
    if (typeof each === 'string') prefixes.push(each);
    else bitmap[each >>> 3] = (bitmap[each >>> 3] ?? 0) | (1 << (each & 7));
  }
  return Buffer.concat([
    bitmap,
    Buffer.from(JSON.stringify(prefixes.length > PREFIXES_MAX ? [''] : prefixes), 'latin1'),
  ]);
}

/** Returns true also for a value that this version cannot read. */
export function wantsChannel(encoded: Buffer, channel: string): boolean {
  const bucket = bucketOf(channel);
  if (((encoded[bucket >>> 3] ?? 0xff) & (1 << (bucket & 7))) !== 0) return true;
  try {
    const prefixes: unknown = JSON.parse(encoded.toString('latin1', BITMAP_BYTES));
    return !Array.isArray(prefixes) || prefixes.some(prefix => channel.startsWith(String(prefix)));
  } catch (error) {
    if (error instanceof SyntaxError) return true;
    throw error;
  }
}
