/**
 * An explanation, as a window shows it.
 *
 * @module
 */

import type { ClusterStatus } from '../../contract/status/status.js';
import type { EntryAt } from '../view/selected.js';

export interface Explanation {
  readonly title: string;
  /** One paragraph for each item. An empty item is a blank line. */
  readonly lines: readonly string[];
  /** The id of the explained line of a command. */
  readonly command?: number;
  /** The explained log entry. */
  readonly entry?: EntryAt;
  /** The explained key of the store, as bytes. */
  readonly key?: string;
  /** Variable of the cluster with further details, such as `call:7` or `times:1284`. */
  readonly life?: string;
  readonly sinceMs?: number;
  /** Time of the reply, by which the entry was committed. */
  readonly repliedAtMs?: number;
}

/** Explains how slowed time affects the stated times of timers, heartbeats and writes. */
export function paceLines({ speed = 1 }: ClusterStatus): readonly string[] {
  if (speed === 1) return [];
  return speed === 0
    ? ['Time between the nodes is stopped. No timer runs out and no write commits until it continues.']
    : [`Time between the nodes runs at ${speed} of its speed: all times given here take longer.`];
}
