/**
 * Measures speed and availability from a recorded history: counts by operation and outcome, latencies over time, and gaps.
 *
 * @module
 */
import { isProbeCall, type OperationOutcome, READS } from '../history/history.js';
import { readLinesInSteps } from '../history/history-file.js';
import { runSteps, runStepsUntil, type Steps } from '../steps.js';
import { MARKER_PHASE } from './markers.js';
import type { RecordedOperation } from './socket-client.js';

type OutcomeName = 'ok' | 'failed' | 'unknown';

/** The times are 0 if no call counts. */
interface Latency {
  /** Number of calls that count for the latency (`countsForLatency`). */
  readonly timed: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly maxMs: number;
}

export interface Speed extends Latency {
  readonly ok: number;
  readonly failed: number;
  readonly unknown: number;
}

export interface OperationCounts extends Speed {
  readonly op: string;
}

interface Window {
  readonly ok: number;
  readonly failed: number;
  readonly unknown: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
}

/** A period in which no operation was acknowledged. */
export interface Gap {
  readonly fromMs: number;
  readonly toMs: number;
}

interface LatencyPoint {
  readonly atMs: number;
  readonly latencyMs: number;
  readonly op: string;
  readonly outcome: OutcomeName;
}

export interface PhaseCounts {
  readonly phase: string;
  /** Period from the first call of the phase to its last reply. */
  readonly fromMs: number;
  readonly toMs: number;
  readonly operations: readonly OperationCounts[];
}

/** The figures of the phases in which no probe has run. */
export interface SpeedAlone extends Gap {
  readonly phases: readonly string[];
  readonly reads: Speed;
  readonly writes: Speed;
  readonly byOperation: readonly OperationCounts[];
}

export interface Measurements {
  readonly operations: number;
  readonly ok: number;
  readonly failed: number;
  readonly unknown: number;
  readonly fromMs: number;
  readonly toMs: number;
  /** Latency of all operations together. */
  readonly latency: Latency;
  readonly reads?: Speed;
  readonly writes?: Speed;
  readonly byOperation: readonly OperationCounts[];
  readonly byPhase: readonly PhaseCounts[];
  /** Present if probes have run beside some phases only. */
  readonly speed?: SpeedAlone;
  /** Number of failed and unknown calls, by error word. */
  readonly errors: Readonly<Record<string, number>>;
  /** Those of these calls whose outcome is unknown. */
  readonly unknownErrors?: Readonly<Record<string, number>>;
  /** The first error reply of the store with each of these words. */
  readonly errorTexts?: Readonly<Record<string, string>>;
  /** Consecutive windows from the beginning of the run, each `windowMs` long. */
  readonly windows: readonly Window[];
  readonly windowMs: number;
  readonly longestGap: Gap;
  /** All gaps longer than `GAP_MS`, in order. */
  readonly gaps: readonly Gap[];
  /** A sample of at most `MAX_POINTS` calls, spread over the run. */
  readonly points: readonly LatencyPoint[];
  /** Number of answered reads, by key. */
  readonly readsByKey: ReadonlyMap<string, number>;
}

/** Minimum length of a gap. */
export const GAP_MS = 100;
const MAX_POINTS = 6_000;

/** Name of a phase that is checked, but not measured. */
export const WARM_UP_PHASE = 'warm-up';

/**
 * A call that timed out counts with the time that its client waited, and so does any other slow failure. Without them, a store would look
 * faster the more calls it leaves unanswered. A quick rejection does not count, because it would make a store without a leader look fast.
 */
export const countsForLatency = ({
  outcome,
  error,
  latencyMs,
}: Pick<TimedCall, 'outcome' | 'error' | 'latencyMs'>): boolean =>
  outcome === 'ok' || error === 'timeout' || error === 'TIMEOUT' || latencyMs >= GAP_MS;

const NAMES: Readonly<Record<string, OutcomeName>> = { true: 'ok', false: 'failed', unknown: 'unknown' };
const outcomeName = (ok: OperationOutcome): OutcomeName => NAMES[String(ok)] ?? 'unknown';

