/** Tests how a process determines its available memory: that of the machine, or what containers and services allow. */
import * as assert from 'node:assert/strict';
import { mkdirSync, mkdtempDisposableSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import { allowedMemory } from '../../../../src/base/system/allowed-memory.ts';
import { demandRoom, planMemory } from '../../../../src/cluster/common/threads/memory-plan.ts';
import { storedBytes } from '../../../../src/cluster/data/stored-size.ts';
import { limitsOfNodes } from '../../../../src/cluster/supervisor/node-limits.ts';

const MIB = 2 ** 20;
const MACHINE = 16_384 * MIB;
const plan = suite('the memory of a process');

const allowedWith = (files: Readonly<Record<string, string>>) =>
  allowedMemory(path => files[path] ?? null, MACHINE);

const V2_MOUNT = '30 23 0:26 / /sys/fs/cgroup rw,nosuid shared:4 - cgroup2 cgroup2 rw,nsdelegate\n';
const V1_MOUNTS =
  '31 23 0:27 / /sys/fs/cgroup/cpu rw - cgroup cgroup rw,cpu\n' +
  '32 23 0:28 / /sys/fs/cgroup/memory rw - cgroup cgroup rw,memory\n';

plan('without a limit it is the machine’s', () => {
  const none = allowedWith({
    '/proc/self/mountinfo': V2_MOUNT,
    '/proc/self/cgroup': '0::/user.slice\n',
    '/sys/fs/cgroup/user.slice/memory.max': 'max\n',
  });
  assert.deepEqual(none, { bytes: MACHINE, isLimited: false });
  assert.deepEqual(allowedWith({}), { bytes: MACHINE, isLimited: false });
});

plan('version 2: the least limit on the way up counts, also one that only slows down', () => {
  const files = {
    '/proc/self/mountinfo': V2_MOUNT,
    '/proc/self/cgroup': '0::/raftkv.slice/raftkv.service\n',
    '/sys/fs/cgroup/raftkv.slice/raftkv.service/memory.max': `${900 * MIB}\n`,
    '/sys/fs/cgroup/raftkv.slice/memory.max': `${500 * MIB}\n`,
  };
  assert.deepEqual(allowedWith(files), { bytes: 500 * MIB, isLimited: true });
  const high = { ...files, '/sys/fs/cgroup/raftkv.slice/raftkv.service/memory.high': `${400 * MIB}\n` };
  assert.equal(allowedWith(high).bytes, 400 * MIB);
});

plan('version 1: that of the memory controller, also where the container sees its own group only', () => {
  const limit = { '/sys/fs/cgroup/memory/memory.limit_in_bytes': `${350 * MIB}\n` };
  const cgroup = '5:cpu:/docker/abc\n4:memory:/docker/abc\n0::/\n';
  const inside = V1_MOUNTS.replace('0:28 /', '0:28 /docker/abc');
  for (const mountinfo of [V1_MOUNTS, inside]) {
    const files = { '/proc/self/mountinfo': mountinfo, '/proc/self/cgroup': cgroup, ...limit };
    assert.equal(allowedWith(files).bytes, 350 * MIB);
  }
  const unlimited = { '/sys/fs/cgroup/memory/memory.limit_in_bytes': '9223372036854771712\n' };
  const files = { '/proc/self/mountinfo': V1_MOUNTS, '/proc/self/cgroup': cgroup, ...unlimited };
  assert.deepEqual(allowedWith(files), { bytes: MACHINE, isLimited: false });
});

plan('every node gets its real share, however small', () => {
  const small = planMemory(3, { bytes: 350 * MIB, isLimited: true });
  assert.ok(small.shareMb * 3 <= 350, `${small.shareMb} MiB each`);
  assert.ok(small.youngMb * 3 < 350 / 4);
  const large = planMemory(3, { bytes: MACHINE, isLimited: false });
  assert.equal(large.shareMb, 4_096);
  assert.equal(large.heapMb, 4_096);
});

plan('the heap has room for two copies of data that have filled their reserve', () => {
  const heapOf = (nodes: number, bytes: number): number | undefined =>
    limitsOfNodes(planMemory(nodes, { bytes, isLimited: true })).maxOldGenerationSizeMb;
  assert.deepEqual([heapOf(3, MACHINE), heapOf(1, 400 * MIB), heapOf(3, 400 * MIB)], [5_120, 375, 300]);
});

plan('a process that would be killed before it holds any data does not start', () => {
  const tooSmall = { bytes: 100 * MIB, isLimited: true };
  assert.throws(() => planMemory(3, tooSmall), {
    code: 'too-little-memory',
    message: /may use 100 MiB of memory; 3 nodes need 136 MiB .* fewer nodes/,
  });
  assert.ok(planMemory(1, tooSmall).shareMb > 0);
});

plan('data that no longer fit are told before they are read', () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'raftkv-size-'));
  for (const node of [0, 1, 2]) {
    mkdirSync(join(folder.path, `node-${node}`));
    for (const [name, mebibytes] of [
      ['snapshot-0000000000000500.snap', 10],
      ['snapshot-0000000000001500.snap', 60],
      ['wal-000000000001.log', 16],
    ] as const) {
      writeFileSync(join(folder.path, `node-${node}`, name), '');
      truncateSync(join(folder.path, `node-${node}`, name), mebibytes * MIB);
    }
  }
  const bytes = storedBytes(folder.path);
  assert.equal(bytes, 180 * MIB);
  const small = { bytes: 300 * MIB, isLimited: true };
  assert.throws(() => demandRoom(3, bytes, small), /may use 300 MiB .* need 316 MiB for the data they have/);
  demandRoom(3, bytes, { ...small, isLimited: false });
  demandRoom(3, bytes, { ...small, bytes: 320 * MIB });
});

plan.run();
