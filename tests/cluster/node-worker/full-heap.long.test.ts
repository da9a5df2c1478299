/**
 * Tests that the store's limits act before the heap is full. A large allocation in a full heap would abort the whole process.
 *
 * @module
 */
import { Redis } from 'ioredis';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { resolveOptions } from '../../../src/cluster/library/cluster-options.ts';
import { openCluster } from '../../../src/cluster/library/start-cluster.ts';

const FILL = "for i = 1, 20000 do redis.call('HSET', 'h', ARGV[1] .. ':' .. i, string.rep('v', 20)) end";
const GREEDY = [
  "local t = {} for i = 1, 20 do t[i] = redis.call('HGETALL', 'h') end",
  "return string.rep('x', 400000000)",
  "local s = 'x' while true do s = s .. s end",
  'local t = {} while true do t[#t + 1] = { #t } end',
];

test('a node with the smallest heap rejects data and greedy scripts, and does not crash', async () => {
  const spec = resolveOptions({ nodes: 1, config: { rpcTimeoutMs: 120_000 } });
  const cluster = await openCluster(
    { ...spec, memory: { ...spec.memory, shareMb: 256, heapMb: 256, spareHeapMb: 0 } },
    {},
  );
  const redis = new Redis((await cluster.status()).nodes[0]?.port ?? 0, { maxRetriesPerRequest: 0 });
  const errorOf = (script: string, argument = 0): Promise<string> =>
    redis.eval(script, 0, argument).then(() => '', String);
  try {
    let error = '';
    for (let round = 0; error === ''; round++) error = await errorOf(FILL, round);
    assert.match(error, 'OOM');
    for (const script of GREEDY) assert.match(await errorOf(script), /ERR script/, script);
    assert.is((await cluster.status()).nodes[0]?.restarts, 0);
  } finally {
    redis.disconnect();
    await cluster.stop();
  }
});

test.run();
