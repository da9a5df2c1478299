/**
 * The figures of a series. A new row here gets its columns in the CSV file and its plot. The compiler then asks for its value in a run
 * (`cell-run.ts`), and for its table (`tables.ts`).
 *
 * @module
 */

interface FigureRow {
  /** Name of the CSV column and of the SVG file. */
  readonly name: string;
  /** Title of the plot. */
  readonly title: string;
  /** Heading in the terminal. */
  readonly heading: string;
  /** A count is a whole number, and a share is shown as a percentage. */
  readonly kind: 'amount' | 'count' | 'share';
  readonly better: 'more' | 'less';
}

/** The order is that of the CSV columns, so new figures go to the end. */
export const FIGURE_ROWS = {
  throughput: {
    name: 'throughput',
    title: 'Acknowledged calls per second',
    heading: 'calls/s',
    kind: 'amount',
    better: 'more',
  },
  p50Ms: { name: 'p50_ms', title: 'Median latency, ms', heading: 'p50 ms', kind: 'amount', better: 'less' },
  p99Ms: {
    name: 'p99_ms',
    title: '99th percentile latency, ms',
    heading: 'p99 ms',
    kind: 'amount',
    better: 'less',
  },
  errors: {
    name: 'errors',
    title: 'Calls that failed or timed out, per run',
    heading: 'errors',
    kind: 'count',
    better: 'less',
  },
  elections: {
    name: 'elections',
    title: 'Elections per run',
    heading: 'elections',
    kind: 'count',
    better: 'less',
  },
  failoverMs: {
    name: 'failover_ms',
    title: 'Median failover time, ms',
    heading: 'failover ms',
    kind: 'amount',
    better: 'less',
  },
  unavailableShare: {
    name: 'unavailable_share',
    title: 'Share of the time in outages',
    heading: 'unavailable',
    kind: 'share',
    better: 'less',
  },
  messagesPerWrite: {
    name: 'messages_per_write',
    title: 'Messages between nodes per write',
    heading: 'messages/write',
    kind: 'amount',
    better: 'less',
  },
  longestOutageMs: {
    name: 'longest_outage_ms',
    title: 'Longest outage, ms',
    heading: 'longest outage ms',
    kind: 'amount',
    better: 'less',
  },
} as const satisfies Record<string, FigureRow>;

export type Figure = keyof typeof FIGURE_ROWS;

export const FIGURES = Object.keys(FIGURE_ROWS) as readonly Figure[];

/** These figures depend on the length of a run. */
export const FIGURES_BY_LENGTH: readonly Figure[] = [
  'errors',
  'elections',
  'unavailableShare',
  'longestOutageMs',
];

/** Formats a number: `12,346`, `12.3`, `1.23`. */
export function numberText(value: number): string {
  const digits = value >= 100 ? { maximumFractionDigits: 0 } : { maximumSignificantDigits: 3 };
  return value.toLocaleString('en-US', digits);
}

/** Formats durations: `3` or `0.021-0.2`. */
export function secondsText({ min, max }: { readonly min: number; readonly max: number }): string {
  const textOf = (seconds: number): string =>
    String(Number(seconds < 1 ? seconds.toPrecision(2) : seconds.toFixed(1)));
  return [...new Set([min, max].map(textOf))].join('-');
}

/** Formats the value of a figure: `12.3`, `≥600` or `4.5%`. */
export function figureText(figure: Figure, value: number, isLowerBound = false): string {
  const text = FIGURE_ROWS[figure].kind === 'share' ? `${numberText(100 * value)}%` : numberText(value);
  return isLowerBound ? `≥${text}` : text;
}
