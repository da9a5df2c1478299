/** @module Tests that a joining host cannot stop the writes of a cluster with its data limit. */
import * as assert from 'node:assert/strict';
import { join } from 'node:path';
import { suite } from 'uvu';
import { DEFAULT_CONFIG } from '../../../src/base/config/cluster-config.js';
import { planMemory } from '../../../src/cluster/common/threads/memory-plan.js';
import { joinRefusal } from '../../../src/cluster/hosts/join-room.js';
import type { Cluster } from '../../../src/cluster/library/cluster.js';
import { startCluster } from '../../../src/cluster/library/start-cluster.js';
import { freePorts } from '../../helpers/free-ports.js';
import { HANG_MS } from '../../helpers/hang-limit.js';
import { workspace } from '../../helpers/serve.js';

const test = suite('a small host joins');
const MIB = 2 ** 20;
const [FIRST, SECOND] = ['127.0.0.1', '127.0.0.2'];

test('the host ends with the reason at each start, and a full store still takes an equal host', async () => {
  const portStart = await freePorts(10);
  const place = workspace(1, portStart);
  const config = {
    servers: [FIRST],
    nodesPerServer: 1,
    portStart,
    linkPort: portStart + 5,
    controlPort: null,
    rpcTimeoutMs: HANG_MS,
  };
  const running: Cluster[] = [];
  const start = async (host: string, dataLimitMb: number): Promise<Cluster> => {
    const options = { host, config: { ...config, dataLimitMb }, dataDirectory: join(place.folder, host) };
    const cluster = await startCluster(host === FIRST ? options : { ...options, join: FIRST });
    running.push(cluster);
    return cluster;
  };
  try {
    const first = await start(FIRST, 3);
    await first.put('one', 'x'.repeat(1.5 * MIB));
    await first.addHost(SECOND);
    await assert.rejects(start(SECOND, 1), /need 2 MiB.* limit of 1 MiB.* higher data_limit_mb/);
    assert.equal((await first.put('two', 'x'.repeat(2 * MIB))).ok, true);
    await first.waitFor(({ nodes }) => nodes[0]?.dataLimit?.isReached === true, { timeoutMs: HANG_MS });
    await assert.rejects(start(SECOND, 2), /need 4 MiB.* limit of 2 MiB/);
    await start(SECOND, 3);
  } finally {
    await Promise.all(running.map(cluster => cluster.stop()));
    place.remove();
  }
});

test('with the limit auto, the memory of the machine decides', () => {
  const refusalWith = (memoryMb: number): string | null =>
    joinRefusal(
      { config: DEFAULT_CONFIG, memory: planMemory(1, { bytes: memoryMb * MIB, isLimited: true }) },
      { bytes: { auto: 8000 * MIB, fixed: 20_000 * MIB } },
    );
  assert.match(refusalWith(16_000) ?? '', /need 8000 MiB.* more memory/);
  assert.equal(refusalWith(32_000), null);
});

test.run();
