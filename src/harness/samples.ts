/**
 * Quantiles of measured times. Some times are only lower bounds, because the measurement gave up before their end.
 *
 * @module
 */

export interface Sample {
  readonly ms: number;
  readonly isLowerBound: boolean;
  /** Number of times that this lower bound stands for. Default 1. */
  readonly weight?: number;
}

/** A quantile counts as measured if the unknown times could raise it by at most this factor. */
const MAX_DOUBT = 1.05;

export const sortedByTime = (samples: readonly Sample[]): readonly Sample[] =>
  samples.toSorted((a, b) => a.ms - b.ms);

/** Returns how many of the sorted times are at most `ms`. */
export function countUpTo(sortedMs: ArrayLike<number>, ms: number): number {
  let [low, high] = [0, sortedMs.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((sortedMs[middle] ?? 0) <= ms) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Returns the first time with more than `rank` samples up to it. Infinite if there are too few samples. */
function timeAt(measuredMs: ArrayLike<number>, bounds: readonly Sample[], rank: number): number {
  let passed = 0;
  const measured = (): number => measuredMs[Math.floor(rank - passed)] ?? Number.POSITIVE_INFINITY;
  for (const { ms, weight = 1 } of bounds) {
    if (countUpTo(measuredMs, ms) + passed + weight > rank) return Math.min(ms, measured());
    passed += weight;
  }
  return measured();
}

/** Returns a quantile of measured times and lower bounds together, or null if there are none. Both must be sorted. */
export function quantileAmong(
  measuredMs: ArrayLike<number>,
  bounds: readonly Sample[],
  share: number,
): Sample | null {
  const total = bounds.reduce((sum, { weight = 1 }) => sum + weight, measuredMs.length);
  if (total === 0) return null;
  const rank = Math.max(0, Math.min(total * share, total - 0.5));
  const ms = timeAt(measuredMs, bounds, rank);
  return { ms, isLowerBound: timeAt(measuredMs, [], rank) > MAX_DOUBT * ms };
}

/** Returns null if there are no samples. */
export function quantileOf(sorted: readonly Sample[], share: number): Sample | null {
  const measuredMs = sorted.filter(({ isLowerBound }) => !isLowerBound).map(({ ms }) => ms);
  return quantileAmong(
    measuredMs,
    sorted.filter(({ isLowerBound }) => isLowerBound),
    share,
  );
}

/** Of an even number of samples, the median lies between the two middle ones. */
export function medianOf(sorted: readonly Sample[]): Sample | null {
  const upper = quantileOf(sorted, 0.5);
  const lower = sorted[Math.floor((sorted.length - 1) / 2)];
  return upper === null || lower === undefined ? null : { ...upper, ms: (lower.ms + upper.ms) / 2 };
}

export const meanOf = (samples: readonly Sample[]): Sample | null =>
  samples.length === 0
    ? null
    : {
        ms: samples.reduce((sum, { ms }) => sum + ms, 0) / samples.length,
        isLowerBound: samples.some(({ isLowerBound }) => isLowerBound),
      };
