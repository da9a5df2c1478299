import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildSync } from 'esbuild';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { shippedFile } from '../../src/base/config/load-config.ts';
import { isMeasured } from '../../src/cli/serve/engine-flags.ts';
import { freePorts } from '../helpers/free-ports.ts';
import { HANG_MS } from '../helpers/hang-limit.ts';
import { startServer, workspace } from '../helpers/serve.ts';

test('only a measured version of Node.js gets flags', () =>
  assert.equal(
    ['26.10.0', '28.0.0', '260.0.0'].map(each => isMeasured(each)),
    [true, false, false],
  ));

/** Runs `code`, and returns whether it has changed a flag of V8, and what it has printed to standard error. */
function run(code: string, flags: readonly string[] = [], NODE_OPTIONS = ''): readonly string[] {
  const program = `const { cachedDataVersionTag: tag } = await import('node:v8');
    const before = tag(); ${code}; console.log(tag() !== before)`;
  const { stdout, stderr } = spawnSync(process.execPath, [...flags, '--input-type=module', '-e', program], {
    encoding: 'utf8',
    env: { ...process.env, NODE_OPTIONS },
  });
  return [stdout.trim(), stderr];
}
const load = (path: string): string => `(await import('${new URL(`../../src/${path}`, import.meta.url)}'))`;

test('this version of Node.js knows its flags', () => {
  for (const threads of [3, 5]) {
    const result = run(`${load('cli/serve/engine-flags.ts')}.setEngineFlags(${threads})`);
    assert.equal(result, [String(isMeasured(process.versions.node)), '']);
  }
});

if (isMeasured(process.versions.node)) {
  test("the user's choice of compilers stays", () => {
    // With --jitless, Node.js cannot strip types.
    const entryPoints = [shippedFile('src/cli/serve/engine-flags.ts')];
    const [bundle] = buildSync({
      entryPoints,
      bundle: true,
      platform: 'node',
      format: 'esm',
      write: false,
    }).outputFiles;
    const url = `data:text/javascript;base64,${Buffer.from(bundle?.text ?? '').toString('base64')}`;
    const code = `(await import('${url}')).setEngineFlags(5)`;
    const runs = [run(code, [], '--jitless'), run(code, ['--no-opt']), run(code, ['--no-maglev'])];
    for (const [hasChanged] of runs) assert.is(hasChanged, 'false');
    assert.is(run(code, ['--max-old-space-size=500'])[0], 'true');
  });

  test('serve sets the flags, also for nodes in one thread', async () => {
    const { folder, config, remove } = workspace(5, await freePorts(5));
    const probe = join(folder, 'probe.cjs');
    writeFileSync(
      probe,
      `const tag = require('node:v8').cachedDataVersionTag, before = tag();
       if (require('node:worker_threads').isMainThread) process.on('exit', () => console.log('changed:', tag() !== before));`,
    );
    const hasChanged = async (...words: readonly string[]): Promise<string | undefined> => {
      const environment = { NODE_OPTIONS: `--require ${JSON.stringify(probe)}` };
      const server = await startServer([config, '--memory', ...words], { environment });
      await server.end('SIGTERM');
      return /^changed: (\w+)/m.exec(server.output())?.[1];
    };
    try {
      assert.equal([await hasChanged(), await hasChanged('--threads', 'one')], ['true', 'true']);
    } finally {
      remove();
    }
  });

  test('growing data start few full collections in a thread, unless memory is short or the user limits the heap', () => {
    const thread = `const chunks = [], recent = [];
      for (let n = 0; n < 150; n++) {
        chunks.push(new Uint8Array(2 ** 20));
        for (let object = 0; object < 20_000; object++) recent[object % 100] = { object };
      }`;
    const collections = (allowedBytes: number, flag = '--no-incremental-marking'): number => {
      const program = `${load('cli/serve/engine-flags.ts')}.setEngineFlags(3, undefined, ${allowedBytes});
        const { Worker } = await import('node:worker_threads');
        new Worker(${JSON.stringify(thread)}, { eval: true, execArgv: [], resourceLimits: { maxYoungGenerationSizeMb: 4 } });`;
      const words = [flag, '--trace-gc', '--input-type=module', '-e', program];
      const { stdout, stderr } = spawnSync(process.execPath, words, { encoding: 'utf8', timeout: HANG_MS });
      assert.is(stderr, '');
      return stdout.split('Mark-Compact').length - 1;
    };
    const [roomy, short] = [collections(3 * 2 ** 30), collections(2 * 2 ** 30)];
    assert.ok(roomy < short, `${roomy} collections with much memory, ${short} with little`);
    const limit = '--max-old-space-size=32';
    const limited = collections(3 * 2 ** 30, limit);
    assert.ok(limited < 3 * collections(2 * 2 ** 30, limit), `${limited} collections with a heap limit`);
  });

  test('TurboFan takes a hot function over, but only when the run has proved long', () => {
    const program = `${load('cli/serve/engine-flags.ts')}.setEngineFlags(5, 0);
      const hot = n => n * 2 + 1;
      const call = () => { for (let n = 0; n < 100_000; n++) hot(n); };
      %NeverOptimizeFunction(call);
      const isTakenOver = () => { call(); return %ActiveTierIsTurbofan(hot); };
      console.log(Array.from({ length: 20 }, isTakenOver).includes(true));
      while (!isTakenOver()) await new Promise(resolve => setTimeout(resolve, 20));
      console.log(true);`;
    const words = ['--allow-natives-syntax', '--input-type=module', '-e', program];
    const { stdout, stderr } = spawnSync(process.execPath, words, { encoding: 'utf8', timeout: HANG_MS });
    assert.equal([stdout, stderr], ['false\ntrue\n', '']);
  });
}

test("the library leaves the flags of its caller's process alone", () =>
  assert.equal(run(`await (await ${load('index.ts')}.startCluster({ nodes: 1 })).stop()`), ['false', '']));

test.run();
