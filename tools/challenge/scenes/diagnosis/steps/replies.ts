/**
 * Forbidden steps behind a wrong reply to a client, while the logs themselves may be right.
 *
 * @module
 */
import { isOk } from '../../../checkers/call.ts';
import { carries, type PeerMessage } from '../../../traffic/traffic.ts';
import { listed } from '../../node-names.ts';
import type { SceneCall } from '../../scene-clients.ts';
import { committedText, writeText } from '../../wording.ts';
import { type Contradiction, contradictionIn, isInvented } from '../proof.ts';
import { type Reading, writtenValue } from '../reading.ts';
import type { RuleId } from '../rules.ts';
import { inTerm, oneOf, type Step } from '../step.ts';
import { lastHeldAt, lateSnapshotAt } from './logs.ts';

/** Finds a read of a write that never reached a majority. */
export function* uncommittedReads(reading: Reading): Iterable<Step> {
  const { calls, nodes } = reading.recording;
  const writes = new Map(calls.filter(({ record }) => !isOk(record)).map(call => [writtenValue(call), call]));
  for (const read of calls.filter(({ request, record }) => request.type === 'read' && isOk(record))) {
    const { output } = read.record;
    const write = typeof output === 'number' ? writes.get(output) : undefined;
    if (write === undefined || read.reply === null) continue;
    const { from, order } = read.reply;
    const written = reading.written(write);
    const holders = reading.holdersOf(written, order);
    if (holders.length >= reading.majority) continue;
    // Without positions and answers, a skipped check of the log would look the same.
    const seesChecks = reading.replications.some(
      ({ request, isGranted }) =>
        isGranted !== null && (reading.appends.get(request)?.prevTerm ?? null) !== null,
    );
    const told = reading
      .received(from, 'append')
      .find(
        delivery =>
          delivery.order > write.called.order &&
          !reading.isRefused(delivery) &&
          (reading.appends.get(delivery.message)?.commit ?? 0) >= (written.index ?? Infinity),
      );
    yield {
      ...{ order, isProof: false, shown: [written.first, told?.message, read] },
      ...(seesChecks ? { rule: 'apply-committed' } : { rule: null }),
      alsoFits: [
        'check-previous',
        'replace-conflicts',
        'commit-majority',
        ...(seesChecks ? [] : (['apply-committed'] as const)),
      ],
      text: `${from} applied ${writeText(write)}, which only ${holders.length} of ${nodes.length} nodes ever had (${listed(holders)})`,
    };
  }
}

/** Explains the reply that did the harm. */
export function* wrongReplies(reading: Reading): Iterable<Step> {
  const contradiction = contradictionIn(reading.recording);
  const order = contradiction?.call.reply?.order;
  if (contradiction === null || order === undefined || contradiction.call.record.isMalformed) return;
  // A lab neither answers reads nor executes commands.
  const isOfLab = contradiction.call.command !== undefined;
  for (const explain of isOfLab
    ? [lostState]
    : [falseRefusal, secondExecution, earlyRead, lostState, wrongExecution]) {
    const step = explain(reading, contradiction, order);
    if (step === null) continue;
    yield { ...step, order, isProof: false };
    return;
  }
}

type Explanation = Omit<Step, 'order' | 'isProof'> | null;

function falseRefusal(reading: Reading, { call, found = call }: Contradiction): Explanation {
  if (found.request.type !== 'write' || found.record.outcome !== 'failed') return null;
  const text = `${found.record.node} promised with error ${found.record.errorCode} that ${writeText(found)} never takes effect, but the entry was in a log`;
  return { rule: 'refuse-safely', text, shown: [reading.written(found).first, found, call] };
}

function secondExecution(
  reading: Reading,
  { call, expected, found }: Contradiction,
  order: number,
): Explanation {
  if (expected === undefined || found === undefined) return null;
  const isCopy = (message: PeerMessage): boolean =>
    reading.roleOf(message) === 'other' &&
    message.from === found.record.node &&
    (reading.recording.protocol.showsValues
      ? carries(message, writtenValue(found) ?? 0)
      : message.deliveries.length > 1);
  const copies = reading.deliveries.filter(delivery => delivery.order < order && isCopy(delivery.message));
  const last = copies.at(-1);
  if (last === undefined || copies.length < 2 || last.order < expected.called.order) return null;
  const { to } = last.message;
  const restart = reading.wasRestarted(to, found.called.order, last.order) ? ', after a restart' : '';
  return {
    rule: 'execute-once',
    text: `${to} received the request for ${writeText(found)} again${restart}, and it took effect a second time`,
    shown: [last.message, expected, call],
  };
}

/** Returns the node whose state answered a read: the one that the client asked, or the one to which it forwarded the read. */
function answererOf(reading: Reading, { record, called }: SceneCall, order: number): string {
  const forwarded = reading.deliveries.find(
    ({ message, order: at }) =>
      message.from === record.node &&
      message.order > called.order &&
      at < order &&
      reading.roleOf(message) === 'other',
  );
  const leads = reading.leaderships.findLast(led => led.order < order)?.node === record.node;
  return leads ? record.node : (forwarded?.message.to ?? record.node);
}

/** Returns whether a majority, the node included, sent it something between a call and this order. */
function isConfirmed(reading: Reading, node: string, { called }: SceneCall, order: number): boolean {
  const heard = reading.deliveries.filter(
    ({ message, order: at }) => message.to === node && message.order > called.order && at < order,
  );
  return new Set(heard.map(({ message }) => message.from)).size + 1 >= reading.majority;
}

