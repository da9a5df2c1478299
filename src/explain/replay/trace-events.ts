/**
 * Reads a trace: the JSON lines that nodes write with `--trace`, in a simulation or a real cluster.
 *
 * @module
 */

import { printableLine } from '../../base/text/printable.ts';
import { nameOfFile, readUnpackedText } from '../../base/text/read-text.ts';
import { checkedDetail, checkedReport } from '../../cluster/common/events/checked-detail.ts';
import type { MessageFields } from '../../cluster/router/message-language.ts';
import type { LinkFaults } from '../../contract/link-faults.ts';
import type { CallReply, ClientCall } from '../../contract/status/client-call.ts';
import type { EventDetail } from '../../contract/status/event-detail.ts';
import type { ClusterEventKind } from '../../contract/status/status.ts';
import type { RaftReport } from '../../store/node/trace/reporter.ts';
import type { TourView } from '../view/activity-views.ts';

export const TRACE_KINDS = [
  'start',
  'crash',
  'report',
  'term',
  'vote',
  'leader',
  'step-down',
  'append',
  'truncate',
  'commit',
  'apply',
  'snapshot',
  'install',
  'state',
  'log',
  'message',
  'deliver',
  'lost',
  'pause',
  'resume',
  'links',
  'told',
  'command',
  'call',
  'caption',
  'speed',
  'verdict',
] as const;
/** Events that are only needed for checking a trace. */
const HIDDEN_KINDS: ReadonlySet<string> = new Set(['ack']);
export type TraceKind = (typeof TRACE_KINDS)[number];

/** An event of a trace. Fields that its kind does not have are 0 or empty. */
export interface TracedEvent {
  /** Time since the first event of the trace. */
  readonly atMs: number;
  readonly node: number;
  readonly kind: TraceKind;
  readonly term: number;
  /** For `truncate`: the first deleted entry. For `start`: the last entry. */
  readonly index: number;
  /** Node that received the vote; null: none. */
  readonly vote: number | null;
  /** Index of the snapshot, in a `start` event. */
  readonly snapshot: number;
  readonly state: string;
  /** For `start`: the external program that the node runs, if any. For `log`: a line that the program wrote. */
  readonly text: string;
  readonly message: TracedMessage | null;
  /** For `report`: what the node has reported. */
  readonly report?: RaftReport;
  /** For `step-down`: the event with its reason; null if the trace has a malformed one. */
  readonly stepDown?: EventDetail | null;
  /** Details of an event that concerns the whole cluster. Its `node` may be -1. */
  readonly cluster: ClusterFact | null;
}

export type ClusterFact =
  /** All links with faults. */
  | {
      readonly kind: 'links';
      readonly links: readonly FaultyLink[];
      /** Whether a new run begins here in the same file. The state of the previous run is then dropped. */
      readonly begins: boolean;
    }
  /** A line of the event log, in `text`. */
  | { readonly kind: 'told'; readonly event: ClusterEventKind; readonly detail: EventDetail | null }
  /** The start of a command. */
  | { readonly kind: 'command'; readonly detail: EventDetail }
  /** The start of a call, or its reply. */
  | { readonly kind: 'call'; readonly call: TracedCall }
  /**
   * A caption. `tour` is the view of the tour from now on. It is null if the tour is over, or if the author of the trace
   * wrote a caption in `text`. An introduction describes the whole recording. The captions of a lesson come from `say`.
   */
  | {
      readonly kind: 'caption';
      readonly tour: TourView | null;
      readonly isIntroduction: boolean;
      readonly isLesson: boolean;
    }
  /** The verdict about the recorded events, in `text`. `ok` is null if it could not be decided. */
  | {
      readonly kind: 'verdict';
      readonly ok: boolean | null;
      /** Set if the text has a proof: the time of this event on the clock of the proof. */
      readonly proofClockMs?: number;
    }
  /** Speed of the time between the nodes. */
  | { readonly kind: 'speed'; readonly speed: number };

type TracedCall = Omit<ClientCall, 'sentAtMs' | 'reply'> & { readonly reply: Omit<CallReply, 'atMs'> | null };

