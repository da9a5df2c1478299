/** Tests when the output of a program counts as a flood. The tests set the clock. */
import { once } from 'node:events';
import { PassThrough } from 'node:stream';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { OutputThrottle } from '../../../tools/challenge/nodes/output-throttle.ts';

/** Passes ten chunks, and returns whether the gate reported a flood. */
async function floods(lines: number, readMs: number, restMs: number): Promise<boolean> {
  let nowMs = 0;
  let isFlood = false;
  const stream = new PassThrough().resume();
  const gate = new OutputThrottle(
    stream,
    () => {
      isFlood = true;
    },
    () => nowMs,
  );
  for (let chunk = 0; chunk < 10; chunk++) {
    gate.pass(() => {
      for (let line = 0; line < lines; line++) gate.count();
      nowMs += readMs;
    });
    while (stream.isPaused()) await once(stream, 'resume');
    nowMs += restMs;
  }
  return isFlood;
}

test('a flood is reported however slowly a busy machine reads it', async () => {
  for (const readMs of [100, 3_000]) assert.ok(await floods(6_000, readMs, 0), `${readMs} ms`);
});

test('bursts with pauses are no flood, and neither are fewer lines', async () => {
  assert.not.ok(await floods(6_000, 100, 600));
  assert.not.ok(await floods(4_000, 100, 0));
});

test.run();
