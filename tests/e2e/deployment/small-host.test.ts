/** @module Tests that a joining host cannot stop the writes of a cluster with its data limit. */
import * as assert from 'node:assert/strict';
import { join } from 'node:path';
import { suite } from 'uvu';
import { DEFAULT_CONFIG } from '../../../src/base/config/cluster-config.ts';
import { planMemory } from '../../../src/cluster/common/threads/memory-plan.ts';
import { joinRefusal } from '../../../src/cluster/hosts/join-room.ts';
import type { Cluster } from '../../../src/cluster/library/cluster.ts';
import { startCluster } from '../../../src/cluster/library/start-cluster.ts';
import { freePorts } from '../../helpers/free-ports.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { workspace } from '../../helpers/serve.ts';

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

const machineOf = (memoryMb: number) => ({
  config: DEFAULT_CONFIG,
  memory: planMemory(1, { bytes: memoryMb * MIB, isLimited: true }),
});

test('with the limit auto, the memory of the machine decides', () => {
  const refusalWith = (memoryMb: number): string | null =>
    joinRefusal(machineOf(memoryMb), { bytes: { auto: 8000 * MIB, fixed: 20_000 * MIB } }, '');
  assert.match(refusalWith(16_000) ?? '', /need 8000 MiB.* more memory/);
  assert.equal(refusalWith(32_000), null);
});

test('a machine of the same type joins a store that is nearly full', () => {
  // The limit of a machine with 8,000 MiB.
  const limit = { bytes: 2415 * MIB, node: 0, host: FIRST, isAuto: true, isDown: false, isReached: false };
  const data = (usedMb: number) => ({ bytes: { auto: usedMb * MIB, fixed: 2000 * MIB }, limit });
  assert.equal(joinRefusal(machineOf(7900), data(2400), ''), null);
  // A larger leader may use more memory than the smallest member may.
  assert.equal(joinRefusal(machineOf(8000), data(2500), ''), null);
  assert.match(joinRefusal(machineOf(7000), data(2400), '') ?? '', /cannot join/);
});

test('the last --max-old-space-size lowers the limit auto', () => {
  const data = { bytes: { auto: 100 * MIB, fixed: 70 * MIB } };
  const [small, large] = ['--max-old-space-size=100', '--max_old_space_size=1000'];
  assert.match(joinRefusal(machineOf(8000), data, `${large} ${small}`) ?? '', /limit of 74 MiB/);
  assert.equal(joinRefusal(machineOf(8000), data, `${small} ${large}`), null);
});

test.run();
