/**
 * Counts the elections that a node has won, from the reports of the nodes. A term has at most one leader.
 *
 * @module
 */
import type { RaftStatus } from '../../../contract/status/status.ts';

export class ElectionCount {
  /** Null until a node has reported. */
  count: number | null = null;
  /** For each node, the last term that it has led. Late votes can let a node win a term that the others have left. */
  readonly #ledTerms = new Map<number, number>();

  reported({ leader, term }: RaftStatus): void {
    this.count ??= 0;
    if (leader === null || term <= (this.#ledTerms.get(leader) ?? 0)) return;
    this.#ledTerms.set(leader, term);
    this.count++;
  }
}