/** Returns a quantile. `values` must be sorted. */
export function quantile(values: ArrayLike<number>, share: number): number {
  return values[Math.min(values.length - 1, Math.floor(values.length * share))] ?? 0;
}

class Tally {
  ok = 0;
  failed = 0;
  unknown = 0;
  readonly latenciesMs: number[] = [];

  /** @param latencyMs null if the call does not count for the latency */
  add(outcome: OutcomeName, latencyMs: number | null): void {
    this[outcome] += 1;
    if (latencyMs !== null) this.latenciesMs.push(latencyMs);
  }

  addAll(other: Tally): void {
    for (const outcome of Object.values(NAMES)) this[outcome] += other[outcome];
    for (const latencyMs of other.latenciesMs) this.latenciesMs.push(latencyMs);
  }

  summary(): Speed {
    const sorted = new Float64Array(this.latenciesMs).sort();
    const { ok, failed, unknown } = this;
    return {
      ok,
      failed,
      unknown,
      timed: sorted.length,
      p50Ms: quantile(sorted, 0.5),
      p99Ms: quantile(sorted, 0.99),
      maxMs: sorted[sorted.length - 1] ?? 0,
    };
  }
}

export interface MeasureOptions {
  /** Added to all times in the history. */
  readonly offsetMs?: number;
  /** Periods in which the clients were stopped on purpose. They do not count as gaps. Sorted, without overlaps. */
  readonly idle?: readonly Gap[];
  /** The phases that `speed` covers. */
  readonly speedPhases?: readonly string[];
}

/**
 * Measures a history written by this harness. The warm-up and the final reads after the load (`final`) are left out.
 *
 * @param untilMs end of the load, including the offset
 */
export function measureHistory(path: string, untilMs: number, options: MeasureOptions = {}): Measurements {
  const collector = new Collector(untilMs, options);
  readCalls(path, call => collector.take(call));
  return collector.result();
}

/** Like `measureHistory`. If the signal ends the reading, the figures end with the last call that was read. */
export async function measureHistoryUntil(
  signal: AbortSignal,
  path: string,
  untilMs: number,
  options: MeasureOptions,
): Promise<Measurements> {
  const collector = new Collector(untilMs, options);
  const isStopped =
    (await runStepsUntil(
      readCallsInSteps(path, call => collector.take(call)),
      signal,
    )) === null;
  if (isStopped) collector.endEarly();
  return collector.result();
}

type RecordedLine = Pick<
  RecordedOperation,
  'op' | 'key' | 'ok' | 'node' | 'phase' | 'error' | 'error_text' | 'waited_ms' | 'late_ms'
> & {
  readonly call_ns: number;
  readonly return_ns: number | null;
};

/** A call with its times on the clock of the history. */
export interface TimedCall extends Pick<RecordedOperation, 'op' | 'key' | 'node' | 'phase'> {
  readonly outcome: OutcomeName;
  readonly error: string | undefined;
  readonly errorText?: string | undefined;
  readonly callMs: number;
  /** Time of the reply, or the time at which the client gave up. */
  readonly returnMs: number;
  /** Counts from the moment at which the call was due. */
  readonly latencyMs: number;
}

/** Reads the calls that are measured: all except the warm-up, the probes, the markers and the final reads. */
export function readCalls(path: string, take: (call: TimedCall) => void): void {
  runSteps(readCallsInSteps(path, take));
}

function readCallsInSteps(path: string, take: (call: TimedCall) => void): Steps {
  const onLine = (text: string): void => {
    if (text === '') return;
    const line = JSON.parse(text) as RecordedLine;
    const {
      op,
      key,
      node,
      phase,
      error,
      error_text: errorText,
      waited_ms: waitedMs = 0,
      late_ms: lateMs = 0,
    } = line;
    if (phase === 'final' || phase === WARM_UP_PHASE || phase === MARKER_PHASE || isProbeCall(op)) return;
    const callMs = line.call_ns / 1e6;
    const returnMs = line.return_ns === null ? callMs + waitedMs : line.return_ns / 1e6;
    const latencyMs = lateMs + returnMs - callMs;
    take({
      op,
      key,
      node,
      phase,
      outcome: outcomeName(line.ok),
      error,
      errorText,
      callMs,
      returnMs,
      latencyMs,
    });
  };
  return readLinesInSteps(path, { onLine });
}

