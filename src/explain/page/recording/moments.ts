/**
 * Computes the state at any moment of a recording: forward by applying changes, backward from the nearest saved state.
 *
 * @module
 */
import {
  type CallLine,
  cellOf,
  isRelative,
  type Note,
  type Recording,
  ROLES,
  type RoleChange,
} from './page-recording.ts';
import { type View, viewOf } from './view.ts';

const KEEP_EVERY = 100;
/** A moment without events counts as a step only if there are at most this many moments around it. */
const QUIET_MOMENTS = 12;
/** Kind of events for commands that only wait. */
const IDLE_KIND = 'wait';
const QUIET_MS = 1_000;
/** A loop is recognised within this many moments. */
const LOOP_MOMENTS = 16;
const SHOWN_REPETITIONS = 3;
/** The reply at the end of the line of a call. */
const REPLY = / {2}✓ .*/;

/** Times are rounded to tenths of a millisecond, so this much tolerance is needed. */
export const ROUNDED_MS = 0.05;

/** What lies between two steps. */
export interface Skipped {
  /** Starts and replies of calls that repeat an earlier call. */
  readonly repetitions: number;
  /** Lines of the script that change nothing, such as `wait until` and `let`. */
  readonly idleLines: number;
  /** Moments in which only logs grow or commit. */
  readonly growths: number;
}

export class Moments {
  readonly recording: Recording;
  readonly times: readonly number[];
  /** Moments at which the step buttons stop. */
  readonly steps: readonly number[];
  readonly #kept: Map<number, number>[] = [];
  #table = new Map<number, number>();
  #position = -1;

