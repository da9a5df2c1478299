/**
 * Latency of messages between nodes, and to and from services. Messages of clients have none, because a client is at the same place as its
 * node.
 *
 * The distributions match `latency-dist` and `latency-for` in https://github.com/jepsen-io/maelstrom/blob/v0.2.3/src/maelstrom/net.clj
 *
 * @module
 */
import type { LoadRandom } from '../../../src/base/load-random.ts';

export const LATENCY_DISTRIBUTIONS = ['constant', 'uniform', 'exponential'] as const;

export interface Latency {
  readonly meanMs: number;
  /** `uniform`: from 0 to twice the mean. */
  readonly distribution: (typeof LATENCY_DISTRIBUTIONS)[number];
}

export function drawLatencyMs({ meanMs, distribution }: Latency, random: LoadRandom): number {
  switch (distribution) {
    case 'constant':
      return meanMs;
    case 'uniform':
      return random.next() * 2 * meanMs;
    case 'exponential':
      return -Math.log(1 - random.next()) * meanMs;
  }
}
