/**
 * Draws operations as text: one row per operation, from call to return. The horizontal scale counts events instead of time, so overlaps are visible
 * however far apart the operations were.
 *
 * @module
 */

import { shortenApart } from '../../base/text/shorten-apart.ts';
import { clientText, type Operation, stepOf } from './history.ts';

export interface PictureOptions {
  /** Width of the whole picture in columns. */
  readonly width: number;
  /** Maximum number of rows. If there are more operations, the first ones are left out, with a note. */
  readonly maxRows: number;
}

const MAX_VALUE = 24;

/** A longer label gets a row of its own above its bar. */
const MAX_LABEL = 48;

/** Returns a function that shortens the values of these operations, and keeps the parts in which they differ. */
export const valueTexts = (operations: readonly Operation[], max = MAX_VALUE): ((value: unknown) => string) =>
  shortenApart(
    operations.flatMap(({ value, output }) => [value, output].filter(one => one !== undefined)),
    max,
  );

/** Returns a function that formats one of these operations, such as `put "a"`, `get → "b"` or `cas ["a","b"] → false`. */
export function operationTexts(operations: readonly Operation[]): (operation: Operation) => string {
  const short = valueTexts(operations);
  return operation => {
    const { value, output, ok } = operation;
    const op = stepOf(operation);
    const argument = value === undefined ? '' : ` ${short(value)}`;
    if (ok === 'unknown') return `${op}${argument} → ?`;
    if (ok === false) return `${op}${argument} ✗`;
    return `${op}${argument}${output === undefined ? '' : ` → ${short(output)}`}`;
  };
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
  const operationText = operationTexts(shown);
  const labels = shown.map(operation => `${clientText(operation)}  ${operationText(operation)}`);
  const labelWidth = Math.min(MAX_LABEL, Math.max(0, ...labels.map(label => label.length)));
  const columns = Math.max(10, width - labelWidth - 2);
  const { intervals, events } = intervalsOf(shown);
  const rows = shown.map((_operation, index) => {
    const own = labels[index] ?? '';
    const label = own.length > labelWidth ? `${own}\n${' '.repeat(labelWidth)}` : own.padEnd(labelWidth);
    return `${label}  ${bar(intervals[index] ?? { from: 0, to: 0 }, columns, events)}`;
  });
  const left = operations.length - shown.length;
  return [...(left > 0 ? [`(${left} earlier operations are not drawn)`] : []), ...rows].join('\n');
}
