/**
 * Draws a few calls as a sequence diagram: one lifeline for each connection, and one for the store. The labels are HTML text, so they wrap
 * on a narrow screen and can be copied.
 *
 * @module
 */
import { shorten } from '../../base/text/shorten.ts';
import { escapeHtml } from './html.ts';

export interface DrawnCall {
  readonly atMs: number;
  readonly connection: number;
  readonly command: string;
  readonly outcome: string;
  /** Null if the client received no reply. */
  readonly told: string | null;
  /** `file:line` of the call in the program. */
  readonly source?: string;
  /** Sentences that describe what happened to the call. */
  readonly life: readonly string[];
}

const LONGEST_REPLY = 80;

function replyText({ told, outcome }: DrawnCall): string {
  if (told !== null) return shorten(told, LONGEST_REPLY);
  if (outcome === 'done') return 'executed, but the reply is lost';
  return outcome === 'unknown' ? 'no reply; it may have been executed' : 'not executed, and no reply';
}

export function sequenceDiagram(unordered: readonly DrawnCall[]): string {
  if (unordered.length === 0) return '';
  const calls = unordered.toSorted((a, b) => a.atMs - b.atMs);
  // The first client stands left of the store, and the others right of it.
  const [first, ...others] = new Set(calls.map(({ connection }) => connection));
  const lanes = [first, 'store', ...others];
  // Each lane has two columns, so that arrows can begin in its middle.
  const span = (from: number, to: number): string => `grid-column:${from}/${to}`;
  const heads = lanes.map(
    (lane, at) =>
      `<div class="lane" style="${span(2 * at + 1, 2 * at + 3)};grid-row:1/${2 * calls.length + 2}"><b>${lane === 'store' ? 'Redis' : `connection ${lane}`}</b></div>`,
  );
  const arrows = calls.map((call, at) => {
    const { atMs, connection, command, source, life, told } = call;
    const lane = lanes.indexOf(connection);
    const columns = lane === 0 ? span(2, 4) : span(4, 2 * lane + 2);
    const [there, back] = lane === 0 ? ['right', 'left'] : ['left', 'right'];
    const where = `${(atMs / 1000).toFixed(3)} s${source === undefined ? '' : `, ${source}`}`;
    const label = `<code>${escapeHtml(command)}</code> <span class="soft">${escapeHtml(where)}</span>`;
    const sentences = life.map(line => `<p>${escapeHtml(line)}</p>`).join('');
    const request = life.length === 0 ? label : `<details><summary>${label}</summary>${sentences}</details>`;
    return (
      `<div class="arrow ${there}" style="${columns};grid-row:${2 * at + 2}">${request}</div>` +
      `<div class="arrow reply ${back}${told === null ? ' lost' : ''}" style="${columns};grid-row:${2 * at + 3}">${escapeHtml(replyText(call))}</div>`
    );
  });
  return `<div class="scroll" tabindex="0" role="region" aria-label="The calls in their order"><div class="sequence" style="--lanes:${lanes.length}">${heads.join('')}${arrows.join('')}</div></div>`;
}
