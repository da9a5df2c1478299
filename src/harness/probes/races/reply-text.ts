/**
 * Turns the replies of a race into texts that a correct store always gives in the same way.
 *
 * @module
 */
import type { PlainReply } from '../../../base/client/reply.ts';

/** A TTL falls as time passes, so it is rounded to a multiple of this. */
export const TTL_STEP_SECONDS = 60;
const UNORDERED = /^(SMEMBERS|SINTER|SUNION|SDIFF|HGETALL|HKEYS|HVALS) /;

export const isScan = (line: string): boolean => /^[HSZ]?SCAN /.test(line);

/** Returns the reply as JSON. @param reply for a scan, the items of all its pages */
export function replyText(line: string, reply: PlainReply): string {
  if (line.startsWith('TTL ') && Number(reply) > 0)
    return `"about ${Math.round(Number(reply) / TTL_STEP_SECONDS) * TTL_STEP_SECONDS} s"`;
  if (!Array.isArray(reply)) return JSON.stringify(typeof reply === 'bigint' ? String(reply) : reply);
  // A scan may return an item twice.
  if (isScan(line)) return JSON.stringify([...new Set(reply.map(String))].sort());
  return JSON.stringify(UNORDERED.test(line) ? reply.map(String).sort() : reply);
}
