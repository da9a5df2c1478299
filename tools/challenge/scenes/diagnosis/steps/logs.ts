/**
 * Forbidden steps about the log of a follower: it accepts what does not fit, loses what it has confirmed, or votes against it.
 *
 * @module
 */
import { isOk } from '../../../checkers/call.ts';
import type { PeerMessage } from '../../../traffic/traffic.ts';
import { committedText, writeText } from '../../wording.ts';
import type { Delivery } from '../exchanges.ts';
import type { Reading, Written } from '../reading.ts';
import type { RuleId } from '../rules.ts';
import { inTerm, oneOf, type Step } from '../step.ts';
import { asksOnce, ballotsOf } from './elections.ts';

/** Returns whether a node may have had the entry before this order. */
export function mayHaveEntry(
  reading: Reading,
  node: string,
  index: number,
  term: number,
  before: number,
): boolean {
  const { appends, leaderships } = reading;
  const firstIndex = [...appends.values()].find(({ entries }) => entries.length > 0)?.prevIndex ?? index;
  if (index <= firstIndex || leaderships.some(led => led.node === node && led.term === term)) return true;
  return reading.received(node, 'append', 'snapshot', 'other').some(delivery => {
    const { message, order } = delivery;
    if (order >= before || reading.isRefused(delivery) || (message.term ?? term) < term) return false;
    const append = appends.get(message);
    if (append === undefined) return reading.leadershipOf(message) !== undefined;
    const entry = append.prevIndex === null ? undefined : append.entries[index - append.prevIndex - 1];
    return entry !== undefined && (entry.term ?? term) === term;
  });
}

/** Returns whether a node that appends entries at wrong places may have had one of this term at this index. */
function mayHaveShifted(
  reading: Reading,
  node: string,
  index: number,
  term: number,
  before: number,
): boolean {
  const entries = reading
    .received(node, 'append')
    .filter(delivery => delivery.order < before && !reading.isRefused(delivery))
    .flatMap(({ message }) => reading.appends.get(message)?.entries ?? []);
  const hasLed = reading.leaderships.some(led => led.node === node && led.order < before);
  return (hasLed || entries.length >= index) && entries.some(entry => (entry.term ?? term) === term);
}

export function* uncheckedAppends(reading: Reading): Iterable<Step> {
  const checked = new Set<string>();
  for (const { request, reply, delivery, isGranted } of reading.replications) {
    const { prevIndex = null, prevTerm = null } = reading.appends.get(request) ?? {};
    const key = `${reply.from} ${prevIndex} ${prevTerm}`;
    if (isGranted !== true || prevIndex === null || prevTerm === null || prevTerm <= 0 || checked.has(key))
      continue;
    checked.add(key);
    if (mayHaveEntry(reading, reply.from, prevIndex, prevTerm, reply.order)) continue;
    const shifts: readonly RuleId[] = mayHaveShifted(reading, reply.from, prevIndex, prevTerm, delivery.order)
      ? ['keep-entries', 'replace-conflicts']
      : [];
    // The follower may apply entries and answer clients before it replies.
    yield {
      ...{ order: delivery.order, isProof: false, shown: [request, reply] },
      ...oneOf(['check-previous', ...shifts]),
      text: `${reply.from} accepted an AppendEntries that follows entry ${prevIndex} of term ${prevTerm}, which it had never received`,
    };
  }
}

/** Something that happened to a node, and that makes a program with one of the known mistakes lose entries. */
export interface Disturbance {
  readonly rule: RuleId;
  readonly text: string;
  readonly message: PeerMessage | null;
}

/** Returns whether a later message of the same sender had arrived before. */
const isLate = (delivery: Delivery, all: readonly Delivery[]): boolean =>
  all.some(
    ({ order, message }) =>
      order < delivery.order &&
      message.from === delivery.message.from &&
      message.order > delivery.message.order,
  );

export function lateSnapshotAt(
  reading: Reading,
  node: string,
  after: number,
  before: number,
): Delivery | undefined {
  const all = reading.received(node, 'append', 'snapshot');
  return reading
    .received(node, 'snapshot')
    .find(one => one.order > after && one.order < before && isLate(one, all));
}

