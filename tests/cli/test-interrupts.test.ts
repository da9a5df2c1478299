/** @module Tests the two stages of Ctrl-C in `raftkv test`. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { startCluster } from '../../src/index.ts';
import { runOnPosix } from '../helpers/needs-posix.ts';
import { eventually, RAFTKV } from '../helpers/serve.ts';

test('the first Ctrl-C ends the load, and the second keeps a history that can be checked', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'raftkv-interrupts-'));
  const cluster = await startCluster({ nodes: 1, threads: 'one' });
  const { host, port } = (await cluster.status()).nodes[0] ?? {};
  const words = ['test', 'static', '--target', `redis://${host}:${port}`, '--seconds=3000', '--rate=100'];
  const child = spawn(process.execPath, [RAFTKV, ...words], { env: { ...process.env, TMPDIR: folder } });
  const ended = once(child, 'close');
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', data => {
      output += data;
    });
  try {
    await eventually('the load', async () => (await cluster.status()).commit > 50 || undefined);
    await cluster.pause(0);
    child.kill('SIGINT');
    await eventually('the notice', async () => output.includes('another Ctrl-C stops it') || undefined);
    // Two signals in quick succession count as one.
    await sleep(1_000);
    child.kill('SIGINT');
    assert.equal(await ended, [1, null]);
    assert.match(output, /^UNDECIDED: the test was interrupted/m);
    const [, history = ''] = /with: raftkv check (\S+)$/m.exec(output) ?? [];
    const { stdout, stderr } = spawnSync(process.execPath, [RAFTKV, 'check', history], { encoding: 'utf8' });
    assert.match(stdout + stderr, /\d operations/);
  } finally {
    child.kill('SIGKILL');
    await cluster.stop();
    rmSync(folder, { recursive: true, force: true });
  }
});

runOnPosix(test, 'it sends SIGINT');
