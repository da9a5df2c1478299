/**
 * Draws every call of every client as a bar over time, grouped by node. Calls at the same time are in separate rows.
 *
 * @module
 */

import type { FaultPeriod } from '../../../src/contract/faults/fault-period.ts';
import { chartHtml, round, type TimeScale } from '../../../src/harness/report/chart.ts';
import { escapeHtml } from '../../../src/harness/report/html.ts';
import { type NodeCall, sentence } from '../checkers/call.ts';

const ROW = 12;
/** Maximum number of calls that are drawn. More would make the page slow. */
const MAX_CALLS = 6_000;

/** Distributes the calls of one node over rows, so that no call covers another. */
function rowsOf(calls: readonly NodeCall[]): readonly (readonly NodeCall[])[] {
  const rows: NodeCall[][] = [];
  for (const call of [...calls].sort((a, b) => a.callNs - b.callNs)) {
    const free = rows.find(row => (row.at(-1)?.returnNs ?? 0) <= call.callNs);
    if (free === undefined) rows.push([call]);
    else free.push(call);
  }
  return rows;
}

/** @param offsetMs time 0 of the calls */
export function clientLanes(
  calls: readonly NodeCall[],
  offsetMs: number,
  faults: readonly FaultPeriod[],
  scale: TimeScale,
): string {
  const shown = calls.length <= MAX_CALLS ? calls : calls.slice(0, MAX_CALLS);
  const nodes = [...new Set(shown.map(({ node }) => node))].sort((a, b) =>
    a.localeCompare(b, 'en', { numeric: true }),
  );
  const groups = nodes.map(node => ({ node, rows: rowsOf(shown.filter(call => call.node === node)) }));
  let y = 0;
  const marks: { readonly y: number; readonly text: string; readonly hasLine: boolean }[] = [];
  const shapes: string[] = [];
  for (const { node, rows } of groups) {
    marks.push({ y: y + ROW / 2, text: node, hasLine: false });
    for (const row of rows) {
      for (const call of row) {
        const x = scale.x(call.callNs / 1e6 + offsetMs);
        const width = Math.max(1.2, scale.x(call.returnNs / 1e6 + offsetMs) - x);
        shapes.push(
          `<rect class="${call.outcome}" x="${round(x)}" y="${y + 1}" width="${round(width)}" height="${ROW - 3}"><title>${escapeHtml(sentence(call))}</title></rect>`,
        );
      }
      y += ROW;
    }
    y += 4;
  }
  const cut =
    shown.length < calls.length
      ? `<p class="soft">The first ${shown.length} of ${calls.length} calls.</p>`
      : '';
  const label = `Calls of clients over time, by node`;
  return cut + chartHtml({ label, height: y, scale, faults, marks, shapes: shapes.join('') });
}
