/**
 * The designs for which a pattern in the record is no mistake. This table holds all exceptions to the findings.
 *
 * Each design is recognised by how the program uses a key, never by the key's name. No design excuses changed output or a failed check.
 * A design that a wrong program shares has the rule `tolerable-state`. Every other design has a wrong twin in the tests.
 *
 * @module
 */

import type { FindingKind } from '../../../../../src/contract/calls/finding.ts';
import type { Finding } from '../../finding.ts';
import type { RuleName } from '../../rules.ts';
import { isMove } from '../change.ts';
import { retryProfileOf } from '../client-library.ts';
import { isDeletion, isDelivery, isTaken, shareKey, storedBy } from '../operation.ts';
import { isCache } from './cache.ts';
import {
  countsInExpiringKey,
  logsEmptyResult,
  logsNewEvent,
  mayStepVersion,
  onlyKeepsBooks,
} from './counters.ts';
import { isDrawnForNames } from './id-counter.ts';
import { isLikeLateCommand } from './last-writer.ts';
import { isLease } from './lease.ts';
import { hasCallerSeenError, isAddition, isConsumed, isRead, isRecognised, isSignal } from './queues.ts';
import type { Repeated, Suspect } from './suspect.ts';

type DesignRule =
  | { readonly rule: 'harmless' }
  /** A wrong program has the same calls. `doubt` says what only the author knows. */
  | { readonly rule: 'tolerable-state'; readonly doubt: string };

export type Design = DesignRule & {
  /** Completes the sentence "Harmless as …". */
  readonly name: string;
  readonly excuses: readonly FindingKind[];
  readonly matches: (suspect: Suspect) => boolean;
  /** What may differ at the end of the run: nothing, the keys that the retry changed, or all data. */
  readonly allows: 'nothing' | 'its keys' | 'all data';
  readonly advice: string;
};

/** For a design that is recognised by a retry which changed the data again. */
const byRetry =
  (matches: (repeated: Repeated) => boolean): Design['matches'] =>
  ({ retry, ...suspect }) =>
    retry !== undefined && retry.effect.changes.length > 0 && matches({ ...suspect, retry });

