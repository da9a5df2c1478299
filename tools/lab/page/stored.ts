/**
 * Keeps texts in the browser over a reload. A browser may refuse this, for example in a private window or a sandboxed frame.
 *
 * @module
 */
const PREFIX = 'raftkv-lab:';

/** `tab`: only this tab sees the text, and the text ends with the tab. */
type Scope = 'browser' | 'tab';

const storageOf = (scope: Scope): Storage => (scope === 'tab' ? sessionStorage : localStorage);

export function stored(name: string, scope: Scope = 'browser'): string | null {
  try {
    return storageOf(scope).getItem(PREFIX + name);
  } catch {
    return null;
  }
}

/** Returns whether the browser has kept the text. */
export function store(name: string, text: string, scope: Scope = 'browser'): boolean {
  try {
    storageOf(scope).setItem(PREFIX + name, text);
    return true;
  } catch {
    return false;
  }
}
