/**
 * Decides what happens to the pending entries of consumer groups when entries are removed from the stream, as in Redis 8.2.
 *
 * @module
 */
import type { WorkMeter } from '../../execution/work-meter.ts';
import type { StreamId } from '../../values/stream/stream-id.ts';
import type { StreamValue, Trim } from '../../values/stream/stream-value.ts';

/**
 * - `KEEPREF`: the entry stays pending in the groups.
 * - `DELREF`: the entry is removed from the pending entries of all groups.
 * - `ACKED`: an entry is removed from the stream only if all groups have read and acknowledged it.
 */
export type ReferencePolicy = 'KEEPREF' | 'DELREF' | 'ACKED';

const POLICIES: readonly ReferencePolicy[] = ['KEEPREF', 'DELREF', 'ACKED'];

/** Returns undefined if the word is not a policy. */
export const referencePolicy = (word: string): ReferencePolicy | undefined =>
  POLICIES.find(policy => policy === word.toUpperCase());

/** Returns a function that tells whether all groups have read and acknowledged an entry. */
export function isAcknowledged(stream: StreamValue): (id: StreamId) => boolean {
  const groups = stream.groups();
  return id => groups.every(([, { lastId, pending }]) => id <= lastId && pending.get(id) === undefined);
}

/** Removes the entry from the pending entries of all groups. */
export function forgetReferences(stream: StreamValue, id: StreamId): void {
  for (const [, group] of stream.groups()) group.acknowledge(id);
}

/** Trims the stream and returns the number of removed entries. */
export function trimBy(
  stream: StreamValue,
  trim: Trim,
  policy: ReferencePolicy,
  meter: WorkMeter,
  beforeRemoval?: () => void,
): number {
  if (policy === 'KEEPREF') return stream.trim(trim, beforeRemoval);
  const mayGo = policy === 'ACKED' ? isAcknowledged(stream) : () => true;
  const isChosen = (id: StreamId): boolean => {
    meter.work += 1 + stream.groupCount;
    return mayGo(id);
  };
  const removed = stream.trimChosen(trim, isChosen, beforeRemoval);
  if (policy === 'DELREF') for (const id of removed) forgetReferences(stream, id);
  return removed.length;
}
