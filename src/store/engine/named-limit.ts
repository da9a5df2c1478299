/**
 * The state machine refuses a script in a full store, but does not know which host sets the limit. So the node of the client replaces that error.
 *
 * @module
 */
import type { StoreLimit } from '../kv/limits.ts';
import { DATA_FULL } from '../kv/replies/error-replies.ts';
import type { Outcome } from '../node/requests/outcome.ts';

export function withNamedLimit(outcome: Outcome, limit: StoreLimit): Outcome {
  if (outcome.kind !== 'done' || !outcome.replies.includes(DATA_FULL)) return outcome;
  const refusal = limit.refusal() ?? DATA_FULL;
  return { ...outcome, replies: outcome.replies.map(reply => (reply === DATA_FULL ? refusal : reply)) };
}