interface PhaseTally {
  readonly tallies: Map<string, Tally>;
  fromMs: number;
  toMs: number;
}

class Collector {
  #untilMs: number;
  readonly #speedPhases: readonly string[];
  readonly #offsetMs: number;
  readonly #idle: readonly Gap[];
  readonly #windowMs: number;
  readonly #total = new Tally();
  readonly #reads = new Tally();
  readonly #writes = new Tally();
  readonly #byPhase = new Map<string, PhaseTally>();
  readonly #byOperation = new Map<string, Tally>();
  readonly #windows: Tally[] = [];
  readonly #errors: Record<string, number> = {};
  readonly #unknownErrors: Record<string, number> = {};
  readonly #errorTexts: Record<string, string> = {};
  readonly #acknowledgedMs: number[] = [];
  readonly #points: LatencyPoint[] = [];
  readonly #readsByKey = new Map<string, number>();
  #seen = 0;
  #fromMs = Number.POSITIVE_INFINITY;

  constructor(untilMs: number, { offsetMs = 0, idle = [], speedPhases = [] }: MeasureOptions) {
    this.#speedPhases = speedPhases;
    this.#untilMs = untilMs;
    this.#offsetMs = offsetMs;
    this.#idle = idle;
    this.#windowMs = windowFor(untilMs);
  }

