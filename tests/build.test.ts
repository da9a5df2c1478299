/**
 * Tests `npm run build`: only a changed source causes a build, and two builds can run at the same time.
 *
 * @module
 */
import { spawn } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { shippedFile } from '../src/base/config/load-config.ts';

const test = suite('the build');
const folder = mkdtempSync(join(tmpdir(), 'raftkv-build-'));
const at = (...path: readonly string[]): string => join(folder, ...path);

const PROGRAMS = ['src/cli/main', 'tui/main'];

const FILES: Readonly<Record<string, string>> = {
  'package.json': '{"name":"small","version":"1.0.0","type":"module"}',
  'package-lock.json': '',
  'tsconfig.json': readFileSync(shippedFile('tsconfig.json'), 'utf8'),
  'src/cli/main.ts': '',
  'tools/try/test-store/entry/index.ts': "export const entry = 'a test loads it';\n",
  'workers/node.ts': '',
  'tui/main.ts': '',
  'tests/some.test.ts': '',
};

/** Creates a project with the build scripts of this one. The large bundles are left out, because their modules are missing. */
test.before(() => {
  mkdirSync(at('scripts'));
  for (const name of readdirSync(shippedFile('scripts')).filter(name => name.endsWith('.js'))) {
    const script = readFileSync(shippedFile(`scripts/${name}`), 'utf8');
    const bundles = script.matchAll(/^export async function (bundle\w+)/gm);
    const without = Array.from(bundles, ([, bundle]) => `export const ${bundle} = () => {};\n`).join('');
    writeFileSync(at('scripts', name), /^bundle-(?!entries)/.test(name) ? without : script);
  }
  for (const [name, contents] of Object.entries(FILES)) {
    mkdirSync(dirname(at(name)), { recursive: true });
    writeFileSync(at(name), contents);
  }
  symlinkSync(shippedFile('node_modules'), at('node_modules'));
});
test.after(() => rmSync(folder, { recursive: true, force: true }));

async function build(): Promise<void> {
  const child = spawn(process.execPath, [at('scripts/build.js')], { stdio: ['ignore', 'ignore', 'pipe'] });
  const said = text(child.stderr);
  const status = await new Promise(resolve => child.once('exit', resolve));
  assert.equal([status, await said], [0, '']);
}

const builtMs = (): number => statSync(at('dist/.built')).mtimeMs;

test('two builds at once make the whole program', async () => {
  await Promise.all([build(), build()]);
  for (const program of PROGRAMS) assert.ok(existsSync(at('dist', `${program}.js`)));
  const entry: unknown = createRequire(at('main.cjs'))('./dist/commonjs/tools/try/test-store/entry/index.js');
  assert.is((entry as { entry: string }).entry, 'a test loads it');
  assert.not(existsSync(at('dist/.building')));
});

test('a changed source causes a build, and a changed test does not', async () => {
  const before = builtMs();
  writeFileSync(at('tests/some.test.ts'), '// changed');
  await build();
  assert.is(builtMs(), before);
  writeFileSync(at('src/cli/main.ts'), "export const changed = 'yes';\n");
  await build();
  assert.match(readFileSync(at('dist/src/cli/main.js'), 'utf8'), /changed = "yes"/);
});

test('the lock of a build that was killed keeps nobody waiting', async () => {
  const ended = spawn(process.execPath, ['--version'], { stdio: 'ignore' });
  await new Promise(resolve => ended.once('exit', resolve));
  writeFileSync(at('dist/.building'), String(ended.pid));
  writeFileSync(at('tui/main.ts'), "export const stays = 'changed';\n");
  await build();
  assert.match(readFileSync(at('dist/tui/main.js'), 'utf8'), /changed/);
});

test.run();
