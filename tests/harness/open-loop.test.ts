/** Tests how an open loop gives its due calls to its clients. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type Caller, runOpenLoop } from '../../src/harness/load/open-loop.ts';
import { pause } from '../../src/harness/pause.ts';
import { EventQueue } from '../../src/sim/event-queue.ts';
import { VirtualClock } from '../../src/sim/machine/virtual-clock.ts';

/** Makes a call every 10 ms for a second. Each argument is the reply time of one client; null: it gets no connection. */
async function run(...replyTimes: readonly (number | null)[]) {
  const lateMs: number[] = [];
  const clients = replyTimes.map(
    (ms): Caller =>
      leave => {
        if (ms !== null) lateMs.push(leave());
        return pause(ms ?? 20);
      },
  );
  const queue = new EventQueue();
  const clock = new VirtualClock(queue);
  clock.enter();
  try {
    const ended = runOpenLoop({
      callsPerSecond: 100,
      gapMs: () => 10,
      endsAtMs: 1005,
      isStopped: () => false,
      clients,
    });
    do await new Promise(resolve => process.nextTick(resolve));
    while (queue.runNext(10_000));
    return { lateMs, backlog: await ended };
  } finally {
    clock.leave();
  }
}

test('no call waits for a slow client while another client is idle', async () => {
  assert.equal(await run(400, 5), { lateMs: new Array(100).fill(0), backlog: null });
});

test('another client sends the call of a client without a connection', async () => {
  const { lateMs, backlog } = await run(null, 1, 1);
  assert.is(lateMs.length + (backlog?.calls ?? 0), 100);
  assert.is(Math.max(...lateMs), 20);
});

test('calls wait, and stay unsent, if all clients are busy', async () => {
  const { lateMs, backlog } = await run(20);
  assert.equal(lateMs.slice(0, 3), [0, 10, 20]);
  assert.equal([lateMs.length, backlog?.longestWaitMs], [50, 495]);
});

test.run();
