/** Runs the examples of docs/develop/library.md unchanged, and tests that start and stop are fast and leave nothing behind. */
import { spawnSync } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { shippedFile } from '../../src/base/config/load-config.ts';
import { startCluster } from '../../src/index.ts';
import { HANG_MS } from '../helpers/hang-limit.ts';
import { eventually } from '../helpers/serve.ts';

const test = suite('library');

const manual = readFileSync(shippedFile('docs/develop/library.md'), 'utf8');

/** Writes the example to a file next to this one. The file imports this build instead of the installed package. */
function exampleFile(name: string): string {
  const code = new RegExp(`<!-- example: ${name} -->\\n\`\`\`js\\n([\\s\\S]*?)\`\`\``).exec(manual)?.[1];
  if (code === undefined) throw new Error(`docs/develop/library.md has no example ${name}`);
  const path = join(import.meta.dirname, `library-example-${name}-${process.pid}.mjs`);
  const local = code
    .replace(`'raftkv-tui/check'`, `'../../src/harness/check.ts'`)
    .replace(`'raftkv-tui'`, `'../../src/index.ts'`);
  writeFileSync(path, local);
  return path;
}

function runExample(name: string, ...options: readonly string[]): string {
  const path = exampleFile(name);
  try {
    const { status, stdout, stderr } = spawnSync(process.execPath, [...options, path], {
      encoding: 'utf8',
      timeout: HANG_MS,
      env: { ...process.env, NODE_TEST_CONTEXT: undefined, FORCE_COLOR: '0' },
    });
    assert.is(status, 0, stdout + stderr);
    return stdout;
  } finally {
    rmSync(path);
  }
}

test('the node:test example passes', () => {
  assert.match(runExample('node-test', '--test'), /pass 2/);
});

test('the checker example names the violation', () => {
  assert.match(runExample('check'), /^not-linearizable\nkey "k": not linearizable/);
});

test('the example with a program of somebody else judges it', () => {
  assert.is(runExample('own-nodes'), 'hello\nright\n');
});

test('the example with a script gets its verdicts, and ends by itself', () => {
  assert.is(runExample('script'), '3 nodes: PASS\n5 nodes: PASS\n');
});

test('the example of findings names the job that exists twice', () => {
  assert.match(
    runExample('findings'),
    /^lpush jobs order 1: done, told null\nLPUSH jobs "order 1" was executed .*: jobs contains "order 1" twice\n$/,
  );
});

test('the text example gets back what it put in', () => {
  assert.is(runExample('text'), '東京, 6 bytes\n');
});

test('with latin1, other text is refused with the remedy, and each character is one byte', async () => {
  await using cluster = await startCluster({ nodes: 1, encoding: 'latin1' });
  for (const call of [() => cluster.put('city', '東京'), () => cluster.get('京')]) {
    const refused = await call().then(
      () => null,
      (error: unknown) => error as { code?: string; message?: string },
    );
    assert.is(refused?.code, 'bad-value');
    assert.match(String(refused?.message), 'without the option encoding');
  }
  const encoded = Buffer.from('東京').toString('latin1');
  await cluster.put('city', encoded);
  assert.is((await cluster.get('city')).value, encoded);
  const shown = await cluster.execute('get city');
  assert.match(JSON.stringify(shown), '東京');
});

test('three nodes start and stop; every thread is gone then', async () => {
  const startedAt = performance.now();
  const cluster = await startCluster({ nodes: 3 });
  const stoppingAt = performance.now();
  await cluster.stop();
  const stoppedAt = performance.now();
  assert.is(await cluster.ended, null);
  // The event loop removes a closed port only in a later turn.
  await eventually('no port or thread to be left', async () => {
    const left = process.getActiveResourcesInfo().filter(kind => kind === 'MessagePort' || kind === 'Worker');
    return left.length === 0 ? true : undefined;
  });
  // The limits are far above the times on an idle machine (start below 1500 ms, stop below 500 ms), because this machine can be busy.
  assert.ok(stoppingAt - startedAt < 10_000, `started in ${stoppingAt - startedAt} ms`);
  assert.ok(stoppedAt - stoppingAt < 5_000, `stopped in ${stoppedAt - stoppingAt} ms`);
});

test.run();
