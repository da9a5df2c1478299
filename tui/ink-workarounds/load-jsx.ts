/**
 * Lets Node.js import the `.tsx` files of a clone.
 *
 * Reason: Node.js 26 strips types, but does not compile JSX.
 * Ends with: no version is known to.
 *
 * @module
 */
import { readFileSync } from 'node:fs';
import { createRequire, registerHooks } from 'node:module';

export function enableJsx(): void {
  // An import would put esbuild into the bundle.
  const { transformSync } = createRequire(import.meta.url)('esbuild') as typeof import('esbuild');
  registerHooks({
    load(url, context, next) {
      if (!url.endsWith('.tsx')) return next(url, context);
      const { code } = transformSync(readFileSync(new URL(url), 'utf8'), {
        loader: 'tsx',
        jsx: 'automatic',
        sourcefile: url,
        sourcemap: 'inline',
      });
      return { format: 'module', source: code, shortCircuit: true };
    },
  });
}
