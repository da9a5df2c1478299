/**
 * The HTML page around a report: a single file without external resources.
 *
 * @module
 */
import type { RunMetadata } from '../run-metadata.ts';
import { escapeHtml, grouped, type Section, sectionHtml, sentenceHtml, table, wordsHtml } from './html.ts';
import { pageAsset } from './page-asset.ts';
import { PALETTE_CSS } from './palette.ts';

export interface Tile {
  readonly name: string;
  readonly value: string | number;
  /** Absent if the value is neither good nor bad. */
  readonly tone?: 'good' | 'bad';
}

/** Returns the tile of a number with its noun, such as `1 fault` or `3 faults`. */
export const countTile = (value: number, one: string, many = `${one}s`): Tile => ({
  name: value === 1 ? one : many,
  value,
});

export interface PageFrame {
  readonly title: string;
  readonly ok: boolean;
  /** Word in place of PASS or FAIL. */
  readonly verdict?: string;
  /** The result in one sentence. */
  readonly lead: string;
  /** Set if the lead quotes a command, whose words must keep their order. */
  readonly hasCommand?: boolean;
  /** Describes what was tested, and how. */
  readonly facts: string;
  readonly circumstances?: RunMetadata;
  readonly tiles: readonly Tile[];
  readonly sections: readonly Section[];
  /** Data for the page's script: `embeddedJson('timeline-data', …)`. */
  readonly data: string;
}

const MARKS = { pass: 'M4 12l5 5L20 6', fail: 'M6 6l12 12M18 6L6 18' } as const;

const verdictHtml = (ok: boolean, word?: string): string => {
  const kind = ok ? 'pass' : 'fail';
  return `<span class="verdict ${kind}"><svg viewBox="0 0 24 24" aria-hidden="true"><path d="${MARKS[kind]}"/></svg>${escapeHtml(word ?? kind.toUpperCase())}</span>`;
};

const tileHtml = ({ name, value, tone }: Tile): string =>
  `<li class="tile${tone === undefined ? '' : ` ${tone}`}"><b>${escapeHtml(typeof value === 'number' ? grouped(value) : value)}</b>${escapeHtml(name)}</li>`;

const settingsSection = ({ machine, settings }: RunMetadata): Section => ({
  id: 'settings',
  title: 'Settings',
  body: table(['what', 'value'], [...Object.entries(settings), ['machine', machine]], 'How it was run'),
});

/** Formats the time in UTC, such as `2026-12-18 16:53 UTC`, so it is the same for all readers. */
const madeText = ({ startedAt, version }: RunMetadata): string =>
  `${startedAt.slice(0, 16).replace('T', ' ')} UTC, raftkv ${version}`;

export function framed(frame: PageFrame): string {
  const { title, ok, lead, facts, circumstances, tiles, data } = frame;
  const sections =
    circumstances === undefined ? frame.sections : [...frame.sections, settingsSection(circumstances)];
  const made =
    circumstances === undefined ? '' : `<p class="soft">${escapeHtml(madeText(circumstances))}</p>`;
  const links = sections.map(section => `<a href="#${section.id}">${escapeHtml(section.title)}</a>`);
  const bar = `<div class="bar"><div><b>raftkv</b><nav aria-label="Parts of the report">${links.join('')}</nav><button id="theme" class="screen" type="button">Light / dark</button></div></div>`;
  const hero = `<header class="hero"><div><h1>${escapeHtml(title)}</h1>${verdictHtml(ok, frame.verdict)}</div><p class="lead">${frame.hasCommand === true ? wordsHtml(lead) : sentenceHtml(lead)}</p><p class="soft">${escapeHtml(facts)}</p>${made}</header>`;
  const main = `<main id="main"><ul class="tiles" aria-label="In short">${tiles.map(tileHtml).join('')}</ul>${sections.map(sectionHtml).join('\n')}</main>`;
  const head = `<meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1"><link rel="icon" href="data:,"><title>${escapeHtml(`${title}: ${frame.verdict?.toLowerCase() ?? (ok ? 'pass' : 'fail')}`)}</title><style>${PALETTE_CSS}${pageAsset('report.css')}</style>`;
  return `<!doctype html><html lang="en"><head>${head}</head><body><a class="skip" href="#main">To the report</a>${bar}${hero}${main}<footer>Made by raftkv; everything is in this file.</footer>${data}<script>${pageAsset('report.js')}</script></body></html>\n`;
}
