/**
 * Checks what each folder imports, and that folders import each other in only one direction, including types. Each folder can then be
 * understood without those above it.
 *
 * Every folder below `src`, `tools` and `tui` that contains other folders is checked separately. Its subfolders count as modules, and so does each
 * file next to them. Single files are checked as well.
 *
 * @module
 */
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, posix, relative, resolve, sep } from 'node:path';
import { pathToFileURL } from 'node:url';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { readProjectText } from './helpers/project-text.ts';

const ROOT = resolve(import.meta.dirname, '..');
const isSource = (file: string): boolean => /\.tsx?$/.test(file);
const withoutEnding = (file: string): string => file.replace(/\.(tsx?|js)$/, '');

/** Returns the source files below a folder. Their paths have slashes on every system, like imports. */
const sourcesBelow = (folder: string): readonly string[] =>
  readdirSync(folder, { recursive: true })
    .map(file => String(file).replaceAll(sep, '/'))
    .filter(isSource);

const texts = new Map<string, string>();

/** Reads each file only once, although many rules look at it. */
function textOf(file: string): string {
  const text = texts.get(file) ?? readFileSync(file, 'utf8');
  texts.set(file, text);
  return text;
}

interface Rule {
  readonly folder: string;
  readonly purpose?: string;
  readonly imports: string;
}

const { LAYERS, PARTS, ENTRY_POINTS } = (await import(
  pathToFileURL(join(ROOT, 'scripts/layers.js')).href
)) as {
  LAYERS: readonly Rule[];
  PARTS: readonly Rule[];
  ENTRY_POINTS: readonly string[];
};

/** Returns everything that the text of a file imports, dynamic imports included. */
const importsIn = (text: string): readonly string[] =>
  [
    ...text.matchAll(
      /^(?:import|export)\s[^;]*?from\s+'([^']+)'|^import\s+'([^']+)'|\bimport\('([^']+)'\)/gm,
    ),
  ].map(([, one, other, dynamic]) => one ?? other ?? dynamic ?? '');

/** Returns the imports in `text`, the source of `file`, that the rule forbids. */
function forbiddenImports({ folder, imports }: Rule, file: string, text: string): readonly string[] {
  const allowed = [folder, ...imports.split(' ')];
  if (ENTRY_POINTS.some(path => file.startsWith(path))) allowed.push('tools');
  return importsIn(text).filter(target => {
    if (target.startsWith('node:')) return !allowed.includes('node:');
    const path = target.startsWith('.') ? withoutEnding(posix.join(file, '..', target)) : target;
    return !allowed.some(name => path === name || path.startsWith(`${name}/`));
  });
}

/** Returns the imports between files below `folder`, as paths without extension. */
function importsBelow(folder: string): ReadonlyMap<string, readonly string[]> {
  return new Map(
    sourcesBelow(folder).map(file => {
      const text = textOf(join(folder, file));
      const found = importsIn(text).filter(target => target.startsWith('.'));
      const targets = found.map(target => posix.join(file, '..', target));
      return [withoutEnding(file), targets.filter(target => !target.startsWith('..')).map(withoutEnding)];
    }),
  );
}

const isFolder = (name: string): boolean => name.endsWith('/');
const moduleOf = (file: string): string => (file.includes('/') ? `${file.split('/')[0]}/` : file);

type Modules = ReadonlyMap<string, ReadonlySet<string>>;

function modulesBelow(folder: string): Modules {
  const modules = new Map<string, Set<string>>();
  for (const [file, targets] of importsBelow(folder)) {
    const name = moduleOf(file);
    const others = modules.get(name) ?? new Set();
    for (const target of targets.map(moduleOf)) if (target !== name) others.add(target);
    modules.set(name, others);
  }
  return modules;
}

/** Returns a cycle of modules, or null if there is none. */
function cycleIn(
  modules: Modules,
  counts = (cycle: readonly string[]) => cycle.some(isFolder),
): readonly string[] | null {
  const cleared = new Set<string>();
  const walk = (name: string, way: readonly string[]): readonly string[] | null => {
    if (way.includes(name)) {
      const cycle = [...way.slice(way.indexOf(name)), name];
      return counts(cycle) ? cycle : null;
    }
    if (cleared.has(name)) return null;
    for (const next of modules.get(name) ?? []) {
      const cycle = walk(next, [...way, name]);
      if (cycle !== null) return cycle;
    }
    cleared.add(name);
    return null;
  };
  for (const name of modules.keys()) {
    const cycle = walk(name, []);
    if (cycle !== null) return cycle;
  }
  return null;
}

for (const rule of [...LAYERS, ...PARTS]) {
  test(`${rule.folder} imports only ${rule.imports || 'its own files'}`, () => {
    const wrong = sourcesBelow(join(ROOT, rule.folder))
      .map(file => posix.join(rule.folder, file))
      .flatMap(file =>
        forbiddenImports(rule, file, textOf(join(ROOT, file))).map(target => `${file} imports ${target}`),
      );
    assert.equal(wrong, []);
  });
}

