/**
 * The browsers in which the pages work. docs/learn/lab.md names the same versions.
 *
 * @module
 */
import { join } from 'node:path';

/** esbuild rewrites newer syntax, and adds `polyfills.ts` to each script. */
export const BROWSER_SETTINGS = {
  target: ['chrome132', 'firefox134', 'safari18.4'],
  inject: [join(import.meta.dirname, '..', 'src', 'base', 'polyfills.ts')],
};

/** The rest of the compiler's `lib` that one of these browsers lacks, according to MDN's browser-compat-data 8.1. */
const TOO_NEW =
  /\b(?:(?:Async)?DisposableStack|Float16Array|Atomics\.(?:pause|waitAsync)|Error\.isError|Iterator\.concat|JSON\.rawJSON|Math\.(?:sumPrecise|f16round)|RegExp\.escape)\b|\.(?:to|from|setFrom)(?:Base64|Hex)\(/;

/** @throws Error if a script needs a newer browser */
export function checkFeatures(name, script) {
  const [feature] = TOO_NEW.exec(script) ?? [];
  if (feature !== undefined)
    throw new Error(
      `${name} uses ${feature}, which some supported browsers lack: avoid it, or add it to src/base/polyfills.ts`,
    );
}
