/**
 * Finds what a failed operation leaves behind. The runs without faults show which two writes belong together. A run under faults shows
 * that the first was executed, that a call of its request failed, and that the program neither completed nor undid the first.
 *
 * The data counts as it is when the operation ends. The clean-up of a test or of a caller repairs nothing.
 *
 * @module
 */

import { wordText } from '../../../../../src/contract/calls/word-text.ts';
import { isCommandWith } from '../../../../../src/store/kv/command-facts.ts';
import { stackOf } from '../../../search/own-calls.ts';
import type { Ruling } from '../../rules.ts';
import { withoutDatabase } from '../change.ts';
import { commandText } from '../describe.ts';
import { alikeIn, isDeletion, isExecuted, isLost, type ProgramOperation } from '../operation.ts';
import { MAX_WRITES, storeAfter } from '../operation-effects.ts';
import type { ProgramRecord } from '../record.ts';
import { stepsOf, undoneBy, type WriteStep } from './write-effects.ts';
import {
  belongTogether,
  isSameRequest,
  lacksOrigin,
  lineOf,
  sharedCallerOf,
  type WritePair,
  writePairsIn,
} from './write-pairs.ts';

export const ONE_STEP =
  'Set the value and its TTL in one step: with SET … EX, with MULTI and EXEC, or with a script';
const ATOMIC = 'Send both writes in one step, with MULTI and EXEC or with a script';
const INDEX =
  'a record and its index entry are written separately. That is harmless if readers skip the missing half, and wrong if they rely on it';
const TWO_COUNTERS =
  'one counter changed by 1, and the opposite change of another counter was not made. That is harmless if the two are unrelated, and wrong if their sum must stay the same';
const QUEUED =
  'the key gets its TTL only after its id has left a queue. That is harmless if the key must stay until its job is done, and wrong if no worker will take the job';
export const KEPT_LATER =
  'the program later keeps this key without a TTL on purpose. That is harmless if the key may always stay, and wrong if this write must expire';
export const NO_SOURCE_LINES =
  'without source lines, try cannot tell whether one operation makes both writes. That is harmless for two steps of a test, and wrong for one function of the program';

/** A first write of a pair, in an operation that a failed call has stopped. */
interface Stop {
  readonly pair: WritePair;
  readonly first: ProgramOperation;
  readonly failed: ProgramOperation;
}

const isFirstOf = ({ first, source }: WritePair, write: ProgramOperation): boolean =>
  source === undefined
    ? first.shape === write.shape
    : first.call.source === write.call.source && stackOf(write.call).includes(source);

/** A line may send its second write only sometimes. Returns whether it does so for this write in the run without faults. */
function needsSecondWrite(
  { operations, usual }: ProgramRecord,
  pair: WritePair,
  write: ProgramOperation,
): boolean {
  const firstsIn = (all: readonly ProgramOperation[]) =>
    all.filter(each => isExecuted(each) && isFirstOf(pair, each));
  const usualFirsts = firstsIn(usual.at(-1) ?? []);
  const same = alikeIn(usualFirsts, write, 'identity');
  // The keys may differ in each run.
  const counterparts =
    same.length > 0 ? same : usualFirsts.slice(firstsIn(operations).indexOf(write)).slice(0, 1);
  return counterparts.some(({ call }) => pair.completedCalls.has(call));
}

/** Returns the first writes of the operations in which a call has failed. */
function stopsIn(record: ProgramRecord, pair: WritePair): readonly Stop[] {
  const stops = new Map<ProgramOperation, Stop>();
  const firsts: ProgramOperation[] = [];
  for (const operation of record.operations) {
    const { call } = operation;
    if (isExecuted(operation) && isFirstOf(pair, operation)) firsts.push(operation);
    const hasFailed = call.fault !== null && (call.reply === null || call.outcome === 'refused');
    if (!hasFailed) continue;
    for (const first of firsts.slice(-MAX_WRITES)) {
      const isStopped = first === operation || belongTogether(first.call, call);
      if (isStopped && !stops.has(first)) stops.set(first, { pair, first, failed: operation });
    }
  }
  return [...stops.values()];
}

/** Whether a later write only tidies up after the operation, and so shows nothing about its design. */
function isCleanUp(record: ProgramRecord, { pair, first }: Stop, write: ProgramOperation): boolean {
  const { call } = write;
  if (call.isFixture === true || isCommandWith(call.args[0] ?? '', 'changes-databases')) return true;
  const { testLine } = first.call;
  const isLaterStepOfTest = call.testLine !== undefined && call.testLine !== (testLine ?? call.testLine);
  const isMadeByTest = call.testLine !== undefined && call.testLine === call.source;
  if (isLaterStepOfTest || (isMadeByTest && testLine !== first.call.source)) return true;
  // A deletion that the program makes without faults too is no reaction to the error, unless the operation itself makes it.
  const caller = sharedCallerOf(pair.first.call, pair.second.call);
  const isInside = caller !== undefined && stackOf(call).includes(caller);
  const isUsual = record.usual.some(usual =>
    alikeIn(usual, write).some(each => each.call.source === call.source),
  );
  return isDeletion(write) && isUsual && !isInside;
}

/** Returns the keys, elements or amounts of the first write that no later write has completed or undone. */
function openSubjects(record: ProgramRecord, stop: Stop, steps: readonly WriteStep[]): readonly string[] {
  const { pairing } = stop.pair;
  const subjects = steps.find(({ write }) => write === stop.first)?.effects[pairing.first] ?? [];
  const open = subjects.filter(subject => isOpen(record, stop, steps, subject));
  // A record has several ids, and its index uses one of them.
  return pairing.kind === 'index' && open.length < subjects.length ? [] : open;
}

