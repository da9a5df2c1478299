/** @module Tests that the data limit of the smallest host holds for the clients of all hosts. */
import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import { withThreeHosts } from './simulated-hosts.js';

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

test.run();
