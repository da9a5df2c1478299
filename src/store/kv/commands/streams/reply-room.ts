/**
 * Bounds the number of stream entries in one reply. An entry takes about eight times as much memory in a reply as in a packed node. So from
 * `PACKED_LEVEL` on, a stream can fit the data limit although a reply with all its entries would end the node.
 *
 * @module
 */
import type { Context } from '../../execution/command.ts';
import { PACKED_LEVEL } from '../../level.ts';
import type { StreamId } from '../../values/stream/stream-id.ts';
import type { StreamValue } from '../../values/stream/stream-value.ts';

const entryBytesOf = (stream: StreamValue | undefined): number =>
  stream === undefined || stream.savedBytes === 0 ? 0 : stream.entriesMemoryBytes / Math.max(1, stream.size);

/** Returns the most entries that XREAD and XREADGROUP return from each of the streams. The client gets the others with its next call. */
export function maxReadCount(
  context: Context,
  streams: readonly { readonly value: StreamValue | undefined }[],
): number {
  let bytes = 0;
  for (const { value } of streams) bytes += entryBytesOf(value);
  if (context.level < PACKED_LEVEL || bytes === 0) return Number.POSITIVE_INFINITY;
  return Math.max(1, Math.floor(context.maxResultBytes / bytes));
}

/** Whether the first `count` entries from `start` to `end` would take more memory than both the data limit and the limit of replies. */
export function isRangeTooLarge(
  context: Context,
  stream: StreamValue,
  [start, end]: readonly [StreamId, StreamId],
  count: number,
): boolean {
  if (context.level < PACKED_LEVEL) return false;
  const maxCount = Math.max(context.maxResultBytes, context.dataLimitBytes) / entryBytesOf(stream);
  return count > maxCount && stream.size > maxCount && stream.countNear(start, end) > maxCount;
}
