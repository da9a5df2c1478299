/**
 * Converts a trace to the recording of a page. The trace is read line by line, because ten minutes under load take
 * gigabytes.
 *
 * @module
 */

import { printable } from '../../base/text/printable.ts';
import { readLines } from '../../base/text/read-lines.ts';
import { nameOfFile } from '../../base/text/read-text.ts';
import { beginningOf } from '../../base/text/shorten.ts';
import type { PlaybackRecorder } from '../page/recorder/recorder.ts';
import type { LogLine, Verdict } from '../page/recording/page-recording.ts';
import { parseLine, runsInOrder, type TracedEvent, TraceError } from './trace-events.ts';
import { TraceProjector } from './trace-projector.ts';

interface Timed {
  readonly atMs: number;
}

/** Maximum delay of an event. Threads write at the end of a turn, and a slow disk may delay them further. */
const LATEST_MS = 5_000;
/** Minimum number of events that are sorted together. */
const BATCH = 20_000;

/** Sorts a stream of events by time. The threads write their events in bursts, so the events arrive out of order. */
class Reorder<Item extends Timed> {
  readonly #take: (item: Item) => void;
  #waiting: Item[] = [];
  #newestMs = Number.NEGATIVE_INFINITY;
  #max = BATCH;

  /** @param take - receives each item in the order of time */
  constructor(take: (item: Item) => void) {
    this.#take = take;
  }

  add(item: Item): void {
    this.#waiting.push(item);
    this.#newestMs = Math.max(this.#newestMs, item.atMs);
    if (this.#waiting.length >= this.#max) this.#release(this.#newestMs - LATEST_MS);
  }

  /** Releases all remaining items. */
  end(): void {
    this.#release(Number.POSITIVE_INFINITY);
  }

  #release(untilMs: number): void {
    const items = this.#waiting.sort((a, b) => a.atMs - b.atMs);
    const from = items.findIndex(({ atMs }) => atMs > untilMs);
    const count = from === -1 ? items.length : from;
    for (const item of items.slice(0, count)) this.#take(item);
    this.#waiting = items.slice(count);
    this.#max = Math.max(BATCH, 2 * this.#waiting.length);
  }
}

const MAX_LOG_LINES = 20_000;
const LONGEST_LINE = 300;
const round = (ms: number): number => Math.round(ms * 10) / 10;

export interface TraceRecording {
  readonly recorder: PlaybackRecorder;
  readonly nodes: number;
  readonly endMs: number;
  /** Verdict about the recorded events; null: they were not judged. */
  readonly verdict: Verdict | null;
  readonly introduction: string;
  /** Lines from the logs of nodes that run programs of others. */
  readonly lines: readonly LogLine[];
  /** Problems with the file and unknown events, in full sentences. */
  readonly notes: readonly string[];
}

/** @throws TraceError, or TextError if the file cannot be read */
export async function recordTrace(path: string): Promise<TraceRecording> {
  const unknown = new Set<string>();
  const projector = new TraceProjector();
  const written: LogLine[] = [];
  let left = 0;
  let beganMs: number | null = null;
  const reorder = new Reorder<TracedEvent>(event => {
    projector.show(event);
    beganMs ??= event.atMs;
    if (event.kind !== 'log') return;
    if (written.length >= MAX_LOG_LINES) left++;
    else
      written.push([
        round(event.atMs - beganMs),
        event.node,
        printable(beginningOf(event.text, LONGEST_LINE)),
      ]);
  });
  const inOrder = runsInOrder();
  let lines = 0;
  /** Error of an invalid line. Only the last line may be invalid, because the program was killed while writing it. */
  let broken: Error | null = null;
  for await (const rows of readLines(path)) {
    for (const row of rows) {
      lines++;
      if (row.trim() === '') continue;
      if (broken !== null) throw named(path, broken);
      try {
        const event = parseLine(row, lines, kind => unknown.add(kind));
        if (event !== null) reorder.add(inOrder(event));
      } catch (error) {
        if (!(error instanceof TraceError) || !row.startsWith('{')) throw named(path, error);
        broken = error;
      }
    }
  }
  reorder.end();
  const { nodes, endMs, verdict, introduction } = projector;
  if (nodes === 0) throw named(path, broken ?? new TraceError('there are no events in this file'));
  const notes = broken === null ? [] : ['The last line of the trace is incomplete and was ignored.'];
  if (unknown.size > 0) notes.push(`Ignored events of a newer version: ${[...unknown].join(', ')}.`);
  if (projector.lacksRoles)
    notes.push(
      'This trace of an older version does not say who is a candidate, or which votes have arrived.',
    );
  if (left > 0) notes.push(`Of the logs, only the first ${MAX_LOG_LINES} lines are here.`);
  return { recorder: projector.end(), nodes, endMs, verdict, introduction, lines: written, notes };
}

function named(path: string, error: unknown): unknown {
  return error instanceof TraceError ? new TraceError(`${nameOfFile(path)}: ${error.message}`) : error;
}
