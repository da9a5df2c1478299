/**
 * Adds the states of a trace to a recording. Each listed event gets a moment of its own. Growing logs get a moment for
 * several changes together.
 *
 * @module
 */

import { commandText } from '../../cluster/common/events/event-text.js';
import { PlaybackRecorder } from '../page/recorder/recorder.js';
import type { FlightMessage, Note, Verdict } from '../page/recording/recording.js';
import { messagePoints, numberOf } from '../view/messages.js';
import { describeEvent } from './describe-event.js';
import { Past } from './past.js';
import type { TracedEvent, TracedMessage, TraceKind } from './trace-events.js';

/** Changes of the logs within this time are shown in one moment. */
const TOGETHER_MS = 30;
/** Events that change the logs. Other silent changes are shown together with the next event, such as a new term with the vote in it. */
const LOG_KINDS: ReadonlySet<TraceKind> = new Set(['append', 'commit', 'apply']);
/** Kinds that the nodes' own events report too, with the exact time. The lines of the event log are then left out. */
const REPORTED_BY_NODES: ReadonlySet<string> = new Set([
  'election',
  'vote',
  'leader',
  'step-down',
  'restart',
  'snapshot',
]);
const MAX_NODES = 255;
/** Time after which a message without a `deliver` event counts as lost. */
const LOST_AFTER_MS = 10_000;

interface Sent {
  readonly atMs: number;
  readonly from: number;
  readonly message: TracedMessage;
}

export class TraceProjector {
  readonly #recorder = new PlaybackRecorder();
  /** Messages in flight, in the order in which they were sent. */
  readonly #sent = new Map<number, Sent>();
  readonly #campaigns = new Set<string>();
  #caption = '';
  #isInTour = false;
  #past = new Past(0);
  #startMs: number | null = null;
  #atMs = 0;
  /** Time of the first change that is not in the recording yet; null: there is none. */
  #sinceMs: number | null = null;
  /** Whether the trace contains lines of the event log. */
  #hasLog = false;

  /** Verdict about the recorded events; null: they were not judged. */
  verdict: Verdict | null = null;

  /** Introduction to the whole recording; empty: there is none. */
  introduction = '';

  /** Number of nodes, including removed ones. */
  nodes = 0;

  get endMs(): number {
    return this.#atMs;
  }

  /** Adds an event. The events must arrive in the order of time. */
  show(event: TracedEvent): void {
    if (event.node >= MAX_NODES || (event.node < 0 && event.cluster === null)) return;
    this.#startMs ??= event.atMs;
    const atMs = Math.max(this.#atMs, event.atMs - this.#startMs);
    if (event.cluster?.kind === 'verdict') {
      this.verdict = { ok: event.cluster.ok, text: event.text };
      return;
    }
    if (event.cluster?.kind === 'caption' && event.cluster.isIntroduction) {
      this.introduction = event.text;
      return;
    }
    if (event.message !== null) {
      this.#message(event, event.message, atMs);
      return;
    }
    const isReported = event.kind === 'vote' && this.#campaign(event);
    const notes = isReported ? [] : this.#notesOf(event);
    if (this.#sinceMs !== null && (notes.length > 0 || atMs - this.#sinceMs >= TOGETHER_MS)) this.#record([]);
    this.#atMs = atMs;
    if (event.node >= this.nodes) {
      this.nodes = event.node + 1;
      this.#past = this.#past.grown(this.nodes);
    }
    this.#past.apply(event);
    if (notes.length > 0) this.#record(notes);
    else if (LOG_KINDS.has(event.kind)) this.#sinceMs ??= atMs;
  }

  end(): PlaybackRecorder {
    this.#record([]);
    this.#recorder.end(this.#atMs);
    this.#loseBefore(Number.POSITIVE_INFINITY);
    return this.#recorder;
  }

  /**
   * Shows a candidate from its first received vote on. A candidate requests votes while its own vote is still being
   * written to the disk.
   *
   * @returns true for the candidate's own vote if the candidate is already shown
   */
  #campaign(event: TracedEvent): boolean {
    const { vote, node, term } = event;
    const campaign = `${vote} ${term}`;
    const isKnown = this.#campaigns.has(campaign);
    if (vote === null || isKnown) return vote === node;
    if (vote === node) this.#campaigns.add(campaign);
    else this.show({ ...event, node: vote });
    return false;
  }

  #notesOf(event: TracedEvent): readonly Note[] {
    const { text, cluster } = event;
    if (cluster?.kind !== 'caption') {
      const note = this.#noteOf(event);
      return note === null ? [] : [note];
    }
    const before = this.#caption;
    this.#caption = text;
    this.#isInTour = cluster.tour !== null;
    const own: readonly Note[] = text === before ? [] : [['caption', -1, text]];
    return text === '' ? [...own, ...this.#recorder.followTour(cluster.tour)] : own;
  }

  #noteOf(event: TracedEvent): Note | null {
    const { kind } = event;
    this.#hasLog ||= kind === 'told';
    const reported = describeEvent(event);
    if (reported === null || (kind === 'told' && REPORTED_BY_NODES.has(reported.kind))) return null;
    // Every node stops at the end of the program, so these lines are left out.
    if (reported.detail?.code === 'stopped') return null;
    // The event log contains the reason for the crash.
    if (kind === 'crash' && this.#hasLog) return null;
    const { node, text, detail } = reported;
    if (detail?.code !== 'command') return [reported.kind, node ?? -1, text];
    if (this.#isInTour && ['wait-until', 'expect'].includes(detail.action)) return null;
    // Commands that prepare a scene are left out, because their effect is visible on the links.
    return detail.action === 'filter' ? null : [reported.kind, -1, commandText(detail)];
  }

  #message({ node, kind }: TracedEvent, message: TracedMessage, atMs: number): void {
    this.#loseBefore(atMs - LOST_AFTER_MS);
    if (kind === 'message') {
      this.#sent.set(message.id, { atMs, from: node, message });
      return;
    }
    const sent = this.#sent.get(message.id);
    if (sent === undefined) return;
    this.#sent.delete(message.id);
    this.#recorder.addFlight(sent.atMs, atMs - sent.atMs, sent.from, node, flightMessage(sent.message));
  }

  #loseBefore(atMs: number): void {
    for (const [id, sent] of this.#sent) {
      if (sent.atMs >= atMs) return;
      this.#sent.delete(id);
      this.#recorder.addFlight(sent.atMs, -1, sent.from, sent.message.to, flightMessage(sent.message));
    }
  }

  #record(notes: readonly Note[]): void {
    this.#recorder.add(this.#atMs, this.#past.status(this.#atMs), notes);
    this.#sinceMs = null;
  }
}

function flightMessage({ kind, fields, body }: TracedMessage): FlightMessage {
  const name = kind || (/"type":"([^"]*)"/.exec(body)?.[1] ?? 'message');
  const points = messagePoints({ kind: name, fields: kind ? fields : { body } });
  return [name, points, kind === 'AppendEntries' ? numberOf({ fields }, 'entries') : 0];
}