function earlyRead(reading: Reading, contradiction: Contradiction, order: number): Explanation {
  const { call, earlier, expected } = contradiction;
  const newest = reading.leaderships.findLast(led => led.order < order);
  if (call.request.type !== 'read' || expected === undefined || newest === undefined) return null;
  if (isInvented(contradiction, reading.recording) && call.record.output !== 0) return null;
  const node = answererOf(reading, call, order);
  const wasConfirmed = isConfirmed(reading, node, call, order);
  if (newest.node !== node) {
    // A follower may have asked the leader for its commit index.
    if (
      wasConfirmed ||
      (isConfirmed(reading, newest.node, call, order) && hasAsked(reading, node, call, order))
    )
      return null;
    const text = `${node} answered a read without hearing from a majority, while ${newest.node} led${inTerm(newest.term)}`;
    return { rule: 'confirm-reads', text, shown: [newest.first, earlier, call] };
  }
  const hasEntry = reading.holdersOf(reading.written(expected), newest.order).includes(node);
  if (!hasEntry || reading.hasOwnEntryOnMajority(newest, order) !== false) return null;
  return {
    rule: 'read-after-commit',
    alsoFits: wasConfirmed ? [] : ['confirm-reads'],
    text: `${node} answered a read before a majority had an entry of its term ${newest.term}`,
    shown: [earlier, newest.first, call],
  };
}

const hasAsked = (reading: Reading, node: string, { called }: SceneCall, order: number): boolean =>
  reading
    .sent('other')
    .some(message => message.from === node && message.order > called.order && message.order < order);

/** Explains a leader whose log has a committed write, but whose state lacks it. */
function lostState(reading: Reading, { call, expected }: Contradiction, order: number): Explanation {
  if (expected === undefined || call.request.type !== 'read') return null;
  const [node, written] = [answererOf(reading, call, order), reading.written(expected)];
  const since = written.holders.get(node) ?? order;
  if (since >= order || !reading.isCommitted(written)) return null;
  const snapshots = reading
    .received(node, 'snapshot')
    .filter(one => one.message.order > expected.called.order && one.order < order);
  const late = lateSnapshotAt(reading, node, since, order);
  const installed = snapshots.findLast(one => one.order === one.message.deliveries[0]?.order)?.message;
  const isRestarted = reading.wasRestarted(node, since, order);
  const hasKeptLog = !reading.wasRestarted(node, lastHeldAt(reading, node, written, order) ?? 0, order);
  const isOfRestartedSender =
    installed !== undefined && reading.wasRestarted(installed.from, expected.called.order, installed.order);
  // A read after an event shows that the event did no harm.
  const lastGood = reading.recording.calls.findLast(
    ({ record, request }) =>
      record.node === node && request.key === call.request.key && record.output === written.value,
  );
  const isUntested = (at: number): boolean => at > (lastGood?.called.order ?? 0);
  const causes: readonly (readonly [RuleId, string] | false)[] = [
    late !== undefined && ['late-snapshot', 'an old snapshot had arrived'],
    installed !== undefined &&
      isUntested(installed.order) && ['install-snapshot', `it had installed a snapshot of ${installed.from}`],
    (isRestarted || isOfRestartedSender) && ['restore-state', 'a restart'],
    !hasKeptLog && ['store-log', 'a restart'],
  ];
  const found = causes.filter(cause => cause !== false);
  if (found.length === 0) return null;
  const events = [...new Set(found.map(([, text]) => text))].join(' and ');
  const request = reading.sent('vote-request').findLast(one => one.from === node && one.order < order);
  return {
    ...oneOf(found.map(([rule]) => rule)),
    text: `the state of ${node} lacked ${committedText(expected)} after ${events}`,
    shown: [expected, late?.message ?? installed ?? request, call],
  };
}

/** Returns whether the node that a client asked appended an entry without a value, before it answered the read. */
const isReadFromLog = (reading: Reading, { record, called }: SceneCall, order: number): boolean =>
  [...reading.appends].some(
    ([message, { entries }]) =>
      message.from === record.node &&
      message.order > called.order &&
      message.order < order &&
      entries.some(({ values }) => values.size === 0),
  );

/** Explains a value that no client wrote, and a wrong reply of a leader while nothing else went wrong. */
function wrongExecution(reading: Reading, contradiction: Contradiction, order: number): Explanation {
  const { recording, leaderships } = reading;
  const { call, expected, found } = contradiction;
  const { node, output } = call.record;
  const hasCopiedState =
    recording.events.some(({ kind }) => kind === 'killed') || reading.sent('snapshot').length > 0;
  // A node that starts late misses the first messages.
  const isCalm =
    recording.messages.every(
      ({ deliveries, order: at }) => deliveries.length === 1 || at < (recording.faultsFrom ?? 0),
    ) && leaderships.every(led => led.order < (recording.faultsFrom ?? 0));
  const shown = [expected && reading.written(expected).first, expected, call];
  // Many programs return 0 for a key that they have lost.
  if (isInvented(contradiction, recording) && (output !== 0 || expected === undefined)) {
    const text = `${node} returned a value that no client has written`;
    return {
      ...(hasCopiedState && !isCalm
        ? { rule: null, alsoFits: ['state-machine'] }
        : { rule: 'state-machine' }),
      text,
      shown,
    };
  }
  // Any other read may only be stale: a right state machine gives an old value to whoever reads it too early.
  const isOrdered =
    call.request.type === 'cas' || found?.record.outcome === 'failed' || isReadFromLog(reading, call, order);
  if (!isCalm || !isOrdered || hasCopiedState) return null;
  return {
    rule: 'state-machine',
    text: `${node} gave a wrong reply to a ${call.request.type}, although no message was lost or late`,
    shown,
  };
}
