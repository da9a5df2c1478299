/**
 * Generates the table in docs/develop/programs.md from the tests of the programs. The title of each test has the form `PROGRAM: what holds`. Run
 * this file with `write` to update the page.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';

const test = suite('docs/develop/programs.md');
const root = new URL('../', import.meta.url);
const page = new URL('docs/develop/programs.md', root);

/** Paths below `tests/`. */
const FILES = [
  'e2e/job-queues',
  'e2e/debian-queues',
  'e2e/script-programs',
  'e2e/socket-io',
  'e2e/session-store',
  'cluster/gateway/libraries/client-side-cache',
  'cluster/gateway/libraries/php-sessions',
];

/** Versions of the programs of Debian 12. */
const DEBIAN: Readonly<Record<string, string>> = {
  Celery: '5.2',
  RQ: '1.13',
  Sidekiq: '6.4',
  'PHP sessions': '5.3',
};
const DEBIAN_PACKAGES: Readonly<Record<string, string>> = {
  Celery: 'python3-celery',
  RQ: 'python3-rq',
  Sidekiq: 'ruby-sidekiq',
  'PHP sessions': 'php-redis',
};
/** npm packages whose names differ from the name in the title. */
const PACKAGES: Readonly<Record<string, readonly string[]>> = {
  'node-redis': ['redis'],
  'Spring Session': ['ioredis'],
  '@socket.io/redis-adapter': ['@socket.io/redis-adapter', 'socket.io'],
  '@socket.io/redis-streams-adapter': ['@socket.io/redis-streams-adapter', 'socket.io'],
};

/** Returns the major and minor version, or an empty text if the package does not exist. */
function versionOf(name: string): string {
  const file = ['tests/node_modules', 'node_modules']
    .map(folder => new URL(`${folder}/${name}/package.json`, root))
    .find(existsSync);
  if (file === undefined) return '';
  const { version } = JSON.parse(readFileSync(file, 'utf8')) as { readonly version: string };
  return version.split('.').slice(0, 2).join('.');
}

const versionsOf = (program: string): string =>
  PACKAGES[program]?.map(name => `${name === program ? '' : `${name} `}${versionOf(name)}`).join(', ') ??
  versionOf(program.toLowerCase());

interface Title {
  readonly program: string;
  readonly what: string;
}

/** Finds titles that are complete in the source, and titles that are built from a list of names. */
function titlesIn(source: string): readonly Title[] {
  const literal = [...source.matchAll(/^\s*(?:test|programs|withPhp)\(\s*'([^':]+): ([^']+)'/gm)];
  const made = /`\$\{program\.name\}: ([^`]+)`/.exec(source)?.[1];
  const names = made === undefined ? [] : [...source.matchAll(/^ {4}name: '([^']+)'/gm)];
  return [
    ...names.map(([, program = '']) => ({ program, what: made ?? '' })),
    ...literal.map(([, program = '', what = '']) => ({ program, what })),
  ];
}

function rowsOf(file: string): readonly string[] {
  const titles = titlesIn(readFileSync(new URL(`tests/${file}.test.ts`, root), 'utf8'));
  return titles.map(({ program, what }) => {
    const [name = ''] = program.split(',');
    const debian = DEBIAN[name];
    const version = debian === undefined ? versionsOf(name) : `${debian}†`;
    return `| ${program} | ${version} | ${what} |\n`;
  });
}

const HEAD = '| program | version | what is tested |\n|---|---|---|\n';

const withCurrentTable = (text: string): string =>
  text.replace(/\| program \|.*\n(?:\|.*\n)+/, () => HEAD + FILES.flatMap(rowsOf).join(''));

if (process.argv[2] === 'write') writeFileSync(page, withCurrentTable(readFileSync(page, 'utf8')));

test('its table is what the tests say', () => {
  const written = readFileSync(page, 'utf8');
  assert.is(written, withCurrentTable(written), 'npm run docs');
});

test('each file names programs, and each program has a version', () => {
  for (const file of FILES) {
    const rows = rowsOf(file);
    assert.ok(rows.length > 0, file);
    for (const row of rows) assert.not.match(row, /^\| [^|]+ \|\s+\|/, row);
  }
});

test('the versions of Debian are those installed, where they are', () => {
  for (const [program, version] of Object.entries(DEBIAN)) {
    const { stdout } = spawnSync('dpkg-query', ['-W', DEBIAN_PACKAGES[program] ?? ''], { encoding: 'utf8' });
    const installed = stdout?.trim().split('\t')[1];
    if (installed !== undefined) assert.ok(installed.startsWith(`${version}.`), `${program} ${installed}`);
  }
});

test.run();
