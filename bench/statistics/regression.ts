/**
 * The verdict of the regression guard: whether a build is slower than another one, or the machine is only busy.
 *
 * The other build (A) and this one (B) are measured in turn, A B A B … A, so that every B lies between two A's. The cost of B is compared
 * with the mean of its two neighbours. The difference between neighbouring A's is the noise.
 *
 * With many short measurements, the guard also detects a small slowdown on a busy machine: the median of all pairs lies within its confidence
 * interval, whatever disturbed single pairs.
 *
 * @module
 */
import { type Spread, spreadOf } from './spread.ts';

/** Largest slowdown that the guard accepts by default. */
export const LOSS_ALLOWED = 0.2;
/** Probability that the true median is above, or below, its confidence interval. */
const OUTSIDE = 0.025;

/** One figure for which smaller is better. `other` has one value more than `ours`. */
interface Alternation {
  readonly ours: readonly number[];
  readonly other: readonly number[];
}

export interface Verdict {
  readonly verdict: 'fine' | 'slower' | 'too-noisy';
  /** Our value divided by the mean of its neighbours. A value above 1 means that this build is slower. */
  readonly ratio: Spread;
  /** Interval that contains the true ratio with a probability of 95 %. Null if there are fewer than six pairs. */
  readonly interval: Interval | null;
  /** Largest relative difference between two neighbouring measurements of the same build. */
  readonly noise: number;
}

type Interval = readonly [low: number, high: number];

/** Returns the 95 % confidence interval of the median, which assumes nothing about the distribution. Null: there are too few values. */
export function medianInterval(values: readonly number[]): Interval | null {
  const sorted = values.toSorted((a, b) => a - b);
  let cut = 0;
  // Probability that exactly `cut` values are below the median, then that at most so many are.
  let exactly = 0.5 ** sorted.length;
  for (let atMost = exactly; atMost <= OUTSIDE; atMost += exactly) {
    exactly *= (sorted.length - cut) / (cut + 1);
    cut++;
  }
  const low = sorted[cut - 1];
  const high = sorted[sorted.length - cut];
  return low === undefined || high === undefined ? null : [low, high];
}

/**
 * Decides whether our build is slower. From six pairs on, the confidence interval decides. With fewer pairs, the median and all pairs except one
 * must exceed the accepted slowdown, and the noise must be below it.
 */
export function judge({ ours, other }: Alternation, lossAllowed = LOSS_ALLOWED): Verdict {
  const ratios = ours.map((value, turn) => value / mean(at(other, turn), at(other, turn + 1)));
  const noise = Math.max(...other.slice(1).map((value, turn) => difference(value, at(other, turn))));
  const limit = 1 + lossAllowed;
  const ratio = spreadOf(ratios);
  const interval = medianInterval(ratios);
  if (interval !== null) {
    const [low, high] = interval;
    const verdict = low > limit ? 'slower' : high <= limit ? 'fine' : 'too-noisy';
    return { verdict, ratio, interval, noise };
  }
  const beyond = ratios.filter(each => each > limit).length;
  if (noise > lossAllowed) return { verdict: 'too-noisy', ratio, interval, noise };
  const isSlower = ratio.median > limit && beyond >= ratios.length - 1;
  return { verdict: isSlower ? 'slower' : 'fine', ratio, interval, noise };
}

export type Outcome = 'passed' | 'failed' | 'skipped';

/**
 * Decides how a load counts. It passes only if every figure was fine, and fails only if a second trial confirms the slowdown.
 *
 * @param first verdicts of the first trial
 * @param last verdicts of the second trial, or of the first one if it found no slowdown
 */
export function outcomeOf(
  first: readonly Verdict['verdict'][],
  last: readonly Verdict['verdict'][],
): Outcome {
  if (first.includes('slower') && last.includes('slower')) return 'failed';
  return first.every(verdict => verdict === 'fine') ? 'passed' : 'skipped';
}

/** Returns 0 only if every load has passed, 1 if a load has failed, and 3 if there is no verdict. */
export function exitCodeOf(outcomes: readonly Outcome[]): number {
  if (outcomes.includes('failed')) return 1;
  return outcomes.length === 0 || outcomes.includes('skipped') ? 3 : 0;
}

const mean = (one: number, other: number): number => (one + other) / 2;

const difference = (one: number, other: number): number => Math.max(one, other) / Math.min(one, other) - 1;

function at(values: readonly number[], position: number): number {
  const value = values[position];
  if (value === undefined) throw new RangeError(`no measurement ${position} of ${values.length}`);
  return value;
}