/** @param index the entry that the node has confirmed, or null if that is not known */
function disturbancesOf(
  reading: Reading,
  node: string,
  index: number | null,
  [after, before]: readonly [number, number],
): readonly Disturbance[] {
  const all = reading.received(node, 'append');
  const appends = all.filter(one => one.order > after && one.order < before && !reading.isRefused(one));
  const term = Math.max(
    0,
    ...all.filter(({ order }) => order <= after).map(({ message }) => message.term ?? 0),
  );
  const isOld = ({ message }: Delivery): boolean => (message.term ?? term) < term;
  const isShort = (delivery: Delivery): boolean => {
    const end = reading.endOf(delivery.message);
    return !isOld(delivery) && (index === null || end === null ? isLate(delivery, all) : end < index);
  };
  const short = appends.filter(isShort);
  const withEntries = short.find(({ message }) => reading.appends.get(message)?.entries.length !== 0);
  const found = [
    ['keep-entries', 'an AppendEntries that ends earlier', withEntries ?? short[0]],
    ['reject-old-term', 'an AppendEntries of an older term', appends.find(isOld)],
    ['late-snapshot', 'an old snapshot', lateSnapshotAt(reading, node, after, before)],
  ] as const;
  return [
    ...(reading.wasRestarted(node, after, before)
      ? [{ rule: 'store-log', text: 'a restart', message: null } as const]
      : []),
    ...found.flatMap(([rule, text, delivery]) =>
      delivery ? [{ rule, text, message: delivery.message }] : [],
    ),
  ];
}

const afterText = (disturbances: readonly Disturbance[]): string =>
  disturbances.length === 0 ? 'later' : `after ${disturbances.map(({ text }) => text).join(' and ')}`;

/** Returns by how much the last index in a vote request exceeds that in an AppendEntries, or null if they cannot be compared. */
function offsetOf(reading: Reading): number | null {
  const [first] = reading.leaderships;
  const request = reading
    .sent('vote-request')
    .find(({ from, term }) => from === first?.node && term === first.term);
  const start = [...reading.appends.values()].find(({ entries }) => entries.length > 0)?.prevIndex ?? null;
  const stated = request === undefined ? null : reading.lastIndexOf(request);
  return stated === null || start === null || Math.abs(stated - start) > 1 ? null : stated - start;
}

/** Returns the order of the last message before `before` that shows the write in the node's log. Null if the node never got it. */
export function lastHeldAt(reading: Reading, node: string, written: Written, before: number): number | null {
  const since = written.holders.get(node) ?? before;
  const { index } = written;
  if (since >= before) return null;
  if (index === null) return since;
  const offset = offsetOf(reading);
  const claims = [
    ...reading
      .confirmationsOf(node)
      .filter(({ request }) => (reading.endOf(request) ?? 0) >= index)
      .map(({ reply }) => reply),
    ...reading.sent('append').filter(one => one.from === node && (reading.endOf(one) ?? 0) >= index),
    ...reading
      .sent('vote-request')
      .filter(
        one =>
          one.from === node &&
          offset !== null &&
          (reading.lastIndexOf(one) ?? 0) - Math.max(0, offset) >= index,
      ),
  ];
  return claims.reduce((last, { order }) => (order < before ? Math.max(last, order) : last), since);
}

/** One refusal may be paired with the wrong request. So many are not. */
const MANY_RETRACTIONS = 10;

/** Returns an AppendEntries of an earlier leader that put another entry at this index into the node's log. */
function rivalEntryOf(
  reading: Reading,
  node: string,
  request: PeerMessage,
  index: number,
): PeerMessage | undefined {
  const { prevTerm = null } = reading.appends.get(request) ?? {};
  const own = reading.sent('append').filter(({ from }) => from === node);
  return [...own, ...reading.confirmationsOf(node).map(one => one.request)].find(message => {
    const { prevIndex = null, entries = [] } = reading.appends.get(message) ?? {};
    const { term = null } = (prevIndex === null ? null : entries[index - prevIndex - 1]) ?? {};
    return message.order < request.order && term !== null && prevTerm !== null && term !== prevTerm;
  });
}

