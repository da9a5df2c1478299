/** Tests the clients of a paused node that shares its thread with other nodes. */
import '../../../helpers/virtual/clock.ts';
import * as assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import { withVirtualCluster } from '../../../helpers/virtual/cluster.ts';
import { ask, portOf } from '../../cluster-helpers.ts';

test('a client of a paused node gets its reply after the resume, and does not hang', () =>
  withVirtualCluster({ nodes: 1 }, async cluster => {
    const port = await portOf(cluster, 0);
    await cluster.pause(0);
    const reply = ask(port, 'PING', 5_000);
    assert.equal(await Promise.race([reply, sleep(1_000, 'no reply')]), 'no reply');
    await cluster.resume(0);
    assert.equal(await reply, '+PONG');
  }));

test.run();
