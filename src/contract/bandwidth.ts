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

const BANDWIDTH = /^(\d+\.?\d*|\.\d+)\s?(?:([kKmMgG])(i?))?(?:(B|[bB]ytes?|bits?)(?:\/s(?:ec)?)?|([bB])ps)$/;

/** Returns bytes per second, or null. `kb/s` is refused, because people write it for bits and for bytes. */
export function bandwidthOf(text: string): number | null {
  if (text.toLowerCase() === 'off') return 0;
  const [, digits, prefix = ' ', binary, unit, beforePs] = BANDWIDTH.exec(withDecimalPoint(text)) ?? [];
  const factor = (binary === 'i' ? 1024 : 1000) ** ' kmg'.indexOf(prefix.toLowerCase());
  const isBits = beforePs === 'b' || unit?.startsWith('bit') === true;
  const bytes = Math.round((Number(digits) * factor) / (isBits ? 8 : 1));
  return bytes >= 1 && bytes <= MAX_BYTES_PER_SECOND ? bytes : null;
}

export function bandwidthText(bytesPerSecond: number): string {
  if (bytesPerSecond === 0) return 'off';
  if (bytesPerSecond >= 1e9) return `${bytesPerSecond / 1e9}GB/s`;
  if (bytesPerSecond >= 1e6) return `${bytesPerSecond / 1e6}MB/s`;
  return bytesPerSecond >= 1e3 ? `${bytesPerSecond / 1e3}kB/s` : `${Math.ceil(bytesPerSecond)}B/s`;
}
