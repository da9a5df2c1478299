/**
 * Pairs the requests that a node received with its replies, also if the messages have no ids.
 *
 * @module
 */
import { isFields } from '../../traffic/fields.ts';
import { bodyOf, type Moment, type PeerMessage } from '../../traffic/traffic.ts';

/** The moment is that of arrival. */
export interface Delivery extends Moment {
  readonly message: PeerMessage;
}

export interface Pair {
  readonly delivery: Delivery;
  readonly reply: PeerMessage;
}

/** A request without a reply for this long was probably ignored. */
const IGNORED_MS = 40;

export const deliveriesOf = (messages: readonly PeerMessage[]): readonly Delivery[] =>
  messages
    .flatMap(message => message.deliveries.map(moment => ({ ...moment, message })))
    .sort((one, other) => one.order - other.order);

/** Returns only the pairs that are beyond doubt, in the order of the replies. */
export function pairsOf(requests: readonly Delivery[], replies: readonly PeerMessage[]): readonly Pair[] {
  const links = new Set(replies.map(({ from, to }) => `${from} ${to}`));
  const pairs = [...links].flatMap(link => {
    const asked = requests.filter(({ message }) => `${message.to} ${message.from}` === link);
    const answers = replies.filter(({ from, to }) => `${from} ${to}` === link);
    return pairsById(asked, answers) ?? pairsByOrder(asked, answers);
  });
  return pairs.sort((one, other) => one.reply.order - other.reply.order);
}

function idOf(message: PeerMessage, field: 'msg_id' | 'in_reply_to'): number | null {
  const body = bodyOf(message);
  const id = isFields(body) ? body[field] : null;
  return typeof id === 'number' ? id : null;
}

/** Returns null unless the ids tell the requests apart. */
function pairsById(requests: readonly Delivery[], replies: readonly PeerMessage[]): readonly Pair[] | null {
  if (!replies.every(reply => idOf(reply, 'in_reply_to') !== null)) return null;
  const byId = new Map<number | null, Delivery[]>();
  for (const delivery of requests) {
    const id = idOf(delivery.message, 'msg_id');
    byId.getOrInsert(id, []).push(delivery);
  }
  if (byId.has(null) || (byId.size === 1 && requests.length > 2)) return null;
  return replies.flatMap(reply => {
    // A restarted node uses its ids again.
    const delivery = byId.get(idOf(reply, 'in_reply_to'))?.findLast(({ order }) => order < reply.order);
    return delivery === undefined ? [] : [{ delivery, reply }];
  });
}

interface Burst {
  readonly requests: Delivery[];
  readonly replies: PeerMessage[];
}

const isBalanced = ({ requests, replies }: Burst): boolean => requests.length === replies.length;

/** Splits the link's traffic into bursts, and pairs in order within each burst that has as many replies as requests. */
function pairsByOrder(requests: readonly Delivery[], replies: readonly PeerMessage[]): readonly Pair[] {
  const bursts: Burst[] = [];
  let lastMs = 0;
  for (const event of [...requests, ...replies].sort((one, other) => one.order - other.order)) {
    const last = bursts.at(-1);
    if (!('message' in event)) addReply(bursts, event);
    else if (last !== undefined && !isBalanced(last) && event.atMs - lastMs < IGNORED_MS)
      last.requests.push(event);
    else bursts.push({ requests: [event], replies: [] });
    lastMs = event.atMs;
  }
  return bursts.filter(isBalanced).flatMap(burst =>
    burst.requests.flatMap((delivery, at) => {
      const reply = burst.replies[at];
      return reply === undefined ? [] : [{ delivery, reply }];
    }),
  );
}

/** A reply too many shows that an earlier request was only slow. All bursts since that request are then one. */
function addReply(bursts: Burst[], reply: PeerMessage): void {
  const at = bursts.findLastIndex(burst => !isBalanced(burst));
  const open = bursts[at];
  if (open === undefined) return;
  for (const later of bursts.splice(at + 1)) {
    for (const request of later.requests) open.requests.push(request);
    for (const earlier of later.replies) open.replies.push(earlier);
  }
  open.replies.push(reply);
}
