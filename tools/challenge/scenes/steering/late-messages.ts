/**
 * Delivers messages of a leader late or again. The followers must be cut off from the leader.
 *
 * @module
 */

import { isDelivered, type PeerMessage, valuesOf } from '../../traffic/traffic.ts';
import type { Director } from '../director.ts';
import { SceneEnd } from '../scene-end.ts';

/** Delivers messages, and waits a short time for replies. @returns the first reply of each receiver that has replied */
export async function deliverAndWait(
  director: Director,
  messages: readonly PeerMessage[],
): Promise<readonly PeerMessage[]> {
  const { cluster, protocol } = director;
  const mark = cluster.traffic.length;
  const replyTo = ({ from, to }: PeerMessage): PeerMessage | undefined =>
    director.sentSince(mark, to).find(one => one.to === from && !protocol.campaignKinds.includes(one.kind));
  for (const message of messages) cluster.deliver(message);
  await director.allow(2, () => messages.every(replyTo));
  return messages.flatMap(message => replyTo(message) ?? []);
}

/** @throws SceneEnd `not-reached` if a receiver had left the term of its message, and so refuses it for that reason alone */
export async function deliverAgain(director: Director, messages: readonly PeerMessage[]): Promise<void> {
  const { cluster, protocol } = director;
  if (messages.length === 0) throw new SceneEnd('not-reached', 'the leader sent no message to repeat');
  const deliveredAt = cluster.now().order;
  const replies = await deliverAndWait(director, messages);
  // A pre-vote shows a term that its sender has not entered.
  const isOfNewerTerm = ({ kind, term }: PeerMessage, old: PeerMessage): boolean =>
    protocol.campaignKinds.includes(kind)
      ? kind === protocol.campaignKinds.at(-1)
      : (term ?? 0) > (old.term ?? Infinity);
  for (const old of messages) {
    const until = replies.find(({ from }) => from === old.to)?.order ?? deliveredAt;
    const sent = cluster.traffic.filter(
      ({ from, order }) => from === old.to && order > old.order && order <= until,
    );
    if (sent.some(message => isOfNewerTerm(message, old)))
      throw new SceneEnd('not-reached', `${old.to} was in a newer term before the old message arrived`);
  }
}

/** Delivers the leader's last heartbeat to each follower once more. The replies show the diagnosis whether they still have their entries. */
export async function probeLogs(
  director: Director,
  leader: string,
  followers: readonly string[],
): Promise<void> {
  // The followers first get time for the messages before.
  await director.allow(0);
  const heartbeats = followers.flatMap(follower => {
    const sent = director.sentSince(0, leader).filter(one => one.to === follower && director.isOfLeader(one));
    const kind = sent.findLast(one => valuesOf(one).size > 0)?.kind;
    return sent.findLast(one => isDelivered(one) && one.kind === kind && valuesOf(one).size === 0) ?? [];
  });
  await deliverAndWait(director, heartbeats);
}
