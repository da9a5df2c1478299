/**
 * Installs the package in every way of docs/install.md. Each project compiles a strict TypeScript file and runs it.
 * The short form tries only the clone and the package file.
 *
 * @module
 */
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempDisposableSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { shippedFile } from '../../src/base/config/load-config.ts';
import { freePorts } from '../helpers/free-ports.ts';
import { inLongForm } from '../helpers/long-form.ts';
import { runCommand } from '../helpers/run-command.ts';
import { hasProgram } from '../helpers/serve.ts';
import { skipFile } from '../helpers/skip-file.ts';

const test = suite('ways to install');
let folder = '';
const clone = (): string => join(folder, 'clone');

const PROGRAM = `import { startCluster } from 'raftkv-tui';
import { checkLinearizable } from 'raftkv-tui/check';
import { startRedis } from 'raftkv-tui/test';

const cluster = await startCluster({ nodes: 1 });
await cluster.put('greeting', 'hello');
const { value } = await cluster.get('greeting');
await cluster.stop();
const server = await startRedis();
await server.stop();
console.log(value, new URL(server.url).protocol, checkLinearizable([]).verdict);

// Each line is an error only if its entry point has real types.
export function misuse(): void {
  // @ts-expect-error
  void startCluster({ nodes: 'three' });
  // @ts-expect-error
  checkLinearizable(3);
  // @ts-expect-error
  void server.noSuchMember;
}
`;

/** The settings of the npm that runs the tests name this project's folder, and its PATH contains this project's programs. */
const ENVIRONMENT = {
  ...Object.fromEntries(
    Object.entries(process.env).filter(
      ([name]) => !/^(npm_(?!config_(registry|cache|cafile)$)|GIT_)/.test(name),
    ),
  ),
  PATH: process.env.PATH?.split(':')
    .filter(path => !path.endsWith('node_modules/.bin'))
    .join(':'),
  // A registry behind a proxy may need the certificates that the runner has set aside.
  NODE_EXTRA_CA_CERTS: process.env.NODE_EXTRA_CA_CERTS ?? process.env.TEST_REGISTRY_CA_CERTS,
  npm_config_prefer_offline: 'true',
  npm_config_audit: 'false',
  npm_config_allow_git: 'all',
};

const run = (where: string, ...command: readonly string[]): Promise<string> =>
  runCommand(where, command, ENVIRONMENT);

test.before(() => {
  folder = mkdtempSync(join(tmpdir(), 'raftkv-install-'));
});
// Deleting all these projects can take minutes on a busy machine. A command prints signs of life meanwhile.
test.after(async () => void (await run(tmpdir(), 'rm', '-rf', folder)));

/** Commits the files of this working tree, including uncommitted changes, to a new repository. */
async function createClone(): Promise<void> {
  const files = await run(
    shippedFile('.'),
    'git',
    'ls-files',
    '-z',
    '--cached',
    '--others',
    '--exclude-standard',
  );
  for (const file of files
    .split('\0')
    .filter(name => statSync(shippedFile(name), { throwIfNoEntry: false })?.isFile())) {
    mkdirSync(dirname(join(clone(), file)), { recursive: true });
    copyFileSync(shippedFile(file), join(clone(), file));
  }
  await run(clone(), 'git', 'init', '-q');
  await run(clone(), 'git', 'add', '.');
  const settings = ['user.name=test', 'user.email=test@localhost', 'commit.gpgsign=false', 'gc.auto=0'];
  await run(clone(), 'git', ...settings.flatMap(setting => ['-c', setting]), 'commit', '-qm', 'test');
}

