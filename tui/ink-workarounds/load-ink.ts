/**
 * Loads Ink.
 *
 * Reason: Ink 8 and React choose their development modes by the user's environment, and Yoga 3.2 loads Node's HTTP client.
 * Ends with: no version is known to.
 *
 * @module
 */

/** The environment in which Ink and React are loaded. */
const WHILE_LOADING: Readonly<Record<string, string>> = {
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
