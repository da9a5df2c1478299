/**
 * Forbidden steps of a leader that declares an entry committed.
 *
 * @module
 */

import { flatFieldsOf, isTermField } from '../../../traffic/fields.ts';
import { bodyOf, type PeerMessage } from '../../../traffic/traffic.ts';
import { listed } from '../../node-names.ts';
import { writeText } from '../../wording.ts';
import { type Exchange, isInherited, type Reading, type Written, writtenValue } from '../reading.ts';
import type { Step } from '../step.ts';

interface Commit {
  readonly written: Written;
  readonly node: string;
  readonly order: number;
  readonly verb: 'acknowledged' | 'committed';
  /** The reply to the client, or the first AppendEntries whose commit index covers the entry. */
  readonly shown: Step['shown'][number];
}

const commitText = ({ node, verb, written: { call } }: Commit): string =>
  `${node} ${verb === 'acknowledged' && call.command !== undefined ? 'applied' : verb} ${writeText(call)}`;

/** Returns the moments at which a leader showed that it takes a write for committed. */
function commitsIn(reading: Reading): readonly Commit[] {
  const acknowledged = reading.acknowledged.flatMap((written): readonly Commit[] => {
    const { call } = written;
    return call.reply
      ? [{ written, node: call.reply.from, order: call.reply.order, verb: 'acknowledged', shown: call }]
      : [];
  });
  const calls = new Map(reading.recording.calls.map(call => [writtenValue(call), call]));
  const logs = new Map<string, Map<number, ReadonlySet<number>>>();
  const announced: Commit[] = [];
  let highest = 0;
  for (const [message, { entries, prevIndex, commit }] of reading.appends) {
    if (prevIndex === null || commit === null) continue;
    const log = logs.getOrInsert(`${message.from} ${message.term}`, new Map());
    for (const [at, { values }] of entries.entries()) log.set(prevIndex + 1 + at, values);
    // Programs differ by one in whether they count entries or index them, so the newest entry does not count.
    for (const [index, values] of commit - 1 > highest ? log : []) {
      const call = index > highest && index < commit ? calls.get([...values].at(-1) ?? 0) : undefined;
      const { from: node, order } = message;
      if (call)
        announced.push({ written: reading.written(call), node, order, verb: 'committed', shown: message });
    }
    highest = Math.max(highest, commit - 1);
  }
  return [...acknowledged, ...announced];
}

export function* earlyCommits(reading: Reading): Iterable<Step> {
  const { majority, recording } = reading;
  for (const commit of commitsIn(reading)) {
    const { written, node, order, verb, shown } = commit;
    const holders = reading.holdersOf(written, order);
    if (holders.length >= majority) {
      yield* commitOfOldTerm(reading, commit);
      continue;
    }
    const leader = written.first?.from ?? node;
    const replies = reading.received(leader, 'confirmation').filter(delivery => delivery.order < order);
    const boast = boastAbout(reading, written, order);
    const text = `${commitText(commit)} when only ${holders.length} of ${recording.nodes.length} nodes had it (${listed(holders)})`;
    const isProof = verb === 'acknowledged' && reading.informedOf(written.call, order).length < majority;
    const successor = reading
      .received(leader, 'append', 'snapshot')
      .filter(one => one.order > written.call.called.order && one.order < order && !reading.isRefused(one))
      .map(({ message }) => message);
    if (verb === 'acknowledged' && successor.length > 0) {
      yield {
        order,
        isProof,
        text,
        shown: [written.first, successor.at(-1), shown],
        ...causeAtFollower(reading, leader, written, successor),
      };
      continue;
    }
    yield boast === undefined
      ? {
          order,
          rule: 'commit-majority',
          isProof,
          text,
          shown: [written.first, replies.at(-1)?.message, shown],
        }
      : {
          ...{ order, rule: 'confirm-matching', isProof, shown: [boast.request, boast.reply, shown] },
          text: `${boast.reply.from} reported more entries than ${leader} had matched, and ${text}`,
        };
  }
}

/**
 * Explains an acknowledgement by a node that has become a follower. Either it applied its own entry, or it took the entry that replaced it for
 * its own.
 *
 * @param messages what it has accepted from later leaders
 */
