/**
 * Draws a stretch of a run as arrows between nodes, and as a table with one column for each node.
 *
 * @module
 */
import { element } from '../../../../src/harness/report/browser/dom.ts';
import { MAX_SHOWN, type Message, type Stretch, seconds } from './stretch.ts';

const HEIGHT = 520;

function svg(name: string, attributes: Readonly<Record<string, string | number>>, text?: string): SVGElement {
  const made = document.createElementNS('http://www.w3.org/2000/svg', name);
  for (const [key, value] of Object.entries(attributes)) made.setAttribute(key, String(value));
  if (text !== undefined) made.textContent = text;
  return made;
}

export const messageText = ([sentMs, arrivedMs, , , , words]: Message): string =>
  `${seconds(sentMs)} s, ${arrivedMs === null ? 'did not arrive' : `${(arrivedMs - sentMs).toFixed(1)} ms`}: ${words}`;

function arrowPath(x1: number, y1: number, x2: number, y2: number, isLost: boolean): string {
  const angle = Math.atan2(y2 - y1, x2 - x1);
  const wing = (turn: number): string =>
    `${x2 - 8 * Math.cos(angle + turn)} ${y2 - 8 * Math.sin(angle + turn)}`;
  const end = isLost ? `M${x2 - 4} ${y2 - 4}l8 8m0 -8l-8 8` : `M${wing(0.4)}L${x2} ${y2}L${wing(-0.4)}`;
  return `M${x1} ${y1}L${x2} ${y2}${end}`;
}

export function drawArrows(
  { fromMs, toMs, columns, messages, lines }: Stretch,
  width: number,
  selected: Message | null,
  select: (message: Message) => void,
): SVGElement {
  const gaps = Math.max(1, columns.length - 1);
  const gap = Math.max(90, Math.min(260, (width - 100) / gaps));
  const x = (wanted: number): number => 40 + gap * columns.findIndex(({ column }) => column === wanted);
  const y = (ms: number): number => 36 + ((HEIGHT - 46) * (ms - fromMs)) / (toMs - fromMs);
  const label = (left: number, top: number, size: number, text: string): SVGElement =>
    svg(
      'text',
      { x: left, y: top, 'text-anchor': 'middle', 'font-size': size, fill: 'currentColor', stroke: 'none' },
      text,
    );
  const picture = svg('svg', {
    width: 100 + gap * gaps,
    height: HEIGHT,
    role: 'img',
    'aria-label': 'Messages between nodes over time',
  });
  for (const { column, name } of columns) {
    const left = x(column);
    picture.append(
      svg('line', { x1: left, x2: left, y1: 20, y2: HEIGHT, class: 'grid' }),
      label(left, 14, 13, name),
    );
  }
  // An arrow gets no label where another label already is.
  const labels: (readonly [number, number])[] = [];
  for (const message of messages.slice(0, MAX_SHOWN)) {
    const [sentMs, arrivedMs, src, dest, type] = message;
    const isLost = arrivedMs === null;
    const [x1, y1] = [x(src), y(sentMs)];
    const [x2, y2] = isLost ? [x1 + (x(dest) - x1) * 0.6, y1 + 14] : [x(dest), y(arrivedMs)];
    const d = src === dest ? `M${x1} ${y1}q30 6 0 12` : arrowPath(x1, y1, x2, y2, isLost);
    const group = svg('g', {
      tabindex: 0,
      stroke: isLost ? 'var(--bad)' : 'var(--accent)',
      fill: 'none',
      'stroke-width': message === selected ? 3 : 1.3,
      style: 'cursor:pointer',
    });
    group.append(
      svg('path', { d }),
      svg('path', { d, stroke: 'transparent', 'stroke-width': 9 }),
      svg('title', {}, messageText(message)),
    );
    const [left, top] = [x1 + (x2 - x1) / 3, y1 + (y2 - y1) / 3 - 3];
    if (
      src !== dest &&
      labels.every(other => Math.abs(other[0] - left) > 60 || Math.abs(other[1] - top) > 11)
    ) {
      labels.push([left, top]);
      group.append(label(left, top, 10.5, type));
    }
    group.addEventListener('click', () => select(message));
    group.addEventListener('keydown', ({ key }) => {
      if (key === 'Enter') select(message);
    });
    picture.append(group);
  }
  for (const [atMs, column, line, isState] of lines.slice(0, MAX_SHOWN)) {
    const look = isState
      ? { r: 5, fill: 'var(--accent)', opacity: 1 }
      : { r: 3, fill: 'currentColor', opacity: 0.45 };
    const dot = svg('circle', { cx: x(column), cy: y(atMs), ...look });
    dot.append(svg('title', {}, `${seconds(atMs)} s: ${line}`));
    picture.append(dot);
  }
  return picture;
}

type Row = readonly [atMs: number, column: number, text: string];

function rowsOf([sentMs, arrivedMs, src, dest, , words]: Message): readonly Row[] {
  const [sender = '', , receiver = ''] = words.split(' ', 3);
  const body = words.slice(sender.length + receiver.length + 4);
  const sending: Row = [sentMs, src, `${arrivedMs === null ? '✗ ' : ''}→ ${receiver} ${body}`];
  return arrivedMs === null || src === dest ? [sending] : [sending, [arrivedMs, dest, `← ${sender} ${body}`]];
}

export function fillTable(table: HTMLElement, { fromMs, toMs, columns, messages, lines }: Stretch): void {
  const rows = [
    ...messages.flatMap(rowsOf),
    ...lines.map(([atMs, column, line]): Row => [atMs, column, line]),
  ]
    .filter(([atMs]) => atMs >= fromMs && atMs < toMs)
    .sort((a, b) => a[0] - b[0])
    .slice(0, MAX_SHOWN);
  const head = element('tr');
  head.append(element('th', 'time'), ...columns.map(({ name }) => element('th', name)));
  table.style.minWidth = `${64 + 150 * columns.length}px`;
  table.replaceChildren(
    head,
    ...rows.map(([atMs, own, text]) => {
      const row = element('tr');
      row.append(
        element('td', seconds(atMs)),
        ...columns.map(({ column }) => element('td', column === own ? text : '')),
      );
      return row;
    }),
  );
}
