/**
 * Measures speed and availability from a recorded history: counts by operation and outcome, latencies over time, and gaps.
 *
 * @module
 */
import { isProbeCall, type OperationOutcome, READS } from '../history/history.ts';
import { readLinesInSteps } from '../history/history-file.ts';
import { runSteps, runStepsUntil, type Steps } from '../steps.ts';
import type { Gap } from './gaps.ts';
import { MARKER_PHASE } from './markers.ts';
import { PhaseCalls } from './phase-calls.ts';
import type { RecordedOperation } from './socket-client.ts';
import { type EndedCall, figuresOf, Tally, type WindowFigures } from './window-figures.ts';

type OutcomeName = EndedCall['outcome'];

/** The times are 0 if no call counts. */
interface Latency {
  /** Number of calls that count for the latency. */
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
  /** The times in which no client was meant to run. Absent if there were none. */
  readonly idle?: readonly Gap[];
  readonly longestGap: Gap;
  /** All gaps longer than `GAP_MS`, in order. */
  readonly gaps: readonly Gap[];
  /** A sample of at most `MAX_POINTS` calls, spread over the run. */
  readonly points: readonly LatencyPoint[];
  /** Number of answered reads, by key. */
  readonly readsByKey: ReadonlyMap<string, number>;
}

/** The figures of a history, and its calls for the figures of other windows. */
export interface Measured {
  readonly measurements: Measurements;
  readonly calls: PhaseCalls;
}

const MAX_POINTS = 6_000;

/** Name of a phase that is checked, but not measured. */
export const WARM_UP_PHASE = 'warm-up';

const NAMES: Readonly<Record<string, OutcomeName>> = { true: 'ok', false: 'failed', unknown: 'unknown' };
const outcomeName = (ok: OperationOutcome): OutcomeName => NAMES[String(ok)] ?? 'unknown';

const speedOf = ({ ok, failed, unknown, timed, p50, p99, max }: WindowFigures): Speed => ({
  ok,
  failed,
  unknown,
  timed,
  p50Ms: p50?.ms ?? 0,
  p99Ms: p99?.ms ?? 0,
  maxMs: max?.ms ?? 0,
});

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
): Promise<Measured> {
  const collector = new Collector(untilMs, options);
  const isStopped =
    (await runStepsUntil(
      readCallsInSteps(path, call => collector.take(call)),
      signal,
    )) === null;
  if (isStopped) collector.endEarly();
  return { measurements: collector.result(), calls: collector.calls };
}

type RecordedLine = Pick<
  RecordedOperation,
  'op' | 'key' | 'ok' | 'node' | 'phase' | 'error' | 'error_text' | 'waited_ms' | 'late_ms'
> & {
  readonly call_ns: number;
  readonly return_ns: number | null;
};

/** A call with its times on the clock of the history. */
export interface TimedCall extends EndedCall, Pick<RecordedOperation, 'op' | 'key' | 'node' | 'phase'> {
  readonly errorText?: string | undefined;
  readonly callMs: number;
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

class Collector {
  readonly calls = new PhaseCalls();
  #untilMs: number;
  readonly #speedPhases: readonly string[];
  readonly #offsetMs: number;
  readonly #idle: readonly Gap[];
  readonly #windowMs: number;
  readonly #windows: Tally[] = [];
  readonly #errors: Record<string, number> = {};
  readonly #unknownErrors: Record<string, number> = {};
  readonly #errorTexts: Record<string, string> = {};
  readonly #points: LatencyPoint[] = [];
  readonly #readsByKey = new Map<string, number>();
  #seen = 0;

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
    const shifted = { op, phase, outcome, error, callMs, returnMs, latencyMs };
    this.calls.add(shifted);
    this.#windowAt(outcome === 'unknown' ? callMs : returnMs).add(shifted);
    if (error !== undefined) this.#errors[error] = (this.#errors[error] ?? 0) + 1;
    if (error !== undefined && outcome === 'unknown')
      this.#unknownErrors[error] = (this.#unknownErrors[error] ?? 0) + 1;
    if (error !== undefined && call.errorText !== undefined) this.#errorTexts[error] ??= call.errorText;
    if (outcome === 'ok' && READS.has(op)) this.#readsByKey.set(key, (this.#readsByKey.get(key) ?? 0) + 1);
    this.#sample({ atMs: callMs, latencyMs, op, outcome });
  }

  endEarly(): void {
    this.#untilMs = this.calls.periodOf().toMs;
  }

  result(): Measurements {
    const { calls } = this;
    const period = { fromMs: calls.periodOf().fromMs, toMs: this.#untilMs };
    const total = figuresOf(calls.select(), period, { idle: this.#idle });
    const { ok, failed, unknown, ...latency } = speedOf(total);
    const phases = this.#speedPhases;
    const hasSpeed = phases.some(phase => calls.phases.includes(phase));
    return {
      operations: ok + failed + unknown,
      ok,
      failed,
      unknown,
      ...period,
      ...(this.#idle.length > 0 && { idle: this.#idle }),
      latency,
      ...this.#speedsIn(calls.phases),
      byPhase: calls.phases.map(phase => ({
        phase,
        ...calls.periodOf([phase]),
        operations: this.#operationsIn([phase]),
      })),
      errors: this.#errors,
      unknownErrors: this.#unknownErrors,
      errorTexts: this.#errorTexts,
      windows: Array.from(this.#windows, (tally, index) =>
        speedOf(
          figuresOf([tally ?? new Tally()], {
            fromMs: index * this.#windowMs,
            toMs: (index + 1) * this.#windowMs,
          }),
        ),
      ),
      windowMs: this.#windowMs,
      longestGap: total.longestGap,
      gaps: total.gaps,
      points: this.#points.sort((a, b) => a.atMs - b.atMs),
      readsByKey: this.#readsByKey,
      ...(hasSpeed && { speed: { phases, ...calls.periodOf(phases), ...this.#speedsIn(phases) } }),
    };
  }

  #speedsIn(phases: readonly string[]): Pick<SpeedAlone, 'reads' | 'writes' | 'byOperation'> {
    return {
      reads: this.#speedIn(phases, op => READS.has(op)),
      writes: this.#speedIn(phases, op => !READS.has(op)),
      byOperation: this.#operationsIn(phases),
    };
  }

  #operationsIn(phases: readonly string[]): readonly OperationCounts[] {
    return this.calls
      .operationsOf(phases)
      .map(op => ({ op, ...this.#speedIn(phases, other => other === op) }));
  }

  #speedIn(phases: readonly string[], isWanted: (op: string) => boolean): Speed {
    return speedOf(figuresOf(this.calls.select(phases, isWanted), this.calls.periodOf(phases)));
  }

  #windowAt(atMs: number): Tally {
    const window = Math.floor(atMs / this.#windowMs);
    const tally = this.#windows[window] ?? new Tally();
    this.#windows[window] = tally;
    return tally;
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
