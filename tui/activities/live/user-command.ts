/**
 * Chooses the typed calls that the live check can judge. The model is the one that scripts use.
 *
 * @module
 */

import type { EndedCall } from '../../../src/cluster/control/handle.ts';
import { modelledCall } from '../../../src/harness/script-calls/call-model.ts';
import { clockNs } from './clock.ts';
import type { UserCommand } from './user-keys.ts';

const NS_PER_MS = 1e6;

interface TimedCall extends EndedCall {
  readonly callNs: number;
  readonly returnNs: number;
}

/** Some time has passed since the reply, so the call began a little earlier than measured. */
export function justEnded(call: EndedCall, elapsedMs: number): TimedCall {
  const returnNs = clockNs();
  return { ...call, callNs: returnNs - (elapsedMs + 1) * NS_PER_MS, returnNs };
}

/** Returns null unless the call concerns one string, and may have been executed. */
export function userCommand(
  { outcome, returnNs, mayBeStale, ...call }: TimedCall,
  client = 'you',
): UserCommand | null {
  const modelled = modelledCall({ ...call, client, end: outcome && { atNs: returnNs, ...outcome } });
  if (modelled?.type !== 'string' || modelled.operation.ok === false) return null;
  if (mayBeStale && modelled.operation.op === 'get') return null;
  const [name = '', ...args] = call.args;
  return { operation: modelled.operation, words: [name.toLowerCase(), ...args] };
}
