/**
 * Finds data that differs after a retry, whether or not the failed call was executed. A program that repeats a whole function, for
 * example, also repeats the writes that had succeeded.
 *
 * A retry takes time, so concurrent clients may swap their work, and keys may expire. A difference therefore counts only if it comes from
 * a write that the runs without faults lack.
 *
 * @module
 */
import type { Finding } from '../../check/calls/finding.js';
import { errorCodeOf } from '../../check/calls/recorded-reply.js';
import { withoutAttempts } from './claimed-jobs.js';
import { FailedRun } from './failed-calls.js';
import { nameOf } from './findings/change.js';
import { commandText } from './findings/describe.js';
import { designOf } from './findings/designs/designs.js';
import { type ProgramOperation, shapeOf } from './findings/operation.js';
import { ProgramRecord } from './findings/record.js';
import { replay } from './findings/replay.js';
import { keyFormOf } from './findings/text-form.js';
import { settleUnknown } from './findings/unknown-outcomes.js';
import { LostWrite } from './lost-replies.js';
import { additionsOf, differencesOf, differenceText, type Fact, keyFormIn, outcomeOf } from './outcome.js';
import { type Request, requestText, subjectOf, waits } from './requests.js';
import type { Observation } from './run.js';

/** Number of writes to examine. Each one needs a copy of the keys that it changes. */
const MAX_WRITES = 200;

const DOUBT =
  'the data differs after a retry, but the checks of the program pass. That is harmless for a statistic, and wrong if the program has repeated work';
const REMEDY =
  'Retry only the call that failed, or make the writes before it harmless to repeat. Check the value in the program';

export interface OtherData {
  readonly finding: Finding;
  /** Equal for runs in which the same kind of write has made the difference. */
  readonly shape: string;
}

const isAcknowledged = ({ isWrite, isAnswered, call }: ProgramOperation): boolean =>
  isWrite && isAnswered && call.outcome === 'done';

/** Returns null unless the program has retried all its failed calls, and then left other data than in each of the baselines. */
export function otherDataIn(run: Observation, baselines: readonly Observation[]): OtherData | null {
  const [usual] = baselines;
  if (!run.isRecordComplete || usual === undefined) return null;
  const retried = firstRetried(new FailedRun(run, baselines));
  if (retried === undefined) return null;
  const record = new ProgramRecord(settleUnknown(run.events), {
    ...run,
    baseline: baselines.map(({ events }) => events),
    passesOwnChecks: true,
  });
  const writes = unusualWrites(record, retried);
  const facts = writes.length === 0 ? [] : dataFacts(run, baselines);
  if (facts.length === 0) return null;
  const earlier = record.operations.filter(
    each => isAcknowledged(each) && each.call.atMs <= retried.call.atMs,
  );
  const firsts = new Map(earlier.map(operation => [operation.identity, operation]));
  const effects = new Set(writes.flatMap(write => [write, firsts.get(write.identity) ?? write]));
  const replayed = replay(record.operations, { effects, reads: new Map() });
  const found = writes.flatMap(write => {
    const [first, effect] = [firsts.get(write.identity), replayed.get(write)];
    const forms = effect?.changes.map(change => keyFormOf(nameOf(change))) ?? [];
    const own = facts.filter(fact => forms.includes(keyFormIn(fact) ?? ''));
    if (effect === undefined || own.length === 0) return [];
    const retry = first === undefined ? {} : { retry: { operation: write, effect } };
    const suspect = {
      record,
      operation: first ?? write,
      effect: replayed.get(first ?? write) ?? effect,
      ...retry,
    };
    const design = designOf('sent-twice', suspect);
    return [
      {
        write,
        own,
        allowed: design === null || design.doubt !== undefined ? 'nothing' : design.allows,
      },
    ];
  });
  const open = found.find(({ allowed }) => allowed === 'nothing');
  if (open === undefined || found.some(({ allowed }) => allowed === 'all data')) return null;
  const { write, own } = open;
  const { call } = retried;
  const text = `${requestText(retried)} failed ${record.momentOf(call)}${record.faultOf(call)}, and the program retried it. It also sent ${commandText(write)} more often than without faults: ${differenceText(own, outcomeOf(run), outcomeOf(usual))}`;
  const about = { kind: 'other-data', level: 'risk', doubt: DOUBT, text, remedy: REMEDY } as const;
  return { finding: record.finding(about, [write, subjectOf(retried)]), shape: shapeOf(write) };
}

/** Returns the first failed call, if the program has made up for all. A pool may send the retry on any of its connections. */
function firstRetried(failed: FailedRun): Request | undefined {
  // Many clients load a script only after NOSCRIPT, also without faults.
  const requests = failed.requests.filter(
    ({ call }) => failed.isFailed(call) && errorCodeOf(call.reply) !== 'NOSCRIPT',
  );
  const isMadeUp = (request: Request): boolean => {
    const alike = (all: readonly Request[]): readonly Request[] =>
      all.filter(({ shape }) => shape === request.shape);
    const served = alike(failed.served);
    const isEnough = waits(request) || failed.usual.some(usual => served.length >= alike(usual).length);
    return isEnough && served.some(({ call }) => call.atMs >= request.call.atMs);
  };
  return requests.every(isMadeUp) ? requests[0] : undefined;
}

/** Returns the differences in the data, without those that the design of a write with a lost reply allows. */
function dataFacts(run: Observation, baselines: readonly Observation[]): readonly Fact[] {
  const [outcome, usual] = [outcomeOf(run), baselines.map(outcomeOf)];
  const facts = [...differencesOf(outcome, usual), ...additionsOf(outcome, usual)].filter(
    fact => keyFormIn(fact) !== null,
  );
  if (facts.length === 0) return facts;
  return withoutAttempts(LostWrite.in(run, baselines)?.withoutAllowed(facts) ?? facts, run.events);
}

/** Returns the writes after the failed call that no run without faults has as often. */
function unusualWrites(record: ProgramRecord, { call }: Request): readonly ProgramOperation[] {
  const here = tallyOf(record.operations);
  const usual = record.baselineOperations.map(tallyOf);
  const isExtra = (id: string): boolean => usual.every(each => each.count(id) < here.count(id));
  // Other arguments prove nothing if they differ in each run, or if several clients share the work.
  const isSteady = (shape: string): boolean =>
    usual.every(each => each.writers(shape) <= 1 && each.last(shape) === usual[0]?.last(shape));
  const isUnusual = (write: ProgramOperation): boolean => {
    const shape = shapeOf(write);
    return isExtra(write.identity) && (isExtra(shape) || isSteady(shape));
  };
  return record.operations
    .filter(write => isAcknowledged(write) && write.call.atMs > call.atMs && isUnusual(write))
    .slice(0, MAX_WRITES);
}

/** Counts the acknowledged writes, and their connections, by identity and by shape. */
function tallyOf(operations: readonly ProgramOperation[]) {
  const groups = new Map<string, { count: number; last: string; readonly connections: Set<number> }>();
  for (const write of operations.filter(isAcknowledged)) {
    for (const id of [write.identity, shapeOf(write)]) {
      const group = groups.get(id) ?? { count: 0, last: '', connections: new Set() };
      groups.set(id, group);
      group.count++;
      group.last = write.identity;
      group.connections.add(write.call.connection);
    }
  }
  return {
    count: (id: string): number => groups.get(id)?.count ?? 0,
    last: (id: string): string | undefined => groups.get(id)?.last,
    writers: (id: string): number => groups.get(id)?.connections.size ?? 0,
  };
}
