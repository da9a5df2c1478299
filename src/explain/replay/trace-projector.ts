/**
 * Adds the states of a trace to a recording. Each listed event gets a moment of its own. Growing logs get a moment for
 * several changes together, and so do nodes that do the same, such as the voters of one candidate.
 *
 * @module
 */

import { explainedCommandText } from '../../cluster/common/events/event-text.ts';
import { joinFacts } from '../../cluster/common/history/history.ts';
import type { Fact } from '../../cluster/common/reasons/fact.ts';
import { longestDelayMs } from '../../contract/link-faults.ts';
import { PlaybackRecorder } from '../page/recorder/recorder.ts';
import type { FlightMessage, Note, Verdict } from '../page/recording/page-recording.ts';
import { factLine, isAboutPreVote, isToldAsFact } from '../view/fact-lines.ts';
import { messagePoints, numberOf } from '../view/messages.ts';
import { describeEvent } from './describe-event.ts';
import { Past } from './past.ts';
import type { TracedEvent, TracedMessage, TraceKind } from './trace-events.ts';

/** Changes of the logs, and equal facts, within this time are shown in one moment. */
const TOGETHER_MS = 30;
const LOG_KINDS: ReadonlySet<TraceKind> = new Set(['append', 'commit', 'apply']);
const MAX_NODES = 255;

/** Other silent changes are shown together with the next event, such as a new term with the vote in it. */
const isSilentChange = ({ kind, report }: TracedEvent): boolean =>
  LOG_KINDS.has(kind) || report?.kind === 'counted';

interface Sent {
  readonly atMs: number;
  readonly from: number;
  readonly to: number;
  readonly flight: number;
  /** A copy of a lost message may still arrive. */
  isLost: boolean;
}

export class TraceProjector {
  readonly #recorder = new PlaybackRecorder();
  /** The drawn messages that have not arrived, by their id. */
  readonly #sent = new Map<number, Sent>();
  #caption = '';
  /** Whether the caption has ended. The next event removes it, so that no step is empty. */
  #isCaptionOver = false;
  #isInTour = false;
  #isInLesson = false;
  #past = new Past(0);
  #startMs: number | null = null;
  #atMs = 0;
  /** Time of the first change that is not in the recording yet; null: there is none. */
  #sinceMs: number | null = null;
  /** The facts that are not in the recording yet, because another node may still do the same. */
  #facts: readonly Fact[] = [];
  /** Whether the trace contains lines of the event log. */
  #hasLog = false;

  /** Verdict about the recorded events; null: they were not judged. Of several runs, the worst counts. */
  verdict: Verdict | null = null;

  /** Introduction to the whole recording; empty: there is none. */
  introduction = '';

  /** Number of nodes, including removed ones. */
  nodes = 0;

  /** Whether a node was in a term without reporting its role. */
  lacksRoles = false;

  get endMs(): number {
    return this.#atMs;
  }

