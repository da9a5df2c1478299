/**
 * Tests that a leader sends heartbeats while many connections close within one round of the event loop, in which no timer fires.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import { NodeClock } from '../../../src/cluster/node-worker/node-clock.ts';
import { NodeLoop } from '../../../src/cluster/node-worker/node-loop.ts';
import { createNodeFlags, NodeFlags } from '../../../src/cluster/router/node-flags.ts';
import { RawClient, startGateway, until } from '../gateway/helpers.ts';

const CLIENTS = 20;
const TICK_MS = 2;
/** Stands for the work of hundreds of connections. */
const STEP_MS = 3 * TICK_MS;

for (const leave of ['destroy', 'resetAndDestroy'] as const) {
  test(`the node ticks between clients that leave at once with ${leave}`, async () => {
    let ticks = 0;
    const flags = new NodeFlags(createNodeFlags());
    const loop = new NodeLoop(flags, new NodeClock({ offsetMs: 0, rate: 1 }), TICK_MS, 2, {
      turn: () => false,
      tick: () => ticks++,
      quietTicks: () => 1,
      turnDueMs: () => Number.POSITIVE_INFINITY,
      heardAgoMs: () => null,
      onPaused: () => {},
    });
    const ticksAtSteps = new Set<number>();
    const server = await startGateway({
      onClosing: () => {
        ticksAtSteps.add(ticks);
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, STEP_MS);
        loop.turnIfLate();
      },
    });
    try {
      const clients = await Promise.all(Array.from({ length: CLIENTS }, () => RawClient.open(server.port)));
      await until('all clients', () => server.gateway.clientCount === CLIENTS);
      loop.start(0);
      for (const { socket } of clients) socket[leave]();
      await until('no client', () => server.gateway.clientCount === 0);
      assert.ok(ticksAtSteps.size >= CLIENTS, `${ticksAtSteps.size} ticks`);
    } finally {
      loop.stop();
      await server.gateway.close();
    }
  });
}

test.run();
