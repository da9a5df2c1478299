/**
 * Entries that a group gave to a blocked consumer, and that reached no client. The group's position goes back, unless it has passed later
 * entries. The entries then wait as pending entries of a consumer with a fixed name, and the next read of new entries delivers them first.
 *
 * @module
 */
import type { Context } from '../../execution/command.ts';
import { WRONG } from '../../execution/context.ts';
import { WAITERS_LEVEL } from '../../level.ts';
import { isArrayReply, type Reply } from '../../replies/reply.ts';
import type { Consumer, ConsumerGroup } from '../../values/stream/consumer-group.ts';
import { FIRST_ID, previousId, type StreamId } from '../../values/stream/stream-id.ts';
import type { StreamValue } from '../../values/stream/stream-value.ts';
import { held } from '../collection-access.ts';
import { parseId } from './stream-arguments.ts';
import type { ReadArguments } from './xread-arguments.ts';

const RETURNED = 'raftkv:returned';

/** Returns the consumer that holds the returned entries of a group, if there is one. */
export const returnedOf = (context: Context, group: ConsumerGroup): Consumer | undefined =>
  context.level < WAITERS_LEVEL ? undefined : group.consumer(RETURNED);

/** Whether a read of new entries would deliver any. */
export function hasUnread(context: Context, value: StreamValue, group: ConsumerGroup): boolean {
  if ((value.last()?.id ?? FIRST_ID) > group.lastId) return true;
  for (const [id] of returnedOf(context, group)?.pending.from(FIRST_ID) ?? []) {
    if (value.entry(id) !== undefined) return true;
  }
  return false;
}

/** Takes back the entries of one stream in a reply of XREADGROUP. Returns false if other clients have claimed, acknowledged or deleted all of them. */
export function returnEntries(context: Context, read: ReadArguments, reply: Reply, key: string): boolean {
  const streams = typeof reply === 'object' && reply !== null && 'items' in reply ? reply.items : [];
  // A command may name a stream twice.
  const ids = streams.flatMap((name, at) => (name === key ? idsOf(streams[at + 1] ?? null) : []));
  context.databases.shared.cause = 'xreadgroup';
  return returnToStream(context, read, key, ids);
}

function idsOf(entries: Reply): readonly StreamId[] {
  if (!isArrayReply(entries)) return [];
  return entries.flatMap(entry => (isArrayReply(entry) ? (parseId(String(entry[0])) ?? []) : []));
}

function returnToStream(
  context: Context,
  read: ReadArguments,
  key: string,
  ids: readonly StreamId[],
): boolean {
  const stream = held(context, key, 'stream');
  if (stream === undefined || stream === WRONG) return false;
  const group = stream.value.group(read.group?.name ?? '');
  if (group === undefined) return false;
  const isUntouched = (id: StreamId): boolean => {
    if (id > group.lastId || stream.value.entry(id) === undefined) return false;
    const pending = group.pending.get(id);
    if (pending === undefined) return read.acknowledgesItself;
    return pending.consumer === read.group?.consumer && pending.deliveries === 1;
  };
  const returning = ids.filter(isUntouched);
  if (returning.length === 0) return false;
  context.store.beforeChange(stream.entry);
  const returned = group.see(RETURNED, context.nowMs);
  for (const id of returning)
    group.deliver(id, { consumer: RETURNED, deliveredMs: context.nowMs, deliveries: 0 });
  rewind(stream.value, group, returned);
  context.store.afterChange(stream.entry);
  return true;
}

/** Moves the position of a group back over the returned entries that it has delivered last. */
function rewind(value: StreamValue, group: ConsumerGroup, returned: Consumer): void {
  while (returned.pending.get(group.lastId) !== undefined) {
    const before = previousId(group.lastId) ?? FIRST_ID;
    group.acknowledge(group.lastId);
    group.lastId = value.downFrom(before, FIRST_ID).next().value?.id ?? FIRST_ID;
    if (group.entriesRead !== null) group.entriesRead = Math.max(group.entriesRead - 1, 0);
  }
  if (returned.pending.size === 0) group.removeConsumer(returned);
}
