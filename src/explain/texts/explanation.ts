/**
 * An explanation, as a window shows it.
 *
 * @module
 */

import type { ClusterStatus } from '../../contract/status/status.ts';

export interface Explanation {
  readonly title: string;
  /** One paragraph for each item. An empty item is a blank line. */
  readonly lines: readonly string[];
}

/** Explains how slowed time affects the stated times of timers, heartbeats and writes. */
export function paceLines({ speed = 1 }: ClusterStatus): readonly string[] {
  if (speed === 1) return [];
  return speed === 0
    ? ['Time between the nodes is stopped. No timer runs out and no write commits until it continues.']
    : [`Time between the nodes runs at ${speed} of its speed: all times given here take longer.`];
}
