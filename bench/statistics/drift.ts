/**
 * Decides whether a figure that should be constant has risen during a long run, or has only fluctuated.
 *
 * @module
 */
import { spreadOf } from './spread.ts';

export interface Drift {
  /** Slope of the least-squares line, per minute. */
  readonly slope: number;
  /** Standard error of the slope. */
  readonly slopeError: number;
  /** Medians of the first third and of the last third of the samples. */
  readonly first: number;
  readonly last: number;
  /** Relative difference between the medians of the last third and the first third. */
  readonly rise: number;
  /** Median deviation of the samples of both thirds from the median of their third, relative to that median. */
  readonly noise: number;
  readonly hasRisen: boolean;
}

/** A smaller rise is not a drift, however steady it is. */
const RISE_ALLOWED = 0.05;
/** A slope of at least this many standard errors is not a coincidence. */
const CERTAIN_ERRORS = 3;
export const FEWEST_SAMPLES = 6;

/**
 * Checks whether a figure has risen.
 *
 * It has risen if the line through all samples rises by more than chance explains, *and* if the last third is higher than the first. That
 * difference must be larger than the noise within a third and larger than 5 percent.
 *
 * @param samples one sample per minute
 * @throws RangeError for fewer than six samples
 */
export function driftOf(samples: readonly number[]): Drift {
  if (samples.length < FEWEST_SAMPLES) throw new RangeError(`${samples.length} samples are too few`);
  const third = Math.floor(samples.length / 3);
  const early = samples.slice(0, third);
  const late = samples.slice(-third);
  const first = spreadOf(early).median;
  const last = spreadOf(late).median;
  const { slope, slopeError } = lineThrough(samples);
  const rise = last / first - 1;
  const noise = (scatterOf(early, first) + scatterOf(late, last)) / 2;
  const isCertain = slope > CERTAIN_ERRORS * slopeError;
  const hasRisen = isCertain && rise > Math.max(noise, RISE_ALLOWED);
  return { slope, slopeError, first, last, rise, noise, hasRisen };
}

const scatterOf = (samples: readonly number[], median: number): number =>
  spreadOf(samples.map(sample => Math.abs(sample - median))).median / median;

function lineThrough(samples: readonly number[]): { readonly slope: number; readonly slopeError: number } {
  const count = samples.length;
  const meanX = (count - 1) / 2;
  const meanY = samples.reduce((sum, sample) => sum + sample, 0) / count;
  let squaresX = 0;
  let products = 0;
  samples.forEach((sample, x) => {
    squaresX += (x - meanX) ** 2;
    products += (x - meanX) * (sample - meanY);
  });
  const slope = products / squaresX;
  const residuals = samples.reduce((sum, sample, x) => sum + (sample - meanY - slope * (x - meanX)) ** 2, 0);
  return { slope, slopeError: Math.sqrt(residuals / (count - 2) / squaresX) };
}
