/**
 * The invariants of rooms, waits and gaps between two entries. The parts of the waiters check their private indexes in `verify` methods.
 *
 * @module
 */
import { assert } from '../assert.ts';
import { isErrorReply } from '../replies/reply.ts';
import { type Gap, type KeyGaps, NEVER } from './key-gaps.ts';
import type { Room, Wait } from './wait.ts';

export function verifyRoom(room: Room, lastOrdinal: number): void {
  for (const id of room.used) assert(id > room.floor, 'a room remembers only ids above its floor');
  let previous = 0;
  for (const [id, wait] of room.waits) {
    assert(wait.id === id && wait.room === room, 'a wait is in its room under its id');
    assert(id <= room.floor || room.used.has(id), 'the id of a wait cannot begin a second wait');
    assert(wait.ordinal > previous, 'a room has its waits in the order of their arrival');
    assert(wait.ordinal <= lastOrdinal, 'no later wait gets the ordinal of a present one');
    previous = wait.ordinal;
  }
}

/** @param gaps the gaps of the wait */
export function verifyResult({ result, room, keys }: Wait, gaps: readonly Gap[]): void {
  if (result === null || isErrorReply(result.reply))
    assert(gaps.length === 0, 'a wait that has taken nothing has no gap');
  for (const { owner } of gaps) assert(keys.includes(owner.key), 'a wait takes only from its own keys');
  if (result === null) return;
  const isTimed = result.dueMs !== NEVER;
  assert(!isTimed || result.state === 'reserved', 'only a reserved result has a time limit');
  if (room.silentSinceMs === null) return;
  assert(!isTimed && result.state !== 'postponed', 'no client waits for the claim of a silent node');
}

export function verifyKeyGaps(owner: KeyGaps): void {
  assert(!owner.isUnused, 'a key without gaps and movers is forgotten');
  // A key that has expired keeps its places until it is removed.
  const value = owner.store.valueEvenIfDue(owner.key);
  const length = typeof value === 'object' && value.type === 'list' ? value.size : 0;
  let previous = -1;
  for (const { position, value: gaps } of owner.gaps.entries()) {
    assert(position > previous && position <= length, 'the gaps lie in their list, in ascending order');
    assert(gaps.length > 0, 'a place has a gap');
    for (const gap of gaps) {
      assert(gap.owner === owner, 'a gap knows its key');
      assert(gap.run.count > 0 === (gap.type === 'list'), 'exactly the gaps of lists count their items');
    }
    previous = position;
  }
  previous = -1;
  for (const { position, value: ordinal } of owner.movedItems.entries()) {
    assert(position > previous && position < length, 'the moved items lie in their list, in ascending order');
    assert(owner.movers.has(ordinal), 'a moved item belongs to a wait');
    previous = position;
  }
}
