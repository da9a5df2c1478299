import { loadInk } from '../ink-workarounds/load-ink.js';

/** Loads Ink and the components. Modes that draw no screen start faster without them. */
export const loadApp = (): Promise<typeof import('./mount.js')> => loadInk(() => import('./mount.js'));
