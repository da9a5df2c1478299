/**
 * Converts replies to a form in which those of Redis and of this store can be compared and written as JSON.
 *
 * @module
 */
import { formatDouble } from '../../../src/store/kv/numbers/double.ts';
import { isArrayReply, pairsOf, type Reply } from '../../../src/store/kv/replies/reply.ts';
import type { Words } from './replica.ts';

export type Comparable =
  string | number | null | readonly Comparable[] | { readonly [name: string]: Comparable | boolean };

/** Commands whose array replies have an arbitrary order in Redis. For sets and maps this is true only in RESP2. */
const UNORDERED =
  /^(keys|hkeys|hvals|hgetall|[hs]scan|hrandfield|[sz]randmember|smembers|s(inter|union|diff)|spop)$/i;

/**
 * Removes acceptable differences: elapsed seconds, and the order within sets, maps and KEYS. The single null of RESP3 equals both nulls of
 * RESP2.
 */
export function comparable(words: Words, reply: Reply): Comparable {
  if (typeof reply === 'number' && /^ttl$/i.test(words[0] ?? '')) return inHundreds(reply);
  if (typeof reply === 'number' && /^x/i.test(words[0] ?? '')) return reply > YEAR_2001_MS ? 'a time' : reply;
  if (typeof reply === 'string' && reply.startsWith('HYLL')) return withoutCount(reply);
  if (typeof reply === 'bigint') return { integer: String(reply) };
  if (typeof reply !== 'object' || reply === null) return reply;
  if (isArrayReply(reply)) {
    const items = reply.map((item, at) =>
      isIdleTime(words, reply, at) ? 'idle for a while' : comparable(words, item),
    );
    return UNORDERED.test(words[0] ?? '') ? items.map(item => JSON.stringify(item)).sort() : items;
  }
  switch (reply.kind) {
    case 'null-array':
      return null;
    case 'set':
      return { set: reply.items.map(String).sort() };
    case 'pairs':
      return comparable(words, pairsOf(reply.items));
    case 'named':
    case 'map':
      return { map: pairs(words, reply.items).sort() };
    case 'simple':
    case 'error':
      return { [reply.kind]: reply.text };
    case 'double':
      return { double: formatDouble(reply.value) };
    case 'decimal':
      return { double: formatDouble(Number(reply.text)) };
    case 'boolean':
      return { boolean: reply.value };
    case 'verbatim':
      return { verbatim: reply.text };
  }
}

/** Redis stores the result of PFCOUNT in the HyperLogLog. */
const withoutCount = (value: string): string => value.slice(0, 8) + value.slice(16);

const YEAR_2001_MS = 1e12;

/** Recognises the idle time in XPENDING (ID, consumer, idle time, deliveries) and the value of `idle` in XINFO. */
function isIdleTime(words: Words, items: readonly Reply[], at: number): boolean {
  if (/^xpending$/i.test(words[0] ?? ''))
    return items.length === 4 && at === 2 && typeof items[at] === 'number';
  return /^xinfo$/i.test(words[0] ?? '') && items[at - 1] === 'idle';
}

function pairs(words: Words, items: readonly Reply[]): string[] {
  const texts: string[] = [];
  for (let i = 0; i < items.length; i += 2) {
    texts.push(JSON.stringify(comparable(words, items.slice(i, i + 2))));
  }
  return texts;
}

/** Rounds seconds to hundreds. Small numbers stay unchanged, because -1 and -2 have a meaning. */
function inHundreds(seconds: number): number {
  return seconds < 500 ? seconds : 100 * Math.round(seconds / 100);
}
