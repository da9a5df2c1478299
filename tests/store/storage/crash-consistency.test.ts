/**
 * Tests a crash after any file operation, in which unsynced writes are lost, kept, reordered or torn. All acknowledged data must be there,
 * and all data that is there must have been written.
 *
 * @module
 */
import { test } from 'uvu';
import { KEEP_UNSYNCED, LOSE_UNSYNCED } from '../../../src/store/storage/disk/memory-disk.ts';
import { checkEveryPrefix, drawnPolicy, record } from './crash-run.ts';

for (const preallocateBytes of [0, 2048]) {
  const run = record(preallocateBytes);
  const suffix = `(${run.disk.length} operations, ${preallocateBytes} bytes ahead)`;
  test(`unsynced writes lost, after every operation ${suffix}`, () => {
    checkEveryPrefix(run, () => LOSE_UNSYNCED, 'lost');
  });
  test(`unsynced writes kept, after every operation ${suffix}`, () => {
    checkEveryPrefix(run, () => KEEP_UNSYNCED, 'kept');
  });
  test(`unsynced writes reordered and torn, after every operation ${suffix}`, () => {
    for (let seed = 1; seed <= 4; seed++) {
      checkEveryPrefix(run, length => drawnPolicy(seed * 10_007 + length), `seed ${seed}`);
    }
  });
}

test.run();
