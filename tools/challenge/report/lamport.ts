/**
 * Message diagram for a part of a run: nodes are lines and messages are arrows. Below it, a table shows the same period with one column per
 * node.
 *
 * @module
 */

import { gzipSync } from 'node:zlib';
import { shorten } from '../../../src/base/text/shorten.ts';
import type { Section } from '../../../src/harness/report/html.ts';
import { pageAsset } from '../../../src/harness/report/page-asset.ts';
import type { Run } from './read-run.ts';

/** The terms and keys that a message or a log line mentions, such as `term:3` or `key:x`. The reader can filter by them. */
type Tags = readonly string[];

/** Bodies are searched up to this depth. Programs put entries of their log into lists of objects. */
const MAX_DEPTH = 4;
const MAX_TAGS = 20;

const isPlain = (value: unknown): value is string | number =>
  typeof value === 'string' || typeof value === 'number';

export function tagsOfBody(body: unknown): Tags {
  const tags = new Set<string>();
  const look = (value: unknown, depth: number): void => {
    if (typeof value !== 'object' || value === null || depth > MAX_DEPTH || tags.size >= MAX_TAGS) return;
    for (const [name, part] of Object.entries(value)) {
      if (/^(?:term|key)$/i.test(name) && isPlain(part)) tags.add(`${name.toLowerCase()}:${part}`);
      // The logs of the workload kafka: { "offsets": { "key": 3 } }
      if (name === 'offsets' || name === 'msgs')
        for (const key of Object.keys(part ?? {})) tags.add(`key:${key}`);
      if (name === 'keys' && Array.isArray(part))
        for (const key of part.filter(isPlain)) tags.add(`key:${key}`);
      // The steps of a transaction: ["append", "key", 3]
      if (name === 'txn' && Array.isArray(part))
        for (const step of part) if (Array.isArray(step) && isPlain(step[1])) tags.add(`key:${step[1]}`);
      look(part, depth + 1);
    }
  };
  look(body, 0);
  return [...tags];
}

const IN_LINE = /\b(term|key)\b["'\s:=([]{0,4}([\w.-]+)/gi;

export const tagsOfLine = (line: string): Tags => [
  ...new Set([...line.matchAll(IN_LINE)].map(([, name = '', value]) => `${name.toLowerCase()}:${value}`)),
];

/** Maximum number of messages and lines on the page. If a run has more, the rest is cut off and the page says so. */
const MAX_MESSAGES = 200_000;
const MAX_LINES = 50_000;
const MAX_TEXT = 160;

const columnOf = (name: string): string => (/^c\d+$/.test(name) ? 'clients' : name);

const short = (text: string): string => shorten(text, MAX_TEXT);

const typeOf = (body: unknown): string =>
  String((body as { readonly type?: unknown } | null)?.type ?? 'message');

const tenths = (ms: number): number => Math.round(ms * 10) / 10;

const cutText = (max: number, all: number, what: string): string =>
  all > max ? `Only the first ${max} of ${all} ${what} are here. ` : '';

const filter = (id: string, name: string, hint: string): string =>
  `<label>${name} <input type="search" id="lamport-${id}" size="8" placeholder="${hint}"></label>`;

export const lamportSection = ({ messages, logs }: Run, replay: string | null): Section => ({
  id: 'messages',
  title: 'Messages and logs',
  body: `<p>${cutText(MAX_MESSAGES, messages.length, 'messages')}${cutText(MAX_LINES, logs.length, 'lines of logs')}Time runs downwards. Point at an arrow or a dot to read the message or the line of the log, and click an arrow to keep it. Messages that did not arrive are red and end in a cross.</p>
<div class="key"><button id="lamport-back" type="button" aria-label="Earlier">◀</button><label>from <input type="range" id="lamport-from" min="0" step="any" value="0" aria-label="Beginning of the stretch"></label><output id="lamport-time"></output><button id="lamport-on" type="button" aria-label="Later">▶</button>
<label>stretch <select id="lamport-length"><option value="10">10 ms</option><option value="50">50 ms</option><option value="200">200 ms</option><option value="1000">1 s</option><option value="5000">5 s</option></select></label>
<label><input type="checkbox" id="lamport-clients"> clients</label>
${replay === null ? '' : `<a id="lamport-replay" href="${replay}">this moment in the ring</a>`}</div>
<div class="key"><label>type <select id="lamport-type"><option value="">all</option></select></label>
${filter('term', 'term', '3')}
${filter('key', 'key', 'x')}
${filter('filter', 'text', 'any text')}</div>
<p id="lamport-shown" class="soft" aria-live="polite"></p><div id="lamport" class="large"></div><p id="lamport-message"><code></code></p>
<div class="scroll" tabindex="0" role="region" aria-label="Messages and logs by time"><table id="lamport-table"></table></div>`,
});

/** The last element is left out if there is nothing to filter by. */
const withTags = (fields: readonly unknown[], tags: Tags): readonly unknown[] =>
  tags.length === 0 ? fields : [...fields, tags];

/**
 * Returns the data and the script of the diagram. The data is compressed, because most messages are alike. Texts from programs are inserted
 * only as text, never as HTML.
 */
export function lamportData(
  { messages, logs, states, endMs, firstMs }: Run,
  momentMs: number | null = null,
): string {
  const shown = messages.slice(0, MAX_MESSAGES);
  const lines = [
    ...logs.slice(0, MAX_LINES).map(log => ({ ...log, isState: false })),
    ...states.slice(0, MAX_LINES).map(state => ({ ...state, isState: true })),
  ];
  const names = new Set(shown.flatMap(({ src, dest }) => [columnOf(src), columnOf(dest)]));
  for (const { node } of lines) names.add(node);
  const isNode = (name: string): boolean => /^n\d+$/.test(name);
  const columns = [...names].sort(
    (a, b) => Number(isNode(b)) - Number(isNode(a)) || a.localeCompare(b, 'en', { numeric: true }),
  );
  const numbers = new Map(columns.map((name, column) => [name, column]));
  const data = {
    columns,
    firstMs,
    endMs,
    momentMs,
    messages: shown.map(({ sentMs, arrivedMs, src, dest, body }) =>
      withTags(
        [
          tenths(sentMs),
          arrivedMs === null ? null : tenths(arrivedMs),
          numbers.get(columnOf(src)),
          numbers.get(columnOf(dest)),
          typeOf(body),
          `${src} → ${dest} ${short(JSON.stringify(body) ?? '')}`,
        ],
        tagsOfBody(body),
      ),
    ),
    lines: lines.map(({ atMs, node, line, isState }) =>
      withTags([tenths(atMs), numbers.get(node), short(line), Number(isState)], tagsOfLine(line)),
    ),
  };
  const packed = gzipSync(JSON.stringify(data)).toString('base64');
  return `<script type="text/plain" id="lamport-data">${packed}</script><script>${pageAsset('lamport.js')}</script>`;
}
