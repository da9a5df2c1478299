/** Tests that expired keys leave the memory as fast as clients add keys, although one entry removes only 1,000. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { HEARTBEAT_MS, withLeader } from '../script/script.ts';

const KEYS = 4_000;
const repeated = (call: string): string[] => ['eval', `for i = 1, ${KEYS} do redis.call(${call}) end`, '0'];

for (const [kind, call] of [
  ['keys', "'set', i, 'v', 'px', 10"],
  ['fields', "'hsetex', 'hash', 'px', 10, 'fields', 1, i, 'v'"],
] as const) {
  test(`a quiet leader removes all expired ${kind} after one heartbeat, and then appends nothing`, () => {
    const { script, a } = withLeader({ voters: 2 });
    const emptyBytes = a.machine.byteSize;
    a.write(repeated(call));
    assert.ok(a.machine.byteSize > emptyBytes + KEYS);
    script.advance(10 + HEARTBEAT_MS);
    assert.is(a.machine.nextExpiryMs(), null);
    const { length } = a.entries;
    script.advance(3 * HEARTBEAT_MS);
    assert.is(a.entries.length, length);
  });
}

test('a client that adds thousands of keys in each round trip does not fill the memory', () => {
  const { script, a, b } = withLeader({ voters: 2 });
  script.delay(2, { to: b });
  for (let round = 0; round < 16; round++) {
    assert.is(script.ended(a.write(repeated(`'set', '${round}:' .. i, 'v', 'px', 1`))).state, 'done');
    assert.ok(a.machine.keyCount <= 4 * KEYS, `${a.machine.keyCount} keys in round ${round}`);
  }
});

test.run();
