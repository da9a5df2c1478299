/**
 * Creates consumers, which exist from their first read or claim, and updates their times.
 *
 * @module
 */

import type { Context } from '../../execution/command.ts';
import { NAME_TOO_LONG } from '../../limits.ts';
import { limitError } from '../../replies/limit-errors.ts';
import type { Consumer, ConsumerGroup } from '../../values/stream/consumer-group.ts';

export const LONG_NAME = limitError(`ERR ${NAME_TOO_LONG}`);

/** Whether the command would create a consumer whose name is too long. */
export const isLongNewName = (context: Context, group: ConsumerGroup | undefined, name: string): boolean =>
  context.isNameTooLong(name) && group?.consumer(name) === undefined;

/** Returns the consumer with this name and records that it is active now. Creates the consumer if necessary. */
export function seeConsumer(context: Context, key: string, group: ConsumerGroup, name: string): Consumer {
  if (group.consumer(name) === undefined) context.store.notify(key, 'xgroup-createconsumer');
  return group.see(name, context.nowMs);
}

/** Records that the consumer receives an entry now, by reading or claiming it. */
export function noteGiven(context: Context, group: ConsumerGroup, consumer: Consumer): void {
  if (context.level >= 3) group.gave(consumer.name, context.nowMs);
}