/** Finds a follower that refuses to continue at the very entry that it has confirmed to the same leader. */
export function* retractedEntries(reading: Reading): Iterable<Step> {
  const counts = new Map<string, number>();
  for (const { request, reply, delivery, isGranted } of reading.replications) {
    const index = reading.appends.get(request)?.prevIndex ?? null;
    if (isGranted !== false || index === null || request.term === null || (reply.term ?? 0) > request.term)
      continue;
    const node = reply.from;
    const confirmed = reading
      .confirmationsOf(node)
      .findLast(
        one =>
          one.reply.order < delivery.order &&
          one.request.term === request.term &&
          reading.endOf(one.request) === index,
      );
    // A follower with more entries may have replaced this one by a snapshot, and one with a newer leader by another entry.
    const movesOn = (one: Delivery): boolean =>
      one.order < reply.order &&
      !reading.isRefused(one) &&
      ((one.message.term ?? 0) > (request.term ?? 0) ||
        (one.message.term === request.term && (reading.endOf(one.message) ?? 0) > index) ||
        (reading.roleOf(one.message) === 'snapshot' && one.message.order > (confirmed?.request.order ?? 0)));
    if (confirmed === undefined || reading.received(node, 'append', 'snapshot').some(movesOn)) continue;
    const count = (counts.get(node) ?? 0) + 1;
    counts.set(node, count);
    if (count > MANY_RETRACTIONS) return;
    const isProof = count === MANY_RETRACTIONS;
    const disturbances = disturbancesOf(reading, node, index, [confirmed.delivery.order, delivery.order]);
    const rival = disturbances.length === 0 ? rivalEntryOf(reading, node, request, index) : undefined;
    if (rival !== undefined) {
      const text = `${node} confirmed entry ${index} of ${request.from}, but then refused to continue there: it had kept its own entry of term ${rival.term}`;
      yield {
        order: reply.order,
        isProof,
        rule: 'replace-conflicts',
        text,
        shown: [confirmed.request, confirmed.reply, reply],
      };
      continue;
    }
    yield {
      ...{ order: reply.order, isProof, ...oneOf(disturbances.map(({ rule }) => rule)) },
      text: `${node} confirmed entry ${index}, but ${afterText(disturbances)} it no longer had that entry`,
      shown: [confirmed.reply, disturbances[0]?.message ?? request, reply],
    };
  }
}

/** Finds a candidate whose log is shorter than a committed entry that it had, or longer than all that it has received. */
export function* changedLogs(reading: Reading): Iterable<Step> {
  const offset = offsetOf(reading);
  if (offset === null) return;
  const committed = reading.acknowledged.filter(written => reading.isCommitted(written));
  const seen = new Set<string>();
  for (const request of reading.sent('vote-request')) {
    const { from: node, order } = request;
    const stated = reading.lastIndexOf(request);
    if (stated === null || seen.has(`${node} ${request.term}`)) continue;
    seen.add(`${node} ${request.term}`);
    const isLost = (written: Written): boolean =>
      (written.index ?? 0) > stated - Math.min(0, offset) && surelyHeld(reading, node, written, order);
    const lost = committed.find(isLost);
    if (lost === undefined) {
      yield* grownLog(reading, request, stated - Math.max(0, offset));
      continue;
    }
    const disturbances = disturbancesOf(reading, node, lost.index, [
      lastHeldAt(reading, node, lost, order) ?? 0,
      order,
    ]);
    yield {
      ...{ order, isProof: false, ...oneOf(disturbances.map(({ rule }) => rule)) },
      text: `${node} had ${writeText(lost.call)} as entry ${lost.index}, but ${afterText(disturbances)} its log ended at ${stated}`,
      shown: [lost.first, disturbances[0]?.message, request],
    };
  }
}

function* grownLog(reading: Reading, request: PeerMessage, lastIndex: number): Iterable<Step> {
  const { from: node, order } = request;
  const received = reading.received(node, 'append', 'snapshot').filter(delivery => delivery.order < order);
  const ends = received.map(({ message }) =>
    reading.appends.has(message) ? (reading.endOf(message) ?? 0) : Infinity,
  );
  const end = ends.reduce((most, one) => Math.max(most, one), 0);
  if (lastIndex <= end || reading.leadershipOf(request) !== undefined) return;
  const repeated = received.find(
    ({ message, order: at }) =>
      message.deliveries[0]?.order !== at && reading.appends.get(message)?.entries.length,
  );
  if (repeated === undefined) return;
  yield {
    ...{ order, rule: 'keep-entries', isProof: false, shown: [repeated.message, request] },
    text: `${node} had received entries up to ${end}, but after a repeated AppendEntries its log ended at ${lastIndex}`,
  };
}

