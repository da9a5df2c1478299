/**
 * Creates consumers, which exist from their first read or claim, and updates their times.
 *
 * @module
 */

import type { Context } from '../../execution/command.ts';
import { REDIS_8_LEVEL } from '../../level.ts';
import { NAME_TOO_LONG } from '../../limits.ts';
import { limitError } from '../../replies/limit-errors.ts';
import type { Entry } from '../../store/entry.ts';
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

/**
 * Records that a consumer has asked for entries and got none. For a known consumer, that is no change of the key: it must not abort transactions.
 * A partial store would have to write each poll to its source, so it records only a new consumer.
 */
export function seeIdleConsumer(context: Context, entry: Entry, group: ConsumerGroup, name: string): void {
  const { store, nowMs } = context;
  const known = group.consumer(name);
  if (known === undefined) {
    store.beforeChange(entry);
    seeConsumer(context, entry.key, group, name);
    store.afterChange(entry);
  } else if (context.level >= REDIS_8_LEVEL && !context.isPartial && known.seenMs !== nowMs) {
    store.changeQuietly(entry, () => group.see(name, nowMs));
  }
}

/** Records that the consumer receives an entry now, by reading or claiming it. */
export function noteGiven(context: Context, group: ConsumerGroup, consumer: Consumer): void {
  if (context.level >= 3) group.gave(consumer.name, context.nowMs);
}
