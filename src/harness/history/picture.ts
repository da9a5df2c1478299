/**
 * Draws operations as text: one row per operation, from call to return. The horizontal scale counts events instead of time, so overlaps are visible
 * however far apart the operations were.
 *
 * @module
 */

import { printableLine } from '../../base/text/printable.ts';
import { beginningOf, shorten } from '../../base/text/shorten.ts';
import { clientText, type Operation, stepOf } from './history.ts';

export interface PictureOptions {
  /** Width of the whole picture in columns. */
  readonly width: number;
  /** Maximum number of rows. If there are more operations, the first ones are left out, with a note. */
  readonly maxRows: number;
}

const MAX_VALUE = 24;

/** Control characters for text direction are escaped, because they would reorder the text next to them. */
const short = (value: unknown): string => {
  const text = printableLine(JSON.stringify(value));
  return shorten(text, MAX_VALUE, MAX_VALUE - 1);
};

/** Formats an operation, such as `put "a"`, `get → "b"` or `cas ["a","b"] → false`. */
export function operationText(operation: Operation): string {
  const { value, output, ok } = operation;
  const op = stepOf(operation);
  const argument = value === undefined ? '' : ` ${short(value)}`;
  if (ok === 'unknown') return `${op}${argument} → ?`;
  if (ok === false) return `${op}${argument} ✗`;
  return `${op}${argument}${output === undefined ? '' : ` → ${short(output)}`}`;
}

interface Interval {
  readonly from: number;
  /** Infinity if the operation never returned. */
  readonly to: number;
}

export function intervalsOf(operations: readonly Operation[]): { intervals: Interval[]; events: number } {
  const times = operations.flatMap(({ callNs, returnNs }) =>
    returnNs === null ? [callNs] : [callNs, returnNs],
  );
  const ranks = new Map([...new Set(times)].sort((a, b) => a - b).map((time, rank) => [time, rank]));
  const rankOf = (time: number): number => ranks.get(time) ?? 0;
  const intervals = operations.map(({ callNs, returnNs }) => ({
    from: rankOf(callNs),
    to: returnNs === null ? Number.POSITIVE_INFINITY : rankOf(returnNs),
  }));
  return { intervals, events: ranks.size };
}

function bar({ from, to }: Interval, columns: number, events: number): string {
  const last = columns - 1;
  const column = (rank: number): number => (events <= 1 ? 0 : Math.round((rank * (last - 1)) / (events - 1)));
  const start = column(from);
  const open = to === Number.POSITIVE_INFINITY;
  const end = open ? last : Math.max(column(to), start + 1);
  return `${' '.repeat(start)}├${'─'.repeat(Math.max(0, end - start - 1))}${open ? '?' : '┤'}`;
}

export function drawOperations(
  operations: readonly Operation[],
  options: Partial<PictureOptions> = {},
): string {
  const { width = 100, maxRows = 40 } = options;
  const shown = operations.slice(Math.max(0, operations.length - maxRows));
  const labels = shown.map(operation => `${clientText(operation)}  ${operationText(operation)}`);
  const labelWidth = Math.min(48, Math.max(0, ...labels.map(label => label.length)));
  const columns = Math.max(10, width - labelWidth - 2);
  const { intervals, events } = intervalsOf(shown);
  const rows = shown.map((_operation, index) => {
    const label = beginningOf(labels[index] ?? '', labelWidth).padEnd(labelWidth);
    return `${label}  ${bar(intervals[index] ?? { from: 0, to: 0 }, columns, events)}`;
  });
  const left = operations.length - shown.length;
  return [...(left > 0 ? [`(${left} earlier operations are not drawn)`] : []), ...rows].join('\n');
}
