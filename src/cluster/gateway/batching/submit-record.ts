/**
 * Appends a single record of the gateway itself to the log, together with the commands of its clients.
 *
 * @module
 */
import type { Outcome } from '../../../store/engine/engine.ts';
import type { Urgency } from '../../../store/engine/waiting/waiting-store.ts';
import type { Reply } from '../../../store/kv/replies/reply.ts';
import type { Batches } from './batches.ts';
import { type RecordEncoder, Segment } from './segment.ts';
import type { Submitter } from './submitter.ts';

/** Null if the record was not executed because too much is in flight. */
export type RecordOutcome =
  { readonly kind: 'done'; readonly reply: Reply } | Exclude<Outcome, { readonly kind: 'done' }> | null;

/**
 * @param words command name first, for the slow log
 * @param settle called once, after this function has returned
 * @param database the database on which the record works
 */
export function submitRecord(
  batches: Batches,
  encode: RecordEncoder,
  words: readonly string[],
  settle: (outcome: RecordOutcome) => void,
  database: number,
  urgency: Urgency = 'now',
): void {
  const segment = new Segment();
  segment.database = database;
  let bytes = 0;
  for (const word of words) bytes += word.length;
  segment.addSpecial(words, bytes, encode);
  const submitter: Submitter = {
    segment,
    consistency: 'linearizable',
    settle: (outcome, first) =>
      settle(outcome.kind === 'done' ? { kind: 'done', reply: outcome.replies[first] ?? null } : outcome),
  };
  if (!batches.submit(submitter, urgency)) setImmediate(() => settle(null));
}
