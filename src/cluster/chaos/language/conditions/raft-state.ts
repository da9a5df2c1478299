/**
 * The conditions on the log and the vote of a node. They read its last report.
 *
 * @module
 */
import { reportedTerm } from '../../../../contract/status/reported-term.ts';
import type { RaftStatus } from '../../../../contract/status/status.ts';
import type { ArgumentReader } from '../argument-reader.ts';
import type { ExecutionContext } from '../execution/execution-context.ts';
import { resolvePick, resolvePicks, statusOf } from '../execution/resolve-nodes.ts';
import { type NodePick, printPick, readPick } from '../selector.ts';
import { type ConditionRow, not } from './condition-row.ts';
import { type Observation, undecided } from './observation.ts';
import { numberOf, type Operand, printOperand, readOperand } from './operand.ts';
import { isAtLimit } from './reply-syntax.ts';

export interface Own {
  vote: { readonly votedFor: NodePick | null };
  /** `terms` has the term of each entry that the log still has. */
  log: { readonly terms: readonly Operand[] };
  'same-log': { readonly other: NodePick };
}

type Of<Kind extends keyof Own> = {
  readonly kind: Kind;
  readonly node: NodePick;
  readonly negated: boolean;
} & Own[Kind];

function checkVote({ node: pick, votedFor, negated }: Of<'vote'>, context: ExecutionContext): Observation {
  const status = context.control.status();
  const { node, raft } = statusOf(resolvePick(pick, context), status);
  const wanted = votedFor === null ? null : resolvePick(votedFor, context);
  // An external program may have a vote that it does not show.
  if (raft === null || (raft.vote === null && status.program !== undefined))
    return undecided(`vote of ${node} was never reported`);
  const seen = `vote of ${node} is ${raft.vote ?? 'none'} in term ${raft.term}`;
  return { holds: (raft.vote === wanted) !== negated, seen };
}

function logText({ firstIndex, lastIndex, tailTerms }: RaftStatus): string {
  if (tailTerms.length === lastIndex) return tailTerms.join(' ') || 'empty';
  if (lastIndex < firstIndex) return `empty after the snapshot of entry ${lastIndex}`;
  const gap = lastIndex - tailTerms.length >= firstIndex ? '… ' : '';
  return `${gap}${tailTerms.join(' ')} (entries ${firstIndex} to ${lastIndex})`;
}

function checkLog({ node: pick, terms, negated }: Of<'log'>, context: ExecutionContext): Observation {
  const status = context.control.status();
  const { node, raft } = statusOf(resolvePick(pick, context), status);
  if (raft === null || status.program !== undefined)
    return undecided(`node ${node} has not reported the terms of its log`);
  const seen = `log of ${node} is ${logText(raft)}`;
  if (raft.lastIndex - raft.firstIndex + 1 !== terms.length) return { holds: negated, seen };
  const matches = terms.map((term, at) => {
    const actual = reportedTerm(raft, raft.firstIndex + at);
    return actual === undefined ? null : actual === numberOf(term, context);
  });
  if (matches.includes(false)) return { holds: negated, seen };
  return matches.includes(null)
    ? undecided(`${seen}, and the node does not report its oldest terms`)
    : { holds: !negated, seen };
}

/** Two logs that end in the same entry are equal (Log Matching, §5.3 of the Raft paper), wherever their snapshots have cut them. */
function checkSameLog({ node, other, negated }: Of<'same-log'>, context: ExecutionContext): Observation {
  const status = context.control.status();
  const [one, two] = resolvePicks([node, other], context).map(picked => statusOf(picked, status));
  if (one?.raft == null || two?.raft == null || status.program !== undefined)
    return undecided(`node ${(one?.raft == null ? one : two)?.node} has not reported the terms of its log`);
  const isSame = one.raft.lastIndex === two.raft.lastIndex && one.raft.lastTerm === two.raft.lastTerm;
  const seen = `log of ${one.node} is ${logText(one.raft)}, log of ${two.node} is ${logText(two.raft)}`;
  return { holds: isSame !== negated, seen };
}

/** Reads `of NODE is [not]`. */
function readOfNodeIs(reader: ArgumentReader): { readonly node: NodePick; readonly negated: boolean } {
  reader.expectKeyword('of');
  const node = readPick(reader);
  reader.expectKeyword('is');
  return { node, negated: reader.keyword('not') };
}

function readTerms(reader: ArgumentReader): readonly Operand[] {
  if (reader.keyword('empty')) return [];
  const terms = [readOperand(reader, 'the terms of the entries, such as 1 1 2, empty, or log of NODE')];
  while (!isAtLimit(reader)) terms.push(readOperand(reader, 'a term'));
  return terms;
}

export const LOG: ConditionRow<Of<'log'> | Of<'same-log'>> = {
  kinds: ['log', 'same-log'],
  forms: ['log of NODE is [not] TERMS', 'log of NODE is [not] log of NODE'],
  manual: {
    '`log of NODE is 1 1 2`, `is empty`, `is not …`':
      "The entries of the node's log have exactly these terms. Entries that the node has dropped after a snapshot do not count. A node keeps the last entries of its snapshot.",
    '`log of 0 is log of 1`, `is not …`': 'Both logs end in the same entry, and thus have the same entries.',
  },
  reads: 'cluster',
  parse(reader) {
    if (!reader.keyword('log')) return null;
    const own = readOfNodeIs(reader);
    if (!reader.keyword('log')) return { kind: 'log', ...own, terms: readTerms(reader) };
    reader.expectKeyword('of');
    return { kind: 'same-log', ...own, other: readPick(reader) };
  },
  print(condition) {
    const wanted =
      condition.kind === 'log'
        ? condition.terms.map(printOperand).join(' ') || 'empty'
        : `log of ${printPick(condition.other)}`;
    return `log of ${printPick(condition.node)} is ${not(condition.negated)}${wanted}`;
  },
  check: (condition, context) =>
    condition.kind === 'log' ? checkLog(condition, context) : checkSameLog(condition, context),
};

export const VOTE: ConditionRow<Of<'vote'>> = {
  kinds: ['vote'],
  forms: ['vote of NODE is [not] NODE', 'vote of NODE is [not] none'],
  manual: {
    '`vote of NODE is NODE`, `is none`, `is not …`':
      'The node has given its vote of its current term to this node, or to none.',
  },
  reads: 'cluster',
  parse: reader =>
    reader.keyword('vote')
      ? { kind: 'vote', ...readOfNodeIs(reader), votedFor: reader.keyword('none') ? null : readPick(reader) }
      : null,
  print: ({ node, negated, votedFor }) =>
    `vote of ${printPick(node)} is ${not(negated)}${votedFor === null ? 'none' : printPick(votedFor)}`,
  check: checkVote,
};
