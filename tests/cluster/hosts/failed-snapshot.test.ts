/** @module Tests that an operator learns of a node that cannot shorten its log. */
import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import { statusText } from '../../../src/cluster/chaos/status-text.ts';
import { withThreeHosts } from './simulated-hosts.ts';

test('a failed snapshot shows once in the log, and in the status of all hosts until a retry succeeds', () =>
  withThreeHosts({}, async ({ room, a, b }) => {
    await a.run('put key value');
    await room.run(500);
    await a.run('disk 0 full');
    await a.run('snapshot 0').catch(() => {});
    await room.run(7_000);
    assert.match(statusText(b.status), /node 0: could not make a snapshot/);
    assert.equal(
      room.servers.flatMap(({ said }) => said).filter(text => text.includes('could not make a snapshot'))
        .length,
      1,
    );
    await a.run('disk 0 ok');
    await room.run(7_000);
    assert.doesNotMatch(statusText(b.status), /snapshot/);
  }));

test.run();
