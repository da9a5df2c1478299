/** @module Tests that a blocking read, which looks at the replica itself, returns nothing from an expired stream. */
import '../helpers/virtual/clock.ts';
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { plain } from '../../src/base/client/index.ts';
import { withLongLinks } from '../round-trips/long-links.ts';

for (const disk of ['slow 300ms', 'full']) {
  test(`XREAD BLOCK returns no entry of an expired stream (disks: ${disk})`, () =>
    withLongLinks({ delayMs: 1 }, async ({ connectTo, chaos, leader, followers }) => {
      const nodes = [leader, ...followers];
      const connections = await Promise.all(nodes.map(connectTo));
      for (const connection of connections) {
        await connection.command(['SELECT', '3']);
        await connection.command(['XADD', 'stream', '*', 'field', 'secret']);
        await connection.command(['PEXPIRE', 'stream', '1000']);
      }
      await sleep(500);
      for (const node of nodes) await chaos(`disk ${node} ${disk}`);
      await sleep(510);
      const reads = connections.map(each =>
        each.execute(['XREAD', 'BLOCK', '100', 'STREAMS', 'stream', '0']),
      );
      for (const outcome of await Promise.all(reads))
        assert.ok(outcome.kind === 'ok' ? plain(outcome.reply) === null : disk === 'full');
    }));
}

test.run();
