/**
 * Judges the facts from which the views word their sentences.
 *
 * @module
 */
import { isDeepStrictEqual } from 'node:util';
import type { Fact } from '../../../src/cluster/common/reasons/fact.ts';
import type { EntryPosition, RefusalReason } from '../../../src/store/raft/types/decision.ts';
import { claim } from './claim.ts';
import type { Handled, Span, TrueState, Truth } from './truth.ts';

type FactOf<Kind extends Fact['kind']> = Fact & { readonly kind: Kind };

/** What one node of a fact has been and done in the time that the fact may be about. */
interface Witness {
  readonly node: number;
  readonly states: readonly TrueState[];
  readonly handled: readonly Handled[];
  readonly truth: Truth;
  readonly span: Span;
}

const has = (state: TrueState, { index, term }: EntryPosition): boolean => state.termOf(index) === term;
const endOf = ({ last, lastTerm }: TrueState): EntryPosition => ({ index: last, term: lastTerm });

const isOffer = ({ message, from }: Handled, leader: number, previous: EntryPosition): boolean =>
  from === leader &&
  message.type === 'AppendEntries' &&
  message.prevLogIndex === previous.index &&
  message.prevLogTerm === previous.term;

const isRejection = ({ replies }: Handled): boolean =>
  replies.some(reply => 'reject' in reply && reply.reject);

/** Returns the entries that a message has taken from a log, and that no snapshot has instead. */
function lostBy({ before, after }: Handled): readonly [first: number, last: number] | null {
  for (let index = before.commit + 1; index <= before.last; index++)
    if (before.termOf(index) !== after.termOf(index)) return [index, before.last];
  return null;
}

function isReason(reason: RefusalReason<number>, { message, before, replies }: Handled): boolean {
  if (!('lastLogIndex' in message)) return false;
  switch (reason.why) {
    case 'newer-term':
      return before.term === reason.term && message.term < reason.term;
    case 'has-voted':
      return before.term === message.term && before.vote === reason.votedFor;
    case 'has-leader':
      return before.term === message.term && before.leader === reason.leader;
    case 'log-behind': {
      const { own, candidate } = reason;
      const isAhead = own.term === candidate.term ? own.index > candidate.index : own.term > candidate.term;
      const asked = { index: message.lastLogIndex, term: message.lastLogTerm };
      return isAhead && isDeepStrictEqual([own, candidate], [endOf(before), asked]);
    }
    case 'hears-leader':
      return before.leader === reason.leader && replies.length === 0;
    case 'just-started':
      return replies.length === 0;
  }
}

const requestsOf = ({ handled }: Witness, candidate: number, isPreVote: boolean): readonly Handled[] =>
  handled.filter(
    ({ from, message }) => from === candidate && message.type === (isPreVote ? 'PreVote' : 'RequestVote'),
  );

const isGranted = (one: Handled): boolean => one.replies.length > 0 && !isRejection(one);

