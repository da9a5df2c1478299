/**
 * Tests a benchmark whose comparison store ends during the measurement.
 *
 * @module
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { whileItRuns } from '../../bench/peers/peer.ts';
import { usageOf } from '../../bench/process-usage.ts';

test('a peer whose process ends is left out; what else goes wrong is told', async () => {
  const child = spawn('sleep', ['60']);
  const pid = child.pid ?? 0;
  const peer = { name: 'redis', pids: [pid] } as const;
  assert.is(await whileItRuns(peer, async () => usageOf([pid]).cpuSeconds >= 0), true);
  const failure = await whileItRuns(peer, () => Promise.reject(new Error('no memory'))).catch(String);
  assert.is(failure, 'Error: no memory');
  const measured = whileItRuns(peer, async () => {
    child.kill('SIGKILL');
    await once(child, 'exit');
    return usageOf([pid]);
  });
  assert.is(await measured, null);
});

test.run();
