/**
 * A text that the user writes, such as a program. The browser keeps it, and no other tab and no button can destroy it.
 *
 * A tab shows the newest text of all tabs until the user changes the text in that tab. From then on the tab keeps its own text.
 * A text that a button or another tab replaces becomes an earlier version, which the user can restore.
 *
 * @module
 */
import { html } from '../../../src/explain/page/viewer/elements.ts';
import { store, stored } from './stored.ts';

interface Version {
  readonly text: string;
  readonly label: string;
}

const MAX_VERSIONS = 20;

export class Draft {
  /** Lists the earlier versions. It is hidden while there are none. */
  readonly menu = html('select', { 'aria-label': 'Earlier versions' });
  readonly #name: string;
  readonly #start: string;
  /** The text of this tab. Null until the user changes the text here. */
  #own: string | null;
  #versions: readonly Version[] = [];

  /** @param onChange called when another tab or the menu has changed the text */
  constructor(name: string, start: string, onChange: () => void) {
    this.#name = name;
    this.#start = start;
    this.#own = stored(name, 'tab');
    this.#showVersions();
    this.menu.addEventListener('change', () => {
      const version = this.#versions[this.menu.selectedIndex - 1];
      if (version !== undefined) this.replace(version.text, 'before a restore');
      onChange();
    });
    addEventListener('storage', ({ key }) => {
      if (key?.endsWith(name) !== true) return;
      this.#showVersions();
      if (this.#own === null) onChange();
    });
  }

  /** Returns the text to show. */
  read(): string {
    return this.#own ?? stored(this.#name) ?? this.#start;
  }

  /** Returns whether the browser has kept the text. */
  write(text: string): boolean {
    const found = stored(this.#name);
    if (found !== null && found !== this.#own) this.#keep(found, 'from another tab');
    this.#own = text;
    store(this.#name, text, 'tab');
    return store(this.#name, text);
  }

  /** Writes another text, and keeps the current one as an earlier version. */
  replace(text: string, why: string): void {
    this.#own = this.read();
    this.#keep(this.#own, why);
    this.write(text);
    this.#showVersions();
  }

  #keep(text: string, why: string): void {
    if (text === this.#start) return;
    const time = new Date().toLocaleString([], { dateStyle: 'short', timeStyle: 'medium' });
    const others = this.#versions.filter(version => version.text !== text);
    this.#versions = [{ text, label: `${time}, ${why}` }, ...others].slice(0, MAX_VERSIONS);
    store(`earlier:${this.#name}`, JSON.stringify(this.#versions));
    this.#showVersions();
  }

  #showVersions(): void {
    const kept = stored(`earlier:${this.#name}`);
    if (kept !== null) this.#versions = JSON.parse(kept) as readonly Version[];
    const labels = ['Restore an earlier version…', ...this.#versions.map(({ label }) => label)];
    this.menu.replaceChildren(...labels.map(label => html('option', {}, label)));
    this.menu.hidden = this.#versions.length === 0;
  }
}
