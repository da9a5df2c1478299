/**
 * Tests that each run of a test begins with the data of its first run.
 *
 * @module
 */

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { connect, plain } from '../../../../src/base/client/index.ts';
import { restoreSnapshot, takeSnapshot } from '../../../../tools/try/suite/store-snapshot.ts';
import { HANG_MS } from '../../../helpers/hang-limit.ts';
import { startRedis } from '../../../helpers/start-redis.ts';

test('a restore undoes changed, deleted and added keys, and a changed TTL', async () => {
  await using server = await startRedis();
  const login = { host: server.host, port: server.port };
  using client = await connect({ ...login, timeoutMs: HANG_MS });
  const run = async (line: string): Promise<unknown> => plain(await client.command(line.split(' ')));
  await run('MSET changed 1 deleted 2 lasting 3');
  const snapshot = await takeSnapshot(login);
  for (const line of ['MSET changed 9 added 9', 'DEL deleted', 'EXPIRE lasting 900']) await run(line);
  await restoreSnapshot(login, snapshot);
  assert.equal(await run('MGET changed deleted lasting added'), ['1', '2', '3', null]);
  assert.is(Number(await run('TTL lasting')), -1);
});

test.run();