/** Returns the call with the time of its event. */
export const callAt = (call: TracedCall, atMs: number, sentAtMs = atMs): ClientCall => ({
  ...call,
  sentAtMs,
  reply: call.reply === null ? null : { ...call.reply, atMs },
});

interface FaultyLink {
  readonly from: number;
  readonly to: number;
  readonly faults: Partial<LinkFaults>;
}

/** A message in the trace. `deliver` events contain only its `id`. */
export interface TracedMessage {
  readonly id: number;
  readonly to: number;
  /** Message type of raftkv nodes. External programs have their type in the body. */
  readonly kind: string;
  readonly fields: MessageFields;
  readonly src: string;
  readonly dest: string;
  /** JSON text; empty for raftkv nodes. */
  readonly body: string;
}

/** Thrown if the file is not a trace. The message names the line. */
export class TraceError extends Error {
  override readonly name = 'TraceError';
  readonly code = 'bad-trace';
}

function isKind(value: unknown): value is TraceKind {
  return (TRACE_KINDS as readonly unknown[]).includes(value);
}

function numberOf(...values: readonly unknown[]): number {
  const found = values.find(value => typeof value === 'number');
  return typeof found === 'number' ? found : 0;
}

/** Returns the node that received a vote. Traces contain its raft id, whose low eight bits are the number of the node plus 1. */
function votedFor(id: number): number | null {
  return id > 0 ? (id & 0xff) - 1 : null;
}

function textOf(...values: readonly unknown[]): string {
  const found = values.find(value => typeof value === 'string');
  return typeof found === 'string' ? found : '';
}

type Raw = Readonly<Record<string, unknown>>;

function messageOf({ ev, id, to, kind, fields, src, dest, body }: Raw): TracedMessage | null {
  if (ev !== 'message' && ev !== 'deliver' && ev !== 'lost') return null;
  const ends = { src: textOf(src), dest: textOf(dest) };
  const ours = { kind: textOf(kind), fields: (fields ?? {}) as MessageFields };
  return {
    id: numberOf(id),
    to: numberOf(to),
    ...ours,
    ...ends,
    body: ours.kind ? '' : JSON.stringify(body ?? null),
  };
}

function callOf({ id, client, to, command, outcome, reply }: Raw): TracedCall {
  const known = outcome === 'done' || outcome === 'refused' ? outcome : 'unknown';
  return {
    id: numberOf(id),
    client: typeof client === 'string' ? printableLine(client) : null,
    node: typeof to === 'number' ? to : null,
    command: printableLine(textOf(command)),
    reply: outcome === undefined ? null : { outcome: known, text: printableLine(textOf(reply)) },
  };
}

/** Up to 0.14.0, the record of an election had no episodes, and its counts could be wrong. */
function tourOf(raw: unknown): TourView | null {
  if (raw === undefined || raw === null) return null;
  const { election, ...tour } = raw as TourView;
  return Array.isArray(election?.episodes) ? { ...tour, election } : tour;
}

function clusterFactOf(raw: Raw): ClusterFact | null {
  const { ev, links, begins, kind, tour, speed, ok, isIntroduction, detail } = raw;
  switch (ev) {
    case 'links':
      return {
        kind: ev,
        links: Array.isArray(links) ? (links as FaultyLink[]) : [],
        begins: begins === true,
      };
    case 'told':
      return { kind: ev, event: textOf(kind) as ClusterEventKind, detail: checkedDetail(detail) };
    case 'command': {
      const command = checkedDetail(detail);
      return command === null ? null : { kind: ev, detail: command };
    }
    case 'call':
      return { kind: ev, call: callOf(raw) };
    case 'caption':
      return {
        kind: ev,
        tour: tourOf(tour),
        isIntroduction: isIntroduction === true,
        isLesson: raw.isLesson === true,
      };
    case 'speed':
      return { kind: ev, speed: numberOf(speed) };
    case 'verdict':
      return {
        kind: ev,
        ok: typeof ok === 'boolean' ? ok : null,
        ...(typeof raw.proofClockMs === 'number' && { proofClockMs: raw.proofClockMs }),
      };
    default:
      return null;
  }
}

/**
 * Parses a line. The time is as written, and not relative to the first event.
 *
 * @param onUnknown receives the kind of an event that this version does not know
 * @returns null if the event is not shown
 * @throws TraceError with the number of the line
 */
