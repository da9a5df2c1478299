/**
 * Counts the reads that could have been stale: answered reads that began after a write of their key was acknowledged.
 *
 * @module
 */
import { type Operation, READS } from '../history/history.ts';

interface KeyTimes {
  firstAcknowledgedNs: number;
  readonly readsNs: number[];
}

export class ReadsAfterWrites {
  readonly #keys = new Map<string, KeyTimes>();

  /** The operations may come in any order. */
  take({ op, key, ok, output, callNs, returnNs }: Operation): void {
    if (ok !== true || returnNs === null) return;
    const times = this.#keys.getOrInsertComputed(key, () => ({
      firstAcknowledgedNs: Number.POSITIVE_INFINITY,
      readsNs: [],
    }));
    if (READS.has(op)) times.readsNs.push(callNs);
    else if (output !== false) times.firstAcknowledgedNs = Math.min(times.firstAcknowledgedNs, returnNs);
  }

  get count(): number {
    let count = 0;
    for (const { firstAcknowledgedNs, readsNs } of this.#keys.values())
      count += readsNs.filter(callNs => callNs >= firstAcknowledgedNs).length;
    return count;
  }
}
