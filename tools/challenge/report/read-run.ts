/**
 * Reads messages and logs of a run from its trace. Each message has the times at which it was sent and received.
 *
 * @module
 */
import { readLines } from '../../../src/harness/history/history-file.ts';

export interface RunMessage {
  readonly sentMs: number;
  /** Null if the message was lost or still in flight at the end. */
  arrivedMs: number | null;
  readonly src: string;
  readonly dest: string;
  readonly body: unknown;
}

export interface RunLog {
  readonly atMs: number;
  readonly node: string;
  readonly line: string;
}

export interface Run {
  /** Time of the first event in the trace. A page that plays the trace starts there. */
  readonly firstMs: number;
  readonly endMs: number;
  readonly messages: readonly RunMessage[];
  readonly logs: readonly RunLog[];
  /** Changes of role and term that the nodes have reported, and their starts and ends, in words. */
  readonly states: readonly RunLog[];
}

interface Event {
  readonly t: number;
  readonly node: number;
  readonly ev: string;
  readonly id?: number;
  readonly src?: string;
  readonly dest?: string;
  readonly body?: unknown;
  readonly line?: string;
  readonly term?: number;
  readonly for?: number;
}

/** Returns null for an event that is no change of the node's state. */
function stateText({ ev, term, for: candidate = 0 }: Event): string | null {
  if (ev === 'start') return 'started';
  if (ev === 'crash') return 'ended';
  if (ev === 'leader') return `leads in term ${term}`;
  if (ev === 'step-down') return `leads no longer in term ${term}`;
  // The event contains the raft id of the candidate, which is the node number + 1.
  return ev === 'vote' ? `votes for n${candidate - 1} in term ${term}` : null;
}

/** @param zeroNs time on the clock of the trace that counts as 0 ms */
export function readRun(trace: string, zeroNs: number): Run {
  const messages: RunMessage[] = [];
  const logs: RunLog[] = [];
  const states: RunLog[] = [];
  const underWay = new Map<number, RunMessage>();
  let firstMs = Number.POSITIVE_INFINITY;
  let endMs = 0;
  readLines(trace, {
    onLine: text => {
      if (text === '') return;
      const event = JSON.parse(text) as Event;
      const { t, node, ev, id = -1, src = '', dest = '', body, line } = event;
      const atMs = (t - zeroNs) / 1e6;
      firstMs = Math.min(firstMs, atMs);
      endMs = Math.max(endMs, atMs);
      if (ev === 'log' && line !== undefined) logs.push({ atMs, node: `n${node}`, line });
      const state = stateText(event);
      if (state !== null) states.push({ atMs, node: `n${node}`, line: state });
      if (ev === 'message') {
        const message = { sentMs: atMs, arrivedMs: null, src, dest, body };
        messages.push(message);
        underWay.set(id, message);
      }
      const arrived = ev === 'deliver' ? underWay.get(id) : undefined;
      if (arrived === undefined) return;
      arrived.arrivedMs = atMs;
      underWay.delete(id);
    },
  });
  return { firstMs: Number.isFinite(firstMs) ? firstMs : 0, endMs, messages, logs, states };
}
