/**
 * Stores the last minutes of a live cluster, as they were shown. The stages of an election stand between these moments, at their time.
 *
 * @module
 */

import type { RecordedElection } from '../../../src/cluster/common/actions/recorded-election.ts';
import type { ClusterStatus } from '../../../src/contract/status/status.ts';
import type { LessonView } from '../../../src/explain/view/activity-views.ts';
import { electionStages } from '../../../src/explain/view/election-stages.ts';
import type { StageAt } from '../../state/cursor.ts';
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
/** The lines of the events have arrived this long after an election. */
const REPORTED_MS = 1_000;

type Packed = Pick<ClusterView, 'messages'> & { readonly picture: Omit<Picture, 'samples'> };

/** A moment with the time of its status, by the cluster's clock. */
interface Dated extends ClusterView {
  readonly statusAtMs: number;
}

/** A stored moment. Each access to its picture or its messages unpacks them. */
class Moment implements Dated {
  readonly atMs: number;
  readonly statusAtMs: number;
  readonly events: EventLines;
  readonly tour: ClusterView['tour'];
  readonly lesson: LessonView | null;
  readonly replicas: Replicas | null;
  readonly #unpack: () => Packed;
  readonly #samples: () => readonly Sample[];

  constructor(
    { atMs, statusAtMs, events, tour, lesson = null, replicas = null }: Dated,
    unpack: () => Packed,
    samples: () => readonly Sample[],
  ) {
    this.atMs = atMs;
    this.statusAtMs = statusAtMs;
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
  #moments: Dated[] = [];
  /** The newest moment that is no stage, and its status as it was given. */
  #last: Moment | undefined;
  #status: ClusterStatus | null = null;
  /** The events of the last moment as they were given. */
  #events: EventLines | null = null;
  #mark = '';
  #logs = 0;

  /** Oldest first. */
  get moments(): readonly ClusterView[] {
    return this.#moments;
  }

  /** Adds the current state. It is stored if there is a notable change, or if enough time has passed since the last stored moment. */
  add(moment: ClusterView, isNeeded = false): void {
    const { status } = moment.picture;
    if (status === null) return;
    const last = this.#last;
    const mark = markOf(status);
    const logs = status.nodes.reduce(
      (sum, { raft }) => sum + (raft?.lastIndex ?? 0) + (raft?.commit ?? 0),
      0,
    );
    const isSameScene =
      last?.tour === moment.tour &&
      last.lesson === (moment.lesson ?? null) &&
      last.replicas === (moment.replicas ?? null);
    const isEventful =
      mark !== this.#mark ||
      this.#events !== moment.events ||
      !isSameScene ||
      (isNeeded && status !== this.#status);
    const restMs = logs === this.#logs ? QUIET_MS : BUSY_MS;
    if (last !== undefined && !isEventful && moment.atMs - last.atMs < restMs) return;
    this.#status = status;
    this.#mark = mark;
    this.#logs = logs;
    this.#keep(moment, status, last);
  }

  /** Inserts each stage after the last moment whose status is older. */
  addElection(record: RecordedElection): void {
    const reported = this.#moments.filter(({ stage }) => stage === undefined);
    let statusAtMs = Number.NEGATIVE_INFINITY;
    for (const [at, { excerpt }] of electionStages(record).entries()) {
      statusAtMs = Math.max(statusAtMs, excerpt?.atMs ?? this.#last?.statusAtMs ?? 0);
      const isOlder = (moment: Dated): boolean => moment.statusAtMs <= statusAtMs;
      const before = reported.findLast(isOlder);
      if (before === undefined) continue;
      const place = this.#moments.findLastIndex(isOlder) + 1;
      const nextMs = (this.#moments[place] ?? before).atMs;
      const atMs = Math.min(nextMs, before.atMs + statusAtMs - before.statusAtMs);
      this.#moments.splice(place, 0, this.#stageMoment(before, { record, at }, atMs, statusAtMs));
    }
  }

  #stageMoment(before: Dated, stage: StageAt, atMs: number, statusAtMs: number): Dated {
    const { tour, lesson = null } = before;
    // Later moments with the same status may have values that were read after the stage.
    const { replicas = null } = this.#moments.find(one => one.statusAtMs === before.statusAtMs) ?? before;
    const later = (): Dated | undefined =>
      this.#moments.findLast(one => one.stage === undefined && one.statusAtMs <= statusAtMs + REPORTED_MS);
    return {
      atMs,
      statusAtMs,
      stage,
      tour,
      lesson,
      replicas,
      get picture() {
        return before.picture;
      },
      get messages() {
        return before.messages;
      },
      get events() {
        return (later() ?? before).events;
      },
    };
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
    this.#last = new Moment(
      { ...moment, atMs, statusAtMs: status.atMs, events },
      unpack,
      this.#packSamples(samples),
    );
    this.#moments.push(this.#last);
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
