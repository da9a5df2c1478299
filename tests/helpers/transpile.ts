/**
 * Transpiles the sources of a release without checking types. The types were checked when the commit was made.
 *
 * @module
 */
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { buildSync } from 'esbuild';

/** Transpiles the folders below `root` into `root/dist`. */
export function transpileSources(root: string, folders = ['src', 'tools', 'workers']): void {
  const files = folders
    .filter(folder => existsSync(join(root, folder)))
    .flatMap(folder =>
      readdirSync(join(root, folder), { recursive: true }).map(name => join(folder, String(name))),
    );
  const { outputFiles } = buildSync({
    absWorkingDir: root,
    entryPoints: files.filter(file => file.endsWith('.ts')),
    outdir: 'dist',
    outbase: '.',
    format: 'esm',
    platform: 'node',
    target: 'node26',
    tsconfigRaw: { compilerOptions: { target: 'es2025', verbatimModuleSyntax: true } },
    logLevel: 'error',
    write: false,
  });
  for (const { path, text } of outputFiles) {
    mkdirSync(dirname(path), { recursive: true });
    // This package has been renamed since.
    const renamed = text.replace('"prom-client"', '"@prometheus-io/client"');
    writeFileSync(path, renamed.replace(/( from "\.[^"]*)\.ts"/g, '$1.js"'));
  }
}
