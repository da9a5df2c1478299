/**
 * The menu of scenes: those of the terminal's tour, the example scripts, and a script of the user. All play in virtual time.
 *
 * @module
 */
import { byId, foreignText, html } from '../../../../src/explain/page/viewer/elements.ts';
import type { SceneTitle } from '../../session/stage.ts';
import { Draft } from '../draft.ts';
import { Window } from './dialog.ts';

interface Example {
  readonly name: string;
  readonly text: string;
}

/** The build embeds the examples in the page. */
const EXAMPLES = JSON.parse(byId('examples').textContent) as readonly Example[];
const window = new Window('Scenes', 'scenes');

const tour = html('ul', { class: 'choices' });
const own = html('textarea', {
  rows: 5,
  spellcheck: 'false',
  'aria-label': 'Your own script',
  placeholder: 'nodes 5\nput x 1\nkill leader\nexpect available within 3s',
});
const mistakes = html('pre', { class: 'mistakes', role: 'alert' });
const draft = new Draft('script', '', () => {
  own.value = draft.read();
  mistakes.replaceChildren();
});
own.addEventListener('input', () => {
  draft.write(own.value);
  mistakes.replaceChildren();
});

function choice(title: string, text: string, choose: () => void): HTMLElement {
  const button = html(
    'button',
    { type: 'button' },
    html('b', {}, title),
    ...(text === '' ? [] : [html('span', {}, foreignText(text))]),
  );
  button.addEventListener('click', () => {
    window.close();
    choose();
  });
  return html('li', {}, button);
}

/** Lists the scenes of the tour. The worker knows them, and answers after the menu has opened. */
export function showScenes(scenes: readonly SceneTitle[], choose: (name: string) => void): void {
  tour.replaceChildren(
    ...scenes.map(({ name, title }) => {
      const item = choice(title, '', () => choose(name));
      item.dataset.scene = name;
      return item;
    }),
  );
}

/** Shows the mistakes of the chosen script below its text. Null closes the menu. */
export function showMistakes(text: string | null): void {
  mistakes.replaceChildren(
    ...(text ?? '').split('\n').flatMap(line => (line === '' ? [] : [foreignText(line), '\n'])),
  );
  if (text === null) window.close();
  else mistakes.scrollIntoView({ block: 'nearest' });
}

export function openSceneMenu(choose: (text: string) => void): void {
  own.value = draft.read();
  const run = html('button', { type: 'button' }, 'Play this script');
  run.addEventListener('click', () => choose(own.value));
  window.show(
    html('p', {}, 'Each scene explains one thing, step by step, and asks what you expect.'),
    tour,
    html('h3', {}, 'Scripts'),
    html(
      'p',
      {},
      'Each is a file in ',
      html('code', {}, 'examples/'),
      '; ',
      html('code', {}, 'raftkv run'),
      ' plays it on real threads. Here waiting takes no longer than you want.',
    ),
    html(
      'ul',
      { class: 'choices' },
      ...EXAMPLES.map(({ name, text }) => {
        const item = choice(name.replaceAll('-', ' '), headOf(text), () => choose(text));
        item.dataset.script = name;
        return item;
      }),
    ),
    html('h3', {}, 'Your own script'),
    own,
    mistakes,
    html('div', { class: 'buttons' }, run, draft.menu),
  );
}

/** Returns the comment at the top of the script. */
function headOf(text: string): string {
  const lines = text.split('\n');
  const end = lines.findIndex(line => !line.startsWith('#'));
  const head = lines.slice(0, Math.max(0, end)).map(line => line.replace(/^#+\s*/, ''));
  return head.join(' ');
}