/** Returns whether a node has appended a write, confirmed it, or belongs to the bare majority that made it committed. */
function surelyHeld(reading: Reading, node: string, written: Written, before: number): boolean {
  const { call, first, index, holders } = written;
  const since = holders.get(node) ?? before;
  if (since >= before) return false;
  if (first?.from === node) return first.order < before;
  const ackedAt = isOk(call.record) ? (call.reply?.order ?? before) : before;
  const majority = reading.holdersOf(written, ackedAt);
  if (ackedAt < before && majority.length === reading.majority && majority.includes(node)) return true;
  return reading
    .confirmationsOf(node)
    .some(
      ({ request, reply, delivery }) =>
        delivery.order >= since &&
        reply.order < before &&
        index !== null &&
        (reading.endOf(request) ?? 0) >= index,
    );
}

interface Ballot {
  readonly candidate: string;
  readonly term: number | null;
  readonly order: number;
  readonly request: PeerMessage | undefined;
  /** The grant, or a reply from each node that may have voted for a winner. */
  readonly replies: readonly PeerMessage[];
  readonly hasWon: boolean;
}

function ballotsIn(reading: Reading): readonly Ballot[] {
  const grants = reading.votes
    .filter(({ isGranted }) => isGranted === true)
    .map(({ request, reply }) => ({
      ...{ candidate: request.from, term: request.term, order: reply.order, request },
      ...{ replies: [reply], hasWon: false },
    }));
  const wins = reading.leaderships.map(led => ({
    ...{
      candidate: led.node,
      term: led.term,
      order: led.order,
      replies: ballotsOf(reading, led),
      hasWon: true,
    },
    request: reading
      .sent('vote-request')
      .findLast(({ from, order }) => from === led.node && order < led.order),
  }));
  return [...grants, ...wins];
}

/** Returns whether the node's persisted bytes lacked a write at a restart. Null if the recording does not show what nodes persist. */
function isLostAtRestart(
  { recording: { events } }: Reading,
  node: string,
  { call }: Written,
  [after, before]: readonly [number, number],
): boolean | null {
  if (!/^\d+$/.test(call.command ?? '') || !events.some(({ persisted }) => persisted?.length)) return null;
  return events.some(
    one =>
      one.node === node &&
      one.order > after &&
      one.order < before &&
      one.persisted?.includes(call.command ?? '') === false,
  );
}

/** Finds a vote for a candidate that lacks a committed write, by a voter that had it. */
export function* votesForIncompleteLogs(reading: Reading): Iterable<Step> {
  const committed = reading.acknowledged.filter(written => reading.isCommitted(written));
  for (const ballot of ballotsIn(reading)) {
    const { candidate, term, order, request, replies, hasWon } = ballot;
    for (const written of committed.filter(({ holders }) => (holders.get(candidate) ?? order) >= order)) {
      const { call } = written;
      // The voter may have decided at any time since the request was sent.
      const askedAt = request?.deliveries[0]?.order ?? 0;
      const reply = replies.find(({ from }) => surelyHeld(reading, from, written, askedAt));
      if (reply === undefined || (term !== null && term <= (written.first?.term ?? 0))) continue;
      const heldAt = lastHeldAt(reading, reply.from, written, reply.order) ?? 0;
      const isLost = isLostAtRestart(reading, reply.from, written, [heldAt, reply.order]);
      const disturbances = disturbancesOf(reading, reply.from, written.index, [heldAt, reply.order]).flatMap(
        one =>
          one.rule !== 'store-log' || isLost === null
            ? one
            : isLost
              ? { ...one, text: 'a restart without that entry in its persisted bytes' }
              : [],
      );
      // An entry that only a later leader has acknowledged may have lost against a newer one before that.
      const ackedAt = call.reply?.order ?? order;
      const isSettled =
        ackedAt < order &&
        !reading.leaderships.some(led => led.order > call.called.order && led.order < ackedAt);
      const wasCutOff = !reading
        .received(candidate, 'append', 'snapshot', 'other')
        .some(delivery => delivery.message.order > call.called.order && delivery.order < order);
      yield {
        ...{
          order,
          ...oneOf([...(isLost ? [] : (['up-to-date'] as const)), ...disturbances.map(({ rule }) => rule)]),
        },
        isProof: wasCutOff && isSettled && (hasWon || (asksOnce(reading) && (reply.term ?? term) === term)),
        text: `${reply.from} had ${committedText(call)}, but ${disturbances.length > 0 ? `${afterText(disturbances)} ` : ''}voted${inTerm(term)} for ${candidate}, which had never received it`,
        shown: [
          disturbances[0]?.message,
          reading.votes.find(one => one.reply === reply)?.request ?? request,
          reply,
        ],
      };
      break;
    }
  }
}
