/**
 * Events that took longer than `latency-monitor-threshold`, with one sample per second, for LATENCY.
 *
 * @module
 */

/** Number of samples per event, as in Redis. */
const MAX_SAMPLES = 160;

export interface LatencySample {
  /** Unix time in seconds. */
  readonly atSeconds: number;
  /** The longest duration within that second. */
  readonly ms: number;
}

interface Event {
  readonly samples: LatencySample[];
  longestMs: number;
}

export class LatencyEvents {
  readonly #events = new Map<string, Event>();

  add(name: string, elapsedMs: number): void {
    const ms = Math.round(elapsedMs);
    const atSeconds = Math.floor(Date.now() / 1000);
    const event = this.#events.getOrInsertComputed(name, () => ({ samples: [], longestMs: 0 }));
    const { samples } = event;
    const last = samples.at(-1);
    if (last?.atSeconds === atSeconds) samples.pop();
    samples.push({ atSeconds, ms: last?.atSeconds === atSeconds ? Math.max(last.ms, ms) : ms });
    if (samples.length > MAX_SAMPLES) samples.shift();
    event.longestMs = Math.max(event.longestMs, ms);
  }

  /** Returns the last sample and the longest duration of each event. */
  latest(): readonly (LatencySample & { readonly name: string; readonly longestMs: number })[] {
    return [...this.#events].flatMap(([name, { samples, longestMs }]) =>
      samples.slice(-1).map(sample => ({ ...sample, name, longestMs })),
    );
  }

  /** Returns the samples of an event, oldest first. */
  history(name: string): readonly LatencySample[] {
    return this.#events.get(name)?.samples ?? [];
  }

  /**
   * @param names events to delete; an empty list deletes all events
   * @returns the number of deleted events
   */
  reset(names: readonly string[]): number {
    const known = names.length > 0 ? names : [...this.#events.keys()];
    return known.filter(name => this.#events.delete(name)).length;
  }
}
