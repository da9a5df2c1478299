/**
 * Builds `dist/page/lab.html`. The page is one file with the simulator and its user interface, and loads nothing else.
 *
 * @module
 */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { deflateRawSync } from 'node:zlib';
import { build } from 'esbuild';
import { BROWSER_SETTINGS, checkFeatures } from './browsers.js';
import { writeWhole } from './build-files.js';
import { checkGlobals, LAB_GLOBALS, labModules } from './lab-platform.js';
import { licencesOf } from './licences.js';

const SOURCE = join('tools', 'lab');
const PAGE = join(SOURCE, 'page');
const OUTPUT = join('dist', 'page', 'lab.html');
/** `raftkv lab --open` opens this file, because xdg-open, open and explorer drop the `#essay` of a file's address. */
const TO_ESSAY = `<!doctype html>
<meta charset="utf-8">
<meta http-equiv="refresh" content="0; url=lab.html#essay">
<title>raftkv lab</title>
<a href="lab.html#essay">The essay</a>
`;

/** Leaves out the workloads that the editor does not have. Their judges are large. */
const fewWorkloads = {
  name: 'few-workloads',
  setup(build) {
    const filter = /^\.\/(?:kafka|lin-kv|transactions)\.ts$/;
    build.onResolve({ filter }, ({ path, importer }) =>
      importer.endsWith(join('challenge', 'workloads', 'create-workload.ts'))
        ? { path, namespace: 'left-out' }
        : undefined,
    );
    build.onLoad({ filter: /.*/, namespace: 'left-out' }, () => ({
      contents: 'export const createKafka = null, createLinKv = null, createTransactions = null;',
    }));
  },
};

const SETTINGS = {
  bundle: true,
  minify: true,
  write: false,
  metafile: true,
  format: 'iife',
  platform: 'browser',
  ...BROWSER_SETTINGS,
  charset: 'ascii',
  logLevel: 'warning',
  logOverride: { 'import-is-undefined': 'error' },
  define: LAB_GLOBALS,
  plugins: [labModules],
};

/** @throws Error if the code needs Node.js, or a newer browser */
export async function bundleForLab(entry, settings = {}) {
  const { outputFiles, metafile } = await build({ ...SETTINGS, entryPoints: [entry], ...settings });
  const text = outputFiles[0].text.trim();
  checkGlobals(text, metafile);
  checkFeatures(entry, text);
  return { text, metafile };
}

const hashOf = text => `'sha256-${createHash('sha256').update(text).digest('base64')}'`;

/** Returns the example scripts as JSON. The text must not contain anything that ends the script element. */
function examples() {
  const names = readdirSync('examples').filter(name => name.endsWith('.chaos'));
  const scripts = names.sort().map(name => ({
    name: name.replace(/\.chaos$/, ''),
    text: readFileSync(join('examples', name), 'utf8').replaceAll('\r\n', '\n'),
  }));
  return JSON.stringify(scripts).replaceAll('<', '\\u003c');
}

/** Libraries that only the page needs. */
const LIBRARIES = ['buffer/', 'acorn'];

function hasLibraries() {
  const { resolve: find } = createRequire(import.meta.url);
  try {
    for (const name of LIBRARIES) find(name);
    return true;
  } catch {
    return false;
  }
}

/** People pass the page on as one file, so it contains its own licence and those of its packages. */
function licenceComment(metafiles) {
  const text = `raftkv-tui\n\n${readFileSync('LICENSE', 'utf8')}\n${licencesOf(metafiles)}`;
  // Two hyphens could end the comment.
  return `<!--\n${text.replace(/-{2,}/g, hyphens => '='.repeat(hyphens.length))}\n-->\n`;
}

export async function bundleLab() {
  if (!hasLibraries()) {
    process.stderr.write('the page of the lab is left out: npm ci installs what it lacks\n');
    return;
  }
  const metafiles = [];
  const textOf = async (entry, settings) => {
    const { text, metafile } = await bundleForLab(entry, settings);
    metafiles.push(metafile);
    return text;
  };
  const [worker, nodeWorker, script, look, palette] = await Promise.all([
    textOf(join(PAGE, 'worker.ts')),
    textOf(join(PAGE, 'editor', 'thread.ts'), { charset: 'utf8', plugins: [fewWorkloads, labModules] }),
    textOf(join(PAGE, 'main.ts')),
    textOf(join(PAGE, 'lab.css'), { inject: [] }),
    textOf(join('src', 'harness', 'report', 'palette.ts'), { format: 'esm', inject: [] }),
  ]);
  const { PALETTE_CSS: colours } = await import(`data:text/javascript,${encodeURIComponent(palette)}`);
  const style = `${colours}${look}`;
  const policy = `default-src 'none'; script-src ${hashOf(script)} blob:; worker-src blob:; style-src ${hashOf(style)}; img-src data:; base-uri 'none'; form-action 'none'`;
  const fill = {
    POLICY: policy,
    ' id="version"></span>': ` id="version">${JSON.parse(readFileSync('package.json', 'utf8')).version}</span>`,
    '<style></style>': `<style>${style}</style>`,
    ' id="examples"></script>': ` id="examples">${examples()}</script>`,
    // Packed, because this program alone is two thirds of the page.
    ' id="thread"></script>': ` id="thread">${deflateRawSync(worker, { level: 9 }).toString('base64')}</script>`,
    ' id="node-thread"></script>': ` id="node-thread">${nodeWorker}</script>`,
    ' id="program"></script>': ` id="program">${script}</script>`,
  };
  const template = readFileSync(join(PAGE, 'lab.html'), 'utf8').replace(/\r?\n\s*/g, '\n');
  const page = Object.entries(fill).reduce((text, [place, part]) => {
    if (!text.includes(place)) throw new Error(`lab.html has no place for ${place}`);
    return text.replace(place, () => part);
  }, template);
  writeWhole(OUTPUT, Buffer.from(page + licenceComment(metafiles)));
  writeWhole(join('dist', 'page', 'essay.html'), Buffer.from(TO_ESSAY));
  return metafiles;
}
