/**
 * A request of a client and its result. The judges check a history of such calls.
 *
 * @module
 */
import { beginningOf } from '../../../src/base/text/shorten.ts';
import { writeExactly } from '../protocol/exact-json.ts';
import type { Json } from '../protocol/message.ts';

export interface NodeCall {
  /** Number of the client, which sends one request at a time. After an unknown outcome the client continues with a new number. */
  readonly client: number;
  readonly node: string;
  /** Kind of operation, such as `read` or `txn`. */
  readonly f: string;
  readonly value: Json;
  /** Result of the call. Null unless the outcome is `ok`. */
  readonly output: Json;
  /** `failed`: the operation was not executed and never will be. `unknown`: it may have been executed, or may still be. */
  readonly outcome: 'ok' | 'failed' | 'unknown';
  /** Code of an error reply, or null. */
  readonly errorCode: number | null;
  /** Description of why the outcome is not `ok`. */
  readonly problem: string | null;
  /** Whether the reply did not have the published format. `problem` then contains the expected format. */
  readonly isMalformed: boolean;
  /** Start of the call in nanoseconds. All clients use the same clock. */
  readonly callNs: number;
  /** Time at which the client got the reply or stopped waiting. */
  readonly returnNs: number;
  /** Whether the request was sent at the end, after all faults were removed. */
  readonly isFinal: boolean;
}

export const isOk = (call: NodeCall): boolean => call.outcome === 'ok';

const MAX_TEXT = 160;

/** Returns JSON text, truncated if it is long. */
export function brief(value: Json | undefined): string {
  const text = writeExactly(value ?? null);
  return text.length <= MAX_TEXT ? text : `${beginningOf(text, MAX_TEXT)}… (${text.length} characters)`;
}

/** Describes the call in one line. */
export function sentence(call: NodeCall): string {
  const argument = call.value === null ? '' : ` ${brief(call.value)}`;
  const reported =
    call.output === null || call.output === true ? 'acknowledged' : `told ${brief(call.output)}`;
  const became = call.outcome === 'ok' ? reported : `${call.outcome} (${call.problem ?? 'no answer'})`;
  const from = (call.callNs / 1e6).toFixed(1);
  const to = (call.returnNs / 1e6).toFixed(1);
  return `client ${call.client} at ${call.node}, ${from}–${to} ms: ${call.f}${argument}: ${became}`;
}

/** Returns a text that is the same for equal values, regardless of the order of their fields. */
export function canonical(value: Json | undefined): string {
  if (Array.isArray(value)) return `[${value.map(item => canonical(item as Json)).join()}]`;
  if (typeof value !== 'object' || value === null) return JSON.stringify(value ?? null);
  const fields = value as { readonly [field: string]: Json | undefined };
  const names = Object.keys(fields).sort();
  return `{${names.map(name => `${JSON.stringify(name)}:${canonical(fields[name])}`).join()}}`;
}
