/** @module Tests a rebuild on a file system that is too small for it. This requires root and `mount`. */
import * as assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import { statusText } from '../../src/cluster/chaos/status-text.ts';
import { doAllWork } from '../../src/cluster/control/status/majority-text.ts';
import { putSurely } from '../cluster/cluster-helpers.ts';
import { A, B, C, Hosts } from '../cluster/hosts/real-hosts.ts';
import { PATIENTLY } from '../helpers/hang-limit.ts';
import { eventually } from '../helpers/serve.ts';

const MIB = 2 ** 20;

const LAYOUTS = {
  'one host': { servers: [C], nodesPerServer: 3 },
  'three hosts': { servers: [A, B, C], nodesPerServer: 1 },
};

for (const [name, config] of Object.entries(LAYOUTS)) {
  test(`on ${name}, a rebuild that does not fit names what to delete, and begins when there is room`, async () => {
    const hosts = new Hosts(config);
    const data = join(hosts.root, C);
    mkdirSync(data);
    const isMounted =
      spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=64m,mode=700', 'tmpfs', data]).status === 0;
    try {
      if (isMounted) await rebuildOnSmallDisk(hosts, config.servers, data);
      else process.stdout.write('skipped: mounting a small file system needs root\n');
    } finally {
      await hosts.stop(...(isMounted ? config.servers : [])).finally(() => spawnSync('umount', ['-l', data]));
      await hosts.close();
    }
  });
}

async function rebuildOnSmallDisk(hosts: Hosts, servers: readonly string[], data: string): Promise<void> {
  await Promise.all(servers.map(host => hosts.start(host)));
  const cluster = hosts.at(C);
  for (let key = 0; key < 8; key++) await putSurely(cluster, `${key}`, 'x'.repeat(MIB / 2));
  await cluster.waitForConverged(PATIENTLY);
  const former = join(data, 'node-1.damaged-1');
  const { bavail, bsize } = statfsSync(data);
  mkdirSync(former);
  writeFileSync(join(former, 'filler'), Buffer.alloc(bavail * bsize - 3 * MIB));
  await cluster.kill(2);
  rmSync(join(data, 'node-2', 'meta'));
  await cluster.execute('try revive 2');

  const notice = await eventually('the notice', async () =>
    hosts.notices.find(text => text.includes('not rebuilt yet')),
  );
  assert.match(
    notice,
    /lacks [\d,]{9,} bytes .* folders there: node-1\.damaged-1 \(\d+M\), node-2 \([\d.]+M\)$/,
  );
  await cluster.waitFor(
    status => /node 2: its rebuild needs [\d.]+M more/.test(statusText(status)),
    PATIENTLY,
  );
  await putSurely(hosts.at(servers[0] ?? C), 'more', 'x'.repeat(MIB / 4));
  assert.ok(!hosts.notices.some(text => /being rebuilt|disk-full/.test(text)), hosts.notices.join('\n'));
  assert.ok(existsSync(join(data, 'node-2')));

  rmSync(former, { recursive: true });
  await cluster.waitFor(status => doAllWork(status) && status.nodes[2]?.keys === 9, PATIENTLY);
  assert.equal(hosts.notices.filter(text => text.includes('not rebuilt yet')).length, 1);
}

test.run();
