/**
 * Recognises a test that has only missed a key because its TTL ran out while a fault lasted. Tests often use a TTL of a few milliseconds.
 *
 * @module
 */
import { isEmptyReply } from '../../check/calls/recorded-reply.js';
import { callsIn, hasSeveralActors } from '../search/calls.js';
import { FailedRun } from './failed-calls.js';
import { expiringKeysIn } from './findings/expiry.js';
import type { Request } from './requests.js';
import { hasHung, type Observation } from './run.js';

/** Whether a single client has made its usual calls, and the first empty reply that is unusual concerns a key with a TTL. */
export function hasMissedExpiredKey(run: Observation, baseline: Observation | undefined): boolean {
  if (baseline === undefined || hasHung(run) || !run.isRecordComplete) return false;
  if (hasSeveralActors(callsIn(baseline.events))) return false;
  const {
    givenUp,
    served,
    usual: [usual = []],
  } = new FailedRun(run, [baseline]);
  const isEmpty = (request: Request | undefined): boolean => isEmptyReply(request?.call.reply ?? null);
  const at = served.findIndex(
    (request, place) => request.shape !== usual[place]?.shape || isEmpty(request) !== isEmpty(usual[place]),
  );
  const [read, same] = [served[at], usual[at]];
  if (givenUp !== undefined || read?.operation?.isWrite !== false || same?.shape !== read.shape) return false;
  // A client that has reconnected without its SELECT misses the key too.
  if (read.call.database !== same.call.database) return false;
  return isEmpty(read) && expiringKeysIn(baseline.events).has(same.call);
}
