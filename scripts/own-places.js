/**
 * Corrects paths in bundles. Modules find other files relative to their own location, so each keeps the location of its source.
 *
 * @module
 */
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';

let filter;

/** Matches the modules that use their own location. esbuild loads all other modules itself, which is much faster. */
function placedModules() {
  filter ??= new RegExp(
    ['src', 'tools', 'tui']
      .flatMap(folder => readdirSync(folder, { recursive: true }).map(name => join(folder, name)))
      .filter(path => /\.tsx?$/.test(path) && readFileSync(path).includes('import.meta.url'))
      .map(path => `${RegExp.escape(sep + path)}$`)
      .join('|'),
  );
  return filter;
}

/** Returns an esbuild plugin for a bundle in `folder`. */
export const ownPlaces = folder => ({
  name: 'own-places',
  setup({ onLoad }) {
    onLoad({ filter: placedModules() }, ({ path }) => {
      const url = `new URL('${relative(folder, path).replaceAll(sep, '/')}', import.meta.url).href`;
      // No replacement adds or removes a line, so the lines in the source maps stay right.
      const contents = readFileSync(path, 'utf8').replaceAll('import.meta.url', url);
      return { contents, loader: 'ts', resolveDir: dirname(path) };
    });
  },
});
