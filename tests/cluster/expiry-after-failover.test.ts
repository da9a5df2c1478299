import '../helpers/virtual/clock.ts'; // must be the first import
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withVirtualCluster } from '../helpers/virtual/cluster.ts';

test('a key expires although its leader is killed', () =>
  withVirtualCluster({ nodes: 3 }, async cluster => {
    await cluster.command(['SET', 'session', 'ada', 'EX', '30']);
    await cluster.kill(await cluster.waitForLeader());
    await sleep(60_000); // returns almost at once
    const { ok, value } = await cluster.get('session');
    assert.equal({ ok, value }, { ok: true, value: null });
  }));

test.run();
