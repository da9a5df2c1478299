/**
 * A card about the page itself, such as a link that cannot be used. It stays until another run begins.
 *
 * @module
 */
import { byId, foreignText, html } from '../../../../src/explain/page/viewer/elements.ts';

export function showNotice(text: string, choice?: { readonly name: string; readonly run: () => void }): void {
  const card = html('div', { class: 'card notice', role: 'alert' }, html('p', {}, foreignText(text)));
  if (choice !== undefined) {
    const button = html('button', { type: 'button' }, choice.name);
    button.addEventListener('click', choice.run);
    card.append(button);
  }
  byId('notice').replaceChildren(card);
  byId('notice').hidden = false;
}

export function hideNotice(): void {
  byId('notice').hidden = true;
}