  constructor(recording: Recording) {
    this.recording = recording;
    let atMs = 0;
    this.times = recording.moments.map(([afterMs]) => {
      atMs += afterMs;
      return atMs;
    });
    this.steps = recording.moments.flatMap((_, at) => (this.#isStep(at) ? [at] : []));
  }

  get last(): number {
    return this.times.length - 1;
  }

  get endMs(): number {
    return this.times.at(-1) ?? 0;
  }

  notesAt(at: number): readonly Note[] {
    return this.recording.moments[at]?.[2] ?? [];
  }

  callsAt(at: number): readonly CallLine[] {
    return (
      this.recording.moments.findLast((moment, earlier) => earlier <= at && moment[3] !== undefined)?.[3] ??
      []
    );
  }

  /** Returns the last moment that is not later than `atMs`, or the first moment if all are later. */
  before(atMs: number): number {
    let low = 0;
    let high = this.times.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.times[middle] ?? 0) <= atMs) low = middle + 1;
      else high = middle;
    }
    return Math.max(0, low - 1);
  }

  /** Returns the time of a moment in seconds. If later moments have the same time, their number follows, as in `1.2500-2`. */
  addressOf(at: number): string {
    const atMs = this.times[at] ?? 0;
    const later = this.before(atMs + ROUNDED_MS) - at;
    return `${(atMs / 1_000).toFixed(4)}${later === 0 ? '' : `-${later}`}`;
  }

  /** Returns the moment of an address; null if the text is none. */
  find(address: string): number | null {
    const [, seconds, later = 0] = /^(\d*\.?\d+)(?:-(\d+))?$/.exec(address) ?? [];
    return seconds === undefined
      ? null
      : Math.max(0, this.before(Number(seconds) * 1_000 + ROUNDED_MS) - Number(later));
  }

  /** Returns the next or previous step. If there is none, returns the last or first moment. */
  stepFrom(at: number, direction: 1 | -1): number {
    const found =
      direction === 1 ? this.steps.find(step => step > at) : this.steps.findLast(step => step < at);
    return found ?? (direction === 1 ? this.last : 0);
  }

  /** Counts the moments that a step from `one` to `other` passes over, in either direction. */
  skippedBetween(one: number, other: number): Skipped {
    const skipped = { repetitions: 0, idleLines: 0, growths: 0 };
    for (let at = Math.min(one, other) + 1; at < Math.max(one, other); at++) {
      const notes = this.notesAt(at);
      for (const [kind] of notes) skipped[kind === IDLE_KIND ? 'idleLines' : 'repetitions']++;
      if (notes.length === 0 && this.#hasGrown(at)) skipped.growths++;
    }
    return skipped;
  }

  at(at: number): View {
    if (at < this.#position) {
      const kept = Math.floor(at / KEEP_EVERY);
      this.#table = new Map(this.#kept[kept]);
      this.#position = kept * KEEP_EVERY;
    }
    while (this.#position < at) this.#advance();
    return viewOf(this.recording, this.#table, this.times[at] ?? 0);
  }

  /** Returns every change of a node's role or term, in the order of time. */
  roleChanges(): readonly RoleChange[] {
    const nodes = Array.from({ length: this.recording.nodes }, (_, node) => node);
    const owners = new Map(
      nodes.flatMap(node => [
        [cellOf(node, 'activity'), node],
        [cellOf(node, 'term'), node],
      ]),
    );
    const table = new Map<number, number>();
    return this.recording.moments.flatMap(([, changes], at) => {
      const changed = new Set<number>();
      for (let place = 0; place < changes.length; place += 2) {
        const node = owners.get(changes[place] ?? 0);
        if (node === undefined) continue;
        table.set(changes[place] ?? 0, changes[place + 1] ?? 0);
        changed.add(node);
      }
      return [...changed].map(node => ({
        atMs: this.times[at] ?? 0,
        node,
        role: ROLES[table.get(cellOf(node, 'activity')) ?? 0] ?? 'removed',
        term: table.get(cellOf(node, 'term')) ?? 0,
      }));
    });
  }

  #advance(): void {
    this.#position++;
    const [, changes] = this.recording.moments[this.#position] ?? [0, []];
    for (let at = 0; at < changes.length; at += 2) {
      const cell = changes[at] ?? 0;
      const value = changes[at + 1] ?? 0;
      this.#table.set(cell, isRelative(cell) ? (this.#table.get(cell) ?? 0) + value : value);
    }
    if (this.#position % KEEP_EVERY === 0) this.#kept[this.#position / KEEP_EVERY] ??= new Map(this.#table);
  }

  /** Whether the moment only repeats a call, apart from the numbers in its reply. The first calls of a loop and its last one stay steps. */
  #isInLoop(at: number): boolean {
    const formOf = (moment: number): string =>
      this.notesAt(moment)
        .map(([kind, , text]) =>
          kind === 'kv' ? text.replace(REPLY, reply => reply.replace(/\d+/g, '')) : '',
        )
        .join();
    if (!this.notesAt(at).every(([kind]) => kind === 'kv') || formOf(at) === '') return false;
    const alike = (direction: number): number =>
      Array.from({ length: LOOP_MOMENTS }, (_, away) => formOf(at + direction * (away + 1))).filter(
        form => form === formOf(at),
      ).length;
    return alike(-1) >= SHOWN_REPETITIONS && alike(1) > 0;
  }

  #hasGrown(at: number): boolean {
    const [, changes = []] = this.recording.moments[at] ?? [];
    return changes.some(
      (cell, place) => place % 2 === 0 && isRelative(cell) && (changes[place + 1] ?? 0) > 0,
    );
  }

  #isStep(at: number): boolean {
    const notes = this.notesAt(at);
    if (at === 0 || notes.some(([kind]) => kind !== IDLE_KIND)) return !this.#isInLoop(at);
    // Without an event, only a log that grows or commits has a sentence.
    if (notes.length > 0 || !this.#hasGrown(at)) return false;
    const around = (this.times[at] ?? 0) - QUIET_MS / 2;
    return (
      (this.times[at + QUIET_MOMENTS] ?? Number.POSITIVE_INFINITY) > around + QUIET_MS &&
      (this.times[at - QUIET_MOMENTS] ?? Number.NEGATIVE_INFINITY) < around
    );
  }
}
