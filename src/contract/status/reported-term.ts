/**
 * Reads the term of an entry from a node's report.
 *
 * @module
 */
import type { RaftStatus } from './status.ts';

/** Returns undefined for an entry that the log lacks, or that is too old for the report. */
export function reportedTerm(
  { lastIndex, tailTerms, olderTerms = [] }: RaftStatus,
  index: number,
): number | undefined {
  if (index > lastIndex) return undefined;
  if (index > lastIndex - tailTerms.length) return tailTerms.at(index - lastIndex - 1);
  const start = olderTerms.findLastIndex((first, at) => at % 2 === 0 && first <= index);
  return start === -1 ? undefined : olderTerms[start + 1];
}