export function parseLine(text: string, line: number, onUnknown: (kind: string) => void): TracedEvent | null {
  let raw: Readonly<Record<string, unknown>>;
  try {
    raw = JSON.parse(text) as Readonly<Record<string, unknown>>;
  } catch {
    throw new TraceError(`line ${line} is not JSON: is this a trace?`);
  }
  if (typeof raw?.t !== 'number' || typeof raw.node !== 'number' || typeof raw.ev !== 'string') {
    throw new TraceError(`line ${line} has no t, node and ev: is this a trace?`);
  }
  if (!isKind(raw.ev)) {
    if (!HIDDEN_KINDS.has(raw.ev)) onUnknown(raw.ev);
    return null;
  }
  const report = raw.ev === 'report' ? checkedReport(raw) : undefined;
  if (report === null) {
    onUnknown('report');
    return null;
  }
  return {
    atMs: raw.t / 1e6,
    node: raw.node,
    kind: raw.ev,
    term: numberOf(raw.term),
    index: numberOf(raw.index, raw.from, raw.last),
    vote: votedFor(numberOf(raw.for, raw.vote)),
    snapshot: numberOf(raw.snap),
    state: textOf(raw.state),
    text: textOf(raw.program, raw.line, raw.text),
    message: messageOf(raw),
    ...(report !== undefined && { report }),
    ...(raw.ev === 'step-down' && raw.reason !== undefined
      ? { stepDown: checkedDetail({ code: raw.ev, term: raw.term, reason: raw.reason }) }
      : {}),
    cluster: clusterFactOf(raw),
  };
}

/** Pause between two runs in one file. */
const RUN_GAP_MS = 500;

/**
 * Moves each run of a file to the end of the run before it. All simulated runs begin at the same time, and days may lie between two real
 * ones. Pass the events in the order of the file.
 */
export function runsInOrder(): (event: TracedEvent) => TracedEvent {
  let endMs: number | null = null;
  let shiftMs = 0;
  return event => {
    const begins = event.cluster?.kind === 'links' && event.cluster.begins;
    if (begins && endMs !== null) shiftMs = endMs + RUN_GAP_MS - event.atMs;
    const atMs = event.atMs + shiftMs;
    endMs = Math.max(endMs ?? atMs, atMs);
    return shiftMs === 0 ? event : { ...event, atMs };
  };
}

export interface LeftOut {
  /** Called if the last line is incomplete, because the program was killed while writing it. */
  readonly onCut?: () => void;
  /** Called with unknown kinds of events, which a newer version wrote. */
  readonly onUnknown?: (kinds: readonly string[]) => void;
}

/**
 * Parses a trace and sorts its events by time, because the threads write them in bursts.
 *
 * @param reported - receives what was left out
 * @throws TraceError
 */
export function parseTrace(text: string, reported: LeftOut = {}): readonly TracedEvent[] {
  const events: TracedEvent[] = [];
  const unknown = new Set<string>();
  const inOrder = runsInOrder();
  const rows = text.split('\n');
  for (const [index, row] of rows.entries()) {
    if (row.trim() === '') continue;
    const isLast = index === rows.length - 1;
    if (isLast && events.length > 0 && row.startsWith('{') && !isJson(row)) {
      reported.onCut?.();
      break;
    }
    const event = parseLine(row, index + 1, kind => unknown.add(kind));
    if (event !== null) events.push(inOrder(event));
  }
  if (events.length === 0) throw new TraceError('there are no events in this file');
  if (unknown.size > 0) reported.onUnknown?.([...unknown]);
  events.sort((a, b) => a.atMs - b.atMs);
  const startMs = events[0]?.atMs ?? 0;
  return events.map(event => ({ ...event, atMs: event.atMs - startMs }));
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** @throws TraceError, or TextError if the file cannot be read */
export function readTrace(path: string, reported: LeftOut = {}): readonly TracedEvent[] {
  const text = readUnpackedText(path, 'raftkv replay TRACE --html FILE reads traces of any size');
  try {
    return parseTrace(text, reported);
  } catch (error) {
    throw error instanceof TraceError ? new TraceError(`${nameOfFile(path)}: ${error.message}`) : error;
  }
}
