/**
 * The causes under which the verdict groups its findings.
 *
 * @module
 */
import type { FindingKind } from '../../../src/contract/calls/finding.ts';

export const PASSED_ON_TITLE = 'the program passed the error on after a fault at';
/** For findings of several kinds that all follow from a lost reply. */
export const LOST_REPLY_TITLE = 'a lost reply or its retry changed the data or a result';

export const KIND_TITLES: Readonly<Record<FindingKind, string>> = {
  'sent-twice': 'a retry took effect twice',
  'other-answer': 'a retry got another reply than the lost one',
  'taken-and-lost': 'an element was removed, and no client received it',
  'lock-overtime': 'a client went on after its lock had expired',
  'lost-update': 'a client overwrote the update of another',
  'claimed-twice': 'two clients made the same claim, or did the same work',
  'crossed-reply': 'a call got the late reply of another',
  'never-expires': 'a key never expires',
  'half-done': 'a failed operation left its writes half done',
  'process-died': 'an error that nothing handles ends the process',
  'window-renewed': 'a new window began with the old count',
  'stale-read': 'a read did not see an earlier write',
  unconfirmed: 'a write was executed, and the program never found out',
  'given-up': 'a call was not executed, and never retried',
  'reconnect-storm': 'the program reconnected without a pause',
  'retry-storm': 'the program repeated a rejected call without a pause',
  'never-reloaded': 'the program never loaded the script again',
  'never-resubscribed': 'the program never subscribed again',
  'never-reconnected': 'the program never reconnected to the primary',
  'worker-stopped': 'a worker never asked for work again',
  'missed-message': 'a message was lost while its subscriber was disconnected',
  race: 'two clients raced',
  hang: 'the program hung',
  'check-failed': 'a check of the program failed',
  'other-data': 'the data differs after a retry',
  'error-swallowed': 'the program caught the error of a call, and did not pass it on',
  'error-passed-on': 'the program passed the error on',
  'ended-early': 'the program ended early without an error',
  'cross-slot': 'a Redis Cluster would refuse a call, because its keys are in different slots',
  flaky: 'the program also fails without faults',
};
