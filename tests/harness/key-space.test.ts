/**
 * Tests that keys are replaced after a number of writes, and that a run can delete all keys that it has used.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { LoadRandom } from '../../src/base/load-random.ts';
import { KeySpace } from '../../src/harness/workloads/key-space.ts';

test('a key that was only read is among those touched, also one that follows a retired one', () => {
  const writes = KeySpace.memory(1);
  const keys = new KeySpace({ prefix: 'k', keys: 1, distribution: 'uniform', writesPerKey: 2, writes });
  const random = new LoadRandom(1);
  const seen: string[] = [];
  for (let write = 0; write < 5; write++) {
    const read = keys.forRead(random);
    assert.ok(keys.touched().includes(read), read);
    seen.push(keys.forWrite(random));
  }
  assert.equal(seen, ['k0.0', 'k0.0', 'k0.1', 'k0.1', 'k0.2']);
  assert.equal(keys.used(), [...new Set(seen)]);
});

test('a key can be replaced early, and is still read at the end', () => {
  const writes = KeySpace.memory(1);
  const keys = new KeySpace({ prefix: 'k', keys: 1, distribution: 'uniform', writesPerKey: 100, writes });
  const random = new LoadRandom(1);
  const first = keys.forWrite(random);
  for (const _ of [1, 2]) keys.retire(first);
  assert.equal([keys.forWrite(random), keys.used()], ['k0.1', ['k0.0', 'k0.1']]);
});

test.run();