test('the files directly in src import no package', () => {
  const rule = { folder: 'src', imports: '' };
  const wrong = readdirSync(join(ROOT, 'src'))
    .filter(isSource)
    .flatMap(file => forbiddenImports(rule, `src/${file}`, readFileSync(join(ROOT, 'src', file), 'utf8')));
  assert.equal(wrong, []);
});

test('every folder of src and tools is a layer', () => {
  const folders = ['src', 'tools'].flatMap(top =>
    readdirSync(join(ROOT, top), { withFileTypes: true })
      .filter(entry => entry.isDirectory())
      .map(({ name }) => `${top}/${name}`),
  );
  const layers = LAYERS.map(({ folder }) => folder);
  assert.equal(
    folders.filter(folder => !layers.includes(folder)),
    [],
  );
});

test('only an entry point may import a tool', () => {
  const rule = LAYERS.find(({ folder }) => folder === 'src/cli');
  assert.ok(rule);
  const text = `await import('../../tools/try/commands/try.js');`;
  assert.equal(forbiddenImports(rule, 'src/cli/registry.ts', text), []);
  assert.is(forbiddenImports(rule, 'src/cli/help.ts', text).length, 1);
});

function layerRow({ folder, purpose, imports }: Rule): string {
  const readme = `${folder}/README.md`;
  const name = existsSync(join(ROOT, readme)) ? `[\`${folder}\`](${readme})` : `\`${folder}\``;
  const layers = [
    ...new Set(imports.split(' ').flatMap(path => /^(?:src|tools)\/(\w+)/.exec(path)?.[1] ?? [])),
  ];
  return `| ${name} | ${purpose} | ${layers.join(', ') || '–'} |`;
}

test('ARCHITECTURE.md shows the table of the layers', () => {
  const file = join(ROOT, 'ARCHITECTURE.md');
  const page = readProjectText(file);
  const table = ['| layer | purpose | may import |', '|---|---|---|', ...LAYERS.map(layerRow)].join('\n');
  const wanted = page.replace(/(?<=<!-- layers:begin -->\n).*(?=<!-- layers:end -->)/s, () => `${table}\n`);
  if (process.argv[2] === 'write') writeFileSync(file, wanted);
  else assert.is(page, wanted, 'npm run docs');
});

test('a planted wrong import is found, in every form of import', () => {
  const rule = LAYERS.find(({ folder }) => folder === 'src/store');
  assert.ok(rule);
  const text = `import type { A } from '../../cluster/a.js';\nimport 'ink';\nawait import('../../../tui/b.js');\nexport * from './c.js';\nimport { d } from '../../base/d.js';\n`;
  assert.equal(forbiddenImports(rule, 'src/store/raft/b.ts', text), [
    '../../cluster/a.js',
    'ink',
    '../../../tui/b.js',
  ]);
});

function foldersWithModules(folder: string): string[] {
  const inner = readdirSync(folder, { withFileTypes: true }).filter(entry => entry.isDirectory());
  if (inner.length === 0) return [];
  return [folder, ...inner.flatMap(({ name }) => foldersWithModules(join(folder, name)))];
}

test('a cycle is found, and a path that only forks is none', () => {
  const modules = (table: Readonly<Record<string, readonly string[]>>): Modules =>
    new Map(Object.entries(table).map(([name, others]) => [name, new Set(others)]));
  assert.equal(cycleIn(modules({ 'a/': ['b', 'c'], b: ['c'], c: [] })), null);
  assert.equal(cycleIn(modules({ top: ['a'], a: ['b/'], 'b/': ['c'], c: ['a'] })), ['a', 'b/', 'c', 'a']);
});

for (const folder of [join(ROOT, 'src'), join(ROOT, 'tools'), join(ROOT, 'tui')].flatMap(
  foldersWithModules,
)) {
  test(`no cycle between the modules of ${relative(ROOT, folder)}`, () => {
    const cycle = cycleIn(modulesBelow(folder));
    assert.equal(cycle, null, cycle?.join(' → '));
  });
}

const cycleOfFiles = (imports: ReadonlyMap<string, readonly string[]>): readonly string[] | null =>
  cycleIn(new Map([...imports].map(([file, targets]) => [file, new Set(targets)])), () => true);

test('no cycle between files, types included', () => {
  assert.equal(
    cycleOfFiles(
      new Map([
        ['a', ['b']],
        ['b', ['a']],
      ]),
    ),
    ['a', 'b', 'a'],
  );
  for (const folder of ['src', 'tools', 'tui']) {
    const cycle = cycleOfFiles(importsBelow(join(ROOT, folder)));
    assert.equal(cycle, null, cycle?.join(' → '));
  }
});

test('only src/base/system reads /proc', () => {
  const readers = ['src', 'tools', 'tui', 'workers']
    .flatMap(top => sourcesBelow(join(ROOT, top)).map(file => `${top}/${file}`))
    .filter(file => !file.startsWith('src/base/system/'))
    .filter(file => /\(['`]\/proc\b/.test(textOf(join(ROOT, file))));
  assert.equal(readers, []);
});

test.run();
