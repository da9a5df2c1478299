/** Tests that every page of the manual can be reached from the README, and that every link has a target. */
import { existsSync, readdirSync } from 'node:fs';
import { join, posix, resolve, sep } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { PAGES } from '../bench/readme.ts';
import { readProjectText } from './helpers/project-text.ts';

const ROOT = resolve(import.meta.dirname, '..');
const MANUAL = readdirSync(join(ROOT, 'docs'), { recursive: true, encoding: 'utf8' })
  .filter(name => name.endsWith('.md'))
  .map(name => `docs/${name.replaceAll(sep, '/')}`);

const read = (page: string): string => readProjectText(join(ROOT, page));
const withoutCode = (page: string): string => read(page).replace(/^```.*?^```/gms, '');

const linksOf = (page: string) =>
  Array.from(withoutCode(page).matchAll(/\]\((?!\w+:)([^)\s#]*)(?:#([^)]*))?\)/g), ([, path, anchor]) => ({
    page,
    target: path ? posix.join(posix.dirname(page), path) : page,
    anchor,
  }));

/** Returns the anchors that GitHub gives to the headings. */
const anchorsOf = (page: string): readonly string[] =>
  Array.from(withoutCode(page).matchAll(/^#+ (.*)/gm), ([, title = '']) =>
    title
      .toLowerCase()
      .replace(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  );

test('every link leads to a file, and to a heading if it names one', () => {
  const decisions = readdirSync(join(ROOT, 'decisions')).map(name => `decisions/${name}`);
  const others = ['README.md', 'ARCHITECTURE.md', 'CONTRIBUTING.md', 'CHANGELOG.md', ...decisions];
  const links = [...MANUAL, ...others, 'tests/README.md', 'bench/README.md', 'bench/figures.md'].flatMap(
    linksOf,
  );
  const broken = links.filter(
    ({ target, anchor }) =>
      !existsSync(join(ROOT, target)) || (anchor !== undefined && !anchorsOf(target).includes(anchor)),
  );
  assert.ok(links.length > 100, `${links.length} links`);
  assert.equal(broken, []);
});

test('every test that the guarantees name exists', () => {
  const files = read('docs/reference/guarantee-details.md').match(/(?<=`)tests\/[^`]+/g) ?? [];
  assert.ok(files.length > 20);
  assert.equal(
    files.filter(file => !existsSync(join(ROOT, file))),
    [],
  );
});

test('every page is linked from the README or from the first page of its folder', () => {
  const firstPages = ['README.md', ...MANUAL.filter(page => page.endsWith('/README.md'))];
  const linked = new Set(firstPages.flatMap(linksOf).map(({ target }) => target));
  assert.equal(
    MANUAL.filter(page => !linked.has(page)),
    [],
  );
});

test('the first screen of the README has both commands and the picture, and CI runs the second as it stands', () => {
  const [firstScreen = ''] = read('README.md').split('\n## ');
  const block = /^```sh\n(.*?)\n```/ms.exec(firstScreen)?.[1] ?? '';
  const [start, runTests, ...others] = block.split('\n').map(line => line.replace(/\s+#.*/, ''));
  assert.equal([start, others], ['npm ci && npx raftkv-tui', []]);
  assert.ok(read('.ci/run').split('\n').includes(`step '${runTests}' ${runTests}`), runTests);
  assert.match(firstScreen, '(docs/picture.svg)');
  assert.ok(firstScreen.split('\n').length <= 16);
});

test('the figures of speed in the README are those of the measured tables', () => {
  const list = /^## Speed\n(.*?)^## /ms.exec(read('README.md'))?.[1] ?? '';
  const figures = list.match(/[\d,]+\/s|\d\.\d\d/g) ?? [];
  const tables = read('docs/performance.md') + read('bench/figures.md');
  const cells: readonly string[] = tables.match(/(?<=\| )[\d,.]+(?:\/s)?/g) ?? [];
  assert.ok(figures.length >= 2);
  assert.equal(
    figures.filter(figure => !cells.includes(figure)),
    [],
  );
});

test('each table that a benchmark writes has its marks', () => {
  for (const [place, page] of Object.entries(PAGES))
    assert.match(read(page), new RegExp(`<!-- ${place}:begin -->.*<!-- ${place}:end -->`, 's'), place);
});

test.run();
