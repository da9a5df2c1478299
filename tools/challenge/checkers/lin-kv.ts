/**
 * Judges lin-kv: each key must be a linearizable register. Uses the checker of `raftkv check`.
 *
 * @module
 */
import { checkLinearizable } from '../../../src/harness/check.ts';
import type { Operation, OperationOutcome } from '../../../src/harness/history/history.ts';
import type { Json } from '../protocol/message.ts';
import { brief, canonical, isOk, type NodeCall } from './call.ts';
import { faultOf, type RuleViolation, result, unavailable, type WorkloadCheck } from './check-result.ts';

const KEY_DOES_NOT_EXIST = 20;
/** Time limit for keys that are hard to decide. */
const SEARCH_MS = 60_000;
const EXPLAIN_MS = 20_000;

/** Returns whether a read found no key. The protocol reports this as an error, but it is a valid result. */
const readsNothing = ({ f, errorCode }: NodeCall): boolean =>
  f === 'read' && errorCode === KEY_DOES_NOT_EXIST;

const textOf = (value: Json | undefined): string | null =>
  value === null || value === undefined ? null : canonical(value);

const outcomeOf = (call: NodeCall): OperationOutcome =>
  call.outcome === 'ok' || readsNothing(call) || (call.outcome === 'failed' ? false : 'unknown');

/** Converts the history to the format of `raftkv check`. */
export function linearHistory(calls: readonly NodeCall[]): readonly Operation[] {
  return calls.map((call): Operation => {
    const { key, value, from, to } = call.value as { readonly [field: string]: Json | undefined };
    const isRead = call.f === 'read';
    const ok = outcomeOf(call);
    const times = { callNs: call.callNs, returnNs: ok === 'unknown' ? null : call.returnNs };
    const common = { client: call.client, key: textOf(key) ?? 'null', ok, ...times };
    if (isRead) return { ...common, op: 'read', ...(ok === true ? { output: textOf(call.output) } : {}) };
    if (call.f === 'write') return { ...common, op: 'write', value: textOf(value) ?? 'null' };
    return {
      ...common,
      op: 'cas',
      value: [textOf(from), textOf(to)],
      ...(ok === true ? { output: true } : {}),
    };
  });
}

/** Returns the value that a write or a successful `cas` leaves, together with its key. Null for a read. */
function writtenBy({ f, value }: NodeCall): string | null {
  const { key, value: written, to } = value as { readonly [field: string]: Json | undefined };
  return f === 'read' ? null : canonical([key ?? null, (f === 'write' ? written : to) ?? null]);
}

/**
 * Finds values that were read although only refused requests wrote them. A typical cause is a leader that refuses its waiting requests when it
 * steps down, although they are in the log.
 */
function refusedButThere(calls: readonly NodeCall[]): RuleViolation | null {
  const refused = new Map<string, NodeCall>();
  const possible = new Set<string>();
  for (const call of calls) {
    const written = writtenBy(call);
    if (written === null) continue;
    if (call.outcome === 'failed') refused.set(written, call);
    else possible.add(written);
  }
  const cases = calls.flatMap(read => {
    if (read.f !== 'read' || !isOk(read)) return [];
    const { key } = read.value as { readonly [field: string]: Json | undefined };
    const seen = canonical([key ?? null, read.output]);
    const write = refused.get(seen);
    return write === undefined || possible.has(seen) ? [] : [{ read, write }];
  });
  return faultOf('refused-but-there', cases, ({ read, write }) => ({
    text: `${brief(read.output)} was read, though the only request that wrote it was refused with error ${write.errorCode}, which promises that it never takes effect`,
    calls: [write, read],
  }));
}

export function checkLinKv(calls: readonly NodeCall[]): WorkloadCheck {
  const { faults, undecided } = registerFaults(calls);
  return result([...faults, unavailable(calls)], [], undecided);
}

/** Checks only the replies that the nodes gave, not whether they gave any. A proof names the node of each call and uses the clock of the calls. */
export function registerFaults(calls: readonly NodeCall[]): WorkloadCheck {
  const named = linearHistory(calls).map((operation, at) => ({
    ...operation,
    clientName: `${operation.client} at ${calls[at]?.node}`,
  }));
  const { verdict, violations, undecidedKeys } = checkLinearizable(named, {
    zeroNs: 0,
    searchMs: SEARCH_MS,
    explainMs: EXPLAIN_MS,
  });
  const [shown] = violations;
  const fault =
    shown === undefined
      ? null
      : {
          name: 'not-linearizable',
          count: violations.length,
          text: shown.explanation,
          calls: [],
          atNs: shown.operations.reduce((last, { callNs }) => Math.max(last, callNs), 0),
        };
  const undecided =
    verdict === 'undecided'
      ? `${undecidedKeys.length} keys could not be checked within the time limit`
      : null;
  return result([refusedButThere(calls), fault], [], undecided);
}
