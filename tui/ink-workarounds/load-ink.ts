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

/** @param load imports the module that imports Ink */
export async function loadInk<Module>(load: () => Promise<Module>): Promise<Module> {
  const before = { ...process.env };
  Object.assign(process.env, WHILE_LOADING);
  // Yoga 3.2 would read its embedded WebAssembly with `fetch`, which loads and compiles Node's whole HTTP client.
  const { fetch } = globalThis;
  Object.assign(globalThis, { fetch: undefined });
  try {
    return await load();
  } finally {
    if (fetch !== undefined) Object.assign(globalThis, { fetch });
    for (const name of Object.keys(WHILE_LOADING)) {
      if (before[name] === undefined) delete process.env[name];
      else process.env[name] = before[name];
    }
  }
}
