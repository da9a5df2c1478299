/**
 * Recognizes the events with which nodes show that a rule of Raft was broken.
 *
 * @module
 */
import type { EventCode, EventDetail } from './event-detail.ts';

const VIOLATIONS: ReadonlySet<EventCode> = new Set([
  'two-leaders',
  'two-votes',
  'vote-forgotten',
  'leader-lacks-commit',
  'old-entry-committed',
  'commits-differ',
  'state-differs',
] as const);

/** The errors with which a node ends because its state contradicts itself, or the leader. */
export const CONTRADICTION_CODES: ReadonlySet<unknown> = new Set([
  'invariant-violated',
  'core-failed',
  'history-differs',
]);

/** @param hasSoundFiles whether it is certain that nobody has damaged the files of a node */
export function showsDamage(detail: EventDetail | undefined, hasSoundFiles = false): boolean {
  if (detail?.code !== 'crashed' && detail?.code !== 'faulty')
    return detail !== undefined && VIOLATIONS.has(detail.code);
  return detail.finding === 'contradiction' || (hasSoundFiles && detail.finding === 'bad-files');
}
