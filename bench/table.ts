/**
 * Formats benchmark results as a Markdown table.
 *
 * @module
 */
import type { LoadResult } from './loads/closed-loop.ts';

export interface Row extends LoadResult {
  readonly nodes: number;
  readonly durable: boolean;
  readonly command: 'set' | 'get';
  readonly pipeline: number;
}

const thousands = (value: number): string => Math.round(value).toLocaleString('en-US');

function cell(rows: readonly Row[], command: Row['command'], pipeline: number): string {
  const row = rows.find(candidate => candidate.command === command && candidate.pipeline === pipeline);
  if (row === undefined) return '–';
  return `${thousands(row.perSecond)}/s (${row.p50Ms.toFixed(1)} / ${row.p99Ms.toFixed(1)})`;
}

export function markdownTable(rows: readonly Row[]): string {
  const lines = [
    '| nodes | disk | SET | SET, pipeline 16 | GET | GET, pipeline 16 |',
    '|---|---|---|---|---|---|',
  ];
  for (const durable of [true, false]) {
    for (const nodes of new Set(rows.map(row => row.nodes))) {
      const group = rows.filter(row => row.durable === durable && row.nodes === nodes);
      if (group.length === 0) continue;
      const cells = [
        cell(group, 'set', 1),
        cell(group, 'set', 16),
        cell(group, 'get', 1),
        cell(group, 'get', 16),
      ];
      lines.push(`| ${nodes} | ${durable ? 'durable' : 'memory'} | ${cells.join(' | ')} |`);
    }
  }
  return lines.join('\n');
}
