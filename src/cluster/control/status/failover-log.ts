/**
 * Times the failovers of a cluster, from the ends of its nodes and from their reports.
 *
 * @module
 */
import type { Failover, RaftStatus } from '../../../contract/status/status.ts';

/** The log drops older failovers. A test reads the status far more often than it kills leaders. */
const MAX_FAILOVERS = 16;

type Reign = Pick<RaftStatus, 'leader' | 'term' | 'voters'>;

export class FailoverLog {
  /** The last report of each running node. */
  readonly #reigns = new Map<number, Reign>();
  /** The last leader that a majority has followed. Its node is null after its crash. */
  #leader: { readonly node: number | null; readonly term: number } = { node: null, term: 0 };
  #failovers: readonly Failover[] = [];

  get newest(): readonly Failover[] {
    return this.#failovers;
  }

  /** A node was killed or has crashed. */
  ended(node: number, atMs: number): void {
    const wasLeading = this.#leader.node === node && this.#reigns.get(node)?.leader === node;
    this.#reigns.delete(node);
    if (!wasLeading) return;
    this.#leader = { ...this.#leader, node: null };
    const sequence = (this.#failovers.at(-1)?.sequence ?? 0) + 1;
    this.#failovers = [...this.#failovers, { sequence, crashedAtMs: atMs, endedAtMs: null }].slice(
      -MAX_FAILOVERS,
    );
  }

  reported(node: number, reign: Reign, atMs: number): void {
    this.#reigns.set(node, reign);
    const { leader, term, voters } = reign;
    if (leader === null || term <= this.#leader.term || !this.#reigns.has(leader)) return;
    const followers = voters.filter(voter => {
      const other = this.#reigns.get(voter);
      return other?.leader === leader && other.term === term;
    });
    if (2 * followers.length <= voters.length) return;
    this.#leader = { node: leader, term };
    this.#failovers = this.#failovers.map(failover => ({
      ...failover,
      endedAtMs: failover.endedAtMs ?? atMs,
    }));
  }
}
