/**
 * Explains the fate of a typed write: in a few words for its line, and in full for its window.
 *
 * @module
 */
import { printable } from '../../src/base/display/text.ts';
import { commitText, entryText } from '../../src/cluster/common/actions/commit-text.ts';
import type { WriteCopy } from '../../src/cluster/common/actions/followed.ts';
import type { CommittedWrite, Doubt, WriteFate } from '../../src/cluster/common/actions/write-fate.ts';
import type { ClusterStatus } from '../../src/contract/status/status.ts';
import { votingOf } from '../../src/explain/texts/voting.ts';

const namesOf = (nodes: readonly number[]): string => nodes.map(node => `n${node}`).join(', ');

const logsOf = (nodes: readonly number[]): string =>
  `${nodes.length === 1 ? 'the log' : 'the logs'} of ${namesOf(nodes)}`;

const holdersOf = ({ copies }: WriteFate): readonly number[] =>
  [...new Set(copies.flatMap(({ storedBy }) => storedBy))].sort((a, b) => a - b);

/** Returns the fate in the fewest words. A commit alone does not say whether the command has succeeded. */
export function shortestFate({ outcome }: WriteFate): string {
  return outcome.kind === 'committed'
    ? `committed: ${printable(outcome.result?.text ?? 'result unknown')}`
    : outcome.kind;
}

/** Returns the fate for one row. It begins with the word that the list of calls shows. */
export function shortFate(fate: WriteFate): string {
  const { outcome, silent } = fate;
  if (outcome.kind === 'committed') return `${shortestFate(fate)}, ${entryText(outcome.entry)}`;
  if (outcome.kind === 'replaced')
    return `replaced by ${outcome.by === null ? 'a later term' : entryText(outcome.by)}`;
  if (outcome.doubt === 'untracked' || outcome.doubt === 'forgotten' || outcome.doubt === 'deferred')
    return 'unknown: its trace is lost';
  const holders = holdersOf(fate);
  if (holders.length > 0) return `unknown: in ${logsOf(holders)}`;
  return silent.length === 0 && outcome.doubt !== 'origin-silent'
    ? 'unknown: in no log'
    : 'unknown: seen in no log';
}

function copyText({ entry, storedBy }: WriteCopy, { silent }: WriteFate): string {
  if (storedBy.length === 0) return `The write was ${entryText(entry)}. No log has that entry any more.`;
  const unheard = storedBy.filter(node => silent.includes(node));
  const asSeen = unheard.length === 0 ? '' : ` (${namesOf(unheard)}: as last seen, no reply now)`;
  return `The write is ${entryText(entry)} in ${logsOf(storedBy)}${asSeen}.`;
}

function uncommittedText(fate: WriteFate, status: ClusterStatus): string {
  const { quorum, voters } = votingOf(status);
  const holders = fate.copies.at(-1)?.storedBy ?? [];
  const count = holders.filter(node => voters.includes(node)).length;
  const full = status.nodes
    .filter(({ node, diskFault, health }) => {
      return !holders.includes(node) && (diskFault === 'full' || health?.state === 'disk-full');
    })
    .map(({ node }) => node);
  return [
    count < quorum
      ? `A commit needs the entry on ${quorum} of the ${voters.length} voters, and it is on ${count}.`
      : 'A majority has the entry, but no leader has committed it yet.',
    ...(full.length === 0 ? [] : [`A full disk keeps ${namesOf(full)} from storing it.`]),
    'A leader that has the entry can still commit it. A leader without it replaces it.',
  ].join(' ');
}

function doubtText(doubt: Doubt, fate: WriteFate, status: ClusterStatus): string {
  const origin = `n${fate.origin}`;
  switch (doubt) {
    case 'uncommitted':
      return uncommittedText(fate, status);
    case 'resending':
      return `${origin} still has the write, and sends it to the next leader that it hears from.`;
    case 'origin-silent':
      return `${origin} does not report on the write, and may still send it to a leader.`;
    case 'in-flight':
      return `A slow or clogged link from ${origin} still holds a message with the write. A leader that gets it will append it.`;
    case 'unconfirmed':
      return 'No leader with a majority has confirmed yet that its log lacks the write.';
    case 'in-no-log':
      return `The leader does not have the write, and ${origin} no longer sends it. Only a late message could still bring it into a log.`;
    case 'deferred':
      return `Its entry was committed, but had too much other work, so ${origin} may have sent the write again in an entry that is not tracked.`;
    case 'forgotten':
      return 'The running nodes no longer remember all entries that they have applied since the write.';
    case 'untracked':
      return 'The cluster no longer tracks the write. Read the key to learn more.';
  }
}

function committedLines(commit: CommittedWrite, { copies, origin }: WriteFate): readonly string[] {
  const earlier = copies
    .filter(copy => copy.entry.term < commit.entry.term)
    .map(copy => entryText(copy.entry));
  return [
    commitText(commit),
    ...(earlier.length === 0
      ? []
      : [`At first, the write was ${earlier.join(' and ')}. Then n${origin} sent it again to a new leader.`]),
  ];
}

/** Returns one paragraph for each item, the fate first. */
export function fateLines(fate: WriteFate, status: ClusterStatus): readonly string[] {
  const { outcome, copies, origin, silent } = fate;
  if (outcome.kind === 'committed') return committedLines(outcome, fate);
  const where = copies.map(copy => copyText(copy, fate));
  if (outcome.kind === 'replaced') {
    const by = outcome.by === null ? 'entries of a later term' : entryText(outcome.by);
    return [
      `Replaced by ${by}. The write has not taken effect, and never will.`,
      `A new leader has committed its own entries without the write, and n${origin} no longer sends it.`,
      ...where,
      ...(holdersOf(fate).length === 0
        ? []
        : ['The leader overwrites the entry when it reaches such a log.']),
    ];
  }
  const { doubt } = outcome;
  const unseen = silent.filter(node => !holdersOf(fate).includes(node));
  const isTraced = doubt !== 'untracked' && doubt !== 'forgotten' && doubt !== 'deferred';
  return [
    'Still unknown: the write may or may not take effect.',
    ...(isTraced ? where : []),
    ...(isTraced && copies.length === 0 ? ['No node has reported the write in its log.'] : []),
    ...(isTraced && unseen.length > 0 ? [`No reply about it comes from ${namesOf(unseen)}.`] : []),
    doubtText(doubt, fate, status),
  ];
}
