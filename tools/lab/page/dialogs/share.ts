/**
 * Shows the run as a link, as an iframe, and as a script for real threads.
 *
 * @module
 */
import { html } from '../../../../src/explain/page/viewer/elements.ts';
import type { Chapter } from '../../essay/chapter.ts';
import type { Exercise } from '../../exercises/exercises.ts';
import type { Act } from '../../experiment/experiment.ts';
import { codeOf, type LinkTarget } from '../../experiment/link.ts';
import { chapterLink, exerciseLink } from '../../experiment/named-link.ts';
import type { SharedScript } from '../../session/session-script.ts';
import { setAddress } from '../visits.ts';
import { Window } from './dialog.ts';

const window = new Window('Share', 'share');
/** The script arrives after the window has opened. */
const scriptPart = html('div');

/** Returns the address of this page with another link. */
const addressOf = (code: string, isEmbedded: boolean): string =>
  `${location.href.replace(/[?#].*$/s, '')}${isEmbedded ? '?embed' : ''}#${code}`;

const embedding = (code: string, title: string): readonly HTMLElement[] => [
  html('p', {}, 'To embed it in a course page, put this file on your web server and use its address here.'),
  copied(
    'Snippet',
    `<iframe src="${addressOf(code, true).replaceAll('&', '&amp;')}" title="${title}" width="100%" height="600" style="border:0" loading="lazy"></iframe>`,
  ),
];

export function shareChapter(chapter: Chapter): void {
  window.show(
    html('p', {}, 'This link names the chapter, so it works in every later version of the lab.'),
    copied('Link', addressOf(chapterLink(chapter), false)),
    ...embedding(chapterLink(chapter), `Raft: ${chapter.title}`),
  );
}

/** @param atMs the moment at which the link opens; default: after the last move */
export function shareSolution({ name }: Exercise, acts: readonly Act[], atMs?: number): void {
  const code = exerciseLink(name, acts, atMs);
  setAddress(code);
  window.show(
    html(
      'p',
      {},
      `This link has your moves. Whoever opens it sees them played and checked again${atMs === undefined ? '' : ', up to this moment'}. The part from # on works with any copy of the lab.`,
    ),
    copied('Link', addressOf(code, false)),
  );
}

export async function share(moment: LinkTarget): Promise<void> {
  const code = await codeOf(moment);
  setAddress(code);
  scriptPart.replaceChildren(html('p', {}, 'The lab is checking the script of this run …'));
  window.show(
    html(
      'p',
      {},
      'Whoever opens this link sees the same run, event for event, at this very moment. If a later version of the lab cannot replay it exactly, it says so.',
    ),
    copied('Link', location.href),
    ...embedding(code, 'A run of a Raft cluster'),
    scriptPart,
  );
}

export function showScript(shared: SharedScript): void {
  if ('refusal' in shared) {
    scriptPart.replaceChildren(html('p', {}, 'There is no script for this run. ', shared.refusal));
    return;
  }
  scriptPart.replaceChildren(
    html(
      'p',
      {},
      'As a script, ',
      html('code', {}, 'raftkv run FILE'),
      ' plays it on real threads, and ',
      html('code', {}, '--simulated'),
      ' in virtual time.',
      shared.summary === undefined ? '' : ` It has ${shared.summary}.`,
    ),
    copied('Script', shared.script),
  );
}

/** Returns a text field with a copy button. */
function copied(name: string, text: string): HTMLElement {
  const area = html('textarea', {
    readonly: '',
    rows: Math.min(9, text.split('\n').length + 1),
    'aria-label': name,
  });
  area.value = text;
  const button = html('button', { type: 'button' }, `Copy ${name.toLowerCase()}`);
  button.addEventListener('click', () => void copy(area, button));
  return html('div', { class: 'copied' }, area, button);
}

async function copy(area: HTMLTextAreaElement, button: HTMLElement): Promise<void> {
  area.select();
  try {
    await navigator.clipboard.writeText(area.value);
    button.textContent = 'Copied';
  } catch {
    // If copying fails, the text is selected, so the user can copy it with the keyboard.
    button.textContent = 'Selected: copy it with the keyboard';
  }
}
