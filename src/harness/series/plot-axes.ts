/**
 * The axes of the plots of a series. An axis of numbers is always to scale, either linear or logarithmic.
 *
 * @module
 */
import { ticks } from '../report/chart.ts';
import type { Spread } from './series.ts';

export interface AxisMark {
  readonly value: number;
  readonly text: string;
}

export interface Axis {
  readonly isLogarithmic: boolean;
  readonly marks: readonly AxisMark[];
  /** Returns the place of a value, from 0 at the start of the axis to 1 at its end. */
  shareOf(value: number): number;
}

type Format = (value: number) => string;

const marksOf = (values: readonly number[], format: Format): readonly AxisMark[] =>
  values.map(value => ({ value, text: format(value) }));

/** Begins at zero. */
export function linearAxis(highest: number, format: Format, isCount = false): Axis {
  const [, step = 1] = ticks(0, highest, isCount ? Math.min(5, highest) : 5);
  const steps = Math.max(1, Math.ceil(highest / step));
  return {
    isLogarithmic: false,
    marks: marksOf(
      Array.from({ length: steps + 1 }, (_, index) => index * step),
      format,
    ),
    shareOf: value => value / (steps * step),
  };
}

/** An axis of up to this many decades also has marks at 2 and 5. */
const FEW_DECADES = 3;

/** Zero has no place on a logarithmic axis. If it occurs, it gets a mark of its own, half a decade below the lowest one. */
function logarithmicAxis(lowest: number, highest: number, format: Format, hasZero = false): Axis {
  const first = Math.floor(Math.log10(lowest));
  // The axis ends at the highest value, because a whole further decade would often be empty.
  const last = Math.max(first + 1, Math.log10(highest));
  const start = hasZero ? first - 0.5 : first;
  const decades = Array.from({ length: Math.floor(last) - first + 1 }, (_, index) => 10 ** (first + index));
  const factors = last - first <= FEW_DECADES ? [1, 2, 5] : [1];
  const values = decades
    .flatMap(decade => factors.map(factor => factor * decade))
    .filter(value => Math.log10(value) <= last);
  return {
    isLogarithmic: true,
    marks: marksOf(hasZero ? [0, ...values] : values, format),
    shareOf: value => (Math.max(start, Math.log10(value)) - start) / (last - start),
  };
}

const lowestPositive = (values: readonly number[]): number =>
  values.reduce((lowest, value) => (value > 0 ? Math.min(lowest, value) : lowest), Number.POSITIVE_INFINITY);

const highestOf = (values: readonly number[]): number =>
  values.reduce((highest, value) => Math.max(highest, value), 0);

/** A single run stretches an axis to at most this many times the highest median. */
const MAX_STRETCH = 2;

/** Returns the end of a scale that no single run can flatten. The runs beyond it need a mark. */
export function scaleEndOf(spreads: readonly Spread[]): number {
  const limit = MAX_STRETCH * highestOf(spreads.map(({ median }) => median));
  const highest = highestOf(spreads.map(({ max }) => max));
  return limit === 0 ? highest : Math.min(highest, limit);
}

/** An axis of measurements is logarithmic if the highest typical value is this many times the lowest. */
const LOGARITHMIC_FROM = 15;

/**
 * @param values what the axis must cover
 * @param typical the values that decide whether the axis is logarithmic, such as the medians
 */
export function fittingAxis(
  values: readonly number[],
  typical: readonly number[],
  format: Format,
  isCount = false,
): Axis {
  if (highestOf(typical) < LOGARITHMIC_FROM * lowestPositive(typical))
    return linearAxis(highestOf(values), format, isCount);
  return logarithmicAxis(lowestPositive(values), highestOf(values), format, values.includes(0));
}

/** The values of a parameter are crowded if two of them are closer than this share of the axis. */
const MIN_GAP_SHARE = 0.08;

/** Has a mark at each value of a parameter. It is logarithmic if that spreads crowded values out. */
export function parameterAxis(given: readonly AxisMark[]): Axis {
  const marks = given.toSorted((a, b) => a.value - b.value);
  const first = marks[0]?.value ?? 0;
  const last = marks.at(-1)?.value ?? 0;
  const scaled = (scale: (value: number) => number, isLogarithmic: boolean): Axis => ({
    isLogarithmic,
    marks,
    shareOf: value => (first === last ? 0.5 : (scale(value) - scale(first)) / (scale(last) - scale(first))),
  });
  const smallestGap = ({ shareOf }: Axis): number =>
    Math.min(...marks.slice(1).map(({ value }, index) => shareOf(value) - shareOf(marks[index]?.value ?? 0)));
  const linear = scaled(value => value, false);
  if (first <= 0 || smallestGap(linear) >= MIN_GAP_SHARE) return linear;
  const logarithmic = scaled(Math.log, true);
  return smallestGap(logarithmic) > 2 * smallestGap(linear) ? logarithmic : linear;
}

/** Gives each name a slot of the same width. The value of a name is its index. */
export const nameAxis = (names: readonly string[]): Axis => ({
  isLogarithmic: false,
  marks: names.map((text, value) => ({ value, text })),
  shareOf: value => (value + 0.5) / names.length,
});
