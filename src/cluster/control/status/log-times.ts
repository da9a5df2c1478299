/**
 * Records when each node's log reached which entry. The times come from the nodes' reports, which arrive several times
 * per second.
 *
 * @module
 */
import type { RaftStatus } from '../../../contract/status/status.js';
import { shrinkable } from '../../../store/thresholds.js';

interface Growth {
  readonly atMs: number;
  readonly last: number;
  readonly lastTerm: number;
  readonly commit: number;
  readonly isLeader: boolean;
}

/** Times at which one log entry was stored and committed. */
export interface EntryTimes {
  readonly index: number;
  /**
   * Nodes whose logs contain the entry, in the order in which they reported it. `atMs` is the time of the first report
   * that includes the entry, so the node may have stored it slightly earlier. Null if that was too long ago.
   */
  readonly stored: readonly { readonly node: number; readonly atMs: number | null }[];
  /** Time of the first report that the entry is committed. Null if no node has reported this, or if it was too long ago. */
  readonly committedAtMs: number | null;
  /** First leader that reported the entry. Null if no leader has reported it, or if it was too long ago. */
  readonly leader: number | null;
}

let MAX_GROWTHS = 3_000;

shrinkable(size => {
  MAX_GROWTHS = size(MAX_GROWTHS, 20);
});

export class LogTimes {
  readonly #nodes = new Map<number, Growth[]>();

  add(node: number, raft: RaftStatus | null, atMs: number): void {
    if (raft === null) return;
    const growths = this.#nodes.get(node) ?? [];
    this.#nodes.set(node, growths);
    const { lastIndex: last, lastTerm, commit, role } = raft;
    const before = growths.at(-1);
    if (before?.last === last && before.lastTerm === lastTerm && before.commit === commit) return;
    growths.push({ atMs, last, lastTerm, commit, isLeader: role === 'leader' });
    if (growths.length > MAX_GROWTHS) growths.splice(0, MAX_GROWTHS / 10);
  }

  /** @param term the term of the entry, if it is known. A log that ends in an earlier term has another entry at this index */
  of(index: number, term = 0): EntryTimes {
    const hasEntry = ({ last, lastTerm }: Growth): boolean => last >= index && lastTerm >= term;
    const stored: { node: number; atMs: number | null }[] = [];
    let committedAtMs: number | null = null;
    let led: { readonly node: number; readonly atMs: number } | null = null;
    for (const [node, growths] of this.#nodes) {
      const had = growths.findIndex(hasEntry);
      if (had >= 0) stored.push({ node, atMs: had === 0 ? null : (growths[had]?.atMs ?? null) });
      const lead = growths.findIndex(growth => growth.isLeader && hasEntry(growth));
      const leadAtMs = lead > 0 ? growths[lead]?.atMs : undefined;
      if (leadAtMs !== undefined && leadAtMs < (led?.atMs ?? Number.POSITIVE_INFINITY))
        led = { node, atMs: leadAtMs };
      const knew = growths.findIndex(({ commit }) => commit >= index);
      const knewMs = knew > 0 ? growths[knew]?.atMs : undefined;
      if (knewMs !== undefined && knewMs < (committedAtMs ?? Number.POSITIVE_INFINITY))
        committedAtMs = knewMs;
    }
    stored.sort((one, other) => (one.atMs ?? 0) - (other.atMs ?? 0));
    return { index, stored, committedAtMs, leader: led?.node ?? null };
  }
}
