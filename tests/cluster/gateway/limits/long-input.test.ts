/**
 * Tests that long commands are read in parts, so that other clients are served in between.
 *
 * @module
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { LongInput } from '../../../../src/cluster/gateway/long-input.ts';

const PORTION = 64 * 1024;

test('what all connections read in one turn is bounded, and goes on in the next', async () => {
  const input = new LongInput();
  const goneOn: number[] = [];
  const waits = Array.from({ length: 20 }, (_, connection) =>
    input.mustWait(PORTION, () => goneOn.push(connection)),
  );
  const first = waits.indexOf(true);
  assert.ok(first > 0 && first < 10, `the first that waits is number ${first}`);
  assert.equal(
    waits.map((_, connection) => connection >= first),
    waits,
  );
  assert.equal(goneOn, []);
  await nextTurn();
  assert.equal(
    goneOn,
    waits.flatMap((isWaiting, connection) => (isWaiting ? [connection] : [])),
  );
  assert.not(input.mustWait(PORTION, () => {}));
});

test.run();
