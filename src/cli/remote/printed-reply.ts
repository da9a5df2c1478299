/**
 * Prints a reply of a node as the command language does: with the types of RESP3, but with the nesting of RESP2.
 *
 * @module
 */
import type { ClientReply } from '../../base/client/index.ts';
import { replyText } from '../../cluster/node-worker/reply-text.ts';
import { isArrayReply, pairsOf, type Reply } from '../../store/kv/replies/reply.ts';

/** @param reply from a connection with `keepsTypes` */
export function printedReply([name = '']: readonly string[], reply: ClientReply): string {
  if (reply.kind === 'error') return replyText(reply);
  const nested = nestedAsResp2(name, reply.typed ?? null);
  // These commands have their own number format.
  return replyText(/^(?:geo|increx)/i.test(name) ? nested : withDoubles(nested));
}

function nestedAsResp2(name: string, reply: Reply): Reply {
  if (reply === null || typeof reply !== 'object') return reply;
  if (!isArrayReply(reply))
    return reply.kind === 'map' && /^xread/i.test(name) ? pairsOf(reply.items) : reply;
  const pairs = reply.filter(isArrayReply);
  return /^(?:z|hrandfield)/i.test(name) && pairs.length === reply.length ? pairs.flat() : reply;
}

function withDoubles(reply: Reply): Reply {
  if (reply === null || typeof reply !== 'object') return reply;
  if (isArrayReply(reply)) return reply.map(withDoubles);
  if ('items' in reply) return { ...reply, items: reply.items.map(withDoubles) };
  return reply.kind === 'decimal'
    ? { kind: 'double', value: Number(reply.text.replace('inf', 'Infinity')) }
    : reply;
}
