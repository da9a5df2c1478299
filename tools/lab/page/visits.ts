/**
 * Remembers what the user saw at each entry of the browser's history, so that Back and Forward return to it.
 *
 * @module
 */
import type { LinkTarget } from '../experiment/link.ts';
import { store, stored } from './stored.ts';

export type Place =
  { readonly kind: 'essay'; readonly scrollY: number } | ({ readonly kind: 'run' } & LinkTarget);

const MAX_PLACES = 50;

/** The state of an entry of the history is its id. */
const idOfEntry = (): string | null => (typeof history.state === 'string' ? history.state : null);

/** Changes the link in the address, and stays at the same entry. */
export const setAddress = (code: string): void => history.replaceState(history.state, '', `#${code}`);

export class Visits {
  /** The run that the page showed before a reload. */
  readonly reloaded: LinkTarget | null = null;
  readonly #places = new Map<string, Place>();
  readonly #placeNow: (scrollY: number) => Place | null;
  #id: string | null = null;
  #scrollY = 0;

  /** @param placeNow returns what the page shows, or null if it shows nothing yet */
  constructor(placeNow: (scrollY: number) => Place | null) {
    this.#placeNow = placeNow;
    history.scrollRestoration = 'manual';
    // A reload opens the address anew. Only a return from another page continues.
    const [load] = performance.getEntriesByType('navigation') as PerformanceNavigationTiming[];
    const kept = JSON.parse(stored('places', 'tab') ?? '[]') as readonly (readonly [string, Place])[];
    for (const [id, place] of kept)
      if (id !== idOfEntry() || load?.type === 'back_forward' || place.kind === 'essay')
        this.#places.set(id, place);
      else this.reloaded = place;
    // The browser may scroll to the next link before it reports that link.
    const noteScroll = (): void => {
      if (idOfEntry() === this.#id) this.#scrollY = scrollY;
    };
    addEventListener('scroll', noteScroll);
    addEventListener('click', noteScroll, { capture: true });
    addEventListener('pagehide', () => {
      this.#remember();
      store('places', JSON.stringify([...this.#places]), 'tab');
    });
  }

  /** Must be called when the address has changed, and before the page changes. Returns null unless the user was at this entry before. */
  arrive(): Place | null {
    const id = idOfEntry() ?? Math.random().toString(36);
    if (id === this.#id) return null;
    this.#remember();
    this.#id = id;
    this.#scrollY = scrollY;
    history.replaceState(id, '');
    return this.#places.get(id) ?? null;
  }

  /** Begins a new entry for a run that a menu opens. */
  add(code: string): void {
    history.pushState(null, '', `#${code}`);
    this.arrive();
  }

  #remember(): void {
    const place = this.#placeNow(this.#scrollY);
    if (this.#id === null || place === null) return;
    this.#places.delete(this.#id);
    this.#places.set(this.#id, place);
    const [oldest] = this.#places.keys();
    if (this.#places.size > MAX_PLACES && oldest !== undefined) this.#places.delete(oldest);
  }
}
