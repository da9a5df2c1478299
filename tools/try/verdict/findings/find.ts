/**
 * Finds problems in the way a program handled faults, from the record of its calls. This is a pure function: the same
 * record always leads to the same findings.
 *
 * @module
 */

import type { Finding as ReportedFinding } from '../../../../src/contract/calls/finding.ts';
import type { RecordedEvent } from '../../../../src/contract/calls/recorded-call.ts';
import { isProof, type Ruling, reportedLevelOf } from '../rules.ts';
import { claimedTwice, lockedTwice } from './patterns/claimed-twice.ts';
import { halfDone } from './patterns/half-done.ts';
import { leftOpen } from './patterns/left-open.ts';
import { lockOvertime } from './patterns/locks.ts';
import { lostUpdates } from './patterns/lost-updates.ts';
import { sentTwice, unknownSentTwice } from './patterns/sent-twice.ts';
import { staleReads } from './patterns/stale-reads.ts';
import { reconnectStorm, retryStorms } from './patterns/storms.ts';
import { movedAndForgotten, takenAndLost } from './patterns/taken.ts';
import { takenTwice } from './patterns/taken-twice.ts';
import { ProgramRecord, type RecordOptions } from './record.ts';
import { settleUnknown } from './unknown-outcomes.ts';

/** A client cannot finish a move if it never received the element. The lost element is the one cause. */
const isExplainedBy = (lost: readonly Ruling[], { finding }: Ruling): boolean =>
  lost.some(other => isProof(other) && other.finding.calls[0]?.line === finding.calls[0]?.line);

/** Returns the findings with their rules, ordered by the time of their first call. */
export function rulingsIn(events: readonly RecordedEvent[], options: RecordOptions = {}): readonly Ruling[] {
  const record = new ProgramRecord(settleUnknown(events), options);
  const halves = halfDone(record);
  const lost = takenAndLost(record, halves);
  const rulings = [
    ...sentTwice(record),
    ...lost,
    ...movedAndForgotten(record),
    ...staleReads(record),
    ...lockOvertime(record),
    ...lostUpdates(record),
    ...claimedTwice(record),
    ...halves.filter(ruling => !isExplainedBy(lost, ruling)),
    ...leftOpen(record),
    ...reconnectStorm(record),
    ...retryStorms(record),
    ...unknownSentTwice(record),
  ];
  return rulings.sort((a, b) => a.finding.atMs - b.finding.atMs);
}

/** Returns the same findings as the library reports them. */
export const findingsIn = (
  events: readonly RecordedEvent[],
  options: RecordOptions = {},
): readonly ReportedFinding[] =>
  rulingsIn(events, options).map(ruling => ({ ...ruling.finding, level: reportedLevelOf(ruling) }));

/** Returns the findings of a run in which repeats of one request have raced. */
export function racesIn(events: readonly RecordedEvent[], options: RecordOptions): readonly Ruling[] {
  const record = new ProgramRecord(events, options);
  const locks = lockedTwice(record);
  const updates = lostUpdates(record, true);
  // Work that was done twice can be a proof where the double claim alone is only a risk.
  const work = locks.some(isProof) ? [] : claimedTwice(record);
  return [...updates, ...locks, ...work, ...takenTwice(record)];
}
