/**
 * Damages the files of one stopped host or node, and lets the cluster recover without an operator.
 *
 * @module
 */
import { nodeOf } from '../../store/node/peer-id.ts';
import { pick, type Random } from '../random.ts';
import { DAMAGES, type Damage, type DiskImage, damaged, type FileKind, filesOf } from './disk-damage.ts';
import type { Machine, MachineRoom } from './machine-room.ts';
import type { Operator } from './operator.ts';

/** The kinds of files that a simulated host has beside `cluster.json`. */
export const SIMULATED_FILES = [
  'meta',
  'synced',
  'newest segment',
  'older segment',
  'snapshot',
  'witness',
  'node directory',
] as const satisfies readonly FileKind[];

/** Their older copy is from after the stop of the lagging hosts, so only the other files of the host can expose it. */
export const RECENTLY_COPIED: readonly FileKind[] = ['synced', 'newest segment', 'node directory'];

const NODE_FILES: readonly FileKind[] = ['meta', 'newest segment', 'snapshot', 'node directory'];
const NODE_DAMAGES = 2;

const WRITES = 3;
/** Long enough for the hosts to greet each other and to elect a leader. */
const ELECTION_MS = 5_000;

export interface DiskTrial {
  readonly file: FileKind;
  readonly damage: Damage;
  readonly end: 'clean stop' | 'crash';
  /** Whether a minority misses the last writes, and is alone with the damaged host at first. */
  readonly hasLaggards: boolean;
  /** Whether the damaged host and the lagging ones start a second time before the others return. */
  readonly restarts?: boolean;
}

export function drawDiskTrial(random: Random): DiskTrial {
  const file = pick(random, ['whole disk', 'newest segment', pick(random, SIMULATED_FILES)] as const);
  return {
    file,
    damage: file === 'whole disk' ? 'older copy' : pick(random, DAMAGES),
    end: pick(random, ['clean stop', 'crash'] as const),
    hasLaggards: random.chance(0.7),
    restarts: random.chance(0.4),
  };
}

/** All members must be awake. @returns what the damaged host has said before the hosts with all writes returned */
export async function runDiskTrial(
  room: MachineRoom,
  operator: Operator,
  victim: Machine,
  trial: DiskTrial,
): Promise<readonly string[]> {
  const end = async (machine: Machine) =>
    trial.end === 'crash' ? room.kill(machine, 'crash') : room.stop(machine);
  const others = operator.members.filter(machine => machine !== victim);
  const laggards = trial.hasLaggards ? others.slice(0, Math.floor(others.length / 2)) : [];
  const early = trial.damage === 'older copy' ? await takeEarlyImage(room, operator, victim) : new Map();
  for (const machine of laggards) await end(machine);
  await awaitWrites(room);
  const recent = victim.disk.image();
  await awaitWrites(room);
  await room.until(
    `${victim.address} has its ${trial.file}`,
    () => filesOf(victim.disk.image(), trial.file).length > 0,
  );

  for (const { member } of victim.server?.nodes.values() ?? []) room.checks.harmed.add(member.id);
  await end(victim);
  for (const machine of trial.hasLaggards ? others.slice(laggards.length) : []) room.kill(machine);
  const older = RECENTLY_COPIED.includes(trial.file) ? recent : early;
  victim.disk.putImage(damaged(victim.disk.image(), { ...trial, older, share: room.random.unit() }));

  for (const machine of [victim, ...laggards]) room.start(machine);
  await room.run(ELECTION_MS);
  const said = [...(victim.server?.said ?? [])];
  if (trial.hasLaggards && trial.restarts === true) {
    for (const machine of [victim, ...laggards]) await end(machine);
    for (const machine of [victim, ...laggards]) room.start(machine);
    await room.run(ELECTION_MS);
  }
  await operator.settle();
  return said;
}

/** Damages the files of a stopped node while its host goes on. The second damage often hits an incarnation that began in this run of the host. */
export async function runNodeTrial(
  room: MachineRoom,
  operator: Operator,
  victim: Machine,
  random: Random,
): Promise<void> {
  const { server, disk } = victim;
  if (server === null) return;
  const node = pick(random, [...server.nodes.keys()]);
  const execute = async (line: string): Promise<void> => {
    let isDone = false;
    void server.execute(line).then(() => {
      isDone = true;
    });
    await room.until(line, () => isDone);
  };
  for (let round = 0; round < NODE_DAMAGES; round++) {
    const older = disk.nodeImage(node);
    await awaitWrites(room);
    for (const { member } of server.nodes.values())
      if (nodeOf(member.id) === node) room.checks.harmed.add(member.id);
    await execute(`kill ${node}`);
    const harm = {
      file: pick(random, NODE_FILES),
      damage: pick(random, DAMAGES),
      older,
      share: random.unit(),
    };
    disk.putNodeImage(node, damaged(disk.nodeImage(node), harm));
    await execute(`revive ${node}`);
    await operator.settle();
  }
}

/** Afterwards all hosts have seen a later start of the victim, or only later entries. */
async function takeEarlyImage(room: MachineRoom, operator: Operator, victim: Machine): Promise<DiskImage> {
  const image = victim.disk.image();
  if (room.random.chance(0.5)) room.kill(victim);
  await operator.settle();
  await awaitWrites(room);
  return image;
}

export async function awaitWrites(room: MachineRoom): Promise<void> {
  const count = room.acknowledged.length + WRITES;
  await room.until('writes succeed', () => room.acknowledged.length >= count);
}
