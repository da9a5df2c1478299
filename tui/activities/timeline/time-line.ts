/**
 * Stores the last minutes of a live cluster, as they were shown.
 *
 * @module
 */
import type { ClusterStatus } from '../../../src/contract/status/status.ts';
import type { LessonView } from '../../../src/explain/view/activity-views.ts';
import type { EventLine, EventLines } from '../../state/event-lines.ts';
import type { ClusterView, Picture } from '../../state/picture.ts';
import type { Replicas } from '../../state/replicas.ts';
import type { Sample } from '../../state/samples.ts';
import { listPacker, valuePacker } from './packing.ts';

export const KEPT_MS = 600_000;
const MAX_MOMENTS = 6_000;
/** Number of moments that are dropped at once, which is cheaper than dropping each one separately. */
const TRIMMED_TOGETHER = 20;
/** Minimum time between two stored moments without notable events: while the logs grow, and while nothing changes. */
const BUSY_MS = 500;
const QUIET_MS = 1_000;
const TICK_MS = 0.01;

type Packed = Pick<ClusterView, 'messages'> & { readonly picture: Omit<Picture, 'samples'> };

/** A stored moment. Each access to its picture or its messages unpacks them. */
class Moment implements ClusterView {
  readonly atMs: number;
  readonly events: EventLines;
  readonly tour: ClusterView['tour'];
  readonly lesson: LessonView | null;
  readonly replicas: Replicas | null;
  readonly #unpack: () => Packed;
  readonly #samples: () => readonly Sample[];

  constructor(
    { atMs, events, tour, lesson = null, replicas = null }: ClusterView,
    unpack: () => Packed,
    samples: () => readonly Sample[],
  ) {
    this.atMs = atMs;
    this.events = events;
    this.tour = tour;
    this.lesson = lesson;
    this.replicas = replicas;
    this.#unpack = unpack;
    this.#samples = samples;
  }

  get picture(): Picture {
    return { ...this.#unpack().picture, samples: this.#samples() };
  }

  get messages(): ClusterView['messages'] {
    return this.#unpack().messages;
  }
}

const withLines = (
  { lines: _lines, ...counters }: EventLines,
  lines: () => readonly EventLine[],
): EventLines => Object.defineProperty(counters as EventLines, 'lines', { get: lines, enumerable: true });

export class TimeLine {
  readonly #pack = valuePacker<Packed>();
  readonly #packSamples = listPacker<Sample>();
  readonly #packLines = listPacker<EventLine>();
  #moments: ClusterView[] = [];
  /** The events of the last moment as they were given. */
  #events: EventLines | null = null;
  #mark = '';
  #logs = 0;

  /** Oldest first. */
  get moments(): readonly ClusterView[] {
    return this.#moments;
  }

  /** Adds the current state. It is stored if there is a notable change, or if enough time has passed since the last stored moment. */
  add(moment: ClusterView): void {
    const { status } = moment.picture;
    if (status === null) return;
    const last = this.#moments.at(-1);
    const mark = markOf(status);
    const logs = status.nodes.reduce(
      (sum, { raft }) => sum + (raft?.lastIndex ?? 0) + (raft?.commit ?? 0),
      0,
    );
    const isSameScene =
      last?.tour === moment.tour &&
      last.lesson === (moment.lesson ?? null) &&
      last.replicas === (moment.replicas ?? null);
    const isEventful = mark !== this.#mark || this.#events !== moment.events || !isSameScene;
    const restMs = logs === this.#logs ? QUIET_MS : BUSY_MS;
    if (last !== undefined && !isEventful && moment.atMs - last.atMs < restMs) return;
    this.#mark = mark;
    this.#logs = logs;
    this.#keep(moment, status, last);
  }

  #keep(moment: ClusterView, status: ClusterStatus, last: ClusterView | undefined): void {
    const { samples, ...figures } = moment.picture;
    // The events are already in the event lines, and the rates can be computed from the snapshots.
    const picture = { ...figures, status: { ...status, events: [] }, rates: null };
    const events =
      last !== undefined && moment.events === this.#events
        ? last.events
        : withLines(moment.events, this.#packLines(moment.events.lines));
    this.#events = moment.events;
    // Each moment needs a unique time, because moments are found by their time.
    const atMs = Math.max(moment.atMs, (last?.atMs ?? 0) + TICK_MS);
    const unpack = this.#pack({ picture, messages: moment.messages });
    this.#moments.push(new Moment({ ...moment, atMs, events }, unpack, this.#packSamples(samples)));
    // A lecturer may go back to a step after a long talk.
    const oldestMs = moment.tour === null ? atMs - KEPT_MS : 0;
    const isFull =
      this.#moments.length >= MAX_MOMENTS + TRIMMED_TOGETHER ||
      (this.#moments[TRIMMED_TOGETHER]?.atMs ?? oldestMs) < oldestMs;
    if (isFull) this.#moments = this.#moments.slice(TRIMMED_TOGETHER);
  }
}

/**
 * Returns a text that changes with the elections, the members, the links, the calls or the speed. While time is slowed down, it
 * also changes with the election timers.
 */
function markOf({ nodes, links, speed = 1, leader, calls = [] }: ClusterStatus): string {
  const marks = nodes.map(({ state, raft }) => {
    if (raft === null) return state;
    const { role, term, vote, votesGranted, electionElapsedMs } = raft;
    const timer = speed < 1 ? electionElapsedMs : '';
    return `${state}${role}${term} ${vote} ${votesGranted.length} ${timer}`;
  });
  const dropped = links.reduce((sum, { faults }, at) => sum + faults.drop * (at + 1), 0);
  const replies = calls.map(({ id, reply }) => `${id}${reply?.outcome}`);
  return `${replies.join()} ${leader} ${speed} ${dropped} ${marks.join()}`;
}
