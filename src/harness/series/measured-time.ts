/**
 * The measured time of a run, and what the cluster has done in it: its messages, elections and failovers.
 *
 * @module
 */
import { OperationFailed } from '../../base/console/cli-error.ts';
import type { ClusterControls } from '../../contract/faults/controls.ts';
import type { Gap } from '../load/gaps.ts';
import type { FailoverPeriod } from '../observer.ts';
import type { Sample } from '../samples.ts';
import { Routes } from './routes.ts';

/** The counters of the cluster at one moment. */
interface Reading {
  readonly atMs: number;
  readonly term: number;
  readonly messages: number;
}

const NO_READING: Reading = { atMs: 0, term: 0, messages: 0 };

export class MeasuredTime {
  readonly #controls: ClusterControls;
  readonly #nowMs: () => number;
  #first: Reading | null = null;
  #last = NO_READING;
  #ending: Promise<void> | null = null;
  /** The experiment may go on after the measured time, to see a failover end. */
  #final = NO_READING;
  #timer: ReturnType<typeof setTimeout> | undefined;
  /** The moments at which the experiment stopped waiting for the cluster. */
  readonly #gaveUpAtMs: number[] = [];
  readonly routes = new Routes();

  constructor(controls: ClusterControls, nowMs: () => number) {
    this.#controls = controls;
    this.#nowMs = nowMs;
  }

  get hasBegun(): boolean {
    return this.#first !== null;
  }

  /** @param durationMs null: the measured time lasts until `end` or `finish` */
  async begin(durationMs: number | null): Promise<void> {
    const reading = await this.#read();
    this.#first = { ...reading, atMs: this.#nowMs() };
    if (durationMs !== null)
      this.#timer = setTimeout(() => void this.end().catch(() => undefined), durationMs);
  }

  /** Only the first call counts. */
  end(): Promise<void> {
    this.cancel();
    this.#ending ??= this.#read().then(reading => {
      this.#last = reading;
    });
    return this.#ending;
  }

  /** Call this when the experiment is over, before its faults are removed. */
  async finish(): Promise<void> {
    await this.end();
    this.#final = await this.#read();
    this.gaveUp();
  }

  cancel(): void {
    clearTimeout(this.#timer);
  }

  /** A failover that is still open counts as a lower bound, because the experiment may end it by other means from now on. */
  gaveUp(): void {
    this.#gaveUpAtMs.push(this.#nowMs());
  }

  /** Call this when the delays of the links or the leader may have changed. */
  async noteRoutes(): Promise<void> {
    const status = await this.#controls.status();
    if (status !== null) this.routes.note(this.#nowMs(), status);
  }

  get period(): Gap {
    return { fromMs: this.#first?.atMs ?? this.#last.atMs, toMs: this.#last.atMs };
  }

  get messages(): number {
    return this.#last.messages - (this.#first ?? this.#last).messages;
  }

  get elections(): number {
    return Math.max(0, this.#final.term - (this.#first ?? this.#final).term);
  }

  /** Returns the times of the failovers that began during the experiment. */
  failovers(seen: readonly FailoverPeriod[]): readonly Sample[] {
    return seen.flatMap(({ fromMs, toMs }): readonly Sample[] => {
      const gaveUpMs = this.#gaveUpAtMs.find(atMs => atMs > fromMs);
      if (gaveUpMs === undefined) return [];
      const hasEnded = toMs !== null && toMs <= gaveUpMs;
      return [{ ms: (hasEnded ? toMs : gaveUpMs) - fromMs, isLowerBound: !hasEnded }];
    });
  }

  async #read(): Promise<Reading> {
    const atMs = this.#nowMs();
    const status = await this.#controls.status();
    if (status === null) throw new OperationFailed('the cluster reports no status');
    if (this.#first === null) this.routes.note(atMs, status);
    const between = status.links.filter(({ from, to }) => from !== to);
    return {
      atMs,
      term: status.term,
      messages: between.reduce((sum, { counters }) => sum + counters.sent, 0),
    };
  }
}
