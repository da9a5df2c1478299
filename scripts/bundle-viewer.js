/**
 * Builds the scripts and style sheets that the replay page and the reports contain.
 *
 * @module
 */
import { join } from 'node:path';
import { BROWSER_SETTINGS, checkFeatures } from './browsers.js';
import { buildFiles } from './build-files.js';

const SOURCE = join('src', 'explain', 'page', 'viewer');
const REPORT = join('src', 'harness', 'report', 'browser');

export async function bundleViewer() {
  const { outputFiles } = await buildFiles({
    entryPoints: [
      { in: join(SOURCE, 'main.ts'), out: 'viewer' },
      { in: join(SOURCE, 'style.css'), out: 'style' },
      { in: join(REPORT, 'report.ts'), out: 'report' },
      { in: join(REPORT, 'report.css'), out: 'report' },
      { in: join('tools', 'challenge', 'report', 'browser', 'lamport.ts'), out: 'lamport' },
      { in: join('tools', 'challenge', 'report', 'browser', 'figure.ts'), out: 'figure' },
      { in: join('tools', 'challenge', 'report', 'browser', 'figure.css'), out: 'figure' },
      { in: join(SOURCE, 'terms.css'), out: 'terms' },
    ],
    outdir: join('dist', 'page'),
    bundle: true,
    minify: true,
    format: 'iife',
    ...BROWSER_SETTINGS,
    charset: 'ascii',
  });
  for (const { path, text } of outputFiles) checkFeatures(path, text);
}
