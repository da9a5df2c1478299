/**
 * Faults that need exact timing, or that hit a host's own files. All members must be awake. Each trial returns when the cluster has recovered.
 *
 * @module
 */
import { DataDirectory } from '../../cluster/data/data-directory.js';
import { START_EMPTY } from '../../cluster/data/empty-directory.js';
import { clusterFileFault, rebuiltClusterFile } from '../../cluster/data/rebuild-cluster-file.js';
import { pick } from '../random.js';
import { awaitWrites } from './disk-trial.js';
import { HostDisk } from './host-disk.js';
import type { Machine, MachineRoom } from './machine-room.js';
import type { Operator } from './operator.js';

/** Long enough for an election, and for all that a host then does by itself. */
const REACTION_MS = 8_000;

interface Stage {
  readonly room: MachineRoom;
  readonly operator: Operator;
  readonly victim: Machine;
}

export const HOST_TRIALS = {
  'return-volume': returnVolume,
  'cut-removal': cutRemoval,
  'harm-cache': harmCache,
  'unmount-all': unmountAll,
} as const satisfies Record<string, (stage: Stage) => void>;

const othersOf = ({ operator, victim }: Stage): readonly Machine[] =>
  operator.members.filter(machine => machine !== victim);

/** The host starts once without its volume. The volume returns when the majority needs its voters. */
function returnVolume(stage: Stage): void {
  const { room, operator, victim } = stage;
  const others = othersOf(stage);
  operator.withoutFaults(() => {
    room.stop(victim);
    const volume = victim.disk;
    victim.disk = new HostDisk();
    victim.join = pick(room.random, others).address;
    room.start(victim);
    room.until('the empty host is admitted', () => victim.disk.read() !== null, 1);
    for (const machine of [victim, ...others.slice(0, Math.floor(others.length / 2))]) room.stop(machine);
    victim.disk = volume;
    room.start(victim);
    room.run(REACTION_MS);
    awaitWrites(room);
  });
  operator.settle();
  room.until('the returned nodes are rebuilt', () => victim.server?.cluster.replaced.length === 0);
  operator.settle();
}

/** All hosts lose power just after the removal of a voter. Only a bare majority of the remaining hosts returns at first. */
function cutRemoval(stage: Stage): void {
  const { room, operator, victim } = stage;
  // Only the removal from an even number of hosts lowers the majority.
  if (operator.members.length % 2 === 1) operator.add();
  const others = othersOf(stage);
  operator.withoutFaults(() =>
    operator.remove(victim, () => {
      for (const machine of [victim, ...others]) room.stop(machine);
      for (const machine of [victim, ...others.slice(Math.floor(others.length / 2))]) room.start(machine);
      awaitWrites(room);
    }),
  );
}

/** The cluster file gets a flipped bit, then a wrong version with a right checksum, and then takes no write during a change of the hosts. */
function harmCache({ room, operator, victim }: Stage): void {
  const { disk, address: host } = victim;
  room.stop(victim);
  disk.flipClusterFile(room.random.unit());
  room.until('the cluster file is rebuilt', () => {
    for (const { cluster } of clusterFileFault(disk, disk.owners) === null ? [] : room.servers) {
      const { clusterId, hosts, moves = [] } = cluster.identity();
      const file =
        hosts && rebuiltClusterFile({ format: cluster.level, clusterId, host, hosts, moves }, disk.owners);
      if (file) disk.write(file);
    }
    return clusterFileFault(disk, disk.owners) === null;
  });
  operator.settle();

  room.stop(victim);
  const directory = DataDirectory.existing(disk);
  const { hosts, moves } = directory;
  if (hosts !== null) directory.storeHosts({ ...hosts, version: hosts.version + 4 }, moves);
  operator.settle();

  disk.refusesClusterFile = true;
  operator.add();
  disk.refusesClusterFile = false;
  room.until(
    'the cluster file follows the log',
    () => disk.read()?.hosts?.version === room.checks.committed?.version,
  );
}

/** All hosts start without their volumes and without `--join`. Only one of them is told that the cluster exists. */
function unmountAll({ room, operator, victim }: Stage): void {
  const { members } = operator;
  const servers = members.map(({ address }) => address);
  operator.withoutFaults(() => {
    for (const machine of room.machines) room.stop(machine);
    const empty = members.map(({ address, config }) => room.addMachine(address, { ...config, servers }));
    for (const machine of empty) {
      if (machine.address === victim.address) machine.statedBy = [START_EMPTY];
      room.start(machine);
    }
    room.run(REACTION_MS);
    for (const machine of empty) room.stop(machine);
  });
  operator.settle();
}
