/**
 * The time slider of the report page. It moves the cursor, and shows the roles, the faults and the matrix at the selected time.
 *
 * @module
 */
import { all, byId, element } from './dom.ts';

interface Timed {
  readonly atMs: number;
}

interface NodeRole extends Timed {
  readonly role: string;
  readonly term: number;
}

type Matrix = readonly (readonly number[])[];

/** What `timelineData` writes into the page. */
interface Timeline {
  readonly fromMs: number;
  readonly toMs: number;
  readonly roles: readonly (readonly NodeRole[])[];
  readonly matrices: readonly (Timed & { readonly rows: Matrix })[];
  readonly faults: readonly { readonly fromMs: number; readonly toMs: number; readonly line: string }[];
}

const lastAt = <Item extends Timed>(list: readonly Item[], atMs: number): Item | undefined =>
  list.findLast(item => item.atMs <= atMs) ?? list[0];

const clock = (ms: number): string => `${(ms / 1000).toFixed(2)} s`;

function showMatrix(table: HTMLTableElement, rows: Matrix): void {
  const head = element('tr');
  head.append(element('td'), ...rows.map((_, to) => element('th', `to ${to}`, { scope: 'col' })));
  const lines = rows.map((row, from) => {
    const cells = row.map((drop, to) => {
      const cell = element('td', from === to ? '·' : String(drop));
      if (drop > 0) cell.style.background = `color-mix(in srgb, var(--kill) ${25 + 65 * drop}%, transparent)`;
      return cell;
    });
    const line = element('tr');
    line.append(element('th', `from ${from}`, { scope: 'row' }), ...cells);
    return line;
  });
  table.replaceChildren(table.caption ?? '', head, ...lines);
}

function showNodes(nodes: readonly NodeRole[]): void {
  const items = nodes.map(({ role, term }, node) => {
    const item = element('li', '', { className: role });
    item.append(element('i'), `n${node}: ${role}${role === 'leader' ? `, term ${term}` : ''}`);
    return item;
  });
  byId('nodes').replaceChildren(...items);
}

function leaderText(nodes: readonly NodeRole[]): string {
  const term = Math.max(...nodes.filter(({ role }) => role === 'leader').map(node => node.term));
  const leader = nodes.findIndex(node => node.role === 'leader' && node.term === term);
  return leader === -1 ? 'no leader' : `leader n${leader}, term ${term}`;
}

/** @param matrix the position of the matrix to show, because several changes may have the same time */
function show(
  slider: HTMLInputElement,
  atMs: number,
  matrix: number,
  { fromMs, toMs, roles, matrices, faults }: Timeline,
): void {
  for (const line of all('.cursor'))
    line.style.left = `${(100 * Math.max(0, atMs - fromMs)) / Math.max(1, toMs - fromMs)}%`;
  byId('moment-time').textContent = clock(atMs);
  const nodes = roles.flatMap(list => lastAt(list, atMs) ?? []);
  const active = faults.filter(fault => fault.fromMs <= atMs && atMs < fault.toMs).map(({ line }) => line);
  const words = [
    ...(nodes.length > 0 ? [leaderText(nodes)] : []),
    ...(active.length > 0 ? active : ['no fault']),
  ];
  const text = words.join(' · ');
  byId('moment-text').textContent = text;
  slider.setAttribute('aria-valuetext', `${clock(atMs)}, ${text}`);
  const [table] = all<HTMLTableElement>('#matrix');
  const change = matrices[matrix];
  if (table === undefined || change === undefined) return;
  showMatrix(table, change.rows);
  showNodes(nodes);
  for (const [at, thumb] of all('.thumb').entries())
    thumb.setAttribute('aria-current', String(at === matrix));
}

export function startSlider(slider: HTMLInputElement): void {
  const timeline = JSON.parse(byId('timeline-data').textContent) as Timeline;
  const { fromMs, toMs, matrices } = timeline;
  const matrixAt = (atMs: number): number =>
    Math.max(
      0,
      matrices.findLastIndex(change => change.atMs <= atMs),
    );
  const moveTo = (atMs: number, matrix = matrixAt(atMs)): void => {
    // The slider rounds to its step, which may lie before a change.
    slider.value = String(atMs);
    show(slider, atMs, matrix, timeline);
  };
  slider.addEventListener('input', () => moveTo(Number(slider.value)));
  for (const [at, thumb] of all('.thumb').entries())
    thumb.addEventListener('click', () => moveTo(Number(thumb.dataset.at), at));
  for (const plot of all('.plot')) {
    plot.addEventListener('click', ({ clientX }) => {
      const { left, width } = plot.getBoundingClientRect();
      moveTo(fromMs + Math.min(1, Math.max(0, (clientX - left) / width)) * (toMs - fromMs));
    });
  }
  moveTo(Number(slider.value));
}
