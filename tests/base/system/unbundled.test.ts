/** Tests `RAFTKV_UNBUNDLED` with a real inspector session, as CONTRIBUTING.md describes it. */
import { spawnSync } from 'node:child_process';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { shippedFile } from '../../../src/base/config/load-config.ts';
import { freePorts } from '../../helpers/free-ports.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';

const test = suite('the switch for separate modules');
const DEBUGGER = new URL('../../helpers/debugger.ts', import.meta.url).href;
const BUNDLE = /loaded (program|threads)\//;

/** Returns what the debugger has printed. */
function debugged(args: readonly string[], value = '1'): string {
  const { status, stdout, stderr } = spawnSync(process.execPath, ['--import', DEBUGGER, ...args], {
    cwd: shippedFile('.'),
    env: { ...process.env, NODE_V8_COVERAGE: undefined, RAFTKV_UNBUNDLED: value },
    encoding: 'utf8',
    timeout: HANG_MS,
  });
  assert.is(status, 0, stdout + stderr);
  return stderr;
}

async function writeInCluster(value: string): Promise<string> {
  const cluster = ['--nodes', '2', '--port', String(await freePorts(10))];
  return debugged(['dist/tui/main.js', ...cluster, '--exec', 'put city Lisbon'], value);
}

test('a breakpoint in the Raft core fires in a node, and no thread loads a bundle', async () => {
  const seen = await writeInCluster('1');
  assert.match(seen, 'loaded workers/node.js');
  assert.match(seen, 'paused in stepMessage');
  assert.match(seen, /the message is [A-Z]\w+/);
  assert.not.match(seen, BUNDLE);
});

test('without the switch, every thread loads a bundle', async () => {
  const seen = await writeInCluster('0');
  assert.match(seen, 'loaded program/raftkv-tui.js');
  assert.match(seen, 'loaded threads/node.cjs');
  assert.not.match(seen, /loaded workers|paused/);
});

test('a pool of threads obeys the switch, also if a bundle starts the pool', () => {
  const seen = debugged([
    'dist/program/raftkv.js',
    'sim',
    '--seeds',
    '2',
    '--threads',
    '2',
    '--seconds',
    '1',
  ]);
  assert.match(seen, 'loaded workers/simulate.js');
  assert.not.match(seen, 'loaded program/thread-');
});

test('the store of raftkv-tui/test obeys the switch', () => {
  const seen = debugged(['--eval', "require('raftkv-tui/test').startRedis().then(server => server.stop())"]);
  assert.match(seen, 'loaded workers/test-store.js');
  assert.not.match(seen, BUNDLE);
});

test.run();
