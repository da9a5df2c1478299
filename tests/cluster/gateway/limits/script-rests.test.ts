/**
 * Tests that scripts which exceeded their step limit are sent with growing delays.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ScriptBackoff } from '../../../../src/cluster/gateway/batching/long-commands.ts';

test('the first script leaves at once, each further one waits longer, up to half a second', () => {
  const rests = new ScriptBackoff();
  let nowMs = 10_000;
  assert.is(rests.next(nowMs), 0);
  const waits = Array.from({ length: 6 }, () => {
    nowMs += 50;
    const restMs = rests.next(nowMs);
    nowMs += restMs;
    return restMs;
  });
  assert.equal(waits, [100, 200, 300, 400, 500, 500]);
});

test('after two seconds without a script the next one is the first', () => {
  const rests = new ScriptBackoff();
  rests.next(0);
  rests.next(10);
  assert.is(rests.next(3_000), 0);
});

test.run();
