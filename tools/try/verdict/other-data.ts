/**
 * Finds data that differs after a retry, whether or not the failed call was executed. A program that repeats a whole function, for
 * example, also repeats the writes that had succeeded.
 *
 * A retry takes time, so concurrent clients may swap their work, and keys may expire. A difference therefore counts only if it comes from
 * a write that the runs without faults lack.
 *
 * @module
 */
import { errorCodeOf } from '../../../src/contract/calls/recorded-reply.ts';
import { groupBy } from '../search/grouping.ts';
import { withoutAttempts } from './claimed-jobs.ts';
import { FailedRun } from './failed-calls.ts';
import { nameOf } from './findings/change.ts';
import { commandText } from './findings/describe.ts';
import { designOf } from './findings/designs/designs.ts';
import { alikeIn, isExecuted, type ProgramOperation, waits } from './findings/operation.ts';
import { effectsOf } from './findings/operation-effects.ts';
import type { ProgramRecord } from './findings/record.ts';
import { keyFormOf } from './findings/text-form.ts';
import { LostWrite } from './lost-replies.ts';
import { additionsOf, differencesOf, differenceText, type Fact, keyFormIn, outcomeOf } from './outcome.ts';
import { type ObservedRun, recordOf } from './run.ts';

const DOUBT =
  'the data differs after a retry, but the checks of the program pass. That is harmless for a statistic, and wrong if the program has repeated work';
const REMEDY =
  'Retry only the call that failed, or make the writes before it harmless to repeat. Check the value in the program';

const isAcknowledged = (write: ProgramOperation): boolean => isExecuted(write) && write.isAnswered;

/** Returns null unless the program has retried all its failed calls, and then left other data than in each of the baselines. `shape`: that of the write to blame. */
export function otherDataIn(run: ObservedRun, baselines: readonly ObservedRun[]) {
  const [usual] = baselines;
  if (!run.isRecordComplete || usual === undefined) return null;
  const retried = firstRetried(new FailedRun(run, baselines));
  if (retried === undefined) return null;
  const record = recordOf(run, baselines);
  const writes = unusualWrites(record, retried);
  const facts = writes.length === 0 ? [] : dataFacts(run, baselines);
  if (facts.length === 0) return null;
  const earlier = record.operations.filter(
    each => isAcknowledged(each) && each.call.atMs <= retried.call.atMs,
  );
  const firstOf = (write: ProgramOperation) => alikeIn(earlier, write, 'identity').at(-1) ?? write;
  const replayed = effectsOf(
    record.operations,
    writes.flatMap(write => [write, firstOf(write)]),
  );
  const found = writes.flatMap(write => {
    const [operation, effect] = [firstOf(write), replayed.get(write)];
    const forms = effect?.changes.map(change => keyFormOf(nameOf(change))) ?? [];
    const own = facts.filter(fact => forms.includes(keyFormIn(fact) ?? ''));
    if (effect === undefined || own.length === 0) return [];
    const retry = operation === write ? undefined : { operation: write, effect };
    const design = designOf('sent-twice', { record, operation, effect: replayed.get(operation), retry });
    return { write, own, allowed: design?.rule === 'harmless' ? design.allows : 'nothing' };
  });
  const open = found.find(({ allowed }) => allowed === 'nothing');
  if (open === undefined || found.some(({ allowed }) => allowed === 'all data')) return null;
  const { write, own } = open;
  const { call } = retried;
  const text = `${commandText(retried)} failed ${record.momentOf(call)}${record.faultOf(call)}, and the program retried it. It also sent ${commandText(write)} more often than without faults: ${differenceText(own, outcomeOf(run), outcomeOf(usual))}`;
  const about = { kind: 'other-data', doubt: DOUBT, text, remedy: REMEDY } as const;
  return { ...record.ruling('tolerable-state', about, [write, retried]), shape: write.shape };
}

/** Returns the first failed call, if the program has made up for all. A pool may send the retry on any of its connections. */
function firstRetried(failed: FailedRun): ProgramOperation | undefined {
  // Many clients load a script only after NOSCRIPT, also without faults.
  const requests = failed.lost.filter(({ call }) => errorCodeOf(call.reply) !== 'NOSCRIPT');
  const isMadeUp = (request: ProgramOperation): boolean => {
    const served = alikeIn(failed.served, request);
    const isEnough =
      waits(request) || failed.usual.some(usual => served.length >= alikeIn(usual, request).length);
    return isEnough && served.some(({ call }) => call.atMs >= request.call.atMs);
  };
  return requests.every(isMadeUp) ? requests[0] : undefined;
}

/** Returns the differences in the data, without those that the design of a write with a lost reply allows. */
function dataFacts(run: ObservedRun, baselines: readonly ObservedRun[]): readonly Fact[] {
  const [outcome, usual] = [outcomeOf(run), baselines.map(outcomeOf)];
  const facts = [...differencesOf(outcome, usual), ...additionsOf(outcome, usual)].filter(
    fact => keyFormIn(fact) !== null,
  );
  if (facts.length === 0) return facts;
  return withoutAttempts(LostWrite.in(run, baselines)?.withoutAllowed(facts) ?? facts, run.events);
}

/** Returns the writes after the failed call that no run without faults has as often. */
function unusualWrites(record: ProgramRecord, { call }: ProgramOperation): readonly ProgramOperation[] {
  const extrasBy = (field: 'identity' | 'shape') => {
    const [here, ...usual] = [record.operations, ...record.usual].map(all =>
      groupBy(all.filter(isAcknowledged), each => each[field]),
    );
    const isExtra = (id: string): boolean =>
      usual.every(each => (each.get(id)?.length ?? 0) < (here?.get(id)?.length ?? 0));
    return { usual, isExtra };
  };
  const [words, shapes] = [extrasBy('identity'), extrasBy('shape')];
  // Other arguments prove nothing if they differ in each run, or if several clients share the work.
  const isSteady = (shape: string): boolean => {
    const runs = shapes.usual.map(each => each.get(shape) ?? []);
    const hasOneWriter = runs.every(own =>
      own.every(each => each.call.connection === own[0]?.call.connection),
    );
    return hasOneWriter && new Set(runs.map(own => own.at(-1)?.identity)).size <= 1;
  };
  return record.operations
    .filter(write => isAcknowledged(write) && write.call.atMs > call.atMs && words.isExtra(write.identity))
    .filter(({ shape }) => shapes.isExtra(shape) || isSteady(shape));
}