/** The first row that matches applies. */
export const DESIGNS: readonly Design[] = [
  {
    name: 'a counter of ids',
    excuses: ['sent-twice'],
    matches: isDrawnForNames,
    allows: 'all data',
    rule: 'harmless',
    advice:
      'The number in the lost reply stays unused, which is harmless unless the numbers must have no gaps',
  },
  {
    name: 'a counter that expires',
    excuses: ['sent-twice'],
    matches: byRetry(countsInExpiringKey),
    allows: 'its keys',
    rule: 'tolerable-state',
    doubt:
      'a retry counted one event twice, in a key that expires. That is harmless for a rate limiter, and wrong for a quota or a statistic',
    advice: 'If the count must be exact, count with a script that remembers the id of the event',
  },
  {
    name: 'a queue whose consumer skips duplicates',
    excuses: ['sent-twice'],
    matches: byRetry(
      ({ record, retry }) =>
        isAddition(retry) && isConsumed(record, retry.effect.changes) && isRecognised(record, retry),
    ),
    allows: 'its keys',
    rule: 'harmless',
    advice: 'The consumer found the work of the duplicate done',
  },
  {
    name: 'a cache',
    excuses: ['sent-twice', 'lock-overtime', 'error-swallowed'],
    matches: ({ record, operation, retry }) =>
      (retry === undefined || isDeletion(operation)) && operation.keys.every(key => isCache(record, key)),
    allows: 'its keys',
    rule: 'harmless',
    advice: 'The next client that misses the key stores it again',
  },
  {
    name: 'a key whose last writer wins',
    excuses: ['sent-twice'],
    matches: byRetry(({ record, operation, retry }) => isLikeLateCommand(record, operation, retry.operation)),
    allows: 'nothing',
    rule: 'harmless',
    advice:
      'The retry overwrote a later write, as a slow command does too. Unless the last writer may win, write only if the value is still the one that you read, with WATCH or a script',
  },
  {
    name: 'a job that stays in the store',
    excuses: ['sent-twice'],
    matches: byRetry(
      ({ operation, retry: { effect, operation: again } }) =>
        isDelivery(operation) || isMove(effect.changes) || isLease(again, effect.changes),
    ),
    allows: 'nothing',
    rule: 'harmless',
    advice: 'Look for claimed jobs that no worker handles, as job queues do with stalled jobs',
  },
  {
    name: 'a script that recognises a retry',
    excuses: ['sent-twice'],
    matches: byRetry(each => onlyKeepsBooks(each) && logsNewEvent(each)),
    allows: 'its keys',
    rule: 'harmless',
    advice: 'The script logged another event the second time, and skipped its other writes',
  },
  {
    name: 'a script whose retry only counts or logs',
    excuses: ['sent-twice'],
    matches: byRetry(each => onlyKeepsBooks(each) || logsEmptyResult(each)),
    allows: 'its keys',
    rule: 'tolerable-state',
    doubt:
      'the retry of a script only counted 1 or logged an event. That is harmless if the script has recognised the retry, and wrong if the count or the event matters',
    advice: 'Let the script check the id of the request before its first write',
  },
  {
    name: 'a signal',
    excuses: ['sent-twice', 'taken-and-lost'],
    matches: isSignal,
    allows: 'its keys',
    rule: 'harmless',
    advice: 'That is right for an element that only wakes a worker. Give a job an id, and take it with LMOVE',
  },
  {
    name: 'an element that the program does not miss',
    excuses: ['taken-and-lost'],
    // GETDEL is the usual way to read a one-time secret.
    matches: ({ record, operation }) =>
      isTaken(operation) && (record.endsAsUsual || operation.commands[0]?.command.family === 'string'),
    allows: 'its keys',
    rule: 'tolerable-state',
    doubt:
      'a lost reply has removed data that no client received. That is harmless for a signal or a one-time secret, and wrong for a job',
    advice:
      'Take a job with LMOVE, or use a stream with a consumer group, and remove it when the work is done',
  },
  {
    name: 'an element that the program discards',
    excuses: ['taken-and-lost'],
    matches: ({ record, operation, isHalfOfMove }) =>
      isTaken(operation) && isHalfOfMove !== true && hasCallerSeenError(record, operation),
    allows: 'its keys',
    rule: 'tolerable-state',
    doubt:
      'a lost reply has removed an element, and the caller got the error. That is harmless if the program discards the element, and wrong for a job',
    advice:
      'Take a job with LMOVE, or use a stream with a consumer group, and remove it when the work is done',
  },
  {
    name: 'data whose reader may ignore a repetition',
    excuses: ['sent-twice'],
    matches: byRetry(
      ({ record, retry }) =>
        (isAddition(retry) && isConsumed(record, retry.effect.changes)) ||
        (record.passesOwnChecks &&
          (isAddition(retry) || mayStepVersion(retry)) &&
          retry.effect.changes.every(change => isRead(record, change))),
    ),
    allows: 'its keys',
    rule: 'tolerable-state',
    doubt:
      'a retry took effect twice, but the program reads this key and its checks pass. That is harmless for a version number or a reader that skips duplicates, and wrong for a count or a list of orders',
    advice:
      'Check the value in the program, or make the retry harmless with a script that remembers the id of the event',
  },
  {
    name: 'a test that its runner repeats',
    excuses: ['sent-twice', 'taken-and-lost'],
    // A library that resends hides the error, so the test does not fail.
    matches: ({ record, operation }) =>
      record.isSuite &&
      operation.call.origin === undefined &&
      retryProfileOf(record.libraryOf(operation.call)).resends !== true &&
      record.repetitionsOf(operation).length > 0,
    allows: 'its keys',
    rule: 'tolerable-state',
    doubt:
      'without the hook, try cannot tell who has sent the call again. That is harmless if the runner has retried a failed test, and wrong if the program or its client has retried the call',
    advice:
      'Unless the runner retries tests, make the retry harmless with a script that remembers the id of the event',
  },
  {
    name: 'a lock that only saves work',
    excuses: ['lock-overtime'],
    matches: ({ record, lateWrites = [] }) =>
      record.endsAsUsual &&
      lateWrites.every(
        write =>
          storedBy(write) !== null &&
          record.operations.some(
            ({ identity, call }) => identity === write.identity && call.connection !== write.call.connection,
          ),
      ),
    allows: 'nothing',
    rule: 'harmless',
    advice:
      'Both holders stored the same, which is right if the lock only keeps clients from computing it twice',
  },
  {
    name: 'a read that may be stale',
    excuses: ['stale-read'],
    matches: ({ record, operation }) =>
      record.endsAsUsual ||
      record.nextAfter(operation, each => each.isAnswered && !each.isWrite && shareKey(each, operation)) !==
        undefined,
    allows: 'nothing',
    rule: 'harmless',
    advice: 'The program read the key again, or ended as it does without faults',
  },
];

export const designOf = (kind: FindingKind, suspect: Suspect): Design | null =>
  DESIGNS.find(({ excuses, matches }) => excuses.includes(kind) && matches(suspect)) ?? null;

/** The rule of a finding, with the texts that explain it. */
export type Weight = Pick<Finding, 'remedy' | 'excuse' | 'doubt'> & { readonly rule: RuleName };

/** @param remedy advice for the case that no design excuses the finding */
export function weightOf(design: Design | null, remedy: string): Weight {
  if (design === null) return { rule: 'data-harmed', remedy };
  const { rule, name, advice } = design;
  return {
    rule,
    remedy: advice,
    ...(design.rule === 'harmless' ? { excuse: name } : { doubt: design.doubt }),
  };
}
