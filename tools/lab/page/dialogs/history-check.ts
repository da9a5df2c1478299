/**
 * The dialog "Why is this history not linearizable?". It checks a history of any store, and shows the verdict and the calls that contradict each
 * other.
 *
 * @module
 */

import { plainCount } from '../../../../src/base/text/count.ts';
import { foreignText, html, orderedWords } from '../../../../src/explain/page/viewer/elements.ts';
import type { Operation } from '../../../../src/harness/check.ts';
import { intervalsOf, operationTexts } from '../../../../src/harness/history/picture.ts';
import type { Checked, CheckedKey } from '../../session/check-text.ts';
import type { StageReply } from '../../session/stage.ts';
import { historyFigure, idOf } from '../panel/history-figure.ts';
import { startThread } from '../thread.ts';
import { Window } from './dialog.ts';

const SAMPLE = `{"client":1,"op":"put","key":"x","value":"old","ok":true,"call_ns":0,"return_ns":20}
{"client":1,"op":"put","key":"x","value":"new","ok":true,"call_ns":30,"return_ns":50}
{"client":2,"op":"get","key":"x","output":"new","ok":true,"call_ns":35,"return_ns":60}
{"client":3,"op":"get","key":"x","output":"old","ok":true,"call_ns":70,"return_ns":90}`;

const window = new Window('Why is this history not linearizable?', 'check');
const input = html('textarea', {
  rows: 4,
  spellcheck: 'false',
  'aria-label': 'History',
  placeholder:
    'Drop a file here, or paste a history: one of Jepsen (EDN, JSON or its log), of porcupine, or JSON lines',
});
const result = html('div', { 'aria-live': 'polite' });
let worker: Worker | null = null;

export function openHistoryCheck(): void {
  const file = html('input', { type: 'file', 'aria-label': 'File with a history' });
  file.addEventListener('change', () => void read(file.files?.[0]));
  const sample = html('button', { type: 'button' }, 'Show an example');
  sample.addEventListener('click', () => {
    input.value = SAMPLE;
    void check();
  });
  const run = html('button', { type: 'button', class: 'main' }, 'Judge it');
  run.addEventListener('click', () => void check());
  window.show(
    html(
      'p',
      {},
      'The history stays in this tab. ',
      html('code', {}, 'raftkv check FILE'),
      ' judges large ones on all processors.',
    ),
    input,
    html('div', { class: 'buttons' }, run, sample, file),
    result,
  );
}

input.addEventListener('dragover', event => event.preventDefault());
input.addEventListener('drop', event => {
  event.preventDefault();
  void read(event.dataTransfer?.files[0]);
});
input.addEventListener('input', () => result.replaceChildren());
input.addEventListener('paste', () => setTimeout(() => void check()));

async function read(file: File | undefined): Promise<void> {
  if (file === undefined) return;
  input.value = await file.text();
  void check();
}

/** Checks the history in a separate thread. A hard history takes seconds, and the simulated cluster must continue to run. */
async function check(initial: string | null = null): Promise<void> {
  const text = input.value;
  if (text.trim() === '') {
    worker?.terminate();
    result.replaceChildren();
    return;
  }
  result.replaceChildren(html('p', {}, 'Searching for an order that explains every reply…'));
  const started = await startThread();
  worker?.terminate();
  worker = started;
  started.onmessage = ({ data }: MessageEvent<StageReply>) => {
    if (data.kind === 'checked') show(data.checked);
    if (data.kind === 'failed')
      result.replaceChildren(html('p', { class: 'fail' }, foreignText(data.message)));
    started.terminate();
  };
  started.postMessage({ kind: 'check', text, initial });
}

function show(checked: Checked): void {
  if (checked.kind === 'unusable') {
    result.replaceChildren(html('p', { class: 'verdict fail' }, foreignText(checked.message)));
    return;
  }
  const { verdict, operations, keys, violations, undecidedKeys } = checked;
  const counts = `${operations} operations on ${plainCount(keys, 'key')}`;
  const looks = { linearizable: 'pass', 'not-linearizable': 'fail', undecided: 'doubt' } as const;
  const words = {
    linearizable: `Linearizable: one order explains all replies (${counts}).`,
    'not-linearizable': `Not linearizable (${counts}).`,
    undecided: `Undecided: ${undecidedKeys.join(', ')} (${counts}). All other keys are linearizable.`,
  } as const;
  result.replaceChildren(
    html('p', { class: `verdict ${looks[verdict]}` }, foreignText(words[verdict])),
    ...(checked.mayStartAtZero ? [zeroHint()] : []),
    ...violations.map(keyElement),
  );
}