/**
 * Parallel operations may have the same amount or id. So each second write completes only one first write: that of its own request, if
 * there is one. A TTL belongs to its key, whoever sets it.
 */
function isOpen(
  record: ProgramRecord,
  { pair, first }: Stop,
  steps: readonly WriteStep[],
  subject: string,
): boolean {
  const { pairing } = pair;
  // Without source lines, the same line may have keys of another shape in a parallel operation.
  const mayBegin = (write: ProgramOperation): boolean =>
    isFirstOf(pair, write) || (lacksOrigin(write.call) && write.call.args[0] === first.call.args[0]);
  const open: ProgramOperation[] = [];
  for (const { write, effects } of steps) {
    const begins = mayBegin(write) && effects[pairing.first].includes(subject);
    // An amount that the client has sent twice is a finding of its own.
    if (begins && !(pairing.kind === 'transfer' && isSentTwice(record, write))) open.push(write);
    if (!effects[pairing.second].includes(subject) && !undoneBy(effects, pairing).includes(subject)) continue;
    const own = open.findLastIndex(each => isSameRequest(each.call, write.call));
    if (pairing.kind === 'ttl') open.length = 0;
    else open.splice(own === -1 ? open.length - 1 : own, 1);
  }
  return open.includes(first);
}

const isSentTwice = (record: ProgramRecord, write: ProgramOperation): boolean =>
  isLost(write) && record.repetitionsOf(write).some(isExecuted) && record.isExtra(write, 'identity');

/** The cases in which a correct design may have these two writes. The first row that matches applies. */
const TOLERABLE: readonly { readonly matches: (pair: WritePair) => boolean; readonly doubt: string }[] = [
  { matches: ({ pairing }) => pairing.kind === 'index', doubt: INDEX },
  { matches: ({ pairing, isQueuedBetween }) => pairing.kind === 'ttl' && isQueuedBetween, doubt: QUEUED },
  { matches: ({ mayBeUnrelated }) => mayBeUnrelated, doubt: TWO_COUNTERS },
  { matches: ({ keptCalls, completedCalls }) => keptCalls.size === completedCalls.size, doubt: KEPT_LATER },
  { matches: ({ first }) => lacksOrigin(first.call), doubt: NO_SOURCE_LINES },
];

function rulingOf(record: ProgramRecord, { pair, first, failed }: Stop, subject: string): Ruling {
  const { pairing, second, source } = pair;
  const isTtl = pairing.kind === 'ttl';
  const harm = `${wordText(isTtl ? withoutDatabase(subject) : subject)} ${pairing.harm}`;
  const names = second.commands.map(({ command }) => command.name.toUpperCase()).join(' and ');
  const missing = `the ${names}${source === undefined ? '' : ` at ${lineOf(second.call, pair.first.call)}`}`;
  const tolerable = TOLERABLE.find(({ matches }) => matches(pair));
  const finding = record.finding(
    {
      kind: isTtl ? 'never-expires' : 'half-done',
      text: `${commandText(first)} was executed, but ${missing} was not${record.faultOf(failed.call)}: ${harm}`,
      harm: `without ${missing}, ${harm}`,
      remedy: isTtl ? ONE_STEP : ATOMIC,
      ...(tolerable && { doubt: tolerable.doubt }),
    },
    [...new Set([first, failed])],
  );
  const calls = finding.calls.map((call, at) =>
    at === 0 && source !== undefined ? { ...call, source } : call,
  );
  return {
    rule: tolerable === undefined ? 'data-harmed' : 'tolerable-state',
    finding: { ...finding, calls },
  };
}

/** Returns the finding about the last operation that has stopped between the two writes of the pair. */
function halfDoneIn(
  record: ProgramRecord,
  pair: WritePair,
  allSteps: () => readonly WriteStep[],
): Ruling | null {
  for (const stop of stopsIn(record, pair).toReversed()) {
    const counts = (write: ProgramOperation): boolean =>
      record.placeOf(write) <= record.placeOf(stop.failed) || !isCleanUp(record, stop, write);
    const open = openSubjects(
      record,
      stop,
      allSteps().filter(({ write }) => counts(write)),
    );
    if (open.length === 0 || !needsSecondWrite(record, pair, stop.first)) continue;
    const isLasting = (key: string): boolean => storeAfter(record.operations.filter(counts)).isLasting(key);
    const subject = pair.pairing.kind === 'ttl' ? open.find(isLasting) : open[0];
    if (subject !== undefined) return rulingOf(record, stop, subject);
  }
  return null;
}

export function halfDone(record: ProgramRecord): readonly Ruling[] {
  const { operations } = record;
  if (operations.every(({ call }) => call.fault === null)) return [];
  // A replay has the effects of only so many writes, and it must have all that could complete an operation.
  const recent = operations.filter(isExecuted).slice(-MAX_WRITES);
  let steps: readonly WriteStep[] | undefined;
  const allSteps = (): readonly WriteStep[] => {
    steps ??= stepsOf(operations, recent);
    return steps;
  };
  const pairs = writePairsIn(record.baselineEvents.at(-1) ?? []);
  return pairs.flatMap(pair => halfDoneIn(record, pair, allSteps) ?? []);
}
