/**
 * The words for the reasons of the Raft core, and for the rules behind them. Following, the explanations of the terminal UI and of the
 * lab, the replay and the tour all take them from here.
 *
 * @module
 */
import type { Deletion } from '../../../store/node/trace/repair-watch.ts';
import type {
  DecisionOf,
  EntryPosition,
  RefusalReason,
  StepDownReason,
} from '../../../store/raft/types/decision.ts';

/** The tour states this half of a rule first, and then shows the reason. */
export const COUNTS_OWN_TERM = 'A leader counts copies only for entries of its own term';

/** Each rule says what Raft does and why, for a reader who does not know Raft. */
export const RULES = {
  commit:
    'A write takes effect only when its entry is committed, which needs copies on a majority of the nodes.',
  ownTerm: `${COUNTS_OWN_TERM}, because a node with an entry of a later term could still be elected and overwrite an older entry, even on a majority.`,
  firstEntry:
    'That is what the empty entry is for: a majority that has it elects no node that lacks the older entries.',
  apply: 'To apply an entry is to execute its write on the data.',
  logOrder: 'The higher term of the last entry decides; with equal terms, the longer log does.',
  upToDate:
    'A node votes only for a log that is at least as up to date as its own, so that no leader lacks a committed entry.',
  overwrite: 'Only a committed entry is safe: where two logs differ, the log of the leader wins.',
  stepBack: 'A leader steps back until both logs match, and sends all entries from there on.',
  oneVote: 'A node votes once per term, so that a term has at most one leader.',
} as const;

export const entryText = ({ index, term }: EntryPosition): string => `entry ${index} of term ${term}`;

/** Names a part of a log: `entries 4–5 of term 2`. */
function entriesText(first: EntryPosition, last: EntryPosition): string {
  if (first.index === last.index) return entryText(first);
  const terms = first.term === last.term ? `term ${first.term}` : `terms ${first.term}–${last.term}`;
  return `entries ${first.index}–${last.index} of ${terms}`;
}

export const deletionText = ({ first, last, isBySnapshot }: Deletion): string =>
  isBySnapshot === true
    ? `${entriesText(first, last)}, not known to be committed, for the leader's snapshot`
    : entriesText(first, last);

/** Formats a size in the units of `bandwidth`: `3.6 MB`. */
export function sizeText(bytes: number): string {
  if (bytes >= 999_500) return `${(bytes / 1e6).toFixed(1)} MB`;
  return bytes >= 1_000 ? `${Math.round(bytes / 1_000)} kB` : `${bytes} bytes`;
}

/** Whether the voter sends no reply for this reason. */
export const isSilentRefusal = ({ why }: RefusalReason<number>): boolean =>
  why === 'hears-leader' || why === 'just-started';

/** Returns a clause about the voters, such as `it has voted for n2 in that term`. */
export function refusalText(
  reason: RefusalReason<number>,
  voters: readonly number[],
  candidate: number,
): string {
  const [it, has, is] = voters.length === 1 ? ['it', 'has', 'is'] : ['they', 'have', 'are'];
  switch (reason.why) {
    case 'newer-term':
      return `${it} ${is} in the newer term ${reason.term}`;
    case 'has-voted': {
      const isOwn = voters.length === 1 && voters[0] === reason.votedFor;
      return `${it} ${has} voted for ${isOwn ? 'itself' : `n${reason.votedFor}`} in that term`;
    }
    case 'has-leader':
      return `n${reason.leader} leads already in that term`;
    case 'log-behind': {
      const own =
        voters.length === 1
          ? 'its own log is more up to date: it ends'
          : 'their own logs are more up to date: they end';
      return `${own} at ${entryText(reason.own)}, the log of n${candidate} ends at ${entryText(reason.candidate)}`;
    }
    case 'hears-leader':
      return voters.length === 1 && voters[0] === reason.leader
        ? 'it leads itself'
        : `${it} ${has} heard from the leader n${reason.leader} within the election timeout`;
    case 'just-started':
      return `${it} ${has} just started, and a leader may still rely on an earlier promise`;
  }
}

/** Returns a clause about the former leader. */
export function stepDownText(reason: StepDownReason<number>): string {
  switch (reason.why) {
    case 'newer-term':
      return `it has learned of the newer term ${reason.term} from n${reason.from}`;
    case 'no-majority':
      return 'no majority has replied to it for an election timeout';
    case 'removed':
      return 'it is no longer a voter';
  }
}

/** Returns a clause about the follower. */
export function mismatchText({
  previous,
  ownTerm,
  isCommitted,
}: DecisionOf<'append-rejected', number>): string {
  if (isCommitted === true)
    return `it has committed entry ${previous.index} of term ${ownTerm}, where the leader has term ${previous.term}. No leader can replace a committed entry`;
  const own = ownTerm === null ? '' : `: its own entry there is of term ${ownTerm}, not ${previous.term}`;
  return `its log does not have the leader's entry ${previous.index}, which comes before them${own}`;
}
