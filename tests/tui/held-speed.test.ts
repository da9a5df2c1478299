/** Tests that time which an attached terminal UI has stopped or slowed ends with that UI. */
import '../helpers/virtual/clock.ts';
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { CommandResult } from '../../src/cluster/control/handle.ts';
import { attach } from '../../tui/start/attach.ts';
import { HeldSpeed } from '../../tui/start/held-speed.ts';
import { withVirtualCluster } from '../helpers/virtual/cluster.ts';

for (const line of ['speed 0', 'speed 0.1', 'step', 'try speed 0 all-clocks']) {
  test(`${line} lasts as long as the UI, and ends when it quits`, () =>
    withVirtualCluster({ nodes: 3 }, async cluster => {
      const { host = '', port = 0 } = (await cluster.status()).nodes[0] ?? {};
      const ui = await attach({ host, port }, {}, true);
      assert.is((await ui.execute(line)).kind, 'done');
      await sleep(20_000);
      assert.ok(((await cluster.status()).speed ?? 1) < 1);
      await ui.stop();
      assert.is((await cluster.status()).speed, 1);
    }));
}

test('time goes on after the UI has died between its lease and its first renewal', () =>
  withVirtualCluster({ nodes: 3 }, async cluster => {
    let isAlive = true;
    const ask = async (line: string): Promise<CommandResult> =>
      isAlive ? cluster.execute(line) : { kind: 'failed', text: '', code: 'ending' };
    const held = new HeldSpeed(ask, async () => {});
    await held.allows('speed 0');
    await ask('speed 0');
    isAlive = false;
    await sleep(6_000);
    assert.is((await cluster.status()).speed, 1);
    await held.release();
    assert.not.ok(await held.allows('step'));
  }));

test.run();
