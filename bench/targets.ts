/**
 * The performance targets of this store, and whether they are reached.
 *
 * @module
 */

interface Target {
  readonly measure: string;
  /** The figure that is compared with the target: a median or a worst case. */
  readonly value: number;
  /** The figure as text for readers. */
  readonly shown: string;
  /** Whether a higher or a lower figure is better. */
  readonly better: 'higher' | 'lower';
  /** A figure with neither floor nor goal is only shown for comparison. */
  readonly floor: number | null;
  /** Null if there is no goal beyond the floor. */
  readonly goal: number | null;
}

/** The targets with their results. The modes add a row for each target that they measure. */
export class Targets {
  readonly #rows: Target[] = [];
  readonly #failedChecks: string[] = [];

  add(target: Target): void {
    this.#rows.push(target);
  }

  get rows(): readonly Target[] {
    return this.#rows;
  }

  /** Records a target whose figures the mode prints itself. */
  check(measure: string, isReached: boolean): void {
    if (!isReached) this.#failedChecks.push(measure);
  }

  /** The measures that fail the benchmark. A figure must reach its floor, or its goal if it has no floor. */
  get missed(): readonly string[] {
    const rows = this.#rows.filter(({ value, better, floor, goal }) => {
      const bound = floor ?? goal;
      return bound !== null && !reaches(value, better, bound);
    });
    return [...rows.map(({ measure }) => measure), ...this.#failedChecks];
  }

  /** Returns the table for the manual. Its goal is the bound that decides whether the benchmark fails. */
  figures(): string {
    const rows = this.#rows.map(
      ({ measure, shown, value, better, floor, goal }) =>
        `| ${measure} | ${shown} | ${boundCell(value, better, floor ?? goal)} |`,
    );
    return ['| measure | value | goal |', '|---|---|---|', ...rows].join('\n');
  }

  table(): string {
    const head = ['| measure | value | floor | goal |', '|---|---|---|---|'];
    return [...head, ...this.#rows.map(show)].join('\n');
  }
}

function reaches(value: number, better: Target['better'], bound: number): boolean {
  return better === 'higher' ? value >= bound : value <= bound;
}

/** Returns a floor or goal with its result, such as `≥ 3 ✓`. */
export function boundCell(value: number, better: Target['better'], bound: number | null): string {
  if (bound === null) return '';
  const text = Number.isInteger(bound) ? String(bound) : bound.toFixed(2);
  return `${better === 'higher' ? '≥' : '≤'} ${text} ${reaches(value, better, bound) ? '✓' : '✗'}`;
}

function show({ measure, value, shown, better, floor, goal }: Target): string {
  return `| ${measure} | ${shown} | ${boundCell(value, better, floor)} | ${boundCell(value, better, goal)} |`;
}
