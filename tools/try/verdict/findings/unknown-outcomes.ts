/**
 * Determines unknown outcomes from later replies. If a node dies or loses its majority, it cannot report whether a
 * command was executed. The reply to a later repetition of the same command can show this: if `LPUSH` returns 3 instead
 * of 2, the earlier `LPUSH` was executed.
 *
 * @module
 */

import type { RecordedEvent } from '../../../../src/contract/calls/recorded-call.ts';
import { isSameReply, recordedOver } from '../../../../src/contract/calls/recorded-reply.ts';
import { operationsIn, type ProgramOperation } from './operation.ts';
import { effectsOf } from './operation-effects.ts';

/** Maximum number of commands to examine. Each one needs two replays. */
const MAX_LISTED = 20;

/** Returns the events, with the outcome `done` instead of `unknown` if a later reply proves that the command was executed. */
export function settleUnknown(events: readonly RecordedEvent[]): readonly RecordedEvent[] {
  const operations = operationsIn(events);
  const open = operations.filter(({ call, isWrite }) => isWrite && call.outcome === 'unknown');
  const executed = new Set<RecordedEvent>();
  for (const operation of open.slice(0, MAX_LISTED)) {
    const next = operations
      .slice(operations.indexOf(operation) + 1)
      .find(({ identity, call }) => identity === operation.identity && call.outcome === 'done');
    if (next !== undefined && isExecuted(operations, operation, next)) executed.add(operation.call);
  }
  if (executed.size === 0) return events;
  return events.map(event =>
    event.kind === 'call' && executed.has(event) ? { ...event, outcome: 'done' } : event,
  );
}

/** True if the next reply only matches a replay in which the operation was executed. */
function isExecuted(
  operations: readonly ProgramOperation[],
  operation: ProgramOperation,
  next: ProgramOperation,
): boolean {
  const fitsAfter = (before: readonly ProgramOperation[]): boolean => {
    const reply = effectsOf(before, [next]).get(next)?.reply;
    return reply !== undefined && isSameReply(next.call.reply, recordedOver(next.call.protocol, reply));
  };
  const done: ProgramOperation = { ...operation, call: { ...operation.call, outcome: 'done' } };
  const withIt = operations.map(other => (other === operation ? done : other));
  return fitsAfter(withIt) && !fitsAfter(operations);
}
