/**
 * Loads Ink.
 *
 * Reason: Ink 6 draws nothing if `CI` is set, and Yoga 3.2 loads Node's HTTP client.
 * Ends with: Ink 7 for `CI`, which has the option `interactive`; no version yet for Yoga.
 *
 * @module
 */

/** The environment in which Ink and React are loaded. They read these variables only then. */
const WHILE_LOADING: Readonly<Record<string, string>> = {
  // In CI, Ink draws nothing before the program ends.
  CI: 'false',
  CONTINUOUS_INTEGRATION: 'false',
  // Ink would look for React's developer tools.
  DEV: 'false',
  // The development build of React records every render and never frees the records.
  NODE_ENV: 'production',
};

/** Loads Ink and the components. Modes that draw no screen start faster without them. */
export async function loadApp(): Promise<typeof import('../app/mount.js')> {
  const before = { ...process.env };
  Object.assign(process.env, WHILE_LOADING);
  // Yoga 3.2 would read its embedded WebAssembly with `fetch`, which loads and compiles Node's whole HTTP client.
  const { fetch } = globalThis;
  Object.assign(globalThis, { fetch: undefined });
  try {
    return await import('../app/mount.js');
  } finally {
    if (fetch !== undefined) Object.assign(globalThis, { fetch });
    for (const name of Object.keys(WHILE_LOADING)) {
      if (before[name] === undefined) delete process.env[name];
      else process.env[name] = before[name];
    }
  }
}
