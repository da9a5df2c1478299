/**
 * Checks the log and the vote of a node against its last report.
 *
 * @module
 */
import type { RaftStatus } from '../../../../contract/status/status.ts';
import type { Condition } from '../condition.ts';
import type { ExecutionContext } from './execution-context.ts';
import { type Observation, undecided } from './observation.ts';
import { statusOf } from './read-measure.ts';
import { resolvePick, resolvePicks } from './resolve-nodes.ts';

type Of<Kind extends Condition['kind']> = Extract<Condition, { readonly kind: Kind }>;

export function checkVote(
  { node: pick, votedFor, negated }: Of<'vote'>,
  context: ExecutionContext,
): Observation {
  const status = context.control.status();
  const { node, raft } = statusOf(resolvePick(pick, context), status);
  const wanted = votedFor === null ? null : resolvePick(votedFor, context);
  // An external program may have a vote that it does not show.
  if (raft === null || (raft.vote === null && status.program !== undefined))
    return undecided(`vote of ${node} was never reported`);
  const seen = `vote of ${node} is ${raft.vote ?? 'none'} in term ${raft.term}`;
  return { holds: (raft.vote === wanted) !== negated, seen };
}

/** Returns undefined for an entry that is too old for the report. */
function termAt({ lastIndex, tailTerms, olderTerms = [] }: RaftStatus, index: number): number | undefined {
  if (index > lastIndex - tailTerms.length) return tailTerms.at(index - lastIndex - 1);
  const start = olderTerms.findLastIndex((first, at) => at % 2 === 0 && first <= index);
  return start === -1 ? undefined : olderTerms[start + 1];
}

function logText({ firstIndex, lastIndex, tailTerms }: RaftStatus): string {
  if (tailTerms.length === lastIndex) return tailTerms.join(' ') || 'empty';
  if (lastIndex < firstIndex) return `empty after the snapshot of entry ${lastIndex}`;
  const gap = lastIndex - tailTerms.length >= firstIndex ? '… ' : '';
  return `${gap}${tailTerms.join(' ')} (entries ${firstIndex} to ${lastIndex})`;
}

export function checkLog({ node: pick, terms, negated }: Of<'log'>, context: ExecutionContext): Observation {
  const status = context.control.status();
  const { node, raft } = statusOf(resolvePick(pick, context), status);
  if (raft === null || status.program !== undefined)
    return undecided(`node ${node} has not reported the terms of its log`);
  const seen = `log of ${node} is ${logText(raft)}`;
  if (raft.lastIndex - raft.firstIndex + 1 !== terms.length) return { holds: negated, seen };
  const matches = terms.map((term, at) => {
    const actual = termAt(raft, raft.firstIndex + at);
    return actual === undefined
      ? null
      : actual === (typeof term === 'number' ? term : context.valueOf(term.name));
  });
  if (matches.includes(false)) return { holds: negated, seen };
  return matches.includes(null)
    ? undecided(`${seen}, and the node does not report its oldest terms`)
    : { holds: !negated, seen };
}

/** Two logs that end in the same entry are equal (Log Matching, §5.3 of the Raft paper), wherever their snapshots have cut them. */
export function checkSameLog(
  { node, other, negated }: Of<'same-log'>,
  context: ExecutionContext,
): Observation {
  const status = context.control.status();
  const [one, two] = resolvePicks([node, other], context).map(picked => statusOf(picked, status));
  if (one?.raft == null || two?.raft == null || status.program !== undefined)
    return undecided(`node ${(one?.raft == null ? one : two)?.node} has not reported the terms of its log`);
  const isSame = one.raft.lastIndex === two.raft.lastIndex && one.raft.lastTerm === two.raft.lastTerm;
  const seen = `log of ${one.node} is ${logText(one.raft)}, log of ${two.node} is ${logText(two.raft)}`;
  return { holds: isSame !== negated, seen };
}
