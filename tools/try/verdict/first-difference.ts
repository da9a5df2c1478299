/**
 * Finds where a failed run has left the path of the runs without faults. That is the best lead if no pattern shows a cause.
 *
 * @module
 */

import { isSameReply } from '../../../src/contract/calls/recorded-reply.ts';
import { isSetUp } from '../match-notes.ts';
import { groupBy } from '../search/grouping.ts';
import { exitText } from './exit-text.ts';
import type { FailedRun } from './failed-calls.ts';
import type { Finding } from './finding.ts';
import { commandText } from './findings/describe.ts';
import { isNamed, type ProgramOperation, SUBSCRIBE, waits } from './findings/operation.ts';

const named = (request: ProgramOperation): string =>
  `${commandText(request)}${request.call.source === undefined ? '' : ` at ${request.call.source}`}`;

/** A client repeats its handshake, subscriptions and blocking calls after each reconnect. */
const isCompared = (request: ProgramOperation): boolean =>
  request.call.isFixture !== true &&
  !isSetUp(request.call) &&
  !waits(request) &&
  !isNamed(request, SUBSCRIBE);

const byShape = (requests: readonly ProgramOperation[]) => groupBy(requests, ({ shape }) => shape);

/** Only what is equal in all runs without faults can differ. Returns null if nothing does. */
function firstDifference(failed: FailedRun): string | null {
  const { givenUp } = failed;
  if (givenUp !== undefined) return `${named(givenUp)} failed, and was not retried`;
  const all = [failed.served, ...failed.usual].map(requests => requests.filter(isCompared));
  const [served = [], expected] = all;
  const [own = new Map<string, readonly ProgramOperation[]>(), ...usual] = all.map(byShape);
  if (expected === undefined) return null;
  const seen = new Map<string, number>();
  for (const request of served) {
    const { shape, call, isWrite } = request;
    const at = seen.get(shape) ?? 0;
    seen.set(shape, at + 1);
    const [same, ...others] = usual.map(each => each.get(shape)?.[at]?.call);
    if (isWrite && [same, ...others].every(each => each === undefined))
      return `the program sent ${named(request)} once more than without faults`;
    if (same?.reply == null || call.reply === null || isSameReply(call.reply, same.reply)) continue;
    if (others.every(other => isSameReply(other?.reply ?? null, same.reply)))
      return `${named(request)} got ${call.told} instead of ${same.told}`;
  }
  seen.clear();
  for (const request of expected) {
    const { shape } = request;
    const count = (seen.get(shape) ?? 0) + 1;
    seen.set(shape, count);
    if ((own.get(shape)?.length ?? 0) < count && usual.every(each => (each.get(shape)?.length ?? 0) >= count))
      return `the program never sent ${named(request)}, as it does without faults`;
  }
  return null;
}

export function withDifference(finding: Finding, failed: FailedRun): Finding {
  const difference = finding.difference === undefined ? firstDifference(failed) : null;
  if (difference === null) return finding;
  const text = `${finding.text}. The first difference: ${difference}`;
  return { ...finding, text, difference, harm: `${difference}: ${exitText(failed.run.end)}` };
}
