/**
 * Records the events of a run: a running hash, the last events, and optionally every event as a line of text.
 *
 * @module
 */
import type { RaftReport } from '../store/node/trace/reporter.ts';
import type { TraceEvent } from '../store/node/trace/trace.ts';

const LAST = 60;

export class TraceRecorder {
  readonly #onLine: ((line: string) => void) | null;
  readonly #last: { readonly atMs: number; readonly node: number; readonly event: TraceEvent }[] = [];
  #count = 0;
  #hash = 0x811c9dc5;

  constructor(onLine: ((line: string) => void) | null) {
    this.#onLine = onLine;
  }

  /** Hash of all events: 8 hexadecimal digits and the number of events. */
  get hash(): string {
    return `${(this.#hash >>> 0).toString(16).padStart(8, '0')}-${this.#count}`;
  }

  add(atMs: number, node: number, event: TraceEvent): void {
    this.#last[this.#count % LAST] = { atMs, node, event };
    this.#count += 1;
    this.#mix(Math.round(atMs * 1000));
    this.#mix(node);
    // Hashing each field is faster than creating a text.
    for (const value of Object.values(event)) {
      if (typeof value === 'string') this.#mixText(value);
      else this.#mix(Number(value));
    }
    this.#onLine?.(formatEvent(atMs, node, event));
  }

  /** A report only serves the replay, so the hash leaves it out. */
  report(atMs: number, node: number, report: RaftReport): void {
    this.#onLine?.(formatEvent(atMs, node, { ev: 'report', ...report }));
  }

  lastLines(): string[] {
    const first = Math.max(0, this.#count - LAST);
    return Array.from({ length: this.#count - first }, (_, i) => {
      const kept = this.#last[(first + i) % LAST];
      return kept === undefined ? '' : formatEvent(kept.atMs, kept.node, kept.event);
    });
  }

  #mix(value: number): void {
    this.#hash = Math.imul(this.#hash ^ (value | 0), 0x01000193);
    this.#hash = Math.imul(this.#hash ^ Math.floor(value / 0x1_0000_0000), 0x01000193);
  }

  #mixText(text: string): void {
    for (let i = 0; i < text.length; i += 1)
      this.#hash = Math.imul(this.#hash ^ text.charCodeAt(i), 0x01000193);
  }
}

const formatEvent = (atMs: number, node: number, event: { readonly ev: string }): string =>
  JSON.stringify({ t: Math.round(atMs * 1e6), node, ...event });