function causeAtFollower(
  reading: Reading,
  node: string,
  { index, call, first }: Written,
  messages: readonly PeerMessage[],
): Pick<Step, 'rule' | 'alsoFits'> {
  const unclear = {
    rule: null,
    alsoFits: ['commit-majority', 'replace-conflicts', 'apply-committed', 'check-previous'],
  } as const;
  const ends = messages.map(message => reading.endOf(message));
  if (index === null || ends.includes(null)) return unclear;
  if (ends.every(end => (end ?? 0) < index)) {
    const commits = messages.map(message => reading.appends.get(message)?.commit ?? 0);
    return commits.some(commit => commit >= index)
      ? { rule: 'apply-committed' }
      : { rule: 'commit-majority' };
  }
  const ownEnd = reading
    .sent('append')
    .filter(({ from, term }) => from === node && term === first?.term)
    .reduce((end, message) => Math.max(end, reading.endOf(message) ?? 0), index);
  const prevIndexOf = (message: PeerMessage): number => reading.appends.get(message)?.prevIndex ?? 0;
  const gotRival = messages.some(one => prevIndexOf(one) < index && (reading.endOf(one) ?? 0) >= index);
  // A follower that continues where it had an entry of its own has replaced that entry.
  const hasReplaced = reading
    .confirmationsOf(node)
    .some(
      ({ request }) =>
        request.order > call.called.order && prevIndexOf(request) >= index && prevIndexOf(request) <= ownEnd,
    );
  return gotRival && hasReplaced ? { rule: 'commit-majority' } : unclear;
}

/** Finds a reply of the leader's term in which a follower states an index that covers a write which it never received. */
function boastAbout(
  reading: Reading,
  { first, index, holders }: Written,
  before: number,
): Exchange | undefined {
  const accepted = reading.replications.filter(
    ({ isGranted, request }) => isGranted === true && reading.endOf(request) !== null,
  );
  const calm = accepted.filter(({ reply }) => reply.order < (reading.recording.faultsFrom ?? 0));
  const numberOf = (reply: PeerMessage, name: string): number =>
    Number(flatFieldsOf(bodyOf(reply)).get(name));
  const names = calm[0] === undefined ? [] : [...flatFieldsOf(bodyOf(calm[0].reply)).keys()];
  const excess = ({ request, reply }: Exchange, name: string): number =>
    numberOf(reply, name) - (reading.endOf(request) ?? 0);
  // The field may also be the next index, which is one more.
  for (const offset of [0, 1]) {
    const name = names.find(
      one => !isTermField(one) && calm.every(exchange => excess(exchange, one) === offset),
    );
    if (name === undefined || index === null || first === null) continue;
    return accepted.find(
      ({ request, reply }) =>
        request.from === first.from &&
        request.term === first.term &&
        (reply.deliveries[0]?.order ?? before) < before &&
        (holders.get(reply.from) ?? before) >= before &&
        numberOf(reply, name) - offset >= index,
    );
  }
  return undefined;
}

/** Figure 8 of the paper. The step counts only with its consequence, a later leader without the entry, because some shortcuts are safe. */
function* commitOfOldTerm(reading: Reading, commit: Commit): Iterable<Step> {
  const { written, node, order, verb, shown } = commit;
  const { first } = written;
  const [earlier, current] = [
    first && reading.leadershipOf(first),
    reading.leadershipOf({ from: node, order }),
  ];
  if (!earlier || current === undefined || (current.order <= earlier.order && !isInherited(written))) return;
  if (reading.holdersOf(written, current.order).length >= reading.majority) return;
  if (reading.hasOwnEntryOnMajority(current, order) !== false) return;
  const next = reading.leaderships.find(
    later => later.order > current.order && !reading.holdersOf(written, later.order).includes(later.node),
  );
  if (next === undefined) return;
  const copy = reading.deliveries.findLast(
    delivery => delivery.order < order && written.holders.get(delivery.message.to) === delivery.order,
  );
  yield {
    ...{ order: Math.min(order, next.order), rule: 'commit-own-term', isProof: verb === 'acknowledged' },
    text: `${commitText(commit)}, an entry of term ${isInherited(written) ? written.term : earlier.term}, before a majority had an entry of its term ${current.term}; ${next.node} then led without it`,
    shown: [copy?.message, shown, next.first],
  };
}
