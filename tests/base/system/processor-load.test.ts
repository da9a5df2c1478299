/** Tests the measurement of the processor load. The test's own clock says how long the real work has taken. */
import { availableParallelism } from 'node:os';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ProcessorLoad } from '../../../src/base/system/processor-load.ts';

function usedMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

test('the processors are the limit after a busy interval, and no longer after a calm one', () => {
  const load = new ProcessorLoad();
  let nowMs = 0;
  const wasLimitAt = (shareOfCores: number): boolean => {
    const beforeMs = usedMs();
    while (usedMs() < beforeMs + 100);
    nowMs += (usedMs() - beforeMs) / shareOfCores / availableParallelism();
    return load.wasLimit(nowMs);
  };
  assert.is(load.wasLimit(nowMs), false);
  assert.equal([0.9, 0.3, 0.7, 0.3].map(wasLimitAt), [true, false, true, false]);
});

test.run();