function zeroHint(): HTMLElement {
  const again = html('button', { type: 'button' }, 'Judge with keys that start at 0');
  again.addEventListener('click', () => void check('0'));
  const hint = html(
    'p',
    {},
    'A client found the value 0 before any client wrote it. The check assumes that keys are absent at the start.',
  );
  return html('div', {}, hint, html('div', { class: 'buttons' }, again));
}

function keyElement({ key, blame, proof, lines, around, leftOut }: CheckedKey): HTMLElement {
  const named = blame.calls.flatMap(
    call => lines[proof.findIndex(other => idOf(other) === idOf(call))] ?? [],
  );
  const where =
    named.length === 0 ? '' : ` See ${named.length === 1 ? 'line' : 'lines'} ${named.join(' and ')}.`;
  return html(
    'section',
    {},
    html('h3', {}, 'Key ', foreignText(key)),
    html('p', { class: 'blame' }, orderedWords(blame.sentence), where),
    historyFigure(proof, blame.calls, lines),
    timeline(around, proof, blame.calls, leftOut),
  );
}

const WIDEST = 64;
/** It matches the line height of the names in `windows.css`. */
const ROW_PIXELS = 28;

/** Shows all calls on the key, one row per client. The calls of the proof are highlighted. */
function timeline(
  all: readonly Operation[],
  proof: readonly Operation[],
  blamed: readonly Operation[],
  leftOut: number,
): HTMLElement {
  const clients = [...new Set(all.map(({ client }) => client))];
  const { intervals, events } = intervalsOf(all);
  const operationText = operationTexts(all);
  const marked = new Set(proof.map(idOf));
  const named = new Set(blamed.map(idOf));
  const names = new Map(
    all.map(({ client, clientName }) => [
      client,
      `client ${(clientName ?? String(client)).replace(/\s/g, ' ').slice(0, 16)}`,
    ]),
  );
  const place = (rank: number): number => (100 * rank) / Math.max(1, events);
  const inner = html('div', { class: 'calls' });
  inner.style.height = `${clients.length * ROW_PIXELS}px`;
  for (const [at, operation] of all.entries()) {
    const { from = 0, to = 0 } = intervals[at] ?? {};
    const text = operationText(operation);
    const bar = html(
      'span',
      {
        class: named.has(idOf(operation)) ? 'marked blamed' : marked.has(idOf(operation)) ? 'marked' : '',
        title: text,
      },
      orderedWords(text),
    );
    bar.style.left = `${place(from)}%`;
    bar.style.width = `${place(Math.min(to, events) + 0.8) - place(from)}%`;
    bar.style.top = `${clients.indexOf(operation.client) * ROW_PIXELS}px`;
    inner.append(bar);
  }
  const view = html(
    'div',
    { class: 'timeline', tabindex: 0, role: 'group', 'aria-label': `All ${all.length} calls of this key` },
    inner,
  );
  let zoom = Math.max(1, events / 16);
  const setZoom = (next: number, centre = 0.5): void => {
    const middle = (view.scrollLeft + view.clientWidth * centre) / Math.max(1, inner.clientWidth);
    zoom = Math.max(1, Math.min(WIDEST, next));
    inner.style.width = `${zoom * 100}%`;
    view.scrollLeft = middle * inner.clientWidth - view.clientWidth * centre;
  };
  view.addEventListener(
    'wheel',
    event => {
      if (!event.ctrlKey && !event.metaKey) return;
      event.preventDefault();
      setZoom(zoom * (event.deltaY < 0 ? 1.25 : 0.8), event.offsetX / view.clientWidth);
    },
    { passive: false },
  );
  const button = (name: string, sign: string, by: number): HTMLElement => {
    const made = html('button', { type: 'button', 'aria-label': name, title: name }, sign);
    made.addEventListener('click', () => setZoom(zoom * by));
    return made;
  };
  requestAnimationFrame(() => {
    setZoom(zoom);
    const wrong = [...view.querySelectorAll<HTMLElement>(blamed.length > 0 ? '.blamed' : '.marked')];
    view.scrollLeft = Math.max(0, ...wrong.map(bar => bar.offsetLeft)) - view.clientWidth * 0.6;
  });
  const more = leftOut === 0 ? '' : `, without ${leftOut} that are further away`;
  return html(
    'div',
    {},
    html(
      'div',
      { class: 'buttons zoom' },
      button('Closer', '+', 1.6),
      button('Wider', '−', 1 / 1.6),
      html(
        'span',
        { class: 'soft' },
        `All calls on this key, from left to right in the order of time${more}`,
      ),
    ),
    html(
      'div',
      { class: 'timeline-box' },
      html('div', { class: 'who' }, [...names.values()].join('\n')),
      view,
    ),
  );
}
