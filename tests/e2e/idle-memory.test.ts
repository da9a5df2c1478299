/**
 * Tests that `serve` frees deleted data without any further load, although it has turned off V8's memory reducer.
 *
 * @module
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { connect, plain } from '../../src/base/client/index.ts';
import { freePorts } from '../helpers/free-ports.ts';
import { HANG_MS } from '../helpers/hang-limit.ts';
import { eventually, PATIENT_REQUESTS, startServer, workspace } from '../helpers/serve.ts';

/** The collections that follow the load must be over before the deletion. Otherwise they would free the data. */
const SETTLED_MS = 20_000;
const FILL = "for i = 1, 10000 do redis.call('hset', ARGV[1] .. i, 'a', string.rep('x', 200) .. i) end";

test('an idle server frees the data of a FLUSHALL, and logs no warning', async () => {
  const port = await freePorts(1);
  const space = workspace(1, port, [PATIENT_REQUESTS]);
  const server = await startServer([space.config, '--memory']);
  try {
    using client = await connect({ host: '127.0.0.1', port, timeoutMs: HANG_MS });
    const usedBytes = async (): Promise<number> =>
      Number(/^used_memory:(\d+)/m.exec(String(plain(await client.command(['INFO', 'memory']))))?.[1]);
    for (const prefix of 'abcdefghij') await client.command(['EVAL', FILL, '0', prefix]);
    await sleep(SETTLED_MS);
    const fullBytes = await usedBytes();
    await client.command(['FLUSHALL']);
    await eventually('the memory is free', async () => {
      await sleep(1000);
      return (await usedBytes()) < fullBytes / 2 || undefined;
    });
    assert.not.match(server.output(), /Warning/);
  } finally {
    await server.end('SIGTERM');
    space.remove();
  }
});

test.run();
