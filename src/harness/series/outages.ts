/**
 * Finds the outages of a run. An outage is a time without any acknowledgement, in which due calls miss their deadline at most of the nodes
 * that the clients use.
 *
 * @module
 */
import { GAP_MS, type Gap, lengthOf } from '../load/gaps.ts';
import type { TimedCall } from '../load/measure.ts';
import type { Backlog } from '../load/open-loop.ts';

/** What the figures need to know about a call. */
export type MeasuredCall = Pick<TimedCall, 'op' | 'node' | 'outcome' | 'error' | 'returnMs' | 'latencyMs'>;

export interface CallSetting {
  /** The measured time. */
  readonly period: Gap;
  readonly clients: number;
  /** Null unless the load is an open loop. */
  readonly backlogs: readonly Backlog[] | null;
  /** Returns the time that links and disks add to a call on purpose. The deadline is `GAP_MS` later. */
  readonly delayMs: (node: number, atMs: number) => number;
}

interface DueCall {
  readonly node: number;
  readonly dueMs: number;
  readonly returnMs: number;
}

/** The node of calls that never left. */
const NO_NODE = -1;

/** @param calls sorted by their end */
export function outagesOf(calls: readonly MeasuredCall[], setting: CallSetting): readonly Gap[] {
  const { period, backlogs, clients } = setting;
  const replies = calls.filter(({ outcome, error }) => outcome === 'ok' || error === 'conflict');
  const waiting: DueCall[] = [
    ...calls.map(({ node, returnMs, latencyMs }) => ({ node, dueMs: returnMs - latencyMs, returnMs })),
    ...(backlogs ?? []).map(({ longestWaitMs }) => ({
      node: NO_NODE,
      dueMs: period.toMs - longestWaitMs,
      returnMs: period.toMs,
    })),
  ].sort((a, b) => a.dueMs - b.dueMs);
  const outages: Gap[] = [];
  let open: DueCall[] = [];
  let taken = 0;
  for (let next = 0; next <= replies.length; next++) {
    const silence = {
      fromMs: replies[next - 1]?.returnMs ?? period.fromMs,
      toMs: Math.min(replies[next]?.returnMs ?? period.toMs, period.toMs),
    };
    if (lengthOf(silence) < GAP_MS) continue;
    for (let call = waiting[taken]; call !== undefined && call.dueMs < silence.toMs; call = waiting[++taken])
      open.push(call);
    open = open.filter(({ returnMs }) => returnMs > silence.fromMs);
    const outage = outageIn(silence, open, replies.slice(next, next + clients), setting);
    if (outage !== null) outages.push(outage);
  }
  return outages;
}

/**
 * @param open the calls that were due or open during the silence, sorted by their due time
 * @param later the next replies, which show at which nodes the idle clients were
 */
function outageIn(
  silence: Gap,
  open: readonly DueCall[],
  later: readonly MeasuredCall[],
  { backlogs, delayMs }: CallSetting,
): Gap | null {
  const misses = (node: number, sinceMs: number): boolean =>
    silence.toMs - sinceMs >= GAP_MS + delayMs(node, sinceMs + GAP_MS);
  // In a closed loop, every client always has a call due, also while it gets no connection.
  if (backlogs === null)
    return open.length === 0 || open.some(({ node }) => misses(node, silence.fromMs)) ? silence : null;
  // If a reply follows, the calls that never left have waited for a busy client, and not for the store.
  const asked = later.length === 0 ? open : open.filter(({ node }) => node !== NO_NODE);
  const missed = asked.filter(({ node, dueMs }) => misses(node, Math.max(dueMs, silence.fromMs)));
  const [first] = missed;
  const failing = new Set(missed.map(({ node }) => node));
  const used = new Set([...failing, ...later.map(({ node }) => node)]);
  if (first === undefined || 2 * failing.size <= used.size) return null;
  const lastMs =
    later.length === 0 ? silence.toMs : missed.reduce((last, { returnMs }) => Math.max(last, returnMs), 0);
  return { fromMs: Math.max(silence.fromMs, first.dueMs), toMs: Math.min(silence.toMs, lastMs) };
}
