/**
 * The figures that the load panel and the load line draw over time.
 *
 * @module
 */
import { compact, milliseconds } from '../../src/base/display/format.ts';
import type { Sample } from '../state/samples.ts';
import type { StyleName } from '../theme/theme.ts';

export interface Series {
  readonly name: string;
  readonly field: Exclude<keyof Sample, 'leader' | 'activities' | 'isUnknown'>;
  readonly style: StyleName;
  readonly show: (value: number) => string;
  /** Minimum upper end of the scale, so that small fluctuations stay low. */
  readonly top: number;
}

const perSecond = (value: number): string => `${compact(value)}/s`;

function inMilliseconds(value: number): string {
  if (value === 0) return '-';
  const text = milliseconds(value);
  return text.endsWith('s') ? text : `${text} ms`;
}

export const SERIES = {
  writes: { name: 'writes', field: 'writesPerSecond', style: 'good', show: perSecond, top: 10 },
  reads: { name: 'reads', field: 'readsPerSecond', style: 'follower', show: perSecond, top: 10 },
  p50: { name: 'p50', field: 'latencyMsP50', style: 'plain', show: inMilliseconds, top: 5 },
  p99: { name: 'p99', field: 'latencyMsP99', style: 'warning', show: inMilliseconds, top: 10 },
  messages: { name: 'msgs', field: 'messagesPerSecond', style: 'dim', show: perSecond, top: 100 },
  dropped: { name: 'dropped', field: 'droppedPerSecond', style: 'bad', show: perSecond, top: 10 },
} as const satisfies Record<string, Series>;

export function newestText(samples: readonly Sample[], { field, show }: Series): string {
  const sample = samples.at(-1);
  if (sample === undefined) return '-';
  return sample.isUnknown ? '?' : show(sample[field]);
}

/** Returns the values of a chart; null: unknown. */
export const seriesValues = (samples: readonly Sample[], { field }: Series): readonly (number | null)[] =>
  samples.map(sample => (sample.isUnknown ? null : sample[field]));
