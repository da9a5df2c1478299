/**
 * Moves forward and back in a trace. Moving forward applies the events one by one. Moving back starts from the nearest
 * stored state.
 *
 * @module
 */
import { joinFacts } from '../../../src/cluster/common/history/history.ts';
import type { Fact } from '../../../src/cluster/common/reasons/fact.ts';
import { factText } from '../../../src/cluster/common/reasons/step-text.ts';
import type { ClusterEvent } from '../../../src/contract/status/status.ts';
import { describeEvent, isListed } from '../../../src/explain/replay/describe-event.ts';
import { openingMs } from '../../../src/explain/replay/opening.ts';
import { Past } from '../../../src/explain/replay/past.ts';
import type { TracedEvent } from '../../../src/explain/replay/trace-events.ts';
import type { LessonView, TourView } from '../../../src/explain/view/activity-views.ts';
import type { SeenMessage } from '../../../src/explain/view/messages.ts';
import { addClusterEvents, type EventLines, MAX_EVENT_LINES, NO_EVENTS } from '../../state/event-lines.ts';
import { NO_PICTURE, nextPicture, type Picture, type Scene } from '../../state/picture.ts';
import { MAX_SAMPLES, STEP_MS } from '../../state/samples.ts';
import { type Direction, isSameStep, type Recorded } from './recorded.ts';

const MAX_EVENTS = 200;

/** Returns the messages of a trace for the messages panel. */
class TracedMessages {
  readonly #events: readonly TracedEvent[];
  /** Positions of the `deliver` events, by the id of the message. */
  readonly #arrivals = new Map<number, number[]>();
  /** The same for the `lost` events. An older trace has none. */
  readonly #losses = new Map<number, number>();

  constructor(events: readonly TracedEvent[]) {
    this.#events = events;
    for (const [position, { kind, message }] of events.entries()) {
      if (kind === 'lost' && message !== null) this.#losses.set(message.id, position);
      if (kind !== 'deliver' || message === null) continue;
      const arrivals = this.#arrivals.get(message.id);
      if (arrivals === undefined) this.#arrivals.set(message.id, [position]);
      else arrivals.push(position);
    }
  }

  /** Returns the newest messages between two nodes before the event at `position`. */
  between(one: number, other: number, position: number): readonly SeenMessage[] {
    const seen: SeenMessage[] = [];
    for (let at = position - 1; at >= 0 && seen.length < MAX_EVENTS; at--) {
      const event = this.#events[at];
      if (event?.kind !== 'message' || event.message === null) continue;
      const { to } = event.message;
      const isBetween = (event.node === one && to === other) || (event.node === other && to === one);
      if (isBetween) seen.push(this.#seen(event, at, position));
    }
    return seen.reverse();
  }

  /** Determines the fate of a message at `position`: it is held until it arrives or is lost. */
  #seen(sent: TracedEvent, at: number, position: number): SeenMessage {
    const { message } = sent;
    const { id = 0, to = 0, src = '', dest = '', body = '' } = message ?? {};
    const all = this.#arrivals.get(id) ?? [];
    const arrived = all.filter(arrival => arrival < position);
    const last = arrived.at(-1);
    const isSettledLater = all.length > 0 || (this.#losses.get(id) ?? -1) >= position;
    const fate = last !== undefined ? 'delivered' : isSettledLater ? 'held' : 'drop';
    const settledAtMs = (last === undefined ? undefined : this.#events[last]?.atMs) ?? sent.atMs;
    const fields = message?.kind ? message.fields : { id, src, dest, body };
    const kind = message?.kind || (/"type":"([^"]*)"/.exec(body)?.[1] ?? 'message');
    const times = { atMs: sent.atMs, settledAtMs, copies: arrived.length };
    return { sequence: at, from: sent.node, to, kind, fate, fields, ...times };
  }
}

/** Number of events between two stored states. */
const KEEP_EVERY = 20_000;
/** Time for which the ring shows a fact. */
const TOLD_MS = 500;
/** Length of the past that the panels show. */
const SHOWN_MS = MAX_SAMPLES * STEP_MS;

interface Kept {
  readonly position: number;
  readonly past: Past;
}

interface TracedLesson {
  readonly position: number;
  readonly lesson: LessonView | null;
}

/** Returns each change of the texts that a script, or another author of the trace, has written. */
function lessonsOf(events: readonly TracedEvent[]): readonly TracedLesson[] {
  const lessons: TracedLesson[] = [];
  for (const [position, { text, cluster: fact }] of events.entries()) {
    if (fact?.kind !== 'caption') continue;
    const texts = fact.isIntroduction
      ? { introduction: text, caption: '' }
      : { introduction: lessons.at(-1)?.lesson?.introduction ?? '', caption: text };
    // A replay opens before the script begins, and the first introduction describes the whole recording.
    const from = fact.isIntroduction && lessons.length === 0 ? -1 : position;
    const lesson = text === '' ? null : ({ ...texts, isGuided: false, state: 'acting' } as const);
    lessons.push({ position: from, lesson });
  }
  return lessons;
}

export class Replay implements Recorded {
  readonly #events: readonly TracedEvent[];
  readonly #reported: readonly { readonly position: number; readonly event: ClusterEvent }[];
  readonly #captions: readonly { readonly position: number; readonly tour: TourView | null }[];
  readonly #lessons: readonly TracedLesson[];
  readonly #kept: Kept[];
  readonly #messages: TracedMessages;
  #past: Past;
  #position = 0;
  #atMs = 0;
  /** The newest fact, until a node stops. */
  #told: { readonly atMs: number; readonly fact: Fact } | null = null;
  #picture: Picture = NO_PICTURE;