/** Returns what the package manager has printed. @param add its command that adds a dependency */
async function worksWhenInstalled(
  name: string,
  source: string,
  add = ['npm', 'install', '--save-dev'],
): Promise<string> {
  const project = join(folder, name);
  mkdirSync(project, { recursive: true });
  writeFileSync(join(project, 'package.json'), '{ "private": true, "type": "module" }');
  writeFileSync(join(project, 'main.ts'), PROGRAM);
  const installed = await run(project, 'sh', '-c', '"$@" 2>&1', 'sh', ...add, source);
  const compiler = [process.execPath, shippedFile('node_modules/typescript/bin/tsc')];
  const nodeTypes = ['--types', 'node', '--typeRoots', shippedFile('node_modules/@types')];
  await run(
    project,
    ...compiler,
    '--strict',
    '--module',
    'nodenext',
    '--target',
    'es2023',
    ...nodeTypes,
    'main.ts',
  );
  assert.is(await run(project, process.execPath, 'main.js'), 'hello redis: linearizable\n');
  assert.match(await run(project, 'node_modules/.bin/raftkv', '--version'), /^\d+\.\d+\.\d+/);
  await packsItself(project, 'node_modules/.bin/raftkv');
  return installed;
}

/** The tools read files of the package besides its bundles, such as the hooks of `try` and the page of the lab. */
async function runsEveryProduct(project: string): Promise<void> {
  const raftkv = (...args: readonly string[]): Promise<string> =>
    run(project, 'node_modules/.bin/raftkv', ...args);
  const port = String(await freePorts(10));
  const script = 'put greeting hello; get greeting';
  assert.match(
    await run(project, 'node_modules/.bin/raftkv-tui', '--nodes', '3', '--port', port, '--exec', script),
    'hello',
  );
  // This program is in the clone, because it needs ioredis. It has a bug, so `try` fails.
  const program = join(clone(), 'examples/programs/job-twice.mjs');
  const tried = await run(
    project,
    'sh',
    '-c',
    `node_modules/.bin/raftkv try --bail -- node '${program}'; true`,
  );
  assert.match(tried, /job-twice\.mjs:\d+/);
  const node = 'node_modules/raftkv-tui/examples/nodes/node.mjs';
  assert.match(await raftkv('challenge', '1', '--node', node, '--time-limit', '2'), /^PASS/m);
  await raftkv('lab', '--out', 'lab.html');
  assert.match(readFileSync(join(project, 'lab.html'), 'utf8'), '<script');
  assert.ok(existsSync(join(project, 'node_modules/raftkv-tui/tools/challenge/course/go/0node/main.go')));
}

/** Unpacks what `deploy` would copy to a host, and runs a command that needs piscina there. Returns that folder. */
async function packsItself(project: string, ...raftkv: readonly string[]): Promise<string> {
  const image = mkdtempSync(join(folder, 'image-'));
  await run(project, ...raftkv, 'deploy', join(clone(), 'config.txt'), '--write-container', image);
  await run(image, 'tar', '-xzf', 'program.tar.gz');
  assert.ok(existsSync(join(image, 'dist/src/cli/main.js')));
  await run(image, 'bin/raftkv', 'sim', '--seeds', '2');
  return image;
}

test('npm ci builds a fresh clone', async () => {
  await createClone();
  await run(clone(), 'npm', 'ci');
  assert.ok(existsSync(join(clone(), 'dist/.built')));
});

inLongForm(test)('a linked clone', async () => {
  await worksWhenInstalled('linked', clone());
});

test('a package file', async () => {
  const printed = await run(clone(), 'npm', 'pack', '--silent', '--pack-destination', folder);
  const installed = await worksWhenInstalled('packed', join(folder, printed.trim()));
  assert.not.match(installed, /install.scripts/);
  await runsEveryProduct(join(folder, 'packed'));
  assert.is(await run(clone(), 'git', 'status', '--porcelain'), '');
});

inLongForm(test)('a git URL', async () => {
  await worksWhenInstalled('from-git', `git+file://${clone()}`);
  await runsEveryProduct(join(folder, 'from-git'));
});

inLongForm(test)('a git URL with npm install --global', async () => {
  const prefix = join(folder, 'global');
  await run(folder, 'npm', 'install', '--global', '--prefix', prefix, `git+file://${clone()}`);
  await packsItself(folder, join(prefix, 'bin/raftkv'));
});

const packageFile = (): string => join(folder, readdirSync(folder).find(name => name.endsWith('.tgz')) ?? '');

