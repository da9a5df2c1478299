/**
 * Tests the published `raftkv-tui/test` with common compilers, bundlers and module loaders.
 *
 * @module
 */
import { mkdirSync, symlinkSync } from 'node:fs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { casesOf, inLongForm } from '../../../helpers/long-form.ts';
import { hasRunners, PackedProject, programFile } from '../../../helpers/packed-project.ts';

const test = suite('module kinds');
const project = hasRunners() ? new PackedProject() : null;
test.after(() => project?.remove());

const FAKE_TIMERS = `import { startRedis } from 'raftkv-tui/test';
test('the store does not hear of it', async () => {
  import.meta.jest.useFakeTimers();
  const server = await startRedis();
  await server.advance(1000);
  await server.loseReply('GET');
  expect(await server.findings()).toStrictEqual([]);
  await server.stop();
});
`;

const TYPED = `import { type Finding, type RedisServer, startRedis } from 'raftkv-tui/test';
async function main(): Promise<void> {
  const server: RedisServer = await startRedis({ nodes: 1 });
  const port: number = server.port;
  await server.disconnect();
  const findings: readonly Finding[] = await server.findings();
  console.log(port > 0, findings.length);
}
void main();
`;

/** The install script of esbuild may replace its command with a binary, which Node.js cannot run. */
const ESBUILD = `require(process.argv[2]).buildSync({ entryPoints: ['main.cjs'], bundle: true, platform: 'node', outfile: 'built.js' });\n`;

const WEBPACK = `const options = { mode: 'development', target: 'node', entry: './main.cjs', output: { path: __dirname, filename: 'packed.js' } };
require(process.argv[2])(options, (error, stats) => {
  if (error !== null || stats.hasErrors()) throw error ?? new Error(stats.toString());
});
`;

/** Combinations of the module kind and the module resolution. */
const RULES = [
  ['commonjs', 'node'],
  ['node16', 'node16'],
  ['es2022', 'bundler'],
] as const;

function tryAll(tried: PackedProject): void {
  inLongForm(test)('jest with modules of ECMAScript and fake timers', () => {
    tried.write('jest-esm/fake.test.mjs', FAKE_TIMERS);
    const args = [programFile('jest/bin/jest.js'), '--rootDir', '.', '--testMatch', '**/*.mjs'];
    const { status, text } = tried.node('jest-esm', args, '--experimental-vm-modules');
    assert.is(status, 0, text);
  });

  test('TypeScript 5.0 knows the types, whatever the rules; tsx runs them', () => {
    tried.write('typed/main.ts', TYPED);
    // TypeScript 5.0 cannot read the current types of Node.js.
    mkdirSync(tried.at('node_modules/@types'));
    symlinkSync(programFile('types-of-node-20'), tried.at('node_modules/@types/node'));
    for (const [module, resolution] of casesOf(RULES, 1)) {
      const rules = ['--module', module, '--moduleResolution', resolution];
      const flags = [
        '--types',
        'node',
        '--noEmit',
        '--strict',
        '--skipDefaultLibCheck',
        '--target',
        'es2022',
        ...rules,
      ];
      const checked = tried.node('typed', [programFile('typescript/bin/tsc'), ...flags, 'main.ts']);
      assert.is(checked.status, 0, checked.text);
    }
    const { status, text } = tried.node('typed', [programFile('tsx/dist/cli.mjs'), 'main.ts']);
    assert.equal([status, text], [0, 'true 0\n']);
  });

  test('esbuild and webpack may take it into their output', () => {
    const main = `require('raftkv-tui/test').startRedis().then(({ port }) => console.log(port > 0));\n`;
    tried.write('bundled/main.cjs', main);
    tried.write('bundled/webpack.cjs', WEBPACK);
    tried.write('bundled/esbuild.cjs', ESBUILD);
    const bundlers = [
      [['esbuild.cjs', programFile('esbuild')], 'built.js'],
      [['webpack.cjs', programFile('webpack')], 'packed.js'],
    ] as const;
    for (const [args, output] of casesOf(bundlers, 1)) {
      const built = tried.node('bundled', args);
      assert.is(built.status, 0, built.text);
      assert.equal(tried.node('bundled', [output]), { status: 0, text: 'true\n' });
    }
  });
}

if (project === null) test.skip('all of them', () => {});
else tryAll(project);

test.run();
