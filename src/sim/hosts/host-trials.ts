/**
 * Faults that need exact timing, or that hit a host's own files. All members must be awake. Each trial returns when the cluster has recovered.
 *
 * @module
 */
import { DataDirectory } from '../../cluster/data/data-directory.ts';
import { START_EMPTY } from '../../cluster/data/empty-directory.ts';
import { listedNode } from '../../store/kv/host-list.ts';
import { incarnationOf, nodeOf } from '../../store/node/peer-id.ts';
import { pick } from '../random.ts';
import { awaitWrites } from './disk-trial.ts';
import { HostDisk } from './host-disk.ts';
import type { Machine, MachineRoom } from './machine-room.ts';
import type { Operator } from './operator.ts';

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
} as const satisfies Record<string, (stage: Stage) => Promise<void>>;

const othersOf = ({ operator, victim }: Stage): readonly Machine[] =>
  operator.members.filter(machine => machine !== victim);

/** The host starts once without its volume. The volume returns when the majority needs its voters. */
async function returnVolume(stage: Stage): Promise<void> {
  const { room, operator, victim } = stage;
  const others = othersOf(stage);
  await operator.withoutFaults(async () => {
    room.kill(victim);
    const volume = victim.disk;
    victim.disk = new HostDisk();
    victim.join = pick(room.random, others).address;
    room.start(victim);
    await room.until('the empty host is admitted', () => victim.disk.read() !== null, 1);
    for (const machine of [victim, ...others.slice(0, Math.floor(others.length / 2))]) room.kill(machine);
    victim.disk = volume;
    room.start(victim);
    await room.run(REACTION_MS);
    await awaitWrites(room);
  });
  await operator.settle();
  await room.until('the returned nodes are rebuilt', () =>
    room.nodes.every(
      ({ member: { id } }) =>
        incarnationOf(id) === listedNode(room.checks.committed, nodeOf(id))?.incarnation,
    ),
  );
  await operator.settle();
}

/** All hosts lose power just after the removal of a voter. Only a bare majority of the remaining hosts returns at first. */
async function cutRemoval(stage: Stage): Promise<void> {
  const { room, operator, victim } = stage;
  // Only the removal from an even number of hosts lowers the majority.
  if (operator.members.length % 2 === 1) await operator.add();
  const others = othersOf(stage);
  await operator.withoutFaults(() =>
    operator.remove(victim, async () => {
      for (const machine of [victim, ...others]) room.kill(machine);
      for (const machine of [victim, ...others.slice(Math.floor(others.length / 2))]) room.start(machine);
      await awaitWrites(room);
    }),
  );
}

/** The cluster file gets a flipped bit, then a wrong version with a right checksum, and then takes no write during a change of the hosts. */
async function harmCache({ room, operator, victim }: Stage): Promise<void> {
  const { disk } = victim;
  room.kill(victim);
  disk.flipClusterFile(room.random.unit());
  await operator.settle();

  room.kill(victim);
  const directory = DataDirectory.existing(disk);
  const { hosts, moves } = directory;
  if (hosts !== null) directory.storeHosts({ ...hosts, version: hosts.version + 4 }, moves);
  await operator.settle();

  disk.refusesClusterFile = true;
  await operator.add();
  disk.refusesClusterFile = false;
  await room.until(
    'the cluster file follows the log',
    () => disk.read()?.hosts?.version === room.checks.committed?.version,
  );
}

/** All hosts start without their volumes and without `--join`. Only one of them is told that the cluster exists. */
async function unmountAll({ room, operator, victim }: Stage): Promise<void> {
  const { members } = operator;
  const servers = members.map(({ address }) => address);
  await operator.withoutFaults(async () => {
    for (const machine of room.machines) room.kill(machine);
    const empty = members.map(({ address, config }) => room.addMachine(address, { ...config, servers }));
    for (const machine of empty) {
      if (machine.address === victim.address) machine.statedBy = [START_EMPTY];
      room.start(machine);
    }
    await room.run(REACTION_MS);
    for (const machine of empty) room.kill(machine);
  });
  await operator.settle();
}
