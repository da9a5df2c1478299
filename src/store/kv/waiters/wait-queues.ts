/**
 * The waits of each key, in the order of their arrival.
 *
 * @module
 */
import { assert } from '../assert.ts';
import type { Wait } from './wait.ts';

export interface WaitQueue {
  readonly database: number;
  readonly key: string;
  readonly waits: Set<Wait>;
  /** Number of waits for a stream. */
  consumers: number;
  /** The same waits by `laneOf`. */
  readonly lanes: Map<string, Set<Wait>>;
}

/** A key is ready for all waits of a lane, or for none. */
export const laneOf = ({ waiting, args }: Wait): string => `${waiting.type} ${waiting.group?.(args) ?? ''}`;

const firstOrdinal = ({ waits }: WaitQueue): number => waits.values().next().value?.ordinal ?? 0;

/** An order of queues that is the same on every replica. The order of a map is not, because a snapshot changes it. */
const byArrival = (one: WaitQueue, other: WaitQueue): number =>
  firstOrdinal(one) - firstOrdinal(other) || (one.key < other.key ? -1 : 1);

export class WaitQueues {
  readonly #databases: (Map<string, WaitQueue> | undefined)[] = [];

  get(database: number, key: string): WaitQueue | undefined {
    return this.#databases[database]?.get(key);
  }

  /** Returns the queues that match, the one with the oldest wait first. */
  filter(matches: (queue: WaitQueue) => boolean): readonly WaitQueue[] {
    return this.#databases.flatMap(queues => [...(queues?.values() ?? [])].filter(matches)).sort(byArrival);
  }

  /** @param expected the waits that these queues must have */
  verify(expected: readonly Wait[]): void {
    let places = 0;
    for (const wait of expected) {
      for (const key of wait.keys)
        assert(
          this.get(wait.database, key)?.waits.has(wait) === true,
          'a waiting client is in the queue of each key',
        );
      places += wait.keys.length;
    }
    for (const queue of this.filter(() => true)) {
      const waits = [...queue.waits];
      assert(waits.length > 0, 'an empty queue is forgotten');
      assert(
        waits.every(({ ordinal }, at) => ordinal > (waits[at - 1]?.ordinal ?? 0)),
        'a queue is in the order of arrival',
      );
      const consumers = waits.filter(({ waiting }) => waiting.type === 'stream');
      assert(queue.consumers === consumers.length, 'a queue counts its consumers');
      const inLanes = [...queue.lanes.values()].reduce((sum, { size }) => sum + size, 0);
      assert(inLanes === waits.length, 'each wait of a queue is in its lane');
      places -= waits.length;
    }
    assert(places === 0, 'the queues have only waiting clients');
  }

  /** Adds a wait that has arrived after all others. */
  append(wait: Wait): void {
    const { database } = wait;
    const queues = this.#databases[database] ?? new Map<string, WaitQueue>();
    this.#databases[database] = queues;
    const lane = laneOf(wait);
    for (const key of wait.keys) {
      const queue = queues.get(key) ?? { database, key, waits: new Set(), consumers: 0, lanes: new Map() };
      queues.set(key, queue);
      queue.waits.add(wait);
      queue.lanes.set(lane, (queue.lanes.get(lane) ?? new Set()).add(wait));
      if (wait.waiting.type === 'stream') queue.consumers++;
    }
  }

  /** Adds waits at their places in the order of arrival. Returns their queues. */
  insert(waits: readonly Wait[]): readonly WaitQueue[] {
    for (const wait of waits) this.append(wait);
    const queues = new Set(
      waits.flatMap(({ database, keys }) => keys.flatMap(key => this.get(database, key) ?? [])),
    );
    for (const queue of queues) {
      const sorted = [...queue.waits].sort((one, other) => one.ordinal - other.ordinal);
      queue.waits.clear();
      for (const wait of sorted) queue.waits.add(wait);
    }
    return [...queues].sort(byArrival);
  }

  remove(wait: Wait): void {
    const queues = this.#databases[wait.database];
    const lane = laneOf(wait);
    for (const key of wait.keys) {
      const queue = queues?.get(key);
      if (queue?.waits.delete(wait) !== true) continue;
      const others = queue.lanes.get(lane);
      others?.delete(wait);
      if (others?.size === 0) queue.lanes.delete(lane);
      if (wait.waiting.type === 'stream') queue.consumers--;
      if (queue.waits.size === 0) queues?.delete(key);
    }
  }
}
