/**
 * Records the status of a cluster as a recording, moment by moment.
 *
 * @module
 */

import { count } from '../../../base/text/count.ts';
import { printableLine } from '../../../base/text/printable.ts';
import { shorten } from '../../../base/text/shorten.ts';
import { voteCount } from '../../../cluster/common/history/history.ts';
import type { LinkFaults } from '../../../contract/link-faults.ts';
import { isPerfect } from '../../../contract/link-faults.ts';
import type { ClusterStatus, LinkStatus, NodeStatus, RaftStatus } from '../../../contract/status/status.ts';
import { clientLines, markedReply, sentText } from '../../texts/client-lines.ts';
import type { TourView } from '../../view/activity-views.ts';
import { linkFaultTexts } from '../../view/link-fault-texts.ts';
import {
  type CallLine,
  cellOf,
  type FlightMessage,
  type LinkFault,
  linkOf,
  type Note,
  type PageRole,
  QUORUM,
  type Recording,
  ROLES,
  type SentMessage,
} from '../recording/page-recording.ts';
import { isText } from '../recording/words.ts';
import { TourNotes } from './tour-notes.ts';
import { type DraftMoment, withinLimits } from './within-limits.ts';
import { withoutQuiet } from './without-quiet.ts';

const TIMER_STEPS = 6;
/** Maximum number of terms shown per log. For a log with more terms, only the newest are shown. */
const MAX_TERMS = 50;
/** Maximum number of recorded messages per second. More could not be seen. */
const MAX_IN_SECOND = 200;
/** Maximum length of texts in characters, because a value may have megabytes. */
const MAX_TEXT = 300;
const MAX_CAPTION = 600;
const MAX_CALL_LINES = 3;
/** The sign of a duration marks a loss, so an immediate loss needs a duration too. */
const AT_ONCE_MS = 1e-9;

/** Stores equal items only once and refers to them by position, starting at 1. */
class Pool<Item> {
  readonly items: Item[] = [];
  readonly #places = new Map<string, number>();

  placeOf(item: Item): number {
    const name = JSON.stringify(item);
    const known = this.#places.get(name);
    if (known !== undefined) return known;
    this.items.push(item);
    this.#places.set(name, this.items.length);
    return this.items.length;
  }
}

export class PlaybackRecorder {
  readonly #shapes = new Pool<readonly number[]>();
  readonly #faults = new Pool<LinkFault>();
  readonly #table = new Map<number, number>();
  readonly #moments: DraftMoment[] = [];
  readonly #flights: SentMessage[] = [];
  /** Number of messages in each second, including those that were not recorded. */
  readonly #flightsIn = new Map<number, number>();
  #links: readonly LinkStatus[] = [];
  #nodes = 0;
  #calls = '[]';
  readonly #tourNotes = new TourNotes();
  #stepsByCaption = false;
  /** Id of the last call before the current scene of the tour. */
  #afterCall = 0;

  /** Returns the notes for a view of the tour. A new scene clears the lines of the clients. */
  followTour(tour: TourView | null): readonly Note[] {
    this.#stepsByCaption ||= tour !== null;
    this.#afterCall = tour?.afterCall ?? this.#afterCall;
    return this.#tourNotes.next(tour);
  }

  stepByCaption(): void {
    this.#stepsByCaption = true;
  }

