/**
 * Records when each node's log reached which entry. The times come from the nodes' reports, which arrive several times
 * per second.
 *
 * @module
 */

import type { RaftStatus } from '../../../contract/status/status.ts';
import type { EntryPosition } from '../../../store/raft/types/decision.ts';
import { shrinkable } from '../../../store/thresholds.ts';

interface Growth {
  readonly atMs: number;
  readonly last: number;
  readonly lastTerm: number;
  readonly commit: number;
  readonly isLeader: boolean;
  /** The first reported entry of each term. */
  readonly termStarts: readonly EntryPosition[];
}

function termStartsOf({ lastIndex, tailTerms, olderTerms = [] }: RaftStatus): readonly EntryPosition[] {
  const older = olderTerms.flatMap((index, at) =>
    at % 2 === 0 ? [{ index, term: olderTerms[at + 1] ?? 0 }] : [],
  );
  const tail = tailTerms.map((term, at) => ({ index: lastIndex - tailTerms.length + 1 + at, term }));
  return [...older, ...tail].filter(({ term }, at, all) => term !== all[at - 1]?.term);
}

const termAt = ({ last, termStarts }: Growth, index: number): number | undefined =>
  index > last ? undefined : termStarts.findLast(start => start.index <= index)?.term;

/** Times at which one log entry was stored and committed. */
export interface EntryTimes extends EntryPosition {
  /**
   * Nodes whose logs contain the entry, in the order in which they reported it. `atMs` is the time of the first report
   * that includes the entry, so the node may have stored it slightly earlier. Null if that was too long ago.
   */
  readonly stored: readonly { readonly node: number; readonly atMs: number | null }[];
  /** Time of the first report that the entry is committed. Null if no node has reported this, or if it was too long ago. */
  readonly committedAtMs: number | null;
  /** The leader of the entry's term. Null if it has not reported the entry, or if it was too long ago. */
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
    const growths = this.#nodes.getOrInsert(node, []);
    const { lastIndex: last, lastTerm, commit, role } = raft;
    const before = growths.at(-1);
    if (before?.last === last && before.lastTerm === lastTerm && before.commit === commit) return;
    const isSameTerm = before?.termStarts.at(-1)?.term === lastTerm;
    const termStarts = isSameTerm ? before.termStarts : termStartsOf(raft);
    growths.push({ atMs, last, lastTerm, commit, isLeader: role === 'leader', termStarts });
    if (growths.length > MAX_GROWTHS) growths.splice(0, MAX_GROWTHS / 10);
  }

  /** Returns the committed entry at an index. Its term is 0 if no report names it. */
  committedAt(index: number): EntryPosition {
    const knowsIt = (growth: Growth): boolean =>
      growth.commit >= index && termAt(growth, index) !== undefined;
    const growth = [...this.#nodes.values()].flat().find(knowsIt);
    return { index, term: growth === undefined ? 0 : (termAt(growth, index) ?? 0) };
  }

  /** Returns the times of a committed entry. */
  of({ index, term }: EntryPosition): EntryTimes {
    const hasEntry = (growth: Growth): boolean => {
      const reported = termAt(growth, index);
      // A snapshot replaces only committed entries.
      return reported === undefined ? growth.commit >= index : reported === term;
    };
    const stored: { node: number; atMs: number | null }[] = [];
    let committedAtMs: number | null = null;
    let led: { readonly node: number; readonly atMs: number } | null = null;
    for (const [node, growths] of this.#nodes) {
      const had = growths.findIndex(hasEntry);
      if (had >= 0) stored.push({ node, atMs: had === 0 ? null : (growths[had]?.atMs ?? null) });
      const lead = growths.findIndex(
        growth => growth.isLeader && growth.lastTerm === term && hasEntry(growth),
      );
      const leadAtMs = lead > 0 ? growths[lead]?.atMs : undefined;
      if (leadAtMs !== undefined && leadAtMs < (led?.atMs ?? Number.POSITIVE_INFINITY))
        led = { node, atMs: leadAtMs };
      const knew = growths.findIndex(({ commit }) => commit >= index);
      const knewMs = knew > 0 ? growths[knew]?.atMs : undefined;
      if (knewMs !== undefined && knewMs < (committedAtMs ?? Number.POSITIVE_INFINITY))
        committedAtMs = knewMs;
    }
    stored.sort((one, other) => (one.atMs ?? 0) - (other.atMs ?? 0));
    return { index, term, stored, committedAtMs, leader: led?.node ?? null };
  }
}
