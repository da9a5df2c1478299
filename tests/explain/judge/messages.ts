/**
 * Judges the reasons and the effects in the explanation of a message.
 *
 * @module
 */
import type { ClusterStatus } from '../../../src/contract/status/status.ts';
import { decisionsAbout, type MessageDecisions } from '../../../src/explain/texts/message-decisions.ts';
import type { SeenMessage } from '../../../src/explain/view/messages.ts';
import { judgeFact } from './facts.ts';
import type { Truth } from './truth.ts';

/** Clocks of whole milliseconds differ by this much. */
const ROUNDED_MS = 2;

/** @param offsetMs turns the times of the messages into those of the truth */
export function judgeMessage(
  truth: Truth,
  message: SeenMessage,
  all: readonly SeenMessage[],
  status: ClusterStatus,
  offsetMs: number,
): MessageDecisions {
  const { from, to, kind, atMs, settledAtMs } = message;
  const decisions = decisionsAbout(message, all, status);
  const { reason, effect } = decisions;
  const arrivedMs = settledAtMs + offsetMs - ROUNDED_MS;
  // A paused node handles a message late, and a reply waits for the disk.
  if (reason !== undefined && kind.endsWith('Reply'))
    judgeFact(truth, { ...reason, nodes: [from] }, [0, atMs + offsetMs + ROUNDED_MS]);
  else if (reason !== undefined)
    judgeFact(truth, { ...reason, nodes: [to] }, [arrivedMs, Number.POSITIVE_INFINITY]);
  if (effect !== undefined)
    judgeFact(truth, { ...effect, nodes: [to] }, [arrivedMs, Number.POSITIVE_INFINITY]);
  return decisions;
}
