/**
 * Counts how many entries a consumer group has read since the first entry that the stream ever had, and how many it still has to read (lag).
 *
 * The count is exact if no entry after the group's position was deleted. Otherwise it is known only at the ends of the stream. The rules follow
 * `streamEstimateDistanceFromFirstEverEntry` and `streamReplyWithCGLag` of Redis 8.0.
 *
 * @module
 */
import type { ConsumerGroup } from './consumer-group.ts';
import { FIRST_ID, type StreamId } from './stream-id.ts';
import type { StreamValue } from './stream-value.ts';

/**
 * Level from which the count follows Redis 8.0. Below it, the count follows Redis 7.0, where a group that begins before the first entry keeps the
 * count given to XGROUP.
 */
const EXACT_LEVEL = 3;

/** Updates the count after the group received the entry `id`, which must be above all ids it received before. */
export function noteRead(stream: StreamValue, group: ConsumerGroup, id: StreamId, level: number): void {
  const isExact =
    level < EXACT_LEVEL
      ? !hasDeletedFrom(stream, id)
      : group.lastId >= stream.firstId && !hasDeletedFrom(stream, group.lastId);
  if (group.entriesRead !== null && isExact) group.entriesRead++;
  else if (stream.entriesAdded > 0) group.entriesRead = countUpTo(stream, id);
  group.lastId = id;
}

/** Returns the number of entries that the group has not received yet, or null if it is unknown. */
export function lagOf(stream: StreamValue, group: ConsumerGroup, level: number): number | null {
  const { entriesAdded, size, firstId, maxDeletedId } = stream;
  if (entriesAdded === 0) return 0;
  if (level >= EXACT_LEVEL && size === 0) return 0;
  if (level >= EXACT_LEVEL && group.lastId < firstId && maxDeletedId < firstId) return size;
  const isExact = group.entriesRead !== null && !hasDeletedFrom(stream, group.lastId);
  const read = isExact ? group.entriesRead : countUpTo(stream, group.lastId);
  return read === null ? null : entriesAdded - read;
}

function hasDeletedFrom(stream: StreamValue, start: StreamId): boolean {
  const { size, maxDeletedId, firstId } = stream;
  if (size === 0 || maxDeletedId === FIRST_ID || firstId > maxDeletedId) return false;
  return start <= maxDeletedId;
}

/** Returns how many entries the stream has ever had up to `id`, or null if that is unknown. */
export function countUpTo(stream: StreamValue, id: StreamId): number | null {
  const { entriesAdded, size, lastId, firstId, maxDeletedId } = stream;
  if (entriesAdded === 0) return 0;
  if (size === 0 && id <= lastId) return entriesAdded;
  if (id === lastId) return entriesAdded;
  if (id > lastId) return null;
  if (maxDeletedId !== FIRST_ID && maxDeletedId >= firstId) return null;
  if (id < firstId) return entriesAdded - size;
  return id === firstId ? entriesAdded - size + 1 : null;
}
