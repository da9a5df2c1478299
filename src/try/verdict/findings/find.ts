/**
 * Finds problems in the way a program handled faults, from the record of its calls. This is a pure function: the same
 * record always leads to the same findings.
 *
 * @module
 */

import type { Finding } from '../../../check/calls/finding.js';
import type { RecordedEvent } from '../../../check/calls/recorded-call.js';
import { isTaken } from './operation.js';
import { claimedTwice } from './patterns/claimed-twice.js';
import { halfDone } from './patterns/half-done.js';
import { givenUp, unconfirmed } from './patterns/left-open.js';
import { lockOvertime } from './patterns/locks.js';
import { lostUpdates } from './patterns/lost-updates.js';
import { isMoveWithLostReply, movedAndForgotten } from './patterns/moved.js';
import { reconnectStorm } from './patterns/reconnects.js';
import { repetitionsIn, sentTwice } from './patterns/sent-twice.js';
import { readsElsewhere, staleReads } from './patterns/stale-reads.js';
import { takenAndLost } from './patterns/taken.js';
import { unknownSentTwice } from './patterns/unknown-commands.js';
import { ProgramRecord, type RecordOptions } from './record.js';
import { replay } from './replay.js';
import { settleUnknown } from './unknown-outcomes.js';

/** A client cannot finish a move if it never received the element. The lost element is the one cause. */
const isExplainedBy = (lost: readonly Finding[], { calls }: Finding): boolean =>
  lost.some(other => other.level === 'wrong' && other.calls[0]?.line === calls[0]?.line);

/** Returns the findings, ordered by the time of their first call. */
export function findingsIn(
  events: readonly RecordedEvent[],
  options: RecordOptions = {},
): readonly Finding[] {
  const record = new ProgramRecord(settleUnknown(events), options);
  const repetitions = repetitionsIn(record).filter(({ first }) => !isTaken(first));
  const reads = readsElsewhere(record);
  const taken = record.operations.filter(operation => isTaken(operation) || isMoveWithLostReply(operation));
  const effects = new Set([...repetitions.flatMap(({ first, second }) => [first, second]), ...taken]);
  // Most records contain nothing that needs a replay.
  const replayed =
    effects.size + reads.size === 0 ? new Map() : replay(record.operations, { effects, reads });
  const lost = takenAndLost(record, replayed);
  const findings = [
    ...sentTwice(record, repetitions, replayed),
    ...lost,
    ...movedAndForgotten(record, replayed),
    ...staleReads(record, reads, replayed),
    ...lockOvertime(record),
    ...lostUpdates(record),
    ...claimedTwice(record),
    ...halfDone(record).filter(finding => !isExplainedBy(lost, finding)),
    ...unconfirmed(record),
    ...givenUp(record),
    ...reconnectStorm(record),
    ...unknownSentTwice(record, events),
  ];
  return findings.sort((a, b) => a.atMs - b.atMs);
}