  constructor(events: readonly TracedEvent[]) {
    this.#events = events;
    this.#messages = new TracedMessages(events);
    const nodes = events.reduce((max, { node }) => Math.max(max, node + 1), 0);
    this.#past = new Past(nodes);
    this.#kept = [{ position: 0, past: new Past(this.#past) }];
    this.#captions = events.flatMap(({ text, cluster: fact }, position) =>
      fact?.kind === 'caption' && text === '' ? [{ position, tour: fact.tour }] : [],
    );
    this.#lessons = lessonsOf(events);
    const hasLog = events.some(({ kind }) => kind === 'told');
    this.#reported = events.flatMap((event, position) => {
      if (hasLog && !isListed(event)) return [];
      const reported = describeEvent(event);
      return reported === null ? [] : [{ position, event: { ...reported, sequence: position + 1 } }];
    });
    this.moveTo(openingMs(events));
  }

  get nodes(): number {
    return this.#picture.status?.nodes.length ?? 0;
  }

  get atMs(): number {
    return this.#atMs;
  }

  get endMs(): number {
    return this.#events.at(-1)?.atMs ?? 0;
  }

  /** The messages of each link must be requested with `messagesBetween`. */
  get scene(): Scene {
    const isPassed = ({ position }: { readonly position: number }): boolean => position < this.#position;
    return {
      tour: this.#captions.findLast(isPassed)?.tour ?? null,
      lesson: this.#lessons.findLast(isPassed)?.lesson ?? null,
      messages: null,
    };
  }

  get picture(): Picture {
    return this.#picture;
  }

  /** Returns the newest event lines up to this moment. */
  eventLines(): EventLines {
    const { status } = this.#picture;
    if (status === null) return NO_EVENTS;
    const until = this.#reported.findIndex(({ position }) => position >= this.#position);
    const end = until === -1 ? this.#reported.length : until;
    const events = this.#reported.slice(Math.max(0, end - MAX_EVENT_LINES), end).map(({ event }) => event);
    return addClusterEvents(NO_EVENTS, { ...status, events });
  }

  /** Returns the newest messages between two nodes up to this moment. */
  messagesBetween(one: number, other: number): readonly SeenMessage[] {
    return this.#messages.between(one, other, this.#position);
  }

  get text(): string | undefined {
    const fact = this.scene.tour === null ? this.#factAt(this.#atMs) : null;
    return fact === null ? undefined : factText(fact, this.#past.voters.length);
  }

  /** Moves to a time within the trace. All events up to this time are applied. */
  moveTo(atMs: number): void {
    const target = Math.max(0, Math.min(this.endMs, atMs));
    this.#seek(this.#positionAfter(target), target);
  }

  /** Moves by a number of events, forward or back. */
  step(events: number): void {
    const position = Math.max(1, Math.min(this.#events.length, this.#position + events));
    this.#seek(position, this.#events[position - 1]?.atMs ?? 0);
  }

  /** Moves to the next or previous event that has a line in the events panel. */
  stepToEvent(direction: Direction): void {
    const found =
      direction === 1
        ? this.#reported.find(({ position }) => position >= this.#position)
        : this.#reported.findLast(({ position }) => position < this.#position - 1);
    if (found !== undefined) this.step(found.position + 1 - this.#position);
  }

  stepCaption(direction: Direction): void {
    const steps = this.#captions.filter(
      ({ tour }, at) => at === 0 || !isSameStep(tour, this.#captions[at - 1]?.tour ?? null),
    );
    const now = steps.findLastIndex(({ position }) => position < this.#position);
    const isMidStep = this.scene.tour !== null && this.#position < (steps[now + 1]?.position ?? 0);
    const other = direction === 1 && isMidStep ? now : now + direction;
    if ((steps[other]?.tour ?? null) === null) this.stepToEvent(direction);
    // Move to the end of the step, where the result that the caption announces is visible.
    else this.step((steps[other + 1]?.position ?? this.#events.length) - this.#position);
  }

  /** Returns the number of events up to this time. */
  #positionAfter(atMs: number): number {
    let low = 0;
    let high = this.#events.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#events[middle]?.atMs ?? 0) <= atMs) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #seek(position: number, atMs: number): void {
    if (position < this.#position || atMs < this.#atMs) this.#rewind(this.#positionAfter(atMs - SHOWN_MS));
    let sampledMs = Math.max(this.#atMs, atMs - SHOWN_MS);
    while (this.#position < position) {
      const event = this.#events[this.#position];
      if (event === undefined) break;
      if (event.atMs >= sampledMs + STEP_MS) {
        sampledMs += Math.floor((event.atMs - sampledMs) / STEP_MS) * STEP_MS;
        this.#sample(sampledMs);
      }
      this.#tell(event);
      this.#past.apply(event);
      this.#position++;
      if (this.#position % KEEP_EVERY === 0) this.#keep();
    }
    this.#atMs = atMs;
    this.#sample(atMs);
  }

  #tell(event: TracedEvent): void {
    if (event.kind === 'crash') this.#told = null;
    for (const fact of this.#past.factsOf(event)) {
      const earlier = this.#factAt(event.atMs);
      this.#told = { atMs: event.atMs, fact: (earlier && joinFacts(earlier, fact)) ?? fact };
    }
  }

  #factAt(atMs: number): Fact | null {
    return this.#told !== null && atMs - this.#told.atMs < TOLD_MS ? this.#told.fact : null;
  }

  /** Goes back to a stored state at or before `position`. The charts are cleared and recomputed on the way forward. */
  #rewind(position: number): void {
    const kept = this.#kept.findLast(one => one.position <= position);
    this.#past = new Past(kept?.past ?? this.#past);
    this.#position = kept?.position ?? 0;
    this.#atMs = this.#events[this.#position - 1]?.atMs ?? 0;
    this.#picture = NO_PICTURE;
    this.#told = null;
  }

  #keep(): void {
    if ((this.#kept.at(-1)?.position ?? 0) >= this.#position) return;
    this.#kept.push({ position: this.#position, past: new Past(this.#past) });
  }

  #sample(atMs: number): void {
    this.#picture = nextPicture(this.#picture, this.#past.status(atMs));
  }
}