inLongForm(test)('deploy from an alias keeps the path that the systemd units of 0.12 name', async () => {
  const project = join(folder, 'alias');
  mkdirSync(project);
  writeFileSync(join(project, 'package.json'), '{ "private": true }');
  await run(project, 'npm', 'install', `store@file:${packageFile()}`);
  const image = await packsItself(project, 'node_modules/.bin/raftkv');
  assert.match(
    await run(image, process.execPath, 'node_modules/store/dist/src/cli/main.js', '--version'),
    /^\d/,
  );
});

inLongForm(test)('deploy from a global installation of pnpm', async () => {
  const home = join(folder, 'pnpm-home');
  const pnpm = [
    'env',
    `PNPM_HOME=${home}`,
    `PATH=${home}:${ENVIRONMENT.PATH}`,
    'npx',
    '--yes',
    'pnpm@10.34.10',
  ];
  await run(folder, ...pnpm, 'add', '--global', packageFile());
  await packsItself(folder, join(home, 'raftkv'));
});

inLongForm(test)('deploy from Plug’n’Play of Yarn 4', async () => {
  const project = join(folder, 'plug-n-play');
  mkdirSync(project);
  writeFileSync(join(project, 'package.json'), '{ "private": true }');
  const registry = new URL((await run(project, 'npm', 'config', 'get', 'registry')).trim());
  const settings = {
    npmRegistryServer: registry,
    unsafeHttpWhitelist: [registry.hostname],
    globalFolder: join(folder, 'yarn-4'),
    enableTelemetry: false,
  };
  writeFileSync(join(project, '.yarnrc.yml'), JSON.stringify(settings));
  const yarn = ['npx', '--yes', '--package', '@yarnpkg/cli-dist@4.9.2', 'yarn'];
  await run(project, ...yarn, 'add', `raftkv-tui@file:${packageFile()}`);
  await packsItself(project, ...yarn, 'raftkv');
});

inLongForm(test)('a git URL with Yarn 1', async () => {
  await worksWhenInstalled('yarn', `git+file://${clone()}`, [
    ...['npx', '--yes', 'yarn@1.22.22', 'add', '--dev'],
    ...['--cache-folder', join(folder, 'yarn-cache')],
  ]);
});

inLongForm(test)('a git URL with pnpm 10, after the user has allowed the build', async () => {
  const url = `git+file://${clone()}`;
  const commit = (await run(clone(), 'git', 'rev-parse', 'HEAD')).trim();
  mkdirSync(join(folder, 'pnpm'));
  writeFileSync(
    join(folder, 'pnpm/pnpm-workspace.yaml'),
    `onlyBuiltDependencies:\n  - "raftkv-tui@${url}#${commit}"\n`,
  );
  await worksWhenInstalled('pnpm', url, ['npx', '--yes', 'pnpm@10.34.10', 'add', '--save-dev']);
});

test('npx starts a built clone without a build, even after a change', async () => {
  const builtMs = (): number => statSync(join(clone(), 'dist/.built')).mtimeMs;
  const before = builtMs();
  utimesSync(join(clone(), 'src/index.ts'), new Date(), new Date());
  const printed = await run(clone(), 'npx', '--cache', join(folder, 'cache'), 'raftkv-tui', '--version');
  assert.match(printed, /^\d+\.\d+\.\d+/);
  assert.is(builtMs(), before);
});

/** A new project needs the registry for the package's dependency. The empty cache keeps npm from answering without it. */
async function hasRegistry(): Promise<boolean> {
  using cache = mkdtempDisposableSync(join(tmpdir(), 'raftkv-cache-'));
  try {
    await run(cache.path, 'npm', 'view', 'piscina', 'version', '--cache', cache.path, '--fetch-retries', '0');
    return true;
  } catch (error) {
    process.stdout.write(`skipped: needs npm's registry, which does not answer\n${error}\n`);
    return false;
  }
}

if (hasProgram('git') && existsSync(shippedFile('.git')) && (await hasRegistry())) test.run();
else skipFile('ways to install');
