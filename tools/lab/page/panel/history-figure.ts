/**
 * Draws a few calls that contradict each other. Each row has a bar from call to reply.
 *
 * @module
 */

import { foreignText, html, orderedWords } from '../../../../src/explain/page/viewer/elements.ts';
import type { Operation } from '../../../../src/harness/check.ts';
import { intervalsOf, operationTexts } from '../../../../src/harness/history/picture.ts';

const MAX_ROWS = 40;

/** Identifies a call, also after it was copied between threads. */
export const idOf = ({ client, callNs, op }: Operation): string => `${client} ${callNs} ${op}`;

/**
 * @param blamed the calls to mark
 * @param lines the line of each operation in its file
 */
export function historyFigure(
  operations: readonly Operation[],
  blamed: readonly Operation[],
  lines: readonly (number | null)[] = [],
): HTMLElement {
  const marked = new Set(blamed.map(idOf));
  const shown = operations.slice(-MAX_ROWS);
  const { intervals, events } = intervalsOf(shown);
  const operationText = operationTexts(shown);
  const share = (rank: number): number => (events <= 1 ? 0 : (100 * rank) / (events - 1));
  const rows = shown.map((operation, at) => {
    const { from = 0, to = 0 } = intervals[at] ?? {};
    const isOpen = to === Number.POSITIVE_INFINITY;
    const bar = html('i', { class: isOpen ? 'open' : operation.ok === false ? 'refused' : '' });
    bar.style.left = `${share(from)}%`;
    bar.style.width = `${(isOpen ? 100 : share(to)) - share(from)}%`;
    const line = lines[operations.length - shown.length + at] ?? null;
    return html(
      'li',
      { class: marked.has(idOf(operation)) ? 'blamed' : '' },
      html(
        'span',
        { class: 'who' },
        line === null ? '' : `line ${line} · `,
        'client ',
        foreignText(operation.clientName ?? String(operation.client)),
      ),
      html('code', {}, orderedWords(operationText(operation))),
      html('span', { class: 'track', 'aria-hidden': 'true' }, bar),
    );
  });
  return html('ol', { class: 'history' }, ...rows);
}
