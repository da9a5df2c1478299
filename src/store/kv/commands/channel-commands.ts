/**
 * The Pub/Sub records of the log. They change no key: each replica passes them to the gateway of its node.
 *
 * @module
 */

import { decodeAnnouncement } from '../channels/announcement.ts';
import type { Command, Context } from '../execution/command.ts';
import { BY_ARGUMENTS } from '../execution/costs.ts';
import { NO_KEYS } from '../execution/key-places.ts';
import { SUBSCRIBER_COUNT_LEVEL } from '../level.ts';
import { OK } from '../replies/reply.ts';

/** Sends a message to the subscribers of this replica's node, as soon as the record can no longer be undone. */
export function publishMessage(context: Context, channel: string, message: string, isShard: boolean): void {
  context.publishedCount++;
  context.databases.shared.observer?.published?.(channel, message, isShard);
}

const common = {
  cost: BY_ARGUMENTS,
  access: 'write',
  growth: 'never',
  family: 'raft',
  keys: NO_KEYS,
} as const;

/** The reply differs between replicas. Scripts and sessions would store the reply, so they cannot find these rows by name. */
const publishRow = (name: string, opcode: number, isShard: boolean): Command => ({
  ...common,
  name,
  opcode,
  arity: 3,
  summary: 'Publishes a message, and returns the number of receivers',
  execute: (context, [channel = '', message = '']) => {
    publishMessage(context, channel, message, isShard);
    return context.isOwnBatch ? (context.channels?.receivers(channel, isShard) ?? 0) : 0;
  },
});

export const PUBLISH = publishRow('publish', 921, false);
export const SPUBLISH = publishRow('spublish', 922, true);

/** `../channels/announcement.ts` describes the arguments. */
export const LOG_SUBSCRIPTIONS: Command = {
  ...common,
  name: 'log.subscriptions',
  opcode: 923,
  arity: -4,
  summary: 'Announces the subscriptions of a node',
  execute: (context, args) => {
    const announcement = decodeAnnouncement(args);
    if (context.level >= SUBSCRIBER_COUNT_LEVEL) context.subscribers.apply(announcement);
    context.channels?.announced(announcement);
    return OK;
  },
};