  take(call: TimedCall): void {
    const { op, key, phase, outcome, error, latencyMs } = call;
    const callMs = call.callMs + this.#offsetMs;
    const returnMs = call.returnMs + this.#offsetMs;
    this.#fromMs = Math.min(this.#fromMs, callMs);
    const countedMs = countsForLatency(call) ? latencyMs : null;
    this.#total.add(outcome, countedMs);
    (READS.has(op) ? this.#reads : this.#writes).add(outcome, countedMs);
    tallyOf(this.#byOperation, op).add(outcome, countedMs);
    const inPhase = this.#byPhase.get(phase) ?? { tallies: new Map(), fromMs: callMs, toMs: returnMs };
    this.#byPhase.set(phase, inPhase);
    inPhase.fromMs = Math.min(inPhase.fromMs, callMs);
    inPhase.toMs = Math.max(inPhase.toMs, returnMs);
    tallyOf(inPhase.tallies, op).add(outcome, countedMs);
    this.#windowAt(outcome === 'unknown' ? callMs : returnMs).add(outcome, countedMs);
    if (error !== undefined) this.#errors[error] = (this.#errors[error] ?? 0) + 1;
    if (error !== undefined && outcome === 'unknown')
      this.#unknownErrors[error] = (this.#unknownErrors[error] ?? 0) + 1;
    if (error !== undefined && call.errorText !== undefined) this.#errorTexts[error] ??= call.errorText;
    if (outcome === 'ok') {
      this.#acknowledgedMs.push(returnMs);
      if (READS.has(op)) this.#readsByKey.set(key, (this.#readsByKey.get(key) ?? 0) + 1);
    }
    this.#sample({ atMs: callMs, latencyMs, op, outcome });
  }

  endEarly(): void {
    this.#untilMs = Math.max(0, ...[...this.#byPhase.values()].map(({ toMs }) => toMs));
  }

  result(): Measurements {
    const speed = this.#speedIn(this.#speedPhases);
    const { ok, failed, unknown, ...latency } = this.#total.summary();
    const fromMs = Number.isFinite(this.#fromMs) ? this.#fromMs : 0;
    const gaps = this.#gaps(fromMs);
    const longest = gaps.reduce((best, gap) => (lengthOf(gap) > lengthOf(best) ? gap : best), {
      fromMs,
      toMs: fromMs,
    });
    return {
      operations: ok + failed + unknown,
      ok,
      failed,
      unknown,
      fromMs,
      toMs: this.#untilMs,
      latency,
      reads: this.#reads.summary(),
      writes: this.#writes.summary(),
      byOperation: countsOf(this.#byOperation),
      byPhase: [...this.#byPhase].map(([phase, { tallies, fromMs, toMs }]) => ({
        phase,
        fromMs,
        toMs,
        operations: countsOf(tallies),
      })),
      errors: this.#errors,
      unknownErrors: this.#unknownErrors,
      errorTexts: this.#errorTexts,
      windows: Array.from(this.#windows, tally => (tally ?? new Tally()).summary()),
      windowMs: this.#windowMs,
      longestGap: longest,
      gaps: gaps.filter(gap => lengthOf(gap) >= GAP_MS),
      points: this.#points.sort((a, b) => a.atMs - b.atMs),
      readsByKey: this.#readsByKey,
      ...(speed !== null && { speed }),
    };
  }

  #speedIn(phases: readonly string[]): SpeedAlone | null {
    const parts = phases.flatMap(phase => this.#byPhase.get(phase) ?? []);
    if (parts.length === 0) return null;
    const [reads, writes, byOperation] = [new Tally(), new Tally(), new Map<string, Tally>()];
    for (const [op, tally] of parts.flatMap(({ tallies }) => [...tallies])) {
      (READS.has(op) ? reads : writes).addAll(tally);
      tallyOf(byOperation, op).addAll(tally);
    }
    return {
      phases,
      fromMs: Math.min(...parts.map(({ fromMs }) => fromMs)),
      toMs: Math.max(...parts.map(({ toMs }) => toMs)),
      reads: reads.summary(),
      writes: writes.summary(),
      byOperation: countsOf(byOperation),
    };
  }

  #windowAt(atMs: number): Tally {
    const window = Math.floor(atMs / this.#windowMs);
    const tally = this.#windows[window] ?? new Tally();
    this.#windows[window] = tally;
    return tally;
  }

  #gaps(fromMs: number): Gap[] {
    const times = [fromMs, ...this.#acknowledgedMs.sort((a, b) => a - b), this.#untilMs];
    const gaps = times.slice(1).map((toMs, index) => ({ fromMs: times[index] ?? toMs, toMs }));
    return this.#idle.length === 0 ? gaps : gaps.flatMap(gap => withoutIdle(gap, this.#idle));
  }

  /** Reservoir sampling: every call is equally likely to be kept, whatever its outcome. */
  #sample(point: LatencyPoint): void {
    this.#seen += 1;
    if (this.#points.length < MAX_POINTS) {
      this.#points.push(point);
      return;
    }
    const slot = Math.floor(Math.random() * this.#seen);
    if (slot < MAX_POINTS) this.#points[slot] = point;
  }
}

/** Window length by length of the run. Each run has about a hundred windows or more, and each window is long enough for percentiles. */
const WINDOWS: readonly (readonly [upToMs: number, windowMs: number])[] = [
  [10_000, 100],
  [60_000, 500],
  [600_000, 1_000],
  [3_600_000, 10_000],
];
const LONGEST_WINDOW_MS = 60_000;

const windowFor = (lastsMs: number): number =>
  WINDOWS.find(([upToMs]) => lastsMs <= upToMs)?.[1] ?? LONGEST_WINDOW_MS;

/** Returns the parts of the gap in which clients were calling. */
function withoutIdle(gap: Gap, idle: readonly Gap[]): readonly Gap[] {
  const parts: Gap[] = [];
  let { fromMs } = gap;
  for (const pause of idle) {
    if (pause.toMs <= fromMs || pause.fromMs >= gap.toMs) continue;
    if (pause.fromMs > fromMs) parts.push({ fromMs, toMs: pause.fromMs });
    fromMs = pause.toMs;
  }
  if (fromMs < gap.toMs) parts.push({ fromMs, toMs: gap.toMs });
  return parts;
}

export const lengthOf = (gap: Gap): number => gap.toMs - gap.fromMs;

function tallyOf(tallies: Map<string, Tally>, name: string): Tally {
  const known = tallies.get(name);
  if (known !== undefined) return known;
  const tally = new Tally();
  tallies.set(name, tally);
  return tally;
}

const countsOf = (tallies: ReadonlyMap<string, Tally>): OperationCounts[] =>
  [...tallies].map(([op, tally]) => ({ op, ...tally.summary() })).sort((a, b) => a.op.localeCompare(b.op));
