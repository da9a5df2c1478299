/** @module Tests that the data limit of the smallest host holds for the clients of all hosts. */
import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import { C, withThreeHosts } from './simulated-hosts.ts';

const MIB = 2 ** 20;
/** The script changes something first, so a full store lets it use the reserve. */
const addFourMib = (key: string): string =>
  `via 0 redis EVAL "redis.call('expire', 'session', 999) redis.call('setrange', '${key}', ${4 * MIB}, 'x')" 0`;

test('scripts and commands at a large host stop at the limit of a small one, also while that is down', () =>
  withThreeHosts({ dataLimitMb: 1000 }, async ({ room, operator, a, c }) => {
    await room.stop(c.machine);
    Object.assign(c.machine.config, { dataLimitMb: 1 });
    await operator.settle();
    await a.run('put session 1');
    for (let count = 0; count < 5; count++) await a.run(addFourMib(`key${count}`));
    await room.run(1000);
    await assert.rejects(a.run(addFourMib('more')), /OOM/);
    await room.stop(c.machine);
    await room.run(5000);
    await assert.rejects(a.run(addFourMib('more')), /OOM/);
    await assert.rejects(a.run('via 0 redis SET more 1'), /OOM/);
    await a.run('via 0 redis DEL key0 key1 key2 key3 key4');
    await a.run('via 0 redis SET more 1');
  }));

for (const remedy of ['a higher limit', 'no limit', 'its removal'] as const) {
  test(`restarted hosts still name a small host that is down, until ${remedy}`, () =>
    withThreeHosts({ dataLimitMb: 100 }, async ({ room, operator, a, b, c }) => {
      await a.run(`via 0 redis SETRANGE large ${MIB} x`);
      await room.stop(c.machine);
      Object.assign(c.machine.config, { dataLimitMb: 1 });
      room.start(c.machine);
      await room.run(5000);
      await a.run('snapshot 0');
      for (const { machine } of [c, b, a]) await room.stop(machine);
      for (const { machine } of [a, b]) room.start(machine);
      await room.run(10_000);
      const named = new RegExp(`1 MiB, set by host ${C} \\(node 2, down\\).* or remove it`);
      for (const [node, host] of [a, b].entries()) {
        await assert.rejects(host.run(`via ${node} redis SET more 1`), named);
        await assert.rejects(host.run(`via ${node} redis EVAL "redis.call('incr', 'n')" 0`), named);
        assert.match(await host.run('status'), named);
        assert.match(host.server.said.join('\n'), named);
      }
      if (remedy === 'its removal') await operator.remove(c.machine);
      else {
        Object.assign(c.machine.config, { dataLimitMb: remedy === 'no limit' ? 0 : 200 });
        room.start(c.machine);
        await room.run(5000);
        await room.stop(c.machine);
      }
      await room.run(5000);
      await b.run('via 1 redis SET more 1');
      assert.match(await b.run('status'), /^data limit 100 MiB, set by host \S+ \(node 0\)$/m);
    }));
}

test('with equal limits, the error does not advise removing a host that is down', () =>
  withThreeHosts({ dataLimitMb: 1 }, async ({ room, a, b }) => {
    await a.run(`via 0 redis SETRANGE large ${MIB} x`);
    await room.stop(a.machine);
    await room.run(5000);
    await assert.rejects(b.run('via 1 redis SET more 1'), /\(node 1\): delete keys, or restart/);
  }));

test.run();