const CHECKS: { readonly [Kind in Fact['kind']]?: (fact: FactOf<Kind>, witness: Witness) => boolean } = {
  'timed-out': (_, { states }) => states.some(({ role }) => role === 'pre-candidate'),
  campaigns: ({ term }, { states }) => states.some(one => one.role === 'candidate' && one.term === term),
  'pre-vote-granted': ({ candidate }, witness) => requestsOf(witness, candidate, true).some(isGranted),
  'vote-granted': ({ candidate, term }, { states }) =>
    states.some(one => one.term === term && one.vote === candidate),
  'vote-refused': ({ candidate, term, isPreVote, reason }, witness) =>
    requestsOf(witness, candidate, isPreVote).some(
      one => one.message.term === term && !isGranted(one) && isReason(reason, one),
    ),
  'round-failed': ({ votes, isPreVote }, { node, truth, span }) =>
    truth.rounds.some(
      one =>
        one.candidate === node &&
        one.isPreVote === isPreVote &&
        one.votes === votes.count &&
        one.atMs <= span[1],
    ),
  'votes-counted': ({ votes }, { states }) => states.some(one => one.votes === votes.count),
  leads: ({ term, votes }, { node, truth, span }) =>
    truth.rounds.some(
      one =>
        one.candidate === node &&
        one.term === term &&
        one.votes === votes.length &&
        (one.wonAtMs ?? Number.NaN) <= span[1],
    ),
  follows: ({ leader, term }, { states }) => states.some(one => one.leader === leader && one.term === term),
  'stepped-down': ({ term, reason }, { states, handled }) =>
    reason.why === 'newer-term'
      ? handled.some(
          ({ before, after, from }) =>
            before.role === 'leader' &&
            before.term === term &&
            after.term === reason.term &&
            from === reason.from,
        )
      : states.some(one => one.role === 'follower' && one.term === term),
  'leader-outdated': ({ leader, term }, { handled }) =>
    handled.some(
      ({ from, message, before }) => from === leader && message.term < term && before.term === term,
    ),
  offered: ({ leader, previous }, { handled }) => handled.some(one => isOffer(one, leader, previous)),
  'append-rejected': ({ leader, previous, ownTerm, isCommitted = false }, { handled }) =>
    handled.some(one => {
      const { message, before } = one;
      const isSent =
        message.type === 'AppendEntries' &&
        message.entries.some(({ index, term }) => index === previous.index && term === previous.term);
      const isOwn =
        before.termOf(previous.index) === ownTerm && isCommitted === before.commit >= previous.index;
      return isRejection(one) && isOwn && (isOffer(one, leader, previous) || (isCommitted && isSent));
    }),
  'stepped-back': ({ follower, rejected, nextIndex }, { handled }) =>
    handled.some(({ from, message, replies, next, before }) => {
      const [sent] = replies.filter(reply => reply.type === 'AppendEntries');
      const isIt =
        from === follower &&
        message.type === 'AppendEntriesReply' &&
        message.reject &&
        message.index === rejected;
      if (replies.some(({ type }) => type === 'InstallSnapshot')) return isIt && nextIndex <= before.first;
      return isIt && nextIndex === (sent === undefined ? next : sent.prevLogIndex + 1);
    }),
  conflict: ({ leader, own, leadersTerm }, { handled }) =>
    handled.some(
      ({ from, before, after }) =>
        from === leader && has(before, own) && after.termOf(own.index) === leadersTerm,
    ),
  deleted: ({ first, last, isBySnapshot }, { handled }) =>
    handled.some(one => {
      const { message, before, after } = one;
      const isGone = isBySnapshot
        ? message.type === 'InstallSnapshot' &&
          after.first > before.first &&
          first.index === before.commit + 1
        : lostBy(one)?.[0] === first.index;
      return isGone && has(before, first) && isDeepStrictEqual(last, endOf(before));
    }),
  'snapshot-sent': ({ follower, index }, { node, truth, span }) =>
    truth.sentChunks.some(
      one =>
        one.from === node &&
        one.to === follower &&
        one.index === index &&
        one.atMs >= span[0] &&
        one.atMs <= span[1],
    ),
  'snapshot-part': ({ leader }, { node, truth, span }) =>
    truth.receivedChunks.some(one => one.from === leader && one.to === node && one.atMs <= span[1]),
  'snapshot-accepted': ({ index }, { states }) =>
    states.some(({ first, last }) => first === index + 1 && last === index),
  'caught-up': ({ leader, index }, { states, truth, span }) =>
    states.some(
      own => own.last === index && truth.statesOf(leader, [0, span[1]]).some(one => has(one, endOf(own))),
    ),
  compacted: ({ index }, { states }) => states.some(({ first }) => first === index + 1),
  stored: ({ entry }, { states }) => states.some(state => has(state, entry)),
  removed: ({ entry }, { states }) => states.some(state => !has(state, entry) || state.first > entry.index),
};

export function judgeFact(truth: Truth, fact: Fact, span: Span): void {
  if (fact.kind === 'write-committed') claim(fact.kind, truth.isCommitted(fact.entry, span[1]), () => fact);
  const check = CHECKS[fact.kind] as ((fact: Fact, witness: Witness) => boolean) | undefined;
  if (check === undefined) return;
  for (const node of 'nodes' in fact ? fact.nodes : 'node' in fact ? [fact.node] : []) {
    const [states, handled] = [truth.statesOf(node, span), truth.handledBy(node, span)];
    claim(fact.kind, check(fact, { node, states, handled, truth, span }), () => ({
      fact,
      span,
      node,
      states: states.slice(-5),
    }));
  }
}

/** No entry leaves a log without a word. @param told the deletions that a view has, by node */
export function judgeDeletionsAreTold(
  truth: Truth,
  told: readonly {
    readonly node: number | null;
    readonly first: EntryPosition;
    readonly last: EntryPosition;
  }[],
  untilMs: number,
): void {
  for (const one of truth.handled) {
    const lost = one.atMs <= untilMs ? lostBy(one) : null;
    if (lost === null) continue;
    const isTold = told.some(
      ({ node, first, last }) =>
        node === one.node && first.index <= lost[0] && isDeepStrictEqual(last, endOf(one.before)),
    );
    claim(`deletion by ${one.message.type}`, isTold, () => ({ node: one.node, atMs: one.atMs, lost, told }));
  }
}
