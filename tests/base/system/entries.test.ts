/** Tests what the threads load with a real inspector session, as CONTRIBUTING.md describes it. */
import { spawnSync } from 'node:child_process';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { shippedFile } from '../../../src/base/config/load-config.ts';
import { freePorts } from '../../helpers/free-ports.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';

const test = suite('the entries of threads');
const DEBUGGER = new URL('../../helpers/debugger.ts', import.meta.url).href;
const BUNDLE = /loaded dist\//;

/** Returns what the debugger has printed. */
function debugged(args: readonly string[], startsBundles = ''): string {
  const { status, stdout, stderr } = spawnSync(process.execPath, ['--import', DEBUGGER, ...args], {
    cwd: shippedFile('.'),
    env: { ...process.env, NODE_V8_COVERAGE: undefined, RAFTKV_START_BUNDLES: startsBundles },
    encoding: 'utf8',
    timeout: HANG_MS,
  });
  assert.is(status, 0, stdout + stderr);
  return stderr;
}

async function writeInCluster(program: string, startsBundles?: string): Promise<string> {
  const cluster = ['--nodes', '2', '--port', String(await freePorts(10))];
  return debugged([program, ...cluster, '--exec', 'put city Lisbon'], startsBundles);
}

test('from the source, a breakpoint in the Raft core fires in a node, and no thread loads a bundle', async () => {
  const seen = await writeInCluster('tui/main.ts');
  assert.match(seen, 'loaded workers/breakable-node.ts');
  assert.match(seen, 'paused in stepMessage');
  assert.match(seen, /the message is [A-Z]\w+/);
  assert.not.match(seen, BUNDLE);
});

test('the threads of the built program load bundles, and so do those of a test', async () => {
  for (const seen of [await writeInCluster('dist/tui/main.js'), await writeInCluster('tui/main.ts', '1')]) {
    assert.match(seen, 'loaded dist/threads/breakable-node.cjs');
    assert.not.match(seen, /loaded workers|paused/);
  }
});

test('a pool of threads runs the same form as its program', () => {
  const args = ['sim', '--seeds', '2', '--threads', '2', '--seconds', '1'];
  const ofSource = debugged(['src/cli/main.ts', ...args]);
  assert.match(ofSource, 'loaded workers/simulate.ts');
  assert.not.match(ofSource, BUNDLE);
  assert.match(debugged(['dist/src/cli/main.js', ...args]), 'loaded dist/program/thread-simulate.js');
});

test('the built client is one file', () => {
  const seen = debugged(['dist/src/cli/main.js', 'client', '--help']);
  assert.equal(seen.match(/loaded dist\/program\/\S+/g), ['loaded dist/program/raftkv-client.js']);
});

test.run();