  /** Adds an event. The events must arrive in the order of time. */
  show(event: TracedEvent): void {
    if (event.node >= MAX_NODES || (event.node < 0 && event.cluster === null && event.message === null))
      return;
    this.#startMs ??= event.atMs;
    const atMs = Math.max(this.#atMs, event.atMs - this.#startMs);
    if (event.cluster?.kind === 'verdict') {
      const { ok, proofClockMs } = event.cluster;
      const proof = proofClockMs === undefined ? {} : { proofZeroMs: atMs - proofClockMs };
      if (this.verdict?.ok !== false || ok === false) this.verdict = { ok, text: event.text, ...proof };
      return;
    }
    if (event.cluster?.kind === 'caption') this.#isInLesson = event.cluster.isLesson;
    if (event.cluster?.kind === 'caption' && event.cluster.isIntroduction) {
      this.introduction = event.text;
      return;
    }
    if (event.message !== null) {
      this.#message(event, event.message, atMs);
      return;
    }
    if (event.node >= this.nodes) {
      this.nodes = event.node + 1;
      this.#past = this.#past.grown(this.nodes);
    }
    const notes = this.#notesOf(event);
    // A scene of the tour chooses its candidates by dropping pre-votes, which is no part of what it tells.
    const facts = this.#past.factsOf(event).filter(fact => !this.#isInTour || !isAboutPreVote(fact));
    const [last, next] = [this.#facts.at(-1), facts.length === 1 ? facts[0] : undefined];
    const isLate = atMs - (this.#sinceMs ?? atMs) >= TOGETHER_MS;
    const joined = last === undefined || next === undefined || isLate ? null : joinFacts(last, next);
    const isNews = notes.length > 0 || (facts.length > 0 && joined === null);
    // A sentence must not share its picture with the entries that follow from it.
    const endsFacts = last !== undefined && event.kind === 'append' && last.kind !== 'follows';
    if (this.#sinceMs !== null && (isLate || isNews || endsFacts)) this.#record([]);
    this.#atMs = atMs;
    // The router does not see a message that ends with its receiver.
    if (event.kind === 'crash')
      for (const [sent] of this.#underWay()) if (sent.to === event.node) this.#lose(sent, atMs);
    this.#past.apply(event);
    this.lacksRoles ||= event.kind === 'term' && !this.#past.reports(event.node) && !this.#past.isProgram;
    this.#facts = joined === null ? [...this.#facts, ...facts] : [...this.#facts.slice(0, -1), joined];
    if (notes.length > 0) this.#record(notes);
    else if (facts.length > 0 || isSilentChange(event)) this.#sinceMs ??= atMs;
  }

  end(): PlaybackRecorder {
    this.#record([]);
    this.#recorder.end(this.#atMs);
    for (const [{ atMs, flight }, dueMs] of this.#underWay())
      this.#recorder.landFlight(flight, Math.max(dueMs, this.#atMs + TOGETHER_MS) - atMs);
    return this.#recorder;
  }

  /** Returns the messages that their link or their receiver may still hold, with the latest time at which the link delivers them. */
  *#underWay(): Iterable<readonly [Sent, dueMs: number]> {
    const { nodes, links } = this.#past.status(this.#atMs);
    for (const sent of this.#sent.values()) {
      if (sent.isLost) continue;
      const faults = links[sent.from * nodes.length + sent.to]?.faults;
      const isHeld = faults?.clogged === true || nodes[sent.to]?.state === 'paused';
      const dueMs = sent.atMs + TOGETHER_MS + (faults === undefined ? 0 : longestDelayMs(faults));
      if (isHeld || dueMs > this.#atMs) yield [sent, dueMs];
    }
  }

  #lose(sent: Sent, atMs: number): void {
    sent.isLost = true;
    this.#recorder.loseFlight(sent.flight, atMs - sent.atMs);
  }

  #notesOf(event: TracedEvent): readonly Note[] {
    const { text, cluster } = event;
    if (cluster?.kind === 'links' && cluster.begins && this.nodes > 0) {
      this.#caption = '';
      return [
        ...(this.#isInTour ? [] : [['caption', -1, ''] as const]),
        ['restart', -1, 'Another run begins, with new nodes.'],
      ];
    }
    if (cluster?.kind !== 'caption') {
      const note = this.#noteOf(event);
      return note === null ? [] : [note];
    }
    const before = this.#caption;
    this.#caption = text;
    this.#isCaptionOver = text === '' && before !== '' && cluster.tour === null && !this.#isInTour;
    if (this.#isCaptionOver) return [];
    this.#isInTour = cluster.tour !== null;
    if (cluster.isLesson) this.#recorder.stepByCaption();
    const own: readonly Note[] = text === before ? [] : [['caption', -1, text]];
    return text === '' ? [...own, ...this.#recorder.followTour(cluster.tour)] : own;
  }

  #noteOf(event: TracedEvent): Note | null {
    const { kind } = event;
    this.#hasLog ||= kind === 'told';
    const reported = describeEvent(event);
    if (reported === null || isToldAsFact(reported)) return null;
    // The nodes' own events have the exact time of a start or a snapshot.
    if (kind === 'told' && ['restart', 'snapshot'].includes(reported.kind)) return null;
    const { node, text, detail } = reported;
    // Every node stops at the end of the program, so these lines are left out.
    if (detail?.code === 'stopped') return null;
    if (this.#past.reports(event.node) && kind === 'install') return null;
    // Up to 0.16.0, no report precedes a deletion.
    if (kind === 'truncate' && this.#past.lastIndexOf(event.node) < event.index) return null;
    // The event log contains the reason for the crash.
    if (kind === 'crash' && this.#hasLog) return null;
    if (detail?.code !== 'command') return [reported.kind, node ?? -1, text];
    // A scene of the tour tells neither how it is prepared, nor what it waits for.
    if (this.#isInTour && ['wait-until', 'expect', 'filter'].includes(detail.action)) return null;
    const isIdle = ['wait-until', 'let', 'seed'].includes(detail.action) && detail.failure === null;
    // In a lesson, these lines would push the events out of sight.
    if (this.#isInLesson && (isIdle || (detail.action === 'expect' && detail.failure === null))) return null;
    return [isIdle ? 'wait' : reported.kind, -1, explainedCommandText(detail)];
  }

  #message({ node, kind }: TracedEvent, message: TracedMessage, atMs: number): void {
    const { id, to } = message;
    const sent = this.#sent.get(id);
    if (kind === 'message') {
      const flight = this.#recorder.addFlight(atMs, node, to, flightMessage(message));
      if (flight !== null) this.#sent.set(id, { atMs, from: node, to, flight, isLost: false });
    } else if (sent !== undefined && kind === 'lost') this.#lose(sent, atMs);
    else if (sent !== undefined) {
      this.#sent.delete(id);
      this.#recorder.landFlight(sent.flight, atMs - sent.atMs);
    }
  }

  #record(notes: readonly Note[]): void {
    const status = this.#past.status(this.#atMs);
    const told = this.#facts.map((fact): Note => {
      const { kind, text } = factLine(fact, this.#past.voters.length);
      return [kind, -1, text];
    });
    const events = [...told, ...notes];
    if (this.#isCaptionOver && events.length > 0) {
      events.unshift(['caption', -1, '']);
      this.#isCaptionOver = false;
    }
    this.#recorder.add(this.#atMs, status, events, this.#sinceMs ?? this.#atMs);
    this.#facts = [];
    this.#sinceMs = null;
  }
}

function flightMessage({ kind, fields, body }: TracedMessage): FlightMessage {
  const name = kind || (/"type":"([^"]*)"/.exec(body)?.[1] ?? 'message');
  const points = messagePoints({ kind: name, fields: kind ? fields : { body } });
  return [name, points, kind === 'AppendEntries' ? numberOf({ fields }, 'entries') : 0];
}
