/**
 * Describes the log of a node by the terms of its entries.
 *
 * @module
 */
import type { Raft } from '../../raft/raft.ts';

const TAIL_ENTRIES = 32;
/** Maximum number of terms that are reported before the tail. Older ones are left out. */
const OLDER_TERMS = 8;

export interface LogStatus {
  readonly firstIndex: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
  readonly commit: number;
  readonly applied: number;
  /** Terms of the last entries, oldest first. The last term belongs to `lastIndex`. */
  readonly tailTerms: readonly number[];
  /** Terms of the entries before `tailTerms`, as alternating first index and term. Absent if there are none, or they are unknown. */
  readonly olderTerms?: readonly number[];
}

/** Asks the core, because the storage lacks the entries that wait for the disk, and still has those that they replace. */
export function describeLog(raft: Raft, applied: number): LogStatus {
  const { firstIndex, lastIndex, commitIndex: commit } = raft;
  const termOf = (index: number): number => raft.termAt(index) ?? 0;
  const tailTerms = termsOfTail(termOf, firstIndex, lastIndex);
  const olderTerms = termStarts(termOf, firstIndex, lastIndex - tailTerms.length);
  const log = { firstIndex, lastIndex, lastTerm: termOf(lastIndex), commit, applied, tailTerms };
  return olderTerms.length === 0 ? log : { ...log, olderTerms };
}

type TermOf = (index: number) => number;

function termsOfTail(termOf: TermOf, firstIndex: number, lastIndex: number): readonly number[] {
  const terms: number[] = [];
  for (let index = Math.max(firstIndex, lastIndex - TAIL_ENTRIES + 1); index <= lastIndex; index++) {
    terms.push(termOf(index));
  }
  return terms;
}

/** Finds the first index of each of the last terms by binary search, because terms never decrease along a log. */
function termStarts(termOf: TermOf, first: number, last: number): readonly number[] {
  const starts: number[] = [];
  for (let end = last; end >= first && starts.length < 2 * OLDER_TERMS;) {
    const term = termOf(end);
    let [low, high] = [first, termOf(first) === term ? first : end];
    while (low < high) {
      const middle = Math.floor((low + high) / 2);
      if (termOf(middle) < term) low = middle + 1;
      else high = middle;
    }
    starts.unshift(low, term);
    end = low - 1;
  }
  return starts;
}
