/**
 * Names the value of a parameter as it ran, with its unit.
 *
 * @module
 */
import type { ClusterConfig } from '../../base/config/cluster-config.ts';
import type { ParameterValue } from './parameters.ts';

const TIMERS = ['heartbeatMs', 'electionTimeoutMinMs', 'electionTimeoutMaxMs', 'rpcTimeoutMs'] as const;

/** Formats a time so that `--vary` accepts it: `150ms`, `2s`. */
export const timeLabel = (ms: number): string => (ms > 0 && ms % 1000 === 0 ? `${ms / 1000}s` : `${ms}ms`);

export const timeoutLabel = ({
  electionTimeoutMinMs: min,
  electionTimeoutMaxMs: max,
}: ClusterConfig): string =>
  min % 1000 === 0 && max % 1000 === 0 ? `${min / 1000}-${max / 1000}s` : `${min}-${max}ms`;

/** @param config has the times that the nodes really use */
export function shownValueOf(
  { text, position, change }: ParameterValue,
  config: ClusterConfig,
): { readonly label: string; readonly position: number | null } {
  const [timer, secondTimer] = TIMERS.filter(field => change.keys?.[field] !== undefined);
  if (secondTimer !== undefined) return { label: timeoutLabel(config), position: null };
  if (timer !== undefined) return { label: timeLabel(config[timer]), position: config[timer] };
  const ms = change.delayMs ?? change.jitterMs ?? change.diskWriteMs ?? change.callTimeoutMs;
  const bytes =
    change.valueBytes ?? change.keys?.messageBytes ?? change.keys?.maxKeyBytes ?? change.keys?.maxValueBytes;
  const isOn = change.preVote ?? change.checkQuorum ?? change.concedes;
  if (ms !== undefined) return { label: timeLabel(ms), position };
  if (bytes !== undefined) return { label: `${bytes}B`, position };
  // A share has no place among times on an axis.
  if (change.heartbeatShare !== undefined) return { label: text, position: null };
  if (isOn !== undefined) return { label: isOn ? 'yes' : 'no', position };
  return { label: change.rate === undefined ? text : `${change.rate}/s`, position };
}
