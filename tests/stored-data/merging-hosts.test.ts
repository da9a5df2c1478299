/** Tests the upgrade of three killed hosts from below format level 9, in the simulator and under its faults. */
import * as assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { entries } from 'tar';
import { test } from 'uvu';
import { connect, plain } from '../../src/base/client/index.ts';
import { DEFAULT_CONFIG } from '../../src/base/config/cluster-config.ts';
import { CLUSTER_FILE, parseClusterFile } from '../../src/cluster/data/cluster-file.ts';
import { HostDisk } from '../../src/sim/hosts/host-disk.ts';
import { type Machine, MachineRoom } from '../../src/sim/hosts/machine-room.ts';
import { Operator } from '../../src/sim/hosts/operator.ts';
import { NEWEST_LEVEL, OLDEST_RUNNING_LEVEL } from '../../src/store/kv/level.ts';
import { nodeIndex, raftIdOf } from '../../src/store/node/peer-id.ts';
import { HANG_MS } from '../helpers/hang-limit.ts';
import { isLong } from '../helpers/long-form.ts';
import { archiveOf, HOSTS, LAST_MERGING_LEVEL, wholeContentOf } from './content.ts';

async function storedDisk(level: number, host: string): Promise<HostDisk> {
  const files = new Map<string, Buffer>();
  for await (const entry of entries(readFileSync(archiveOf('three-hosts', level))))
    if (entry.path.startsWith(`${host}/`) && !entry.path.endsWith('/'))
      files.set(entry.path.slice(host.length + 1), Buffer.from(await entry.bytes()));
  const disk = new HostDisk();
  disk.write(parseClusterFile(String(files.get(CLUSTER_FILE)), CLUSTER_FILE));
  files.delete(CLUSTER_FILE);
  disk.putImage(files);
  return disk;
}

async function repliesAt(host: string, reads: readonly (readonly string[])[]): Promise<readonly unknown[]> {
  const client = await connect({ host, port: DEFAULT_CONFIG.portStart, timeoutMs: HANG_MS });
  const replies = await Promise.all(reads.map(read => client.command(read)));
  client.close();
  return replies.map(plain);
}

/** What happens to the third host while the other two already run this version. */
const THIRD_HOST: Readonly<Record<string, (machine: Machine) => void>> = {
  'starts late': () => {},
  'has lost its disk': machine => {
    machine.disk = new HostDisk();
  },
};

for (let level = 1; level <= LAST_MERGING_LEVEL; level++) {
  for (const [fate, happen] of Object.entries(THIRD_HOST)) {
    for (let seed = level; seed < level + (isLong ? 10 : 1); seed++) {
      test(`format level ${level}: two hosts serve, and the third ${fate} (seed ${seed})`, async () => {
        const disks = await Promise.all(HOSTS.map(host => storedDisk(level, host)));
        const room = new MachineRoom(seed);
        const machines = HOSTS.map((host, index) =>
          room.addMachine(host, { servers: HOSTS }, null, disks[index]),
        );
        const operator = new Operator(room, machines);
        const third = machines[seed % HOSTS.length] ?? assert.fail();
        return room.operate(async () => {
          operator.sleeper = third;
          room.hasFaults = true;
          // The specification has not seen the stored entries, so only the checks of the hosts judge this run.
          for (const node of HOSTS.keys()) room.checks.harmed.add(raftIdOf(nodeIndex(node), 0));
          await operator.settle();
          room.checks.harmed.clear();
          await room.until('two hosts take writes', () => room.acknowledged.length > 3);
          // The level rises further only when the third host has said which levels it supports.
          assert.equal(room.leader?.driver.level ?? OLDEST_RUNNING_LEVEL, OLDEST_RUNNING_LEVEL);
          happen(third);
          operator.sleeper = null;
          await operator.settle();
          await room.until('the nodes are in the log', () => room.checks.committed?.nodes?.length === 3);
          await operator.add();
          room.hasFaults = false;
          await operator.checkWrites();
          await room.until('the level is the newest', () => room.leader?.driver.level === NEWEST_LEVEL);
          const content = wholeContentOf(level);
          assert.equal(room.nodes.length, 4);
          for (const { address } of operator.members) {
            const reads = content.map(({ read }) => read);
            assert.deepEqual(
              await room.time.finish(repliesAt(address, reads), HANG_MS),
              content.map(({ reply }) => reply),
            );
          }
        });
      });
    }
  }
}

test.run();
