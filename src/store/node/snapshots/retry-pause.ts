/**
 * The pause after a failed snapshot or a refused transfer. It grows with the wasted bytes, so that retries cost about 1 MB a second.
 *
 * @module
 */
import type { ResolvedOptions } from '../driver-options.ts';

const BYTES_A_MS = 1_000;
const MAX_MS = 60_000;

export function retryPauseTicks(
  { electionTicks, tickMs }: ResolvedOptions,
  minElections: number,
  wastedBytes: number,
): number {
  return Math.max(minElections * electionTicks, Math.min(MAX_MS, wastedBytes / BYTES_A_MS) / tickMs);
}
