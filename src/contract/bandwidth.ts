/**
 * Reads and prints the bandwidth of a link, such as `10kB/s`. The value 0 means no limit.
 *
 * @module
 */
import { withDecimalPoint } from '../base/text/decimal-comma.ts';

export const MAX_BYTES_PER_SECOND = 1e12;

/** A sender drops a message that would wait longer for its turn, like the `latency` of `tc tbf`. */
export const BANDWIDTH_QUEUE_MS = 2_000;

export const EXPECTED_BANDWIDTH = 'a rate such as 500B/s, 10kB/s, 2MB/s or 100Mbit/s, or off';

const FACTORS: Readonly<Record<string, number>> = { '': 1, k: 1e3, m: 1e6, g: 1e9 };

/** Returns bytes per second, or null. `kb/s` is refused, because people write it for bits and for bytes. */
export function bandwidthOf(text: string): number | null {
  if (text.toLowerCase() === 'off') return 0;
  const [, digits, prefix = '', unit] =
    /^(\d+\.?\d*|\.\d+)([kKmMgG]?)(B|bit)(?:\/s)?$/.exec(withDecimalPoint(text)) ?? [];
  const bytes = Math.round(
    (Number(digits) * (FACTORS[prefix.toLowerCase()] ?? 1)) / (unit === 'bit' ? 8 : 1),
  );
  return bytes >= 1 && bytes <= MAX_BYTES_PER_SECOND ? bytes : null;
}

export function bandwidthText(bytesPerSecond: number): string {
  if (bytesPerSecond === 0) return 'off';
  if (bytesPerSecond >= 1e9) return `${bytesPerSecond / 1e9}GB/s`;
  if (bytesPerSecond >= 1e6) return `${bytesPerSecond / 1e6}MB/s`;
  return bytesPerSecond >= 1e3 ? `${bytesPerSecond / 1e3}kB/s` : `${Math.ceil(bytesPerSecond)}B/s`;
}