  /**
   * Adds the state of the cluster at `atMs`, in milliseconds since the beginning of the recording, with the events of this moment.
   *
   * @param sinceMs time of the first change that the state includes
   */
  add(atMs: number, status: ClusterStatus, notes: readonly Note[] = [], sinceMs = atMs): void {
    const changes: number[] = [];
    const set = (cell: number, value: number): void => {
      if ((this.#table.get(cell) ?? 0) === value) return;
      this.#table.set(cell, value);
      changes.push(cell, value);
    };
    this.#nodes = Math.max(this.#nodes, status.nodes.length);
    set(QUORUM, status.quorum);
    for (const node of status.nodes) this.#setNode(node, set);
    if (status.links !== this.#links) {
      for (const { from, to, faults } of status.links) set(linkOf(from, to), this.#faultOf(faults));
      this.#links = status.links;
    }
    const calls = this.#changedCalls(status);
    if (changes.length === 0 && notes.length === 0 && calls === undefined && this.#moments.length > 0) return;
    const reported = notes.map(
      (note): Note => [note[0], note[1], cut(note[2], isText(note) ? MAX_CAPTION : MAX_TEXT)],
    );
    this.#moments.push({ atMs, sinceMs, changes, notes: reported, calls });
  }

  #changedCalls(status: ClusterStatus): readonly CallLine[] | undefined {
    const calls = clientLines(status, MAX_CALL_LINES, this.#afterCall).map(
      (line): CallLine => [line.state, shown(sentText(line)), shown(markedReply(line))],
    );
    const before = this.#calls;
    this.#calls = JSON.stringify(calls);
    return this.#calls === before ? undefined : calls;
  }

  /** Extends the recording to this time, even if nothing changes any more. */
  end(atMs: number): void {
    if (atMs > (this.#moments.at(-1)?.atMs ?? atMs)) this.#moments.push({ atMs, changes: [], notes: [] });
  }

  /** Adds a message, which counts as lost at once, until its end is known. Returns its number; null: there are too many messages to draw it. */
  addFlight(atMs: number, from: number, to: number, [name, points, entries]: FlightMessage): number | null {
    const second = Math.floor(atMs / 1_000);
    const count = this.#flightsIn.get(second) ?? 0;
    this.#flightsIn.set(second, count + 1);
    if (count >= MAX_IN_SECOND) return null;
    return this.#flights.push([atMs, -AT_ONCE_MS, from, to, shown(name), points.map(shown), entries]) - 1;
  }

  landFlight(number: number, tookMs: number): void {
    const flight = this.#flights[number];
    if (flight === undefined) return;
    const [atMs, , ...rest] = flight;
    this.#flights[number] = [atMs, tookMs, ...rest];
  }

  loseFlight(number: number, afterMs: number): void {
    this.landFlight(number, -Math.max(AT_ONCE_MS, afterMs));
  }

  /** Returns the recording. `leftOut` explains in sentences what was left out, and `timeOf` converts a time to the clock of the page. */
  recording(): {
    readonly recording: Recording;
    readonly leftOut: readonly string[];
    readonly timeOf: (atMs: number) => number;
  } {
    const sent = [...this.#flightsIn.values()].reduce((sum, count) => sum + count, 0);
    const short = withoutQuiet(this.#moments, this.#flights);
    const { moments, flights, leftOut: thinned } = withinLimits(short.moments, short.flights, sent);
    const seconds = Math.round(short.cutMs / 1_000);
    const leftOut =
      seconds === 0
        ? thinned
        : [
            `${count(seconds, 'second')} without events ${seconds === 1 ? 'was' : 'were'} cut out.`,
            ...thinned,
          ];
    const { items: shapes } = this.#shapes;
    const { items: faults } = this.#faults;
    const tour = this.#stepsByCaption ? { stepsByCaption: true as const } : {};
    return {
      recording: { nodes: this.#nodes, moments, flights, shapes, faults, ...tour },
      leftOut,
      timeOf: short.timeOf,
    };
  }

  #setNode(status: NodeStatus, set: (cell: number, value: number) => void): void {
    const { node, raft } = status;
    set(cellOf(node, 'activity'), ROLES.indexOf(roleOf(status)));
    if (raft === null) return;
    set(cellOf(node, 'term'), raft.term);
    set(cellOf(node, 'vote'), raft.vote === null ? 0 : raft.vote + 1);
    set(cellOf(node, 'first'), raft.firstIndex);
    set(cellOf(node, 'last'), raft.lastIndex);
    set(cellOf(node, 'commit'), raft.commit);
    set(cellOf(node, 'votes'), status.state === 'up' ? voteCount(node, raft.votesGranted) : 0);
    set(cellOf(node, 'voters'), raft.voters.length);
    set(cellOf(node, 'shape'), this.#shapeOf(raft, this.#table.get(cellOf(node, 'shape')) ?? 0));
    set(cellOf(node, 'timer'), timerOf(status));
  }

  /** The status contains only the terms of the newest entries. Earlier entries keep their known terms. */
  #shapeOf({ tailTerms, lastIndex }: RaftStatus, known: number): number {
    const tailFrom = lastIndex - tailTerms.length + 1;
    const before = this.#shapes.items[known - 1] ?? [];
    // Terms never decrease along a log. If two entries have the same term, all entries between them have it too.
    const newest = tailTerms.at(-1);
    if (
      newest !== undefined &&
      newest === before.at(-1) &&
      newest === tailTerms[0] &&
      (before.at(-2) ?? 0) <= tailFrom
    )
      return known;
    const shape: number[] = [];
    const begin = (index: number, term: number): void => {
      if (shape.at(-1) !== term) shape.push(index, term);
    };
    for (let at = 0; at < before.length; at += 2) {
      const index = before[at] ?? 0;
      if (index < tailFrom) begin(index, before[at + 1] ?? 0);
    }
    for (const [offset, term] of tailTerms.entries()) begin(tailFrom + offset, term);
    return shape.length === 0 ? 0 : this.#shapes.placeOf(shape.slice(-2 * MAX_TERMS));
  }

  #faultOf(faults: LinkFaults): number {
    const fault = faultOf(faults);
    return fault === null ? 0 : this.#faults.placeOf(fault);
  }
}

const cut = (text: string, max: number): string => printableLine(shorten(text, max));

const shown = (text: string): string => cut(text, MAX_TEXT);

function roleOf({ node, state, raft, lines, lacksRole }: NodeStatus): PageRole {
  if (state !== 'up') return state;
  if (raft === null) return lines === undefined ? 'starting' : 'serving';
  if (lacksRole === true) return 'serving';
  return raft.role === 'follower' && raft.learners.includes(node) ? 'learner' : raft.role;
}

function timerOf({ state, raft }: NodeStatus): number {
  if (state !== 'up' || raft === null || raft.role === 'leader' || raft.electionTimeoutMs <= 0) return 0;
  const left = 1 - raft.electionElapsedMs / raft.electionTimeoutMs;
  return 1 + Math.max(0, Math.min(TIMER_STEPS, Math.ceil(left * TIMER_STEPS)));
}

/** Returns null for a link without faults. */
export function faultOf(faults: LinkFaults): LinkFault | null {
  return isPerfect(faults)
    ? null
    : {
        kind: faultKind(faults),
        text: linkFaultTexts(faults, 'phrase').join(', '),
        ...(faults.clogged && { isClogged: true }),
      };
}

function faultKind(faults: LinkFaults): LinkFault['kind'] {
  if (faults.drop === 1) return 'cut';
  return isPerfect({ ...faults, filtered: [] }) ? 'filtered' : 'faulty';
}
