/**
 * Creates a single HTML file with a recording of a cluster and its player. The page makes no network requests, and runs only its own script.
 *
 * @module
 */
import { createHash } from 'node:crypto';
import { embeddedJson, escapeHtml, sentenceHtml, wordsHtml } from '../../harness/report/html.ts';
import { pageAsset } from '../../harness/report/page-asset.ts';
import { PALETTE_CSS } from '../../harness/report/palette.ts';
import type { LogLine, Recording, Verdict } from './recording/page-recording.ts';

export interface PageFacts {
  readonly title: string;
  /** Describes what was recorded, when, and with which program. */
  readonly about: string;
  /** Introduction above the player. Shown only if present and not empty. */
  readonly introduction?: string;
  readonly verdict: Verdict | null;
  /** Lines from the logs of the nodes, by time. Default: none. */
  readonly lines?: readonly LogLine[];
  /** Explains in sentences what the recording leaves out. */
  readonly leftOut: readonly string[];
}

const hashOf = (text: string): string => `'sha256-${createHash('sha256').update(text).digest('base64')}'`;

export function replayPage(recording: Recording, facts: PageFacts): string {
  const script = pageAsset('viewer.js');
  const style = `${PALETTE_CSS}${pageAsset('style.css')}`;
  const policy = `default-src 'none'; script-src ${hashOf(script)}; style-src ${hashOf(style)}; img-src data:; base-uri 'none'; form-action 'none'`;
  const title = escapeHtml(facts.title);
  const head = [
    '<meta charset="utf-8">',
    `<meta http-equiv="Content-Security-Policy" content="${policy}">`,
    '<meta name="viewport" content="width=device-width, initial-scale=1">',
    `<link rel="icon" href="data:,"><title>${title}</title><style>${style}</style>`,
  ].join('');
  const body = `${SKIP}<div class="screen">${headerHtml(facts)}${PLAYER}</div><div id="lines"></div><div id="paper"></div>${guideHtml(facts)}`;
  return `<!doctype html><html lang="en"><head>${head}</head><body>${body}${embeddedJson('film', recording)}${embeddedJson('log-lines', facts.lines ?? [])}<script>${script}</script></body></html>\n`;
}

function verdictHtml(verdict: Verdict | null): string {
  if (verdict === null) return '';
  const { ok, text } = verdict;
  const [kind, word] = ok === null ? ['doubt', 'undecided'] : ok ? ['pass', 'pass'] : ['fail', 'fail'];
  const [first, ...proof] = text.split('\n').map(line => wordsHtml(line.trim()));
  const lines = proof.map(line => `<span>${line}</span>`).join('');
  return `<p class="verdict ${kind}"><b>${word}</b> ${first}${lines}</p>`;
}

const introductionHtml = (text = ''): string =>
  text === '' ? '' : `<p class="introduction">${sentenceHtml(text)}</p>`;

const SKIP = '<a class="skip" href="#play">To the player</a>';
const LEFT_OUT = ' · <a href="#left-out">parts are left out</a>';

const headerHtml = ({ title, about, introduction, verdict, leftOut }: PageFacts): string =>
  `<header><div><h1><bdi>${escapeHtml(title)}</bdi></h1><p class="soft"><bdi>${escapeHtml(about)}</bdi>${leftOut.length === 0 ? '' : LEFT_OUT}</p></div><button id="theme" type="button" aria-label="Light or dark" title="Light or dark">◐</button>${introductionHtml(introduction)}${verdictHtml(verdict)}</header>`;

const icon = (path: string): string =>
  `<svg viewBox="0 0 24 24" aria-hidden="true"><path d="${path}"/></svg>`;
const button = (id: string, name: string, ...paths: readonly string[]): string =>
  `<button id="${id}" type="button" aria-label="${name}" title="${name}">${paths.map(icon).join('')}</button>`;

const SPEEDS = ['0.25', '0.5', '1', '2', '4', '16'];
const speedOption = (speed: string): string =>
  `<option value="${speed}"${speed === '1' ? ' selected' : ''}>${speed}×</option>`;

const CONTROLS = [
  button('begin', 'To the beginning', 'M6 5v14M19 5L9 12l10 7z'),
  button('back', 'One step back', 'M16 5L6 12l10 7z'),
  button('play', 'Play', 'M7 4l13 8-13 8z', 'M7 5v14M17 5v14'),
  button('on', 'One step on', 'M8 5l10 7-10 7z'),
  button('end', 'To the end', 'M18 5v14M5 5l10 7-10 7z'),
  `<label>Speed <select id="speed">${SPEEDS.map(speedOption).join('')}</select></label>`,
  '<span id="clock"></span>',
].join('');

const PLAYER = `<main id="player" tabindex="-1"><noscript><p>This page plays in a browser that runs its script.</p></noscript>
<section class="words" aria-label="Now"><p id="caption"></p><p id="result"></p><p id="now"></p><p id="skipped" role="status"></p></section>
<div class="stage"><section aria-label="The cluster"><p id="state"></p><div id="ring"></div><ul id="links" aria-label="Faulty links"></ul></section>
<div class="beside"><div id="logs"></div><section id="story" aria-label="What happened"></section><p id="unlisted"></p></div><ul id="calls" aria-label="Calls of clients"></ul></div>
<section class="time" aria-label="Player"><div class="controls">${CONTROLS}</div><div id="lanes"></div></section></main>`;

const GUIDE = [
  [
    'Colour',
    'A node or an entry is filled with the colour of its term. A thick outline or bar is a leader, a dashed outline or thin bar a candidate, and red a node that is down.',
  ],
  [
    '★ ◐ ◌ ‖ ✖',
    'Leader, candidate, pre-candidate, paused, down. A pre-candidate only asks who would vote for it. “2 of 5 votes” counts all voters, and a candidate needs more than half of them.',
  ],
  ['Ring', 'Remaining election timeout, if it was recorded.'],
  [
    'Cells',
    'Log entries with their term. Solid entries are committed as far as the node knows, dashed ones are not. An entry with a dotted frame differs from the entry of the current leader. A grey cell with a dot is in the snapshot, and no longer in the log.',
  ],
  [
    'Dots',
    'Messages. A square belongs to a pre-vote, and is no vote. A red cross marks a lost message. Heartbeats appear only while the cluster is slowed down.',
  ],
  ['Lines', 'Links. Red links are cut, yellow links have faults, and dotted links lose some messages.'],
  ['Boxes', 'The islands of a partition. No message passes between them.'],
  [
    '… ✓ ✗ ?',
    'A client waits, has its reply, was refused, or does not know whether its command has taken effect.',
  ],
  [
    'Keys',
    'Enter, → and Page Down go one step on; ← and Page Up go back. In a tour or a lesson, a step leads to the next text, and with Shift to the next event. Space starts and stops, Home jumps to the beginning or the first text, End to the end, + and - change the speed. ↑ and ↓ move in the list of events.',
  ],
  ['Address', 'It contains the current moment: copy the address to share it.'],
] as const;

function guideHtml({ leftOut }: PageFacts): string {
  const rows = GUIDE.map(([name, text]) => `<dt>${name}</dt><dd>${text}</dd>`).join('');
  const missing = leftOut.length === 0 ? '' : `<p id="left-out">${escapeHtml(leftOut.join(' '))}</p>`;
  return `<footer><details><summary>How to read this page</summary><dl>${rows}</dl></details>${missing}<p>Made by raftkv; everything is in this file.</p></footer>`;
}
